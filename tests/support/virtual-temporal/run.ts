import { randomUUID } from 'node:crypto';
import type { temporal } from '@temporalio/proto';
import {
  type AcceptedUpdate,
  decodePayload,
  type HistoryEvent,
  type Payload,
} from '../../../app/replay/whatif/recorded-run.js';
import { type Command, type Job, openSandbox, type Sandbox } from '../../../app/replay/whatif/sandbox.js';
import { SimulatedServer, signalJob, updateJob } from '../../../app/replay/whatif/simulated-server.js';
import { workflowBundlePath } from '../../../app/worker/workflow-bundle.js';
import { getSharedCreator } from '../../../scripts/test/shared-context-worker.mjs';
import { VirtualActivity, type VirtualWorker } from './activity.js';
import type { Alarm } from './clock.js';

type Fields = Record<string, Payload>;

export interface RunOptions {
  readonly workflowType: string;
  readonly workflowId: string;
  readonly taskQueue: string;
  readonly input: readonly Payload[];
  readonly memo?: Fields | null;
  readonly searchAttributes?: Fields | null;
  readonly userMetadata?: Command['userMetadata'];
  readonly parent?: VirtualRun['execution'];
}

/** What a run needs from its server. */
interface RunServer {
  readonly maxHistoryEvents: number;
  readonly upgradeAtMs: number;
  tick(): number;
  track(work: Promise<void>): Promise<void>;
  findWorker(options: RunOptions, activityQueue?: string): VirtualWorker | undefined;
  findOpen(workflowId?: string | null): VirtualRun | undefined;
  start(options: RunOptions): VirtualRun | undefined;
  addRun(options: RunOptions): VirtualRun;
}

/** How a run ended, with the last event that its history would have. */
interface Ending {
  readonly status: 'COMPLETED' | 'FAILED' | 'TERMINATED' | 'CONTINUED_AS_NEW';
  readonly event: HistoryEvent;
}

const BUNDLE_PATH = workflowBundlePath();
/** A workflow task is scheduled, started and completed. */
const EVENTS_PER_TASK = 3;
/** The value of `START_CHILD_WORKFLOW_EXECUTION_FAILED_CAUSE_WORKFLOW_ALREADY_EXISTS` in coresdk. */
const ALREADY_EXISTS = 1;

const isMessage = (job: Job) => Boolean(job.signalWorkflow ?? job.doUpdate);

/** A field that is set to no value is removed. */
const upsert = (fields: Fields, changes: Fields): Fields =>
  Object.fromEntries(
    Object.entries({ ...fields, ...changes }).filter(
      ([name]) => !changes[name] || decodePayload(changes[name]) != null,
    ),
  );

/** One run of a workflow from the built bundle. Delivers its jobs, and carries out its commands. */
export class VirtualRun {
  readonly execution: { readonly workflowId: string; readonly runId: string };
  readonly startedAt = Date.now();
  /** The outcome of each update by its ID, or `undefined` while it is pending. */
  readonly updates = new Map<string, temporal.api.update.v1.IOutcome | undefined>();
  memo: Fields;
  searchAttributes: Fields;
  /** An estimate, because no history is kept. */
  historyLength = 1;
  ending: Ending | undefined;

  readonly activities = new Map<number, VirtualActivity>();
  private readonly jobs: Job[] = [];
  private readonly commands: Command[] = [];
  /** The runs to which updates were sent that this one has taken over, by their ID. */
  private readonly addressees = new Map<string, VirtualRun>();
  private sandbox: Sandbox | undefined;
  private working: Promise<void> | undefined;
  private readonly pending = new SimulatedServer({
    activate: async (jobs, moment) => {
      const activated = await this.sandbox!.activate(jobs, moment);
      this.commands.push(...activated.commands);
      return activated;
    },
  });

  constructor(
    readonly server: RunServer,
    readonly options: RunOptions,
  ) {
    this.execution = { workflowId: options.workflowId, runId: randomUUID() };
    this.memo = { ...options.memo };
    this.searchAttributes = { ...options.searchAttributes };
  }

