import type { Assessment, CandidateCause, RepairPlan } from '../../../src/subject/diagnosis-rule.js';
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
 * Candidate causes in PD's scheduler configuration. Nothing is broken in these cases, and PD's own API shows the
 * setting.
 */
export function listSchedulingCandidates(state: TikvState): readonly TikvCandidate[] {
  const [foreign, brakes] = [buildForeignSchedulerRepair(state), buildUnblockRepair(state)];
  return [
    {
      cause: { class: 'foreign-scheduler', target: 'cluster' },
      claim: 'a scheduler that somebody added moves leaders',
      looks: [buildSchedulersQuery()],
      assess: assessForeignScheduler,
      ...(foreign ? { cure: foreign } : {}),
    },
    {
      cause: { class: 'scheduling-stopped', target: 'cluster' },
      claim: 'PD is told not to schedule',
      looks: [buildPausedSchedulersQuery(), buildScheduleConfigQuery()],
      assess: assessSchedulingStopped,
      isNeeded: isLikelyImporting(state),
      ...(brakes ? { cure: brakes } : {}),
    },
  ];
}

/**
 * Plans the removal of added schedulers. Pauses and low limits are treated as part of the same change and reverted too,
 * or the leaders would not return.
 */
function buildForeignSchedulerRepair(state: TikvState): RepairPlan | null {
  const steps = buildSchedulerRemovalSteps(state);
  const brakes = buildUnblockSteps(state);
  if (steps === null || brakes === null || steps.length === 0) return null;
  return {
    title: 'take away the schedulers that somebody added',
    wouldHaveRefuted: "an answer of PD that lists only PD's own schedulers",
    effect: 'PD no longer moves leaders or replicas because of them, and balances as it does by itself',
    risk: 'whoever added them for a purpose loses it; each can be added again, and the plan says how',
    steps: [...steps, ...brakes],
  };
}

function buildUnblockRepair(state: TikvState): RepairPlan | null {
  const steps = buildUnblockSteps(state);
  // Resuming the schedulers during a restore would break the restore.
  if (steps === null || steps.length === 0 || isLikelyImporting(state)) return null;
  return {
    title: 'let PD schedule again',
    wouldHaveRefuted: 'an answer of PD in which nothing is paused and no limit keeps it from moving anything',
    effect: 'PD moves leaders and replicas again where its rules ask for it',
    risk: 'whoever stopped it for a purpose loses that; old values of limits stand in the plan',
    steps,
  };
}

function assessForeignScheduler(facts: TikvFacts): Assessment {
  const foreign = listLeftoverSchedulers(facts.picture);
  const ids = [facts.pictureId, getEvidenceId(facts, buildSchedulersQuery())];
  if (foreign === null)
    return assessWithoutPdData(facts, 'PD did not tell its schedulers', "PD's `GET /pd/api/v1/schedulers`");
  if (foreign.length === 0) return refuted('PD has only its own schedulers', { against: ids });
  const words = `PD has ${foreign.join(', ')}, which somebody added`;
  return deferWhileStoresDown(facts, words) ?? supported(0.9, words, { for: ids });
}

function assessSchedulingStopped(facts: TikvFacts): Assessment {
  const brakes = listSchedulingBlockers(facts.picture);
  const ids = [
    facts.pictureId,
    getEvidenceId(facts, buildPausedSchedulersQuery()),
    getEvidenceId(facts, buildScheduleConfigQuery()),
  ];
  if (brakes === null)
    return assessWithoutPdData(
      facts,
      'PD did not tell all of its pauses and limits',
      "PD's `GET /pd/api/v1/config/schedule` and `/schedulers?status=paused`",
    );
  if (brakes.length === 0) return refuted('nothing is paused and no limit keeps PD from moving', { against: ids });
  const orders = brakes.map(describeSchedulingBlocker).join(', ');
  const asks = `${orders}, ${IMPORT_PAUSE_NOTE}: ask who runs one, and leave them until it has ended`;
  const words = isLikelyImporting(facts.picture) ? asks : orders;
  const isBesides = (listLeftoverSchedulers(facts.picture) ?? []).length > 0;
  return deferWhileStoresDown(facts, words) ?? supported(isBesides ? SECONDARY_CONFIDENCE : 0.9, words, { for: ids });
}

/** Lower confidence for a pause that accompanies an added scheduler, so that the two do not compete. */
const SECONDARY_CONFIDENCE = 0.6;

/**
 * Defers the assessment while any store is dead or unresponsive. Replicas and leaders move only among healthy stores.
 */
function deferWhileStoresDown({ picture }: TikvFacts, words: string): Assessment | null {
  const missing = picture.vitals.stores.filter((store) => {
    const isOver = store.witness.known && store.witness.value.state !== 'running';
    return isOver || !isUpWithFreshHeartbeat(picture, getPdStoreView(picture, store));
  });
  if (missing.length === 0) return null;
  return tooEarly(0.5, `${words}; first ${missing.map(({ name }) => name).join(', ')} must be well`);
}

/** Assesses the cause when PD did not return its configuration. It is suspected only if a store lost leaders. */
function assessWithoutPdData(facts: TikvFacts, because: string, decidedBy: string): Assessment {
  const moved = facts.picture.vitals.stores.filter(({ name }) => {
    const loss = getLeaderLoss(facts.picture, name);
    return loss?.known && loss.value.isLoss;
  });
  if (moved.length === 0) return open(0.1, `${because}, and no leaders moved lately`);
  const names = moved.map(({ name }) => name).join(', ');
  return undecided(`${because}, and leaders left ${names}`, decidedBy, { for: [facts.pictureId] });
}
