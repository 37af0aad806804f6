import { setCurrentDetails } from '@temporalio/workflow';
import { catchActivityFailure, createHeartbeatActivities } from './activity-options.js';
import type { WorkerHeartbeatInput } from './contract.js';

/**
 * Runs the activity through which a worker sends one heartbeat for all its monitors. Once that activity has ended, the
 * other workers take the monitors over. They check this themselves, so that a takeover never waits for a workflow task.
 */
export async function workerHeartbeat({ worker, taskQueue, timeoutMs }: WorkerHeartbeatInput): Promise<void> {
  setCurrentDetails(`If **${worker}** stops sending heartbeats, other workers take over its subjects.`);
  await catchActivityFailure(createHeartbeatActivities(taskQueue, timeoutMs).sendHeartbeats());
}
