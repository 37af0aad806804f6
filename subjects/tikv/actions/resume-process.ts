import type { Action } from '../../../src/subject/action.js';
import { getProcessCommands } from '../processes.js';
import type { TikvState } from '../state.js';
import { checkProcessRunning, checkProcessStatus } from './process-status.js';

/** Resumes a process that its host reports as paused. A process that is starved of resources cannot be resumed. */
export const resumeProcess: Action<TikvState> = {
  name: 'resume-process',
  describe: (target) => `resume the ${target} process`,
  cures: ['process-frozen', 'pd-quorum-lost'],
  precondition: (clusterState, target) => checkProcessStatus(clusterState, target, ({ state }) => state === 'paused'),
  call: (target, clusterState) => getProcessCommands(clusterState, target).resume,
  inverse: () => ({ kind: 'none', why: 'restorative: it only returns a node to service' }),
  isDone: checkProcessRunning,
  timeoutMs: 15_000,
};
