import type { StepDraft } from '../../../src/domain/approval/proposal.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, RepairPlan } from '../../../src/subject/candidate.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { open, refuted, supported, tooEarly, undecided } from '../../shared/verdicts/assessment.js';
import { allOf, no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { restoreAddPeerLimit, restoreLeaderWeight, restoreLimit, restoreRemovePeerLimit } from '../actions/limits.js';
import { resumeScheduler } from '../actions/schedulers.js';
import { getEvidenceId, type TikvFacts } from '../diagnosis/facts.js';
import { checkPdHealthy } from '../diagnosis/recovery.js';
import { buildPausedSchedulersQuery, buildScheduleConfigQuery } from '../services.js';
import { IMPORT_PAUSE_NOTE, isLikelyImporting } from '../state/maintenance.js';
import { getPdStoreView, isUpWithFreshHeartbeat } from '../state/pd-store-view.js';
import {
  describeSchedulingBlocker,
  listLeftoverSchedulers,
  listSchedulingBlockers,
  type SchedulingBlocker,
} from '../state/scheduler-config.js';
import { getLeaderLoss } from '../state/trends.js';
import type { TikvState } from '../state.js';

export const schedulingStopped: FailureMode<TikvState> = {
  id: 'scheduling-stopped',
  title: 'PD scheduling is disabled by a paused scheduler, a limit of 0 or halt-scheduling',
  advice:
    'Check whether a backup, restore or import is running. If none is, resume the paused scheduler or restore the lowered scheduling limit with `pd-ctl`.',
  explains: ['leaders-misplaced'],
  diagnose: ({ state }) => ({
    claim: 'PD scheduling is disabled',
    queries: [buildPausedSchedulersQuery(), buildScheduleConfigQuery()],
    assess: assessSchedulingStopped,
    isNeeded: isLikelyImporting(state),
    repair: buildUnblockRepair(state) ?? undefined,
  }),
  actions: [resumeScheduler, restoreLimit, restoreAddPeerLimit, restoreRemovePeerLimit, restoreLeaderWeight],
  isGone: (state) => allOf(checkPdHealthy(state), checkSchedulingUnblocked(state)),
};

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
export function deferWhileStoresDown({ state }: TikvFacts, message: string): Assessment | null {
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
export function assessWithoutPdData(facts: TikvFacts, because: string, decidedBy: string): Assessment {
  const moved = facts.state.health.stores.filter(({ name }) => {
    const loss = getLeaderLoss(facts.state, name);
    return loss?.known && loss.value.isLoss;
  });
  if (moved.length === 0) return open(0.1, `${because}, and no leaders moved recently`);
  const names = moved.map(({ name }) => name).join(', ');
  return undecided(`${because}, and leaders moved off ${names}`, { checkNext: decidedBy }, { for: [facts.stateId] });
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

export const buildActionStep = (action: string, target: Target): StepDraft => ({ kind: 'action', action, target });

function checkSchedulingUnblocked(state: TikvState): CheckVerdict {
  const blockers = listSchedulingBlockers(state);
  if (blockers === null) return unknown("PD's limits and paused schedulers are not known");
  return blockers.length === 0
    ? yes('nothing is blocking PD scheduling')
    : no(blockers.map(describeSchedulingBlocker).join(', '));
}
