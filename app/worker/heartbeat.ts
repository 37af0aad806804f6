import { setTimeout as pause } from 'node:timers/promises';
import { ActivityNotFoundError, type Client } from '@temporalio/client';
import { getTaskQueues, getWorkerHeartbeatId, WORKFLOWS, type WorkerHeartbeatInput } from '../../workflows/contract.js';
import { findWatchers, releaseMonitors } from '../client/watchers.js';
import { HEARTBEAT_SHARE } from './slots.js';

export interface WorkerHeartbeatOptions {
  readonly client: Client;
  /** The prefix of the instance's task queues. */
  readonly taskQueue: string;
  /** The identity under which this worker runs monitors. */
  readonly worker: string;
  /** Time without a heartbeat after which this worker counts as lost. */
  readonly timeoutMs: number;
  readonly subjects: readonly string[];
  readonly isWatchedHere: (subject: string) => boolean;
  readonly warn: (message: string) => void;
}

/** Tells Temporal that this worker is alive, on behalf of all its monitors. */
export interface WorkerHeartbeat {
  /** Counts how often this worker was considered lost. Monitors from before the last time now belong to another worker. */
  countLapses(): number;
  /** Sends heartbeats until the signal is aborted. */
  run(signal: AbortSignal): Promise<void>;
}

const RETRY_MS = 1_000;
const POLL_TIMEOUT_MS = 20_000;
const GOODBYE_TIMEOUT_MS = 1_000;
const ORPHAN_SEARCH_INTERVAL_MS = 10_000;

/** Registers this worker with Temporal. Call this before the worker accepts monitors. */
export async function registerWorker(options: WorkerHeartbeatOptions): Promise<WorkerHeartbeat> {
  const { client, timeoutMs, warn } = options;
  let lapses = 0;
  let isRegistered = true;
  let token: Uint8Array | null = null;
  await startHeartbeatWorkflow(options);

  async function sendHeartbeat(signal: AbortSignal): Promise<void> {
    if (!isRegistered) await startHeartbeatWorkflow(options);
    // Register again if the activity does not arrive, because its workflow may have stopped waiting for this worker.
    isRegistered = token !== null;
    token ??= await takeHeartbeatActivity(options, signal);
    isRegistered = true;
    try {
      await client.activity.heartbeat(token);
    } catch (error) {
      if (!(error instanceof ActivityNotFoundError)) throw error;
      [token, isRegistered, lapses] = [null, false, lapses + 1];
      throw new Error('the heartbeat came too late, so this worker gives up its monitors and accepts new ones');
    }
  }

  async function sendHeartbeats(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const next = pause(HEARTBEAT_SHARE * timeoutMs, undefined, { signal }).catch(() => {});
      try {
        await sendHeartbeat(signal);
        await next;
      } catch (error) {
        if (!signal.aborted) warn(`failed to send the worker's heartbeat: ${(error as Error).message}`);
        await pause(RETRY_MS, undefined, { signal }).catch(() => {});
      }
    }
    const sayGoodbye = async () => token && client.activity.complete(token, undefined);
    await client.withDeadline(Date.now() + GOODBYE_TIMEOUT_MS, sayGoodbye).catch(() => {});
  }

  return {
    countLapses: () => lapses,
    run: async (signal) => void (await Promise.all([sendHeartbeats(signal), releaseOrphans(options, signal)])),
  };
}

/** Replaces any earlier workflow for this identity, which would otherwise keep taking monitors away from this worker. */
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

/** Starts the workflow's activity and returns its task token. One task does not justify a Temporal SDK worker. */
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
  if (!taskToken?.length) throw new Error('its workflow has not started');
  return taskToken;
}

/**
 * Releases monitors that Temporal has assigned to this worker but that are not running here. They belonged to an earlier
 * process with the same identity, or their task was lost on the way. A task may also still be on the way, so a monitor
 * must be missing in two searches in a row.
 */
async function releaseOrphans(options: WorkerHeartbeatOptions, signal: AbortSignal): Promise<void> {
  const { client, worker, subjects, isWatchedHere, warn } = options;
  let before = new Set<string>();
  while (!signal.aborted) {
    try {
      const elsewhere = await findWatchers(
        client,
        subjects.filter((subject) => !isWatchedHere(subject)),
      );
      const missing = elsewhere.flatMap(({ subject, by }) => (by === worker && !isWatchedHere(subject) ? subject : []));
      await releaseMonitors(client, { worker, subjects: missing.filter((subject) => before.has(subject)) });
      before = new Set(missing);
    } catch (error) {
      if (!signal.aborted) warn(`failed to look for orphaned monitors: ${(error as Error).message}`);
    }
    await pause(ORPHAN_SEARCH_INTERVAL_MS, undefined, { signal }).catch(() => {});
  }
}
