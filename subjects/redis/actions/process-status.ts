import type { Target } from '../../../src/domain/ids.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { checkStatus, isRunning } from '../../shared/processes/actions.js';
import { getProcessStatus } from '../state/lookup.js';
import type { RedisState } from '../state.js';

export const checkProcessRunning = (state: RedisState, node: Target): CheckVerdict =>
  checkStatus(node, getProcessStatus(state, node), isRunning);
