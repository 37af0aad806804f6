import { setTimeout as sleep } from 'node:timers/promises';
import { type Pause, replacePause } from '../until.js';
import type { VirtualWorker } from './activity.js';
import { replaceDate } from './clock.js';
import { type RunOptions, VirtualRun } from './run.js';

/** How often a condition is checked while it depends on real work, such as a command or an activity that a test holds. */
const REAL_POLL_MS = 20;

/**
 * Runs workflows and their activities in memory. Timers fire only while a test waits and nothing is running, so the load
 * on the machine cannot make one overtake an activity.
 */
export class VirtualServer {
  private nowMs = Date.now();
  readonly runs: VirtualRun[] = [];
  private readonly workers = new Map<string, VirtualWorker>();
  private readonly running = new Set<Promise<void>>();
  readonly errors: unknown[] = [];
  private readonly taskMs: number;
  readonly maxHistoryEvents: number;
  readonly upgradeAtMs: number;

  /**
   * @param options.taskMs - How long a workflow task takes. Above zero, events can be ordered by their times.
   * @param options.maxHistoryEvents - The length of history at which continue-as-new is suggested.
   * @param options.upgradeAtMs - A ticket's run that begins before this time is one of version 0.6.0, on the frozen code.
   */
  constructor({ taskMs = 0, maxHistoryEvents = 4_096, upgradeAtMs = 0 } = {}) {
    this.taskMs = taskMs;
    this.maxHistoryEvents = maxHistoryEvents;
    this.upgradeAtMs = upgradeAtMs;
  }

  /** Puts `Date` and `until` on this server's clock, until the returned function is called. */
  installClock(): () => void {
    const restoreDate = replaceDate(() => this.nowMs);
    const restorePause = replacePause(({ deadlineMs }) => this.createPause(this.nowMs + deadlineMs));
    return () => {
      restorePause();
      restoreDate();
    };
  }

  /** Returns the time of a new workflow task. */
  tick(): number {
    this.nowMs += this.taskMs;
    return this.nowMs;
  }

  async withWorker<T>(worker: VirtualWorker, work: () => Promise<T>): Promise<T> {
    const listRuns = () => this.runs.filter(({ options }) => options.taskQueue === worker.taskQueue);
    this.workers.set(worker.taskQueue, worker);
    for (const run of listRuns()) run.deliver();
    try {
      return await work();
    } finally {
      this.workers.delete(worker.taskQueue);
      for (const run of listRuns()) await run.unload();
      await this.settle().finally(() => this.errors.splice(0));
    }
  }

  findWorker({ taskQueue, workflowType }: RunOptions): VirtualWorker | undefined {
    const worker = this.workers.get(taskQueue);
    return (worker?.workflowType ?? workflowType) === workflowType ? worker : undefined;
  }

  /** Without a run ID, finds the latest run. */
  find(workflowId?: string | null, runId?: string | null): VirtualRun | undefined {
    return this.runs.findLast(({ execution }) =>
      runId ? execution.runId === runId : execution.workflowId === workflowId,
    );
  }

  findOpen(workflowId?: string | null): VirtualRun | undefined {
    const run = this.find(workflowId);
    return run?.ending ? undefined : run;
  }

  /** Returns `undefined` if a workflow with this ID is running. */
  start(options: RunOptions): VirtualRun | undefined {
    return this.findOpen(options.workflowId) ? undefined : this.addRun(options);
  }

  addRun(options: RunOptions): VirtualRun {
    const run = new VirtualRun(this, options);
    this.runs.push(run);
    run.deliver();
    return run;
  }

  /** Holds the clock until `work` ends. If it fails, so does the test, where a real server would retry for ever. */
  track(work: Promise<void>): Promise<void> {
    const tracked = work.catch((error) => this.failTest(error)).finally(() => this.running.delete(tracked));
    this.running.add(tracked);
    return tracked;
  }

  failTest(error: unknown): void {
    this.errors.push(error);
  }

  /** Waits until every workflow waits for a timer or a message. */
  async settle(): Promise<void> {
    while (this.running.size > 0) await Promise.all(this.running);
    if (this.errors.length > 0) throw this.errors[0];
  }

  async advance(ms: number): Promise<void> {
    const endMs = this.nowMs + ms;
    do await this.settle();
    while (this.fireNextAlarm(endMs));
    this.nowMs = Math.max(this.nowMs, endMs);
  }

  private fireNextAlarm(endMs: number): boolean {
    const [next] = this.runs.flatMap((run) => run.listAlarms()).sort((a, b) => a.dueAtMs - b.dueAtMs);
    if (!next || next.dueAtMs > endMs) return false;
    this.nowMs = Math.max(this.nowMs, next.dueAtMs);
    next.fire();
    return true;
  }

  /** Skips to the next alarm, but only after the test has polled the state in which the workflows came to rest. */
  private createPause(endMs: number): Pause {
    let restedAtMs: number | undefined;
    return async () => {
      const hasSeenRest = this.running.size === 0 && restedAtMs === this.nowMs;
      if (hasSeenRest && !this.fireNextAlarm(endMs)) return sleep(REAL_POLL_MS);
      await Promise.race([this.settle(), sleep(REAL_POLL_MS)]);
      restedAtMs = this.running.size === 0 ? this.nowMs : undefined;
    };
  }
}
