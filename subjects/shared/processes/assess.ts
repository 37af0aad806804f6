import { type EvidenceId, type Instant, msBetween, type Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateOutcome } from '../../../src/subject/diagnosis-rule.js';
import { open, refuted, supported, tooEarly } from '../verdicts/assessment.js';
import { describeCrashLoop } from './crash-loop.js';
import type { ReportedFact } from './reported.js';
import { describeProcessStatus, type ProcessStatus } from './status.js';

/**
 * Facts about a node that is not serving: its process status from the host, and whether it responds to Medic's client.
 */
export interface NodeFacts {
  readonly node: Target;
  readonly host: ReportedFact<ProcessStatus>;
  readonly doesAnswer: boolean;
  /** Evidence ID of the cluster state that shows whether the node responds. */
  readonly stateId: EvidenceId;
}

/** Assesses the hypothesis that the process exited unexpectedly and that starting it may help. */
export function assessDead({ node, host, doesAnswer, stateId }: NodeFacts): Assessment {
  if (!host.value) return open(0.4, host.why);
  const message = `the host shows ${node} ${describeProcessStatus(host.value)}`;
  const isDead = host.value.state === 'exited' && !host.value.stoppedByRequest;
  if (!isDead) return refuted(message, { against: [host.id] });
  const crash = describeCrashLoop(host.value);
  if (crash !== null) return refuted(`restarting will not help: ${crash}`, { against: [host.id] });
  if (host.value.startsAgain)
    return tooEarly(0.6, `${message}, and the service manager is about to restart the process`, { for: [host.id] });
  if (doesAnswer)
    return open(0.4, `${message}, but the node is responding to Medic`, { for: [host.id], against: [stateId] });
  return supported(0.95, message, { for: [host.id, stateId] });
}

/** Assesses the hypothesis that the process exists but is frozen. */
export function assessFrozen({ node, host, doesAnswer, stateId }: NodeFacts): Assessment {
  if (!host.value) return open(0.3, host.why);
  const message = `the host shows ${node} ${describeProcessStatus(host.value)}`;
  if (host.value.state === 'paused') return supported(0.95, message, { for: [host.id, stateId] });
  if (host.value.state === 'exited') return refuted(message, { against: [host.id] });
  if (doesAnswer) return refuted(`${message}, and the node is responding to Medic`, { against: [host.id, stateId] });
  return open(0.4, `${message}, but the node is not responding to Medic`, { for: [stateId] });
}

/** Time that a process may take from its start to its first response. */
const STARTUP_GRACE_MS = 15_000;

/**
 * Tells the investigation to wait and check again if a process has only just started. Returns `null` if the process is
 * responding, is not running, or is past its start-up grace period.
 *
 * @param at - Time of the cluster state.
 */
export function assessStarting({ node, host, doesAnswer }: NodeFacts, at: Instant): Assessment | null {
  if (doesAnswer || host.value?.state !== 'running' || host.value.startedAt === null) return null;
  // Use the absolute difference, because the host's clock may be ahead of Medic's.
  if (Math.abs(msBetween(host.value.startedAt, at)) >= STARTUP_GRACE_MS) return null;
  return tooEarly(
    0.4,
    `the host shows ${node} ${describeProcessStatus(host.value)}, and the process has only just started`,
    {
      for: [host.id],
    },
  );
}

/**
 * Assesses the hypothesis that the process is running but unreachable.
 *
 * @param at - Time of the cluster state.
 */
export function assessUnreachable(facts: NodeFacts, at: Instant): Assessment {
  const { node, host, doesAnswer, stateId } = facts;
  if (doesAnswer) return refuted(`${node} responds to Medic`, { against: [stateId] });
  if (!host.value) return open(0.3, host.why);
  const message = `the host shows ${node} ${describeProcessStatus(host.value)}`;
  if (host.value.state !== 'running') return refuted(message, { against: [host.id] });
  return (
    assessStarting(facts, at) ??
    supported(0.8, `${message}, but the node is not responding to Medic`, { for: [host.id, stateId] })
  );
}

/** Assesses the hypothesis that the process was stopped deliberately. */
export function assessStopped({ node, host }: Pick<NodeFacts, 'node' | 'host'>): Assessment {
  if (!host.value) return open(0.2, host.why);
  const message = `the host shows ${node} ${describeProcessStatus(host.value)}`;
  const isStopped = host.value.state === 'exited' && host.value.stoppedByRequest;
  return isStopped ? supported(0.97, message, { for: [host.id] }) : refuted(message, { against: [host.id] });
}

/** Builds the outcome of a ticket whose node was stopped deliberately. */
export const buildPlannedStopOutcome = (node: Target): CandidateOutcome => ({
  conclusion: 'expected',
  expectation: 'planned-stop',
  why: `${node} was stopped by request; the operator who stopped it should restart it`,
});
