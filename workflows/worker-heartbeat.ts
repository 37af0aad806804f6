import { setCurrentDetails } from '@temporalio/workflow';
import { catchActivityFailure, createHeartbeatActivities } from './activity-options.js';
import type { WorkerHeartbeatInput } from './contract.js';

/**
 * Runs the activity through which a worker sends a single heartbeat on behalf of all its services. Once that activity
 * has ended, other workers take over the services. Those workers check the activity's state directly, so a takeover
 * never has to wait for Temporal to run this workflow's code.
 */
export async function workerHeartbeat({ worker, taskQueue, timeoutMs }: WorkerHeartbeatInput): Promise<void> {
  setCurrentDetails(`If **${worker}** stops sending heartbeats, other workers take over its services.`);
  await catchActivityFailure(createHeartbeatActivities(taskQueue, timeoutMs).sendHeartbeats());
}
