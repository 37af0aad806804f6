import type { StepDraft } from '../../../src/domain/approval/proposal.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Assessment } from '../../../src/subject/candidate.js';
import { open, tooEarly, undecided } from '../../shared/verdicts/assessment.js';
import { isNotRunning } from '../state/lookup.js';
import { isUp } from '../state/pd-store-view.js';
import { listSchedulingBlockers, type SchedulingBlocker } from '../state/scheduler-config.js';
import { getLeaderLoss } from '../state/trends.js';
import type { TikvState } from '../state.js';
import type { TikvFacts } from './facts.js';

/**
 * Returns "too early to tell" instead of blaming PD's scheduler configuration while a store is dead or unresponsive. PD
 * moves replicas and leaders only among healthy stores, so the failed store could explain the symptoms. Returns `null`
 * if all stores are healthy.
 */
export function deferWhileStoresDown({ state }: TikvFacts, message: string): Assessment | null {
  const missing = state.health.stores.filter((store) => isNotRunning(store) || !isUp(state, store.name));
  if (missing.length === 0) return null;
  return tooEarly(0.5, `${message}; ${missing.map(({ name }) => name).join(', ')} must recover first`);
}

/**
 * Assesses whether PD's scheduler configuration caused the incident when that configuration could not be fetched. The
 * result is undecided if a store recently lost region leaders, and unlikely otherwise.
 */
export function assessWithoutPdData(facts: TikvFacts, because: string, decidedBy: string): Assessment {
  const moved = facts.state.health.stores.filter(({ name }) => getLeaderLoss(facts.state, name)?.isLoss);
  if (moved.length === 0) return open(0.1, `${because}, and no leaders moved recently`);
  const names = moved.map(({ name }) => name).join(', ');
  return undecided(`${because}, and leaders moved off ${names}`, { checkNext: decidedBy }, { for: [facts.stateId] });
}

/** If more schedulers than this are paused, one call resumes them all. */
const MAX_INDIVIDUAL_RESUMES = 2;

/** Returns `null` if the blockers are unknown or include `halt-scheduling`, which only an operator may lift. */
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

export const buildActionStep = (action: string, target: Target): StepDraft => ({ kind: 'action', action, target });
