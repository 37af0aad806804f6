import type { StepDraft } from '../../../src/domain/approval/proposal.js';
import type { Assessment, RepairPlan } from '../../../src/subject/candidate.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { refuted, supported } from '../../shared/verdicts/assessment.js';
import { allOf, no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { isRestorable, removeScheduler } from '../actions/schedulers.js';
import { getEvidenceId, type TikvFacts } from '../diagnosis/facts.js';
import { checkPdHealthy } from '../diagnosis/recovery.js';
import { buildSchedulersQuery } from '../services.js';
import { listForeignSchedulers, listLeftoverSchedulers } from '../state/scheduler-config.js';
import type { TikvState } from '../state.js';
import { assessWithoutPdData, buildActionStep, buildUnblockSteps, deferWhileStoresDown } from './scheduling-stopped.js';

export const foreignScheduler: FailureMode<TikvState> = {
  id: 'foreign-scheduler',
  title: 'a non-default scheduler is moving leaders or replicas',
  advice:
    'List the schedulers with `pd-ctl scheduler show`. Ask who added the non-default scheduler, and remove it if it is no longer needed.',
  explains: ['leaders-misplaced'],
  diagnose: ({ state }) => ({
    claim: 'a non-default scheduler is moving leaders',
    queries: [buildSchedulersQuery()],
    assess: assessForeignScheduler,
    repair: buildForeignSchedulerRepair(state) ?? undefined,
  }),
  actions: [removeScheduler],
  isGone: (state) => allOf(checkPdHealthy(state), checkNoForeignScheduler(state)),
};

function assessForeignScheduler(facts: TikvFacts): Assessment {
  const foreign = listLeftoverSchedulers(facts.state);
  const ids = [facts.stateId, getEvidenceId(facts, buildSchedulersQuery())];
  if (foreign === null)
    return assessWithoutPdData(facts, 'PD did not report its schedulers', "PD's `GET /pd/api/v1/schedulers`");
  if (foreign.length === 0) return refuted('PD has only its default schedulers', { against: ids });
  const message = `PD has non-default schedulers: ${foreign.join(', ')}`;
  return deferWhileStoresDown(facts, message) ?? supported(0.9, message, { for: ids });
}

/**
 * Plans the removal of non-default schedulers. The plan also resumes paused schedulers and restores lowered scheduling
 * limits, so that PD can rebalance the leaders afterwards.
 */
function buildForeignSchedulerRepair(state: TikvState): RepairPlan | null {
  const steps = buildSchedulerRemovalSteps(state);
  const unblockSteps = buildUnblockSteps(state);
  if (steps === null || unblockSteps === null || steps.length === 0) return null;
  return {
    title: 'remove the non-default schedulers',
    wouldHaveRefuted: 'a scheduler list from PD that has only the default schedulers',
    effect: 'the removed schedulers stop moving leaders and replicas, and PD returns to its default balancing',
    risk: 'the schedulers may have been added intentionally; the plan shows how to add each one again',
    steps: [...steps, ...unblockSteps],
  };
}

/**
 * Returns one removal step for each manually added scheduler. A scheduler that applies to specific stores gets one step
 * per store, so that each step can be rolled back separately. Returns `null` if a removal would be irreversible or a
 * scheduler's stores are unknown.
 */
function buildSchedulerRemovalSteps(state: TikvState): readonly StepDraft[] | null {
  const { scheduling } = state.health;
  const foreign = listLeftoverSchedulers(state);
  if (foreign === null || !scheduling.held.known) return null;
  const held = scheduling.held.value;
  const targets = foreign.flatMap((name) => held[name]?.map((id) => `${name}-${id}`) ?? [name]);
  return targets.every(isRestorable) ? targets.map((target) => buildActionStep('remove-scheduler', target)) : null;
}

function checkNoForeignScheduler({ health: { scheduling } }: TikvState): CheckVerdict {
  const foreign = listForeignSchedulers(scheduling);
  if (foreign === null) return unknown("PD's schedulers are not known");
  return foreign.length === 0
    ? yes('PD has only its default schedulers')
    : no(`PD has non-default schedulers: ${foreign.join(', ')}`);
}
