import type { Comparison } from '../../domain/drift/comparison.js';
import type { Collection } from '../snapshot/collect.js';
import type { Snapshot } from '../snapshot/snapshot.js';

/** A start script normally replaces itself with the service's program well within this time. */
const SCRIPT_MS = 10_000;

/** Says how far an unhealthy node's restart has got. Returns `undefined` if no restart is pending or in progress. */
export function getStartupPhase({ snapshot, report, clock }: Collection, healthy: Snapshot): Comparison['startup'] {
  const { process, facts, dependencies } = snapshot;
  if (report.isRestartScheduled)
    return process.startedAtMs === healthy.process.startedAtMs && process.restarts === healthy.process.restarts
      ? 'pending'
      : undefined;
  const sinceMs = report.preparingSinceMs ?? (process.state === 'running' ? process.startedAtMs : null);
  if (sinceMs === null || !dependencies.ports.every((port) => facts[`listener tcp/${port}`] === null)) return undefined;
  if (clock.nowMs - sinceMs < SCRIPT_MS) return 'starting';
  const isOtherProgram = process.name && healthy.process.name && process.name !== healthy.process.name;
  return report.preparingSinceMs !== undefined || isOtherProgram ? 'stuck' : undefined;
}
