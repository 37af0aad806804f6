import { runAndCollect } from '../../src/host/collect.js';
import type { Host } from '../../src/host/host.js';
import { createJournal } from '../../src/host/journal.js';
import type { ProcessManager } from '../../subjects/shared/processes/manager.js';
import { observeProcesses } from '../../subjects/shared/processes/observe.js';
import { describeProcessStatus, type ProcessStatus } from '../../subjects/shared/processes/status.js';

export interface LifecycleOptions {
  readonly manager: ProcessManager;
  readonly host: Host;
  readonly node: string;
  /** Local directory for the journal that records which commands have run. */
  readonly dir: string;
  /** Prefix for `kill` commands. */
  readonly sudo?: string;
}

/**
 * Freezes, resumes, kills, starts and stops a node, and records the status that its process manager reports. Queries
 * and actions use the same code paths as in a ticket.
 *
 * @returns The node's status after each step, without its PID.
 */
export async function runProcessLifecycle({
  manager,
  host,
  node,
  dir,
  sudo = '',
}: LifecycleOptions): Promise<Readonly<Record<string, string>>> {
  const commands = manager.commands(node);
  if (!commands) throw new Error(`nothing runs ${node}`);
  const journal = createJournal({ host, dir });
  const run = `life${process.pid}x${Math.random().toString(36).slice(2)}`;
  const statusByStage: Record<string, string> = {};
  let step = 0;
  let last: ProcessStatus | undefined;
  const recordStatus = async (when: string) => {
    const getStatus = await observeProcesses({
      manager,
      hosts: new Map([[host.name, host]]),
      otherwise: 'it was not asked',
      clock: () => 0,
      timeoutMs: 20_000,
    });
    const status = getStatus(node);
    last = status.known ? status.value : undefined;
    statusByStage[when] = status.known
      ? describeProcessStatus(status.value).replace(/ \(pid \d+\)/, '')
      : status.reason;
  };
  const act = async (when: 'start' | 'resume' | 'stop') => {
    step += 1;
    const { command } = commands[when];
    const once = await journal.runOnce({
      key: { run, proposal: 'p', step, try: 1 },
      command,
      limits: { timeoutMs: 30_000 },
    });
    await recordStatus(when);
    if (once.kind !== 'ran' || once.outcome.exitCode !== 0) statusByStage[when] = JSON.stringify(once);
  };
  const signal = async (name: 'STOP' | 'KILL') => {
    await host.run({ command: `${sudo}kill -${name} ${last?.pid}; sleep 0.5`, timeoutMs: 20_000 });
    await recordStatus(name);
  };
  await recordStatus('first');
  await signal('STOP');
  await act('resume');
  await signal('KILL');
  await act('start');
  await act('stop');
  await act('start');
  return statusByStage;
}

export const EXPECTED_LIFECYCLE = {
  first: 'running',
  STOP: 'paused',
  resume: 'running',
  KILL: 'exited with code 137, no stop was requested',
  start: 'running',
  stop: 'exited with code 0, stopped by request',
};

/** Returns the last lines of a node's log, using the same command and parser as a real investigation. */
export async function readLogTail({ manager, host, node }: LifecycleOptions): Promise<readonly string[]> {
  const question = manager.commands(node)?.log;
  if (!question) return [];
  const { output } = await runAndCollect(host, { command: question.command, timeoutMs: 20_000, maxBytes: 64_000 });
  const answer = manager.parseOutput(question, output);
  return answer?.kind === 'log' ? answer.end.lines : [];
}
