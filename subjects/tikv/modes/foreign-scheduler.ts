import type { Inverse } from '../../../src/domain/approval/proposal.js';
import { defineAction } from '../../../src/subject/action.js';
import type { Assessment, RepairPlan } from '../../../src/subject/candidate.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { refuted, supported } from '../../shared/verdicts/assessment.js';
import { allOf, no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { citeResponses, type TikvFacts } from '../diagnosis/facts.js';
import { checkPdHealthy } from '../diagnosis/recovery.js';
import {
  assessWithoutPdData,
  buildActionStep,
  buildUnblockSteps,
  deferWhileStoresDown,
} from '../diagnosis/scheduling.js';
import { buildPdMutation, buildSchedulersQuery } from '../services.js';
import { listForeignSchedulers, listLeftoverSchedulers } from '../state/scheduler-config.js';
import type { TikvState } from '../state.js';

/**
 * Removes a non-default PD scheduler, named by the target. A target that ends with a store ID, such as
 * `evict-leader-scheduler-4`, removes only that store from an evict-leader or grant-leader scheduler. Removing the last
 * store also removes the scheduler.
 */
const removeScheduler = defineAction<TikvState>({
  name: 'remove-scheduler',
  usage: 'remove a scheduler from PD; the target is its name and store id, such as evict-leader-scheduler-4',
  describe: (target) => `remove ${target} from PD`,
  cures: ['foreign-scheduler'],
  precondition: checkSchedulerPresent,
  call: (target) => buildPdMutation('DELETE', `/schedulers/${target}`),
  inverse: (_, target) => buildSchedulerRollback(target),
  capacity: 'always',
});

export const foreignScheduler: FailureMode<TikvState> = {
  id: 'foreign-scheduler',
  title: 'a non-default scheduler is moving leaders or replicas',
  advice:
    'List the schedulers with `pd-ctl scheduler show`. Ask who added the non-default scheduler, and remove it if it is no longer needed.',
  explains: ['leaders-misplaced'],
  diagnose: ({ state }) => ({
    claim: 'a scheduler that was added to PD is moving leaders',
    queries: [buildSchedulersQuery()],
    assess: assessForeignScheduler,
    repair: planRepair(state),
  }),
  actions: [removeScheduler],
  isGone: (state) => allOf(checkPdHealthy(state), checkNoForeignScheduler(state)),
};

function assessForeignScheduler(facts: TikvFacts): Assessment {
  const foreign = listLeftoverSchedulers(facts.state);
  const ids = citeResponses(facts, buildSchedulersQuery());
  if (foreign === null)
    return assessWithoutPdData(facts, 'PD did not report its schedulers', "PD's `GET /pd/api/v1/schedulers`");
  if (foreign.length === 0) return refuted('PD has only its default schedulers', { against: ids });
  const message = `PD has non-default schedulers: ${foreign.join(', ')}`;
  return deferWhileStoresDown(facts, message) ?? supported(0.9, message, { for: ids });
}

/**
 * A scheduler that applies to specific stores gets one step per store, so that each can be rolled back separately. The
 * plan also unblocks scheduling, so that PD can rebalance the leaders afterwards.
 */
function planRepair(state: TikvState): RepairPlan | undefined {
  const { held } = state.health.scheduling;
  const [foreign, unblockSteps] = [listLeftoverSchedulers(state), buildUnblockSteps(state)];
  if (!foreign || !unblockSteps || !held.known) return undefined;
  const targets = foreign.flatMap((name) => held.value[name]?.map((id) => `${name}-${id}`) ?? name);
  if (targets.length === 0 || targets.some((target) => buildSchedulerRollback(target).kind !== 'restore'))
    return undefined;
  return {
    title: 'remove the non-default schedulers',
    wouldHaveRefuted: 'a scheduler list from PD that has only the default schedulers',
    effect: 'the removed schedulers stop moving leaders and replicas, and PD returns to its default balancing',
    risk: 'someone may have added the schedulers on purpose',
    steps: [...targets.map((target) => buildActionStep('remove-scheduler', target)), ...unblockSteps],
  };
}

function parseStoreScheduler(target: string): { readonly scheduler: string; readonly id: string } | null {
  const [, scheduler, id] = /^((?:evict|grant)-leader-scheduler)-(\d+)$/.exec(target) ?? [];
  return scheduler !== undefined && id !== undefined ? { scheduler, id } : null;
}

/** Schedulers that can be created from their name alone, without arguments. */
const PARAMETERLESS_SCHEDULER = /^(shuffle-(leader|region|hot-region)|random-merge)-scheduler$/;

function buildSchedulerRollback(target: string): Inverse {
  const ofStore = parseStoreScheduler(target);
  if (!ofStore && !PARAMETERLESS_SCHEDULER.test(target))
    return { kind: 'irreversible', why: `the original arguments of ${target} are not known` };
  const body = ofStore ? `{"name":"${ofStore.scheduler}","store_id":${ofStore.id}}` : `{"name":"${target}"}`;
  return { kind: 'restore', describe: `add ${target} again`, call: buildPdMutation('POST', '/schedulers', body) };
}

function checkSchedulerPresent({ health: { scheduling } }: TikvState, target: string): CheckVerdict {
  const foreign = listForeignSchedulers(scheduling);
  if (foreign === null) return unknown("PD's schedulers are not known");
  const ofStore = parseStoreScheduler(target);
  if (!ofStore)
    return foreign.includes(target) ? yes(`PD has ${target}`) : no(`PD has no non-default scheduler named ${target}`);
  if (!foreign.includes(ofStore.scheduler)) return no(`PD has no ${ofStore.scheduler}`);
  if (!scheduling.held.known) return unknown(`the stores that ${ofStore.scheduler} applies to are not known`);
  return scheduling.held.value[ofStore.scheduler]?.includes(ofStore.id)
    ? yes(`PD has ${target}`)
    : no(`PD has no ${target}`);
}

function checkNoForeignScheduler({ health: { scheduling } }: TikvState): CheckVerdict {
  const foreign = listForeignSchedulers(scheduling);
  if (foreign === null) return unknown("PD's schedulers are not known");
  return foreign.length === 0
    ? yes('PD has only its default schedulers')
    : no(`PD has non-default schedulers: ${foreign.join(', ')}`);
}
