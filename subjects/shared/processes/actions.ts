import type { Expectation } from '../../../src/domain/diagnosis/expectation.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Reading } from '../../../src/domain/monitor/reading.js';
import type { Action } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../verdicts/verdict.js';
import { describeRepeatedExit } from './condition.js';
import type { ProcessCommands } from './manager.js';
import { describeProcessStatus, type ProcessStatus } from './status.js';

/** Finds a node's process status and commands in a service's cluster state. */
export interface ProcessLookup<P> {
  getStatus(state: P, node: Target): Reading<ProcessStatus>;
  getCommands(state: P, node: Target): ProcessCommands;
}

/** Tests the process status that a node's host reports. The verdict is unknown if there is no status. */
export function checkStatus(
  node: Target,
  status: Reading<ProcessStatus>,
  isExpected: (status: ProcessStatus) => boolean,
): CheckVerdict {
  if (!status.known) return unknown(`no process status for ${node}: ${status.reason}`);
  const description = `${node} ${describeProcessStatus(status.value)}`;
  return isExpected(status.value) ? yes(description) : no(description);
}

export const isRunning = ({ state }: ProcessStatus): boolean => state === 'running';

/** Checks whether a process exited without being asked to. A node that an operator stopped must stay down. */
export const hasDied = ({ state, stoppedByRequest }: ProcessStatus): boolean => state === 'exited' && !stoppedByRequest;

const RESTORATIVE = { kind: 'none', why: 'the action only returns a node to service' } as const;

/**
 * Builds the common part of an action that starts a dead process. The action needs approval if the process exited soon
 * after its last start, because the process is likely to keep exiting until a person fixes the cause.
 */
export const buildStartAction = <P>({
  getStatus,
  getCommands,
}: ProcessLookup<P>): Required<Pick<Action<P>, 'requiresApproval'>> & Omit<Action<P>, 'name'> => ({
  describe: (target) => `start ${target}`,
  cures: ['process-dead'],
  precondition: (state, target) => checkStatus(target, getStatus(state, target), hasDied),
  requiresApproval: (state, target, runs) => explainRepeatedExit(target, getStatus(state, target), runs),
  call: (target, state) => getCommands(state, target).start,
  inverse: () => RESTORATIVE,
  isDone: (state, target) => checkStatus(target, getStatus(state, target), isRunning),
  timeoutMs: 30_000,
});

/**
 * Returns the reason that another start needs approval, or `null` if there is none.
 *
 * @param runs - Number of times that Medic recently started the process.
 */
export function explainRepeatedExit(node: Target, status: Reading<ProcessStatus>, runs: number): string | null {
  const exit = status.known ? describeRepeatedExit(status.value, Math.max(status.value.starts ?? 1, 1 + runs)) : null;
  return exit && `${node} was ${exit}, so another restart needs a person's approval`;
}

/**
 * Builds the action that resumes a process that its host reports as paused. It does not apply to a process that hangs
 * because it is starved of resources.
 */
export const buildResumeAction = <P>({ getStatus, getCommands }: ProcessLookup<P>): Action<P> => ({
  name: 'resume-process',
  describe: (target) => `resume the ${target} process`,
  cures: ['process-frozen'],
  precondition: (state, target) => checkStatus(target, getStatus(state, target), (status) => status.state === 'paused'),
  call: (target, state) => getCommands(state, target).resume,
  inverse: () => RESTORATIVE,
  isDone: (state, target) => checkStatus(target, getStatus(state, target), isRunning),
  timeoutMs: 15_000,
});

/**
 * Marks a node's downtime as expected if its host reports that it was stopped on purpose. Returns one `planned-stop`
 * entry, or none if there was no deliberate stop.
 */
export const listPlannedStop = (node: Target, status: Reading<ProcessStatus>): readonly Expectation[] =>
  status.known && status.value.state === 'exited' && status.value.stoppedByRequest
    ? [{ kind: 'planned-stop', target: node, reason: `${node} ${describeProcessStatus(status.value)}` }]
    : [];
