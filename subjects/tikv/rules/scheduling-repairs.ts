import type { StepDraft } from '../../../src/domain/approval/proposal.js';
import type { Target } from '../../../src/domain/ids.js';
import { isRestorable } from '../actions/schedulers.js';
import { listLeftoverSchedulers, listSchedulingBlockers, type SchedulingBlocker } from '../state/scheduler-config.js';
import type { TikvState } from '../state.js';

/**
 * Returns one removal step for each manually added scheduler. A scheduler that applies to specific stores gets one step
 * per store, so that each step can be rolled back separately. Returns `null` if a removal would be irreversible or a
 * scheduler's stores are unknown.
 */
export function buildSchedulerRemovalSteps(state: TikvState): readonly StepDraft[] | null {
  const { scheduling } = state.health;
  const foreign = listLeftoverSchedulers(state);
  if (foreign === null || !scheduling.held.known) return null;
  const held = scheduling.held.value;
  const targets = foreign.flatMap((name) => held[name]?.map((id) => `${name}-${id}`) ?? [name]);
  return targets.every(isRestorable) ? targets.map((target) => buildActionStep('remove-scheduler', target)) : null;
}

/** If more schedulers than this are paused, one call resumes them all. */
const MAX_INDIVIDUAL_RESUMES = 2;

/**
 * Returns the steps that let PD schedule again. Returns `null` if the settings that block scheduling are unknown, or
 * include `halt-scheduling`, which only an operator may turn off.
 */
export function buildUnblockSteps(state: TikvState): readonly StepDraft[] | null {
  const blockers = listSchedulingBlockers(state);
  if (blockers === null || blockers.some(({ kind }) => kind === 'halt')) return null;
  const paused = blockers.flatMap((blocker) => (blocker.kind === 'paused' ? [blocker.scheduler] : []));
  const resumed = paused.length > MAX_INDIVIDUAL_RESUMES ? ['all'] : paused;
  return [...resumed.map((name) => buildActionStep('resume-scheduler', name)), ...blockers.flatMap(buildRestoreSteps)];
}

function buildRestoreSteps(blocker: SchedulingBlocker): StepDraft[] {
  if (blocker.kind === 'limit') return [buildActionStep('restore-limit', blocker.limit)];
  if (blocker.kind === 'leader-weight') return [buildActionStep('restore-leader-weight', blocker.store)];
  return blocker.kind === 'store-limit' ? [buildActionStep(`restore-${blocker.limit}-limit`, blocker.store)] : [];
}

const buildActionStep = (action: string, target: Target): StepDraft => ({ kind: 'action', action, target });
