import { type Client, WorkflowNotFoundError } from '@temporalio/client';
import { repeat } from '../../src/util/pause.js';
import { getTaskQueues, getWorkerHeartbeatId, WORKFLOWS } from '../../workflows/contract.js';
import { listRunningIds } from '../client/open-run.js';
import { findWatchers, releaseMonitors } from '../client/watchers.js';

export interface TakeoverOptions {
  readonly client: Client;
  /** The prefix of the instance's task queues. */
  readonly taskQueue: string;
  /** The identity under which this worker runs monitors. */
  readonly worker: string;
  readonly subjects: readonly string[];
  readonly isWatchedHere: (subject: string) => boolean;
  readonly warn: (message: string) => void;
}

const PEER_CHECK_INTERVAL_MS = 3_000;
/** Grows with the number of services, because a search makes a request for each one monitored elsewhere. */
const SEARCH_INTERVAL_MS = { least: 10_000, perSubject: 100 };

/** Has Temporal reassign unmonitored services, periodically and whenever another worker's heartbeats stop. */
export async function takeOverLostMonitors(options: TakeoverOptions, signal: AbortSignal): Promise<void> {
  const hasLostPeer = createPeerCheck(options);
  const search = createSearch(options);
  let searchAtMs = 0;
  await repeat(PEER_CHECK_INTERVAL_MS, signal, async () => {
    try {
      if (await hasLostPeer()) searchAtMs = 0;
      if (performance.now() >= searchAtMs) {
        const { searched, released } = await search();
        // Search again at once if any monitors were released. Temporal may assign a released monitor back to the lost
        // worker, because that worker's last request for tasks can still be open.
        const waitMs = released > 0 ? 0 : Math.max(SEARCH_INTERVAL_MS.least, searched * SEARCH_INTERVAL_MS.perSubject);
        searchAtMs = performance.now() + waitMs;
      }
    } catch (error) {
      if (!signal.aborted) options.warn(`failed to check for unresponsive workers: ${(error as Error).message}`);
    }
  });
}

/** Creates a function that checks whether another worker has been lost since the previous call. */
function createPeerCheck({ client, taskQueue, worker }: TakeoverOptions): () => Promise<boolean> {
  const { main } = getTaskQueues(taskQueue);
  const peers = new Set<string>();
  return async () => {
    for (const workflowId of await listRunningIds(client, WORKFLOWS.workerHeartbeat, main))
      peers.add(workflowId.slice(getWorkerHeartbeatId('').length));
    peers.delete(worker);
    const lost = await filterLost(client, [...peers]);
    for (const peer of lost) peers.delete(peer);
    return lost.length > 0;
  };
}

/**
 * Creates a function that makes Temporal reassign the monitoring tasks of workers that have stopped sending heartbeats.
 * It does the same for a task that was assigned to this worker but never arrived. Such a task may just be delayed, so
 * it is reassigned only if two consecutive calls find it missing.
 */
function createSearch({ client, worker, subjects, isWatchedHere }: TakeoverOptions) {
  let missing: readonly string[] = [];
  return async () => {
    const elsewhere = subjects.filter((subject) => !isWatchedHere(subject));
    const watchers = await findWatchers(client, elsewhere);
    const listOf = (owner: string) =>
      watchers.flatMap(({ subject, by }) => (by === owner && !isWatchedHere(subject) ? subject : []));
    const owners = new Set(watchers.flatMap(({ by }) => (by === null || by === worker ? [] : by)));
    const releases = (await filterLost(client, [...owners])).map((owner) => ({
      worker: owner,
      subjects: listOf(owner),
    }));
    releases.push({ worker, subjects: listOf(worker).filter((subject) => missing.includes(subject)) });
    missing = listOf(worker);
    for (const release of releases) await releaseMonitors(client, release);
    return { searched: elsewhere.length, released: releases.flatMap((release) => release.subjects).length };
  };
}

async function filterLost(client: Client, workers: readonly string[]): Promise<string[]> {
  const verdicts = await Promise.all(workers.map((worker) => isLost(client, worker)));
  return workers.filter((_, index) => verdicts[index]);
}

/** A lost worker's heartbeat activity has ended. Medic 0.1 workers have none and never count as lost. */
async function isLost(client: Client, worker: string): Promise<boolean> {
  try {
    const workflowId = getWorkerHeartbeatId(worker);
    const { status, runId, raw } = await client.workflow.getHandle(workflowId).describe();
    if (status.name !== 'RUNNING') return true;
    if (raw.pendingActivities?.length) return false;
    // The worker's heartbeat activity has either ended or not been scheduled yet. The workflow history shows which.
    const { events } = await client.workflow.getHandle(workflowId, runId).fetchHistory();
    return (events ?? []).some(
      (event) => event.activityTaskTimedOutEventAttributes ?? event.activityTaskCompletedEventAttributes,
    );
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return false;
    throw error;
  }
}
