import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeLog } from './node-log.js';
import {
  buildExitedFields,
  buildInitialRecord,
  buildStartedFields,
  getProcessIdentity,
  type NodeRecord,
} from './node-record.js';
import { isAlive, type ProcessIdentity, readProcessStatus } from './process-status.js';
import type { NodeReport, NodeStartResult, NodeState, NodeStopResult, NodeUnpauseResult } from './report.js';
import type { NodePlan } from './topology.js';

/** A node and its process, if it is running. A node whose process exits is never restarted automatically. */
export interface LabNode {
  readonly name: string;
  record(): NodeRecord;
  report(): NodeReport<string>;
  /** Starts the node, first waiting for any stop in progress. */
  start(): Promise<NodeStartResult<string>>;
  /** Sends SIGTERM, then SIGKILL after the grace period. */
  stop(options: { graceMs: number }): Promise<NodeStopResult<string>>;
  /** Sends SIGCONT to a process that the kernel reports as stopped, and waits for it to resume. */
  unpause(): Promise<NodeUnpauseResult<string>>;
  /** Like `stop`, but for labd shutdown. A frozen process is killed immediately, because it cannot handle SIGTERM. */
  stopForShutdown(options: { graceMs: number }): Promise<void>;
}

/** Dependencies of a node. `onChange` runs synchronously after each change to the node's saved record. */
export interface LabNodeDeps {
  readonly plan: NodePlan<string>;
  /** Returns the program and arguments. Called at each start. */
  readonly command: () => readonly string[];
  readonly log: NodeLog;
  readonly now: () => Date;
  readonly saved: NodeRecord | undefined;
  readonly onChange: () => void;
  readonly onStarted: (process: ProcessIdentity) => void;
}

interface RunningProcess {
  readonly child: ChildProcess;
  readonly exited: Promise<void>;
}

/** Creates a stopped node from its saved record. */
export function createLabNode({ plan, command, log, now, saved, onChange, onStarted }: LabNodeDeps): LabNode {
  let record: NodeRecord = saved ?? buildInitialRecord(now());
  let running: RunningProcess | undefined;

  const change = (next: Partial<NodeRecord>) => {
    record = { ...record, ...next };
    onChange();
  };
  const report = (): NodeReport<string> => ({
    ...buildNodeReport(plan, record),
    state: getNodeState(running?.child),
    argv: command(),
  });

  const begin = () => {
    mkdirSync(plan.dataDir, { recursive: true });
    const [program = '', ...args] = command();
    // Start each node in its own session. Under load, Linux divides CPU time equally among sessions. Nodes in one
    // session would together get no more CPU than a single unrelated busy process, and would hit their Raft election
    // timeouts.
    const child = spawn(program, args, { stdio: 'pipe', env: buildNodeEnv(), detached: true });
    child.stdout.on('data', log.write);
    child.stderr.on('data', log.write);
    // A broken pipe to a node that has exited must not crash labd.
    child.stdin.on('error', () => undefined);
    const exited = new Promise<void>((resolve) => {
      const end = (code: number | null, signal: NodeJS.Signals | null) => {
        if (running?.child !== child) return;
        running = undefined;
        change(buildExitedFields({ code, signal, at: now() }));
        resolve();
      };
      child.once('exit', end).once('error', () => end(127, null));
      child.once('close', (code, signal) => log.note(`process ended: ${signal ?? `exit code ${code}`}`));
    });
    running = { child, exited };
    change({ ...buildStartedFields(child, now()), starts: record.starts + 1 });
    const identity = getProcessIdentity(record);
    if (identity) onStarted(identity);
    log.note(`process ${child.pid} started`);
  };

  const terminate = async (
    { child, exited }: RunningProcess,
    { graceMs }: { graceMs: number },
  ): Promise<'stopped' | 'killed'> => {
    child.kill('SIGTERM');
    if (await settlesWithin(exited, graceMs)) return 'stopped';
    child.kill('SIGKILL');
    await exited;
    return 'killed';
  };

  const inTurn = createSerialQueue();

  return {
    name: plan.name,
    record: () => record,
    report,
    start: () =>
      inTurn(async () => {
        // If the kernel reports that the process has exited, wait for its exit event, which reaches labd slightly
        // later.
        const identity = getProcessIdentity(record);
        if (identity && !isAlive(identity)) await running?.exited;
        if (running) return { outcome: 'already-running', node: report() };
        begin();
        return { outcome: 'started', node: report() };
      }),
    stop: ({ graceMs }) =>
      inTurn(async () => {
        if (!running) return { outcome: 'already-exited', node: report() };
        change({ stoppedByRequest: true });
        const outcome = await terminate(running, { graceMs });
        return { outcome, node: report() };
      }),
    unpause: () =>
      inTurn(async () => {
        if (!running) return { outcome: 'not-running', node: report() };
        if (getNodeState(running.child) !== 'paused') return { outcome: 'already-running', node: report() };
        running.child.kill('SIGCONT');
        await waitForResume(running.child);
        return { outcome: 'resumed', node: report() };
      }),
    async stopForShutdown({ graceMs }) {
      if (!running) return;
      change({ endedWithLabd: !record.stoppedByRequest });
      // Close stdin to tell the node that the whole lab is stopping. If a store received only SIGTERM, it would wait
      // for its region leaders to move to other stores.
      running.child.stdin?.end();
      await terminate(running, { graceMs: getNodeState(running.child) === 'paused' ? 0 : graceMs });
    },
  };
}

function buildNodeReport(plan: NodePlan<string>, { endedWithLabd: _, ...record }: NodeRecord) {
  const { peerUrl: __, ...shown } = plan;
  return { ...shown, ...record, hasData: hasFiles(plan.dataDir) };
}

function getNodeState(child: ChildProcess | undefined): NodeState {
  if (child === undefined) return 'exited';
  const state = child.pid === undefined ? undefined : readProcessStatus(child.pid)?.state;
  return state === 'T' ? 'paused' : 'running';
}

const RESUME_TIMEOUT_MS = 1_000;
const POLL_INTERVAL_MS = 5;

/** Waits for a process to resume, because the kernel delivers SIGCONT asynchronously. */
async function waitForResume(child: ChildProcess): Promise<void> {
  for (let waitedMs = 0; waitedMs < RESUME_TIMEOUT_MS && getNodeState(child) === 'paused'; waitedMs += POLL_INTERVAL_MS)
    await sleep(POLL_INTERVAL_MS);
}

function hasFiles(folder: string): boolean {
  try {
    return readdirSync(folder).length > 0;
  } catch {
    return false;
  }
}

/** Returns a minimal environment, so that labd's own variables (keys, NODE_OPTIONS) do not reach a node. */
function buildNodeEnv(): NodeJS.ProcessEnv {
  const { PATH, HOME, TMPDIR } = process.env;
  return { PATH, HOME, TMPDIR, TZ: 'UTC' };
}

/** Creates a queue that runs tasks one at a time in submission order. */
function createSerialQueue() {
  let last: Promise<unknown> = Promise.resolve();
  return <T>(work: () => T | Promise<T>): Promise<T> => {
    const queuedWork = last.then(work, work);
    last = queuedWork;
    return queuedWork;
  };
}

function settlesWithin(promise: Promise<void>, withinMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(false), withinMs);
    void promise.then(() => {
      clearTimeout(timer);
      resolve(true);
    });
  });
}
