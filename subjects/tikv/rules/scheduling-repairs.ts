import type { StepDraft } from '../../../src/domain/approval/proposal.js';
import type { Target } from '../../../src/domain/ids.js';
import { isRestorable } from '../actions/schedulers.js';
import { listLeftoverSchedulers, listSchedulingBlockers, type SchedulingBlocker } from '../state/scheduler-config.js';
import type { TikvState } from '../state.js';

/**
 * One step for each scheduler that somebody added, or for each store of it, so that each can be taken back by itself.
 * `null`: one of them could not be put back, or what it holds is not known.
 */
export function buildSchedulerRemovalSteps(state: TikvState): readonly StepDraft[] | null {
  const { scheduling } = state.vitals;
  const foreign = listLeftoverSchedulers(state);
  if (foreign === null || !scheduling.held.known) return null;
  const held = scheduling.held.value;
  const targets = foreign.flatMap((name) => held[name]?.map((id) => `${name}-${id}`) ?? [name]);
  return targets.every(isRestorable) ? targets.map((target) => buildActionStep('remove-scheduler', target)) : null;
}

/** More pauses than this are ended by one call. */
const MAX_INDIVIDUAL_RESUMES = 2;

/** Steps that let PD schedule again. `null`: it is not known what stops it, or only a person may end that. */
export function buildUnblockSteps(state: TikvState): readonly StepDraft[] | null {
  const brakes = listSchedulingBlockers(state);
  if (brakes === null || brakes.some(({ kind }) => kind === 'halt')) return null;
  const paused = brakes.flatMap((brake) => (brake.kind === 'paused' ? [brake.scheduler] : []));
  const resumed = paused.length > MAX_INDIVIDUAL_RESUMES ? ['all'] : paused;
  return [...resumed.map((name) => buildActionStep('resume-scheduler', name)), ...brakes.flatMap(buildRestoreSteps)];
}

function buildRestoreSteps(brake: SchedulingBlocker): StepDraft[] {
  if (brake.kind === 'limit') return [buildActionStep('restore-limit', brake.limit)];
  if (brake.kind === 'leader-weight') return [buildActionStep('restore-leader-weight', brake.store)];
  return brake.kind === 'store-limit' ? [buildActionStep(`restore-${brake.limit}-limit`, brake.store)] : [];
}

const buildActionStep = (action: string, target: Target): StepDraft => ({ kind: 'action', action, target });
