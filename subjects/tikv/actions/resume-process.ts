import type { Action } from '../../../src/subject/action.js';
import { buildResumeAction } from '../../shared/processes/actions.js';
import { getProcessCommands } from '../processes.js';
import { getProcessStatus } from '../state/lookup.js';
import type { TikvState } from '../state.js';

export const resumeProcess: Action<TikvState> = {
  ...buildResumeAction({ getStatus: getProcessStatus, getCommands: getProcessCommands }),
  cures: ['process-frozen', 'pd-quorum-lost'],
  inverse: () => ({ kind: 'none', why: 'the action only returns a node to service' }),
};
