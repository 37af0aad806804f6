import type { Target } from '../../../src/domain/ids.js';
import type { Action } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { buildResumeAction, buildStartAction, type ProcessLookup } from '../../shared/processes/actions.js';
import { allOf, no, yes } from '../../shared/verdicts/verdict.js';
import { getProcessCommands } from '../processes.js';
import { findServer, getProcessStatus } from '../state/lookup.js';
import { explainUnsafeStart } from '../state/persistence.js';
import type { RedisState } from '../state.js';

const PROCESSES: ProcessLookup<RedisState> = { getStatus: getProcessStatus, getCommands: getProcessCommands };
const START = buildStartAction(PROCESSES);

/** Starts a server or a Sentinel. */
export const startServer: Action<RedisState> = {
  ...START,
  name: 'start-server',
  precondition: (state, target) => allOf(START.precondition(state, target), checkNoDataLoss(state, target)),
};

function checkNoDataLoss(state: RedisState, target: Target): CheckVerdict {
  const server = findServer(state, target);
  const why = server && explainUnsafeStart(state, server);
  return why ? no(why) : yes(`starting ${target} causes no data loss`);
}

export const resumeProcess: Action<RedisState> = buildResumeAction(PROCESSES);
