import { ActivityNotFoundError } from '@temporalio/client';
import { pause } from '../../src/util/pause.js';
import { getTaskQueues, getWorkerHeartbeatId, WORKFLOWS, type WorkerHeartbeatInput } from '../../workflows/contract.js';
import { releaseMonitors } from '../client/watchers.js';
import { HEARTBEAT_SHARE } from './slots.js';
import { type TakeoverOptions, takeOverLostMonitors } from './takeover.js';

export interface WorkerHeartbeatOptions extends TakeoverOptions {
  /** Time without a heartbeat after which this worker counts as lost. */
  readonly timeoutMs: number;
}

/** One stream of heartbeats tells Temporal that this worker, and so every monitor that it runs, is alive. */
export interface WorkerHeartbeat {
  /** Counts missed heartbeat deadlines. Monitors started before the latest miss now belong to another worker. */
  countLapses(): number;
  /** Sends heartbeats, and takes over the monitors of lost workers, until the signal is aborted. */
  run(signal: AbortSignal): Promise<void>;
}

const RETRY_MS = 1_000;
const POLL_TIMEOUT_MS = 20_000;
const GOODBYE_TIMEOUT_MS = 1_000;

/** Registers this worker with Temporal. Call this before the worker starts to accept monitoring tasks. */
export async function registerWorker(options: WorkerHeartbeatOptions): Promise<WorkerHeartbeat> {
  const { client, timeoutMs, warn } = options;
  let lapses = 0;
  let isRegistered = true;
  let token: Uint8Array | null = null;
  // Release any monitors that are still assigned to an earlier process with the same worker identity. In a container, a
  // restarted worker keeps its identity, so Temporal would otherwise assume that this process is running them.
  const earlier = client.workflow.getHandle(getWorkerHeartbeatId(options.worker));
  if (await earlier.describe().catch(() => null)) await releaseMonitors(client, options);
  await startHeartbeatWorkflow(options);

  async function sendHeartbeat(signal: AbortSignal): Promise<void> {
    if (!isRegistered) await startHeartbeatWorkflow(options);
    // If polling for the heartbeat activity fails below, register again on the next attempt. The heartbeat workflow may
    // have given up waiting for this worker.
    isRegistered = token !== null;
    token ??= await takeHeartbeatActivity(options, signal);
    isRegistered = true;
    try {
      await client.activity.heartbeat(token);
    } catch (error) {
      if (!(error instanceof ActivityNotFoundError)) throw error;
      [token, isRegistered, lapses] = [null, false, lapses + 1];
      throw new Error(
        'this worker missed its heartbeat deadline, so it stops monitoring its current services; it can still be assigned services later',
      );
    }
  }

  async function sendHeartbeats(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const next = pause(HEARTBEAT_SHARE * timeoutMs, signal);
      try {
        await sendHeartbeat(signal);
        await next;
      } catch (error) {
        if (!signal.aborted) warn(`failed to send the worker's heartbeat: ${(error as Error).message}`);
        await pause(RETRY_MS, signal);
      }
    }
    const sayGoodbye = async () => token && client.activity.complete(token, undefined);
    await client.withDeadline(Date.now() + GOODBYE_TIMEOUT_MS, sayGoodbye).catch(() => {});
  }

  return {
    countLapses: () => lapses,
    run: async (signal) => void (await Promise.all([sendHeartbeats(signal), takeOverLostMonitors(options, signal)])),
  };
}

async function startHeartbeatWorkflow({ client, taskQueue, worker, timeoutMs }: WorkerHeartbeatOptions): Promise<void> {
  const input: WorkerHeartbeatInput = { worker, taskQueue: getHeartbeatQueue(taskQueue, worker), timeoutMs };
  await client.workflow.start(WORKFLOWS.workerHeartbeat, {
    workflowId: getWorkerHeartbeatId(worker),
    taskQueue: getTaskQueues(taskQueue).main,
    args: [input],
    workflowIdConflictPolicy: 'TERMINATE_EXISTING',
    staticSummary: `heartbeat of worker ${worker}`,
  });
}

const getHeartbeatQueue = (prefix: string, worker: string): string => `${prefix}-heartbeat-${worker}`;

/** Returns the task token. Polls Temporal directly, because a single task does not justify an SDK worker. */
async function takeHeartbeatActivity(
  { client, taskQueue, worker }: WorkerHeartbeatOptions,
  signal: AbortSignal,
): Promise<Uint8Array> {
  const request = {
    namespace: client.options.namespace,
    taskQueue: { name: getHeartbeatQueue(taskQueue, worker) },
    identity: worker,
  };
  const { taskToken } = await client.withAbortSignal(signal, () =>
    client.withDeadline(Date.now() + POLL_TIMEOUT_MS, () => client.workflowService.pollActivityTaskQueue(request)),
  );
  if (!taskToken?.length) throw new Error('the heartbeat workflow has not started');
  return taskToken;
}
