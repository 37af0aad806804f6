import {
  ApplicationFailure,
  CancelledFailure,
  defaultFailureConverter,
  defaultPayloadConverter,
  ensureApplicationFailure,
  msToNumber,
  TimeoutFailure,
  type TimeoutType,
} from '@temporalio/common';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import { decodePayload, protoTimeToMs } from '../../../app/replay/whatif/recorded-run.js';
import type { Command } from '../../../app/replay/whatif/sandbox.js';
import { encodePayload, type Resolution } from '../../../app/replay/whatif/simulated-server.js';
import type { Alarm } from './clock.js';

export interface VirtualWorker {
  readonly taskQueue: string;
  /** If omitted, no activity ends. */
  readonly activities?: object;
  /** The only type of workflow to run. Others can be started and signalled, but make no progress. */
  readonly workflowType?: string;
  readonly onActivityError?: (error: unknown) => void;
}

/** What an activity needs from the run that scheduled it. */
interface ActivityOwner {
  readonly execution: { readonly workflowId: string; readonly runId: string };
  readonly server: { track(work: Promise<void>): void };
  findActivityWorker(taskQueue?: string | null): VirtualWorker | undefined;
}

const logger = new DefaultLogger('ERROR');

const toFailure = (error: unknown) => defaultFailureConverter.errorToFailure(error, defaultPayloadConverter);

/** One scheduled activity, with its attempts. An attempt times out only if its worker is lost. */
export class VirtualActivity {
  /** The next attempt, while the activity waits for it. */
  nextAttempt: Alarm | undefined;
  /** True while no worker polls the activity's task queue. */
  isWaiting = false;
  /** The worker of the latest attempt. */
  worker: VirtualWorker | undefined;
  private running: MockActivityEnvironment | undefined;
  private attempt = 0;
  private heartbeatDetails: unknown;
  private isCancelled = false;
  private readonly scheduledAtMs = Date.now();

  constructor(
    private readonly run: ActivityOwner,
    readonly command: NonNullable<Command['scheduleActivity']>,
    readonly resolve: (resolution: Resolution) => void,
  ) {}

  start(): void {
    const { run, command } = this;
    const worker = run.findActivityWorker(command.taskQueue);
    if (!worker?.activities && this.isWaiting) return;
    [this.worker, this.nextAttempt, this.isWaiting] = [worker, undefined, !worker?.activities];
    if (worker?.activities) run.server.track(this.runAttempt(worker.activities));
    else if (protoTimeToMs(command.scheduleToStartTimeout))
      this.timeOutAfter('SCHEDULE_TO_START', command.scheduleToStartTimeout);
  }

  /** A heartbeat from a client that polls for the activity itself. */
  beat(): void {
    this.isWaiting = false;
    this.timeOutAfter('HEARTBEAT', this.command.heartbeatTimeout);
  }

  private timeOutAfter(type: TimeoutType, timeout: Parameters<typeof protoTimeToMs>[0]): void {
    const fire = () => {
      [this.nextAttempt, this.isWaiting] = [undefined, false];
      const failure = new TimeoutFailure('timed out', undefined, type);
      if (this.worker && type !== 'SCHEDULE_TO_START') this.retryOrFail(failure);
      else this.resolve({ kind: 'failed', cause: toFailure(failure) });
    };
    this.nextAttempt = { dueAtMs: Date.now() + protoTimeToMs(timeout), fire };
  }

  cancel(): void {
    [this.isCancelled, this.isWaiting, this.nextAttempt] = [true, false, undefined];
    if (this.running) this.running.cancel();
    else this.resolve({ kind: 'cancelled', cause: toFailure(new CancelledFailure('CANCELLED')) });
  }

  /** Ignores the running attempt's result, and lets it time out. Returns the attempt, which is still running. */
  loseWorker(): MockActivityEnvironment | undefined {
    const { running, command } = this;
    if (!running) return undefined;
    this.running = undefined;
    if (protoTimeToMs(command.heartbeatTimeout)) this.timeOutAfter('HEARTBEAT', command.heartbeatTimeout);
    else this.timeOutAfter('START_TO_CLOSE', command.startToCloseTimeout ?? command.scheduleToCloseTimeout);
    return running.removeAllListeners('heartbeat');
  }

  private async runAttempt(activities: object): Promise<void> {
    const { activityId, activityType, arguments: args } = this.command;
    this.attempt += 1;
    const running = new MockActivityEnvironment(
      {
        workflowExecution: this.run.execution,
        activityId: activityId!,
        activityType: activityType!,
        attempt: this.attempt,
        heartbeatDetails: this.heartbeatDetails,
        heartbeatTimeoutMs: protoTimeToMs(this.command.heartbeatTimeout) || undefined,
        scheduledTimestampMs: this.scheduledAtMs,
        currentAttemptScheduledTimestampMs: Date.now(),
      },
      { logger },
    );
    this.running = running;
    running.on('heartbeat', (details) => {
      this.heartbeatDetails = decodePayload(encodePayload(details));
    });
    try {
      const activity = Reflect.get(activities, activityType!);
      if (!activity) throw ApplicationFailure.retryable(`there is no activity ${activityType}`, 'NotFoundError');
      const result = await running.run(activity, ...(args ?? []).map(decodePayload));
      if (this.running === running) this.resolve({ kind: 'completed', result: encodePayload(result) });
    } catch (error) {
      if (this.running === running) this.retryOrFail(error);
    } finally {
      if (this.running === running) this.running = undefined;
    }
  }

  private retryOrFail(error: unknown): void {
    if (this.isCancelled && error instanceof CancelledFailure)
      return this.resolve({ kind: 'cancelled', cause: toFailure(error) });
    this.worker?.onActivityError?.(error);
    const failure = ensureApplicationFailure(error);
    const dueAtMs = this.getRetryTimeMs(failure);
    const cause = error instanceof TimeoutFailure ? error : failure;
    if (dueAtMs === null) this.resolve({ kind: 'failed', cause: toFailure(cause) });
    else this.nextAttempt = { dueAtMs, fire: () => this.start() };
  }

  /** Applies the retry policy, with Temporal's defaults. Returns `null` if no attempt is left. */
  private getRetryTimeMs({ nonRetryable, type, nextRetryDelay }: ApplicationFailure): number | null {
    const policy = this.command.retryPolicy ?? {};
    const isFinal = nonRetryable || policy.nonRetryableErrorTypes?.includes(type ?? '');
    if (this.isCancelled || isFinal || this.attempt === policy.maximumAttempts) return null;
    const firstMs = protoTimeToMs(policy.initialInterval) || 1_000;
    const backoffMs = Math.min(
      firstMs * (policy.backoffCoefficient || 2) ** (this.attempt - 1),
      protoTimeToMs(policy.maximumInterval) || 100 * firstMs,
    );
    const dueAtMs = Date.now() + (nextRetryDelay ? msToNumber(nextRetryDelay) : backoffMs);
    const limitMs = protoTimeToMs(this.command.scheduleToCloseTimeout) || Infinity;
    return dueAtMs < this.scheduledAtMs + limitMs ? dueAtMs : null;
  }
}
