import { setCurrentDetails, sleep } from '@temporalio/workflow';
import { catchActivityFailure, createHeartbeatActivities, takeoverActivities } from './activity-options.js';
import type { WorkerHeartbeatInput } from './contract.js';

/**
 * Pauses before the repeated searches for a lost worker's monitors. Its last poll can stay open for a minute, so Temporal
 * may give it one more monitor after the first search.
 */
const SEARCH_PAUSES_MS = [3_000, 3_000, 24_000, 40_000];

/**
 * Waits until a worker stops sending heartbeats, and then hands its monitors to the other workers. One heartbeat thus
 * serves all the subjects that the worker monitors.
 */
export async function workerHeartbeat({ worker, taskQueue, timeoutMs }: WorkerHeartbeatInput): Promise<void> {
  setCurrentDetails(`If **${worker}** stops sending heartbeats, other workers take over its subjects.`);
  const failure = await catchActivityFailure(createHeartbeatActivities(taskQueue, timeoutMs).sendHeartbeats());
  // A worker that shuts down returns its monitors itself.
  if (typeof failure !== 'string') return;
  await takeoverActivities.releaseMonitors({ worker });
  for (const pauseMs of SEARCH_PAUSES_MS) {
    await sleep(pauseMs);
    await takeoverActivities.releaseMonitors({ worker });
  }
}
