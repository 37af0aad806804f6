import type { Assessment, CandidateCause, RepairPlan } from '../../../src/subject/candidate.js';
import { open, refuted, supported, tooEarly, undecided } from '../../shared/verdicts/assessment.js';
import { buildPausedSchedulersQuery, buildScheduleConfigQuery, buildSchedulersQuery } from '../services.js';
import { IMPORT_PAUSE_NOTE, isLikelyImporting } from '../state/maintenance.js';
import { getPdStoreView, isUpWithFreshHeartbeat } from '../state/pd-store-view.js';
import {
  describeSchedulingBlocker,
  listLeftoverSchedulers,
  listSchedulingBlockers,
} from '../state/scheduler-config.js';
import { getLeaderLoss } from '../state/trends.js';
import type { TikvState } from '../state.js';
import type { TikvFacts } from './responses.js';
import { getEvidenceId } from './responses.js';
import { buildSchedulerRemovalSteps, buildUnblockSteps } from './scheduling-repairs.js';

type TikvCandidate = CandidateCause<TikvState>;

/**
 * Lists the candidate causes in PD's scheduler configuration. No node has failed in these cases, and PD's own API shows
 * the setting responsible.
 */
export function listSchedulingCandidates(state: TikvState): readonly TikvCandidate[] {
  const [foreign, unblockRepair] = [buildForeignSchedulerRepair(state), buildUnblockRepair(state)];
  return [
    {
      cause: { class: 'foreign-scheduler', target: 'cluster' },
      claim: 'a non-default scheduler is moving leaders',
      queries: [buildSchedulersQuery()],
      assess: assessForeignScheduler,
      ...(foreign ? { repair: foreign } : {}),
    },
    {
      cause: { class: 'scheduling-stopped', target: 'cluster' },
      claim: 'PD scheduling is disabled',
      queries: [buildPausedSchedulersQuery(), buildScheduleConfigQuery()],
      assess: assessSchedulingStopped,
      isNeeded: isLikelyImporting(state),
      ...(unblockRepair ? { repair: unblockRepair } : {}),
    },
  ];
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

function buildUnblockRepair(state: TikvState): RepairPlan | null {
  const steps = buildUnblockSteps(state);
  // A BR restore or TiDB Lightning import pauses the schedulers on purpose, and resuming them would break it.
  if (steps === null || steps.length === 0 || isLikelyImporting(state)) return null;
  return {
    title: 're-enable PD scheduling',
    wouldHaveRefuted: 'a report from PD that no scheduler is paused and no limit blocks scheduling',
    effect: 'PD resumes moving leaders and replicas according to its rules',
    risk: 'scheduling may have been disabled intentionally; the plan records the previous limits',
    steps,
  };
}

function assessForeignScheduler(facts: TikvFacts): Assessment {
  const foreign = listLeftoverSchedulers(facts.state);
  const ids = [facts.stateId, getEvidenceId(facts, buildSchedulersQuery())];
  if (foreign === null)
    return assessWithoutPdData(facts, 'PD did not report its schedulers', "PD's `GET /pd/api/v1/schedulers`");
  if (foreign.length === 0) return refuted('PD has only its default schedulers', { against: ids });
  const message = `PD has non-default schedulers: ${foreign.join(', ')}`;
  return deferWhileStoresDown(facts, message) ?? supported(0.9, message, { for: ids });
}

function assessSchedulingStopped(facts: TikvFacts): Assessment {
  const blockers = listSchedulingBlockers(facts.state);
  const ids = [
    facts.stateId,
    getEvidenceId(facts, buildPausedSchedulersQuery()),
    getEvidenceId(facts, buildScheduleConfigQuery()),
  ];
  if (blockers === null)
    return assessWithoutPdData(
      facts,
      'PD did not report all of its paused schedulers and limits',
      "PD's `GET /pd/api/v1/config/schedule` and `/schedulers?status=paused`",
    );
  if (blockers.length === 0) return refuted('no scheduler is paused and no limit blocks scheduling', { against: ids });
  const orders = blockers.map(describeSchedulingBlocker).join(', ');
  const importWarning = `${orders}, ${IMPORT_PAUSE_NOTE}: check whether a restore or import is running, and if so, leave these settings until it finishes`;
  const message = isLikelyImporting(facts.state) ? importWarning : orders;
  const isBesides = (listLeftoverSchedulers(facts.state) ?? []).length > 0;
  return (
    deferWhileStoresDown(facts, message) ?? supported(isBesides ? SECONDARY_CONFIDENCE : 0.9, message, { for: ids })
  );
}

/**
 * Confidence in the `scheduling-stopped` cause when a non-default scheduler is also present. It is lower than usual, so
 * that the non-default scheduler clearly ranks first.
 */
const SECONDARY_CONFIDENCE = 0.6;

/**
 * Returns "too early to tell" instead of blaming PD's scheduler configuration while a store is dead or unresponsive. PD
 * moves replicas and leaders only among healthy stores, so the failed store could explain the symptoms. Returns `null`
 * if all stores are healthy.
 */
function deferWhileStoresDown({ state }: TikvFacts, message: string): Assessment | null {
  const missing = state.health.stores.filter((store) => {
    const isOver = store.witness.known && store.witness.value.state !== 'running';
    return isOver || !isUpWithFreshHeartbeat(state, getPdStoreView(state, store));
  });
  if (missing.length === 0) return null;
  return tooEarly(0.5, `${message}; ${missing.map(({ name }) => name).join(', ')} must recover first`);
}

/**
 * Assesses whether PD's scheduler configuration caused the incident when that configuration could not be fetched. The
 * result is undecided if a store recently lost region leaders, and unlikely otherwise.
 */
function assessWithoutPdData(facts: TikvFacts, because: string, decidedBy: string): Assessment {
  const moved = facts.state.health.stores.filter(({ name }) => {
    const loss = getLeaderLoss(facts.state, name);
    return loss?.known && loss.value.isLoss;
  });
  if (moved.length === 0) return open(0.1, `${because}, and no leaders moved recently`);
  const names = moved.map(({ name }) => name).join(', ');
  return undecided(`${because}, and leaders moved off ${names}`, { checkNext: decidedBy }, { for: [facts.stateId] });
}
