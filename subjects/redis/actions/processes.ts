import type { Target } from '../../../src/domain/ids.js';
import type { Action, CheckVerdict } from '../../../src/subject/protocol.js';
import { describeRepeatedExit } from '../../shared/processes/relapse.js';
import { allOf, no, yes } from '../../shared/verdicts/judged.js';
import { findServer, getProcessStatus } from '../picture/look-up.js';
import { explainUnsafeStart } from '../picture/persistence.js';
import type { RedisState } from '../picture.js';
import { getProcessCommands } from '../processes.js';
import { checkProcessRunning, checkProcessStatus } from './witnessed.js';

const RESTORATIVE = { kind: 'none', why: 'restorative: it takes nothing away' } as const;

/** Starts a server or a Sentinel. */
export const startServer: Action<RedisState> = {
  name: 'start-server',
  describe: (target) => `start ${target}`,
  cures: ['process-dead'],
  precondition: (picture, target) =>
    allOf(
      checkProcessStatus(picture, target, ({ state, stoppedByRequest }) => state === 'exited' && !stoppedByRequest),
      checkNoDataLoss(picture, target),
    ),
  askFirst: explainRepeatedExit,
  call: (target, picture) => getProcessCommands(picture, target).start,
  inverse: () => RESTORATIVE,
  isDone: checkProcessRunning,
  timeoutMs: 30_000,
};

function checkNoDataLoss(picture: RedisState, target: Target): CheckVerdict {
  const server = findServer(picture, target);
  const why = server && explainUnsafeStart(picture, server);
  return why ? no(why) : yes(`nobody loses data when ${target} starts`);
}

/**
 * Requires approval if the process exited soon after its last start, because it is likely to do so again until a person
 * fixes the cause.
 */
function explainRepeatedExit(picture: RedisState, target: Target, runs: number): string | null {
  const witness = getProcessStatus(picture, target);
  const words = witness.known ? describeRepeatedExit(witness.value, Math.max(witness.value.starts ?? 1, 1 + runs)) : null;
  return words && `${target} was ${words}: a further start needs a person`;
}

/** Resumes a process that its host reports as paused. A process that is starved of resources cannot be resumed. */
export const resumeProcess: Action<RedisState> = {
  name: 'resume-process',
  describe: (target) => `let the process of ${target} go on`,
  cures: ['process-frozen'],
  precondition: (picture, target) => checkProcessStatus(picture, target, ({ state }) => state === 'paused'),
  call: (target, picture) => getProcessCommands(picture, target).resume,
  inverse: () => RESTORATIVE,
  isDone: checkProcessRunning,
  timeoutMs: 15_000,
};