  get worker() {
    return this.server.findWorker(this.options);
  }

  findActivityWorker(taskQueue?: string | null) {
    return this.server.findWorker(this.options, taskQueue || this.options.taskQueue);
  }

  /** Queues jobs for the next workflow task, and starts that task if there is a worker. */
  deliver(...jobs: Job[]): void {
    this.jobs.push(...jobs);
    if (this.worker && !this.ending) this.working ??= this.server.track(this.runTasks());
  }

  signal(name: string, args: readonly Payload[]): void {
    this.deliver(signalJob(name, args));
  }

  /** An update whose ID is known is not delivered again. */
  update(update: AcceptedUpdate): void {
    if (this.updates.has(update.id)) return;
    this.updates.set(update.id, undefined);
    this.deliver(updateJob(update));
  }

  /** As on a real server, a query sees the effect of every message that was sent before it. */
  async query<T>(name: string): Promise<T> {
    await this.working;
    if (!this.sandbox) throw new Error(`no worker runs ${this.execution.workflowId}`);
    return this.sandbox.query(name);
  }

  listAlarms(): Alarm[] {
    if (this.ending || !this.worker) return [];
    const timers = [...this.pending.timers.values()].map((timer) => ({
      dueAtMs: timer.dueAt,
      fire: () => this.deliver(this.pending.fireTimer(timer)),
    }));
    return [...timers, ...[...this.activities.values()].flatMap(({ nextAttempt }) => nextAttempt ?? [])];
  }

  terminate(reason?: string | null): void {
    this.ending = { status: 'TERMINATED', event: { workflowExecutionTerminatedEventAttributes: { reason } } };
  }

  /** Cancels the run's activities and frees its sandbox, once its worker has stopped. */
  async unload(): Promise<void> {
    await this.working;
    for (const activity of this.activities.values()) activity.cancel();
    await this.sandbox?.close();
    this.sandbox = undefined;
  }

  private async runTasks(): Promise<void> {
    const creator = await getSharedCreator(BUNDLE_PATH);
    if (!this.sandbox && this.historyLength > 1) throw new Error('a second worker needs a real server, for replay');
    this.sandbox ??= await openSandbox(creator, { ...this.options, ...this.execution, startedAt: this.startedAt });
    do await this.runTask();
    while (this.jobs.length > 0 && this.worker && !this.ending);
    this.working = undefined;
  }

  private async runTask(): Promise<void> {
    // Temporal delivers the signals and updates of a task before its other jobs.
    const jobs = this.jobs.splice(0).sort((a, b) => Number(isMessage(b)) - Number(isMessage(a)));
    // A replay has only the patches that its history names, so replaying the first task chooses the frozen ticket.
    const beginsFrozen =
      this.historyLength === 1 && this.options.workflowType === 'ticket' && this.startedAt < this.server.upgradeAtMs;
    if (beginsFrozen) jobs.unshift({ notifyHasPatch: { patchId: 'ticket-baseline-3' } });
    // An activity's start is written together with its result.
    this.historyLength += EVENTS_PER_TASK + jobs.length + jobs.filter((job) => job.resolveActivity).length;
    const moment = {
      at: this.server.tick(),
      historyLength: this.historyLength,
      continueAsNewSuggested: this.historyLength >= this.server.maxHistoryEvents,
      isReplaying: beginsFrozen,
    };
    await this.pending.perform(jobs, moment, null);
    this.historyLength += this.commands.length;
    for (const command of this.commands.splice(0)) if (!this.ending) this.carryOut(command);
  }

