import { ActivityNotFoundError, type Client } from '@temporalio/client';
import { pause } from '../../../src/util/pause.js';
import {
  getTaskQueues,
  getWorkerHeartbeatId,
  MEMO_KEYS,
  WORKFLOWS,
  type WorkerHeartbeatInput,
} from '../../../workflows/contract.js';
import { HEARTBEAT_SHARE } from '../slots.js';
import type { Member } from './assignment.js';
import { describeMember } from './peers.js';

export interface HeartbeatOptions {
  readonly client: Client;
  /** The prefix of the instance's task queues. */
  readonly taskQueue: string;
  /** The worker's identity in Temporal, such as `4711@east-1`. */
  readonly worker: string;
  /** Returns the same object until the worker's subjects change. */
  readonly getMember: () => Member;
  /** Time without a heartbeat after which this worker counts as lost. */
  readonly timeoutMs: number;
  readonly warn: (message: string) => void;
  readonly now: () => number;
}

const RETRY_MS = 1_000;
const POLL_TIMEOUT_MS = 20_000;
const GOODBYE_TIMEOUT_MS = 1_000;

/** One stream of heartbeats tells the other workers, through Temporal, that this one is alive and what it can own. */
export class Heartbeat {
  /** Increases whenever the worker has counted as lost. Others may have owned its services in between. */
  term = 0;
  #registered: Member | null = null;
  #token: Uint8Array | null = null;
  /** When the latest heartbeat that Temporal accepted was sent. */
  #sentAtMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly options: HeartbeatOptions) {}

  /** While this is true, no other worker can have taken this one for lost. */
  get isConfirmed(): boolean {
    return this.options.now() - this.#sentAtMs < this.options.timeoutMs;
  }

  /** Sends heartbeats until `signal` aborts, and then tells the others that this worker has left. */
  async run(signal: AbortSignal): Promise<void> {
    const { client, timeoutMs, warn } = this.options;
    let reported = '';
    while (!signal.aborted) {
      const next = pause(HEARTBEAT_SHARE * timeoutMs, signal);
      try {
        await this.#send(signal);
        reported = '';
        await next;
      } catch (error) {
        const { message } = error as Error;
        if (!signal.aborted && message !== reported) warn(`failed to send the worker's heartbeat: ${message}`);
        reported = message;
        await pause(RETRY_MS, signal);
      }
    }
    this.term += 1;
    const sayGoodbye = async () => this.#token && client.activity.complete(this.#token, undefined);
    await client.withDeadline(Date.now() + GOODBYE_TIMEOUT_MS, sayGoodbye).catch(() => {});
  }

  async #send(signal: AbortSignal): Promise<void> {
    if (this.#token) await this.#beat(this.#token);
    const member = this.options.getMember();
    if (this.#token && member === this.#registered) return;
    // If this fails halfway, the others see the worker leave before it registers again.
    const token = await this.#register(member, signal).catch((error: unknown) => {
      if (this.#token) this.#lapse();
      throw error;
    });
    [this.#token, this.#registered] = [token, member];
    await this.#beat(token);
  }

  async #beat(token: Uint8Array): Promise<void> {
    const sentAtMs = this.options.now();
    try {
      await this.options.client.activity.heartbeat(token);
      this.#sentAtMs = sentAtMs;
    } catch (error) {
      if (!(error instanceof ActivityNotFoundError)) throw error;
      this.#lapse();
      throw new Error('this worker missed its heartbeat deadline, so it gives up its services and joins again');
    }
  }

  #lapse(): void {
    [this.#token, this.#sentAtMs] = [null, Number.NEGATIVE_INFINITY];
    this.term += 1;
  }

  /** Returns the heartbeat's task token. Polls Temporal directly, because a single task does not justify an SDK worker. */
  async #register(member: Member, signal: AbortSignal): Promise<Uint8Array> {
    const { client, taskQueue: prefix, worker, timeoutMs } = this.options;
    const taskQueue = `${prefix}-heartbeat-${worker}`;
    const input: WorkerHeartbeatInput = { worker, taskQueue, timeoutMs, roster: member.roster };
    await client.workflow.start(WORKFLOWS.workerHeartbeat, {
      workflowId: getWorkerHeartbeatId(worker),
      taskQueue: getTaskQueues(prefix).main,
      args: [input],
      memo: { [MEMO_KEYS.worker]: describeMember(member) },
      workflowIdConflictPolicy: 'TERMINATE_EXISTING',
      staticSummary: `heartbeat of worker ${worker}`,
    });
    const request = { namespace: client.options.namespace, taskQueue: { name: taskQueue }, identity: worker };
    const { taskToken } = await client.withAbortSignal(signal, () =>
      client.withDeadline(Date.now() + POLL_TIMEOUT_MS, () => client.workflowService.pollActivityTaskQueue(request)),
    );
    if (!taskToken?.length) throw new Error('the heartbeat workflow has not started');
    return taskToken;
  }
}
