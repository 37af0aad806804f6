import type { Target } from '../../../src/domain/ids.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { checkStatus, hasDied, isRunning } from '../../shared/processes/actions.js';
import { getProcessStatus } from '../state/lookup.js';
import type { TikvState } from '../state.js';

/** Checks whether the node's process is running, regardless of whether it responds. Does not depend on PD. */
export const checkProcessRunning = (state: TikvState, node: Target): CheckVerdict =>
  checkStatus(node, getProcessStatus(state, node), isRunning);

/** Checks whether the process exited without being asked to. Does not depend on PD. */
export const checkProcessDied = (state: TikvState, node: Target): CheckVerdict =>
  checkStatus(node, getProcessStatus(state, node), hasDied);