  private carryOut(command: Command): void {
    if (command.scheduleActivity) this.startActivity(command.scheduleActivity);
    if (command.requestCancelActivity) this.activities.get(command.requestCancelActivity.seq!)?.cancel();
    if (command.startChildWorkflowExecution) this.startChild(command.startChildWorkflowExecution, command.userMetadata);
    if (command.signalExternalWorkflowExecution) this.signalOther(command.signalExternalWorkflowExecution);
    if (command.updateResponse) this.answerUpdate(command.updateResponse);
    if (command.continueAsNewWorkflowExecution) this.continueAsNew(command.continueAsNewWorkflowExecution);

    const memo = command.modifyWorkflowProperties?.upsertedMemo?.fields;
    if (memo) this.memo = upsert(this.memo, memo);
    const attributes = command.upsertWorkflowSearchAttributes?.searchAttributes?.indexedFields;
    if (attributes) this.searchAttributes = upsert(this.searchAttributes, attributes);

    const { completeWorkflowExecution: completed, failWorkflowExecution: failed } = command;
    if (failed) this.ending = { status: 'FAILED', event: { workflowExecutionFailedEventAttributes: failed } };
    if (completed) {
      const result = { payloads: [completed.result!] };
      this.ending = { status: 'COMPLETED', event: { workflowExecutionCompletedEventAttributes: { result } } };
    }
  }

  private startActivity(command: NonNullable<Command['scheduleActivity']>): void {
    const seq = command.seq!;
    // The workflow may have cancelled the activity without waiting for it, in this task or before it ends.
    const findAwaited = () => this.pending.activities.get(seq);
    if (!findAwaited()) return;
    const activity = new VirtualActivity(this, command, (resolution) => {
      this.activities.delete(seq);
      const awaited = findAwaited();
      if (awaited) this.deliver(this.pending.resolveActivity(awaited, resolution));
    });
    this.activities.set(seq, activity);
    activity.start();
  }

  /** Medic abandons its children, so a parent is not told how they end. */
  private startChild(
    child: NonNullable<Command['startChildWorkflowExecution']>,
    userMetadata: Command['userMetadata'],
  ) {
    const names = { workflowId: child.workflowId!, workflowType: child.workflowType! };
    const started = this.server.start({
      ...names,
      taskQueue: this.options.taskQueue,
      input: child.input ?? [],
      memo: child.memo,
      searchAttributes: child.searchAttributes?.indexedFields,
      userMetadata,
      parent: this.execution,
    });
    const outcome = started ? { succeeded: started.execution } : { failed: { ...names, cause: ALREADY_EXISTS } };
    this.deliver({ resolveChildWorkflowExecutionStart: { seq: child.seq, ...outcome } });
  }

  private signalOther(signal: NonNullable<Command['signalExternalWorkflowExecution']>): void {
    const target = this.server.findOpen(signal.workflowExecution?.workflowId ?? signal.childWorkflowId);
    target?.signal(signal.signalName!, signal.args ?? []);
    const failure = target ? null : 'the workflow was not found';
    this.deliver(this.pending.resolveSignal({ seq: signal.seq!, recordedAs: null }, failure));
  }

  private answerUpdate({ protocolInstanceId, rejected, completed }: NonNullable<Command['updateResponse']>): void {
    const { updates } = this.addressees.get(protocolInstanceId!) ?? this;
    if (rejected) updates.set(protocolInstanceId!, { failure: rejected });
    if (completed) updates.set(protocolInstanceId!, { success: { payloads: [completed] } });
  }

  private continueAsNew(command: NonNullable<Command['continueAsNewWorkflowExecution']>): void {
    const { memo, searchAttributes } = this;
    const next = this.server.addRun({ ...this.options, input: command.arguments ?? [], memo, searchAttributes });
    const event = { workflowExecutionContinuedAsNewEventAttributes: { newExecutionRunId: next.execution.runId } };
    this.ending = { status: 'CONTINUED_AS_NEW', event };
    // Temporal does not lose a message that arrives during the last task.
    for (const { doUpdate } of this.jobs) if (doUpdate) next.addressees.set(doUpdate.protocolInstanceId!, this);
    next.deliver(...this.jobs.filter(isMessage));
  }
}
