import type { Target } from '../../../src/domain/ids.js';
import type { Action } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { describeRepeatedExit } from '../../shared/processes/crash-loop.js';
import { allOf, no, yes } from '../../shared/verdicts/verdict.js';
import { getProcessCommands } from '../processes.js';
import { findServer, getProcessStatus } from '../state/lookup.js';
import { explainUnsafeStart } from '../state/persistence.js';
import type { RedisState } from '../state.js';
import { checkProcessRunning, checkProcessStatus } from './process-status.js';

const RESTORATIVE = { kind: 'none', why: 'restorative: it takes nothing out of service' } as const;

/** Starts a server or a Sentinel. */
export const startServer: Action<RedisState> = {
  name: 'start-server',
  describe: (target) => `start ${target}`,
  cures: ['process-dead'],
  precondition: (clusterState, target) =>
    allOf(
      checkProcessStatus(
        clusterState,
        target,
        ({ state, stoppedByRequest }) => state === 'exited' && !stoppedByRequest,
      ),
      checkNoDataLoss(clusterState, target),
    ),
  requiresApproval: explainRepeatedExit,
  call: (target, clusterState) => getProcessCommands(clusterState, target).start,
  inverse: () => RESTORATIVE,
  isDone: checkProcessRunning,
  timeoutMs: 30_000,
};

function checkNoDataLoss(state: RedisState, target: Target): CheckVerdict {
  const server = findServer(state, target);
  const why = server && explainUnsafeStart(state, server);
  return why ? no(why) : yes(`starting ${target} causes no data loss`);
}

/**
 * Requires approval if the process exited soon after its last start, because it is likely to do so again until a person
 * fixes the cause.
 */
function explainRepeatedExit(state: RedisState, target: Target, runs: number): string | null {
  const witness = getProcessStatus(state, target);
  const words = witness.known
    ? describeRepeatedExit(witness.value, Math.max(witness.value.starts ?? 1, 1 + runs))
    : null;
  return words && `${target} was ${words}: another restart needs a person`;
}

/** Resumes a process that its host reports as paused. A process that is starved of resources cannot be resumed. */
export const resumeProcess: Action<RedisState> = {
  name: 'resume-process',
  describe: (target) => `resume the ${target} process`,
  cures: ['process-frozen'],
  precondition: (clusterState, target) => checkProcessStatus(clusterState, target, ({ state }) => state === 'paused'),
  call: (target, clusterState) => getProcessCommands(clusterState, target).resume,
  inverse: () => RESTORATIVE,
  isDone: checkProcessRunning,
  timeoutMs: 15_000,
};
