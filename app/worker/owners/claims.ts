import type { Client } from '@temporalio/client';
import pLimit from 'p-limit';
import pTimeout from 'p-timeout';
import type { StandIns } from '../../../activities/stand-ins.js';
import {
  getMonitorId,
  getTaskQueues,
  getWorkerHeartbeatId,
  type MonitorInput,
  WORKFLOWS,
} from '../../../workflows/contract.js';
import { findWatchers } from '../../client/watchers.js';
import type { Owners } from './owners.js';

export interface ClaimOptions {
  readonly client: Client;
  /** The prefix of the instance's task queues. */
  readonly taskQueue: string;
  readonly subjects: readonly string[];
  readonly heartbeatMs: number;
  readonly owners: Pick<Owners, 'all' | 'peers' | 'name' | 'term' | 'isOwn' | 'getQueues'>;
  /** True while a monitor or a stand-in samples the service on this worker. */
  readonly isWatching: (subject: string) => boolean;
  readonly standIns: Pick<StandIns, 'start' | 'has'>;
  readonly warn: (message: string) => void;
  readonly now: () => number;
}

/** Starting hundreds of monitors one at a time is slow, but many at once would hold up the workers' heartbeats. */
const MAX_CONCURRENT_STARTS = 6;
/** A monitor that is on its way gets this long. The time doubles with each claim, so that a slow server can catch up. */
const PATIENCE_MS = { first: 20_000, most: 5 * 60_000 };

/**
 * Creates a function that starts the monitors of this worker's services on its own task queue, in place of any that are
 * there. It leaves a live worker time to hand a service over, because that worker first stores what it knows.
 */
export function createClaims(options: ClaimOptions): (signal: AbortSignal) => Promise<void> {
  const { client, taskQueue, subjects, heartbeatMs, owners, isWatching, standIns, warn, now } = options;
  const hasMonitor = (subject: string) => isWatching(subject) && !standIns.has(subject);
  const report = (error: unknown) => warn(`failed to start a monitor, which will be tried again: ${error}`);
  const [limit, inTurn] = [pLimit(MAX_CONCURRENT_STARTS), pLimit(1)];
  /** The services of a lost worker that wait for their turn. */
  const queued = new Set<string>();
  /** Who was last known to have each service. */
  let holders: Map<string, string> | undefined;
  let { term } = owners;
  let awaited = new Map<string, number>();
  let [arrivedAtMs, patienceMs, isClaiming] = [0, PATIENCE_MS.first, false];

  const isLive = (holder?: string) => holder === owners.name || owners.peers.some(({ name }) => name === holder);
  const isOfLostWorker = (subject: string) => Boolean(holders?.get(subject)) && !isLive(holders?.get(subject));

  async function claim(subject: string): Promise<void> {
    if (!owners.isOwn(subject) || hasMonitor(subject)) return;
    const input: MonitorInput = { subject, watchQueue: owners.getQueues().watch, heartbeatMs };
    await client.workflow.start(WORKFLOWS.patrol, {
      workflowId: getMonitorId(subject),
      taskQueue: getTaskQueues(taskQueue).main,
      args: [input],
      workflowIdConflictPolicy: 'TERMINATE_EXISTING',
      staticSummary: `monitor for ${subject}`,
    });
    holders?.set(subject, owners.name);
    awaited.set(subject, now());
  }

  /**
   * Samples a lost worker's service at once. Temporal then moves the monitors one at a time, which leaves it free for
   * tickets and heartbeats. A service whose check fails does not wait for its turn.
   */
  async function takeOver(subject: string, signal: AbortSignal): Promise<void> {
    const { failed, ended } = standIns.start(subject, signal);
    queued.add(subject);
    const turn = new Promise<void>((begin) => {
      void inTurn(() => {
        begin();
        return pTimeout(ended, { milliseconds: PATIENCE_MS.first, message: false });
      });
    });
    await Promise.race([turn, failed]);
    await limit(claim, subject).catch(report);
    queued.delete(subject);
  }

  async function readHolders(): Promise<Map<string, string>> {
    const own = owners.peers.length > 0 ? subjects.filter((subject) => owners.isOwn(subject)) : [];
    const findName = (by: string) => owners.peers.find(({ heartbeat }) => heartbeat === getWorkerHeartbeatId(by))?.name;
    return new Map((await findWatchers(client, own)).map(({ subject, by }) => [subject, findName(by ?? '') ?? '']));
  }

  async function listDue(): Promise<string[]> {
    // A worker that has counted as lost joins again as if it were new, because others may have had its services.
    if (term !== owners.term) [term, holders] = [owners.term, undefined];
    const known = holders ?? (await readHolders());
    holders = known;
    const missing = subjects.filter((subject) => owners.isOwn(subject) && !hasMonitor(subject));
    if ([...awaited.keys()].some(hasMonitor)) arrivedAtMs = now();
    awaited = new Map(missing.map((subject) => [subject, awaited.get(subject) ?? now()]));
    for (const subject of subjects) if (!awaited.has(subject)) known.set(subject, owners.all.get(subject) ?? '');
    const open = missing.filter((subject) => !queued.has(subject));
    const late = open.filter((subject) => now() - Math.max(arrivedAtMs, awaited.get(subject) ?? 0) >= patienceMs);
    if (late.length > 0) patienceMs = Math.min(PATIENCE_MS.most, 2 * patienceMs);
    if (missing.length === 0) patienceMs = PATIENCE_MS.first;
    return [...new Set([...open.filter((subject) => !isLive(known.get(subject))), ...late])];
  }

  return async (signal) => {
    if (isClaiming) return;
    isClaiming = true;
    const due = (await listDue().catch(report)) ?? [];
    const [lost, others] = [due.filter(isOfLostWorker), due.filter((subject) => !isOfLostWorker(subject))];
    for (const subject of lost) void takeOver(subject, signal);
    const results = await Promise.allSettled(others.map((subject) => limit(claim, subject)));
    isClaiming = false;
    const failed = results.find((result) => result.status === 'rejected');
    if (failed) report(failed.reason);
  };
}
