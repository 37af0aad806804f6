import type { Target } from '../../../src/domain/ids.js';
import type { Action } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { explainRepeatedExit } from '../../shared/processes/actions.js';
import { allOf, no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { getProcessCommands } from '../processes.js';
import { findPdMember, findStore, getProcessStatus } from '../state/lookup.js';
import type { TikvState } from '../state.js';
import { checkProcessDied, checkProcessRunning } from './process-status.js';

const RESTORATIVE = { kind: 'none', why: 'the action only returns a node to service' } as const;

export const startStore: Action<TikvState> = {
  name: 'start-store',
  describe: (target) => `start store ${target}`,
  cures: ['process-dead'],
  precondition: (state, target) =>
    findStore(state, target) ? checkProcessDied(state, target) : no(`${target} is not a store in this cluster`),
  requiresApproval: (state, target, runs) => explainRepeatedExit(target, getProcessStatus(state, target), runs),
  call: (target, state) => getProcessCommands(state, target).start,
  inverse: () => RESTORATIVE,
  isDone: (state, target) =>
    findStore(state, target)
      ? checkProcessRunning(state, target)
      : unknown(`no process status for ${target}: the node is not a store`),
  timeoutMs: 30_000,
};

/**
 * Starts a crashed PD member. PD itself may be down, so the action relies only on the process status that the host
 * reports. If two members crashed, each is started separately.
 */
export const startPdMember: Action<TikvState> = {
  name: 'start-pd-member',
  describe: (target) => `start PD member ${target}`,
  cures: ['pd-member-dead', 'pd-quorum-lost'],
  precondition: (state, target) =>
    findPdMember(state, target)
      ? allOf(checkProcessDied(state, target), hasItsData(state, target))
      : no(`${target} is not a PD member of this cluster`),
  requiresApproval: (state, target, runs) => explainRepeatedExit(target, getProcessStatus(state, target), runs),
  call: (target, state) => getProcessCommands(state, target).start,
  inverse: () => RESTORATIVE,
  isDone: (state, target) =>
    findPdMember(state, target)
      ? checkProcessRunning(state, target)
      : unknown(`no process status for ${target}: the node is not a PD member`),
  timeoutMs: 30_000,
};

/**
 * Checks that the PD member still has its data. A member that starts without it has forgotten its earlier votes and
 * could vote again under the same name.
 */
function hasItsData(state: TikvState, target: Target): CheckVerdict {
  const processStatus = findPdMember(state, target)?.witness;
  const hasData = processStatus?.known ? processStatus.value.hasData : undefined;
  if (hasData === undefined) return unknown(`the host does not report whether ${target} still has its data`);
  return hasData ? yes(`${target} still has its data`) : no(`${target} has lost its data`);
}
