import type { Assessment, CandidateCause } from '../../../src/subject/candidate.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { open, refuted, supported, tooEarly } from '../../shared/verdicts/assessment.js';
import { allOf, ifAvailable, unknown, yes } from '../../shared/verdicts/verdict.js';
import { citeResponses, type TikvFacts } from '../diagnosis/facts.js';
import { checkHostReportsRunning, checkPdReportsUp, checkPdServing } from '../diagnosis/recovery.js';
import { buildPdMembersQuery, buildStoresQuery } from '../services.js';
import { getTimings } from '../state/lookup.js';
import { countDisconnectedStores, explainNewPdLeader, knowsAllStores } from '../state/pd-store-view.js';
import type { TikvState } from '../state.js';

export const pdStale: FailureMode<TikvState> = {
  id: 'pd-stale',
  title: 'a new PD leader has not received store heartbeats yet',
  advice: "Check the PD leader's log and load, and connectivity from the stores to PD's client port.",
  explains: ['heartbeats-missing', 'store-trouble', 'together', 'slow-store', 'full-disk', 'lost-peers'],
  isUpstream: true,
  diagnose: ({ symptom }) =>
    symptom === 'heartbeats-missing'
      ? {
          claim: 'PD is not accepting store heartbeats',
          queries: [buildStoresQuery()],
          assess: assessPdMissingHeartbeats,
        }
      : NEW_PD_LEADER,
  isGone: (state) =>
    allOf(
      checkPdServing(state),
      checkLeaderKnowsStores(state),
      ...state.health.stores.map(({ name }) => checkPdReportsUp(state, name)),
      ...state.health.pd.flatMap(({ name, witness }) => ifAvailable(witness, checkHostReportsRunning(state, name))),
    ),
};

/** This condition resolves by itself. */
export const NEW_PD_LEADER: CandidateCause<TikvState> = {
  cause: { class: 'pd-stale', target: 'pd' },
  claim: 'a new PD leader has not received store heartbeats yet',
  queries: [buildPdMembersQuery()],
  assess: assessStale,
};

function assessStale(facts: TikvFacts): Assessment {
  const { leadership } = facts.state.health;
  const evidenceIds = citeResponses(facts, buildPdMembersQuery());
  if (!leadership.known) return open(0.2, `PD cannot be read: ${leadership.reason}`);
  const newLeaderReason = explainNewPdLeader(facts.state, getTimings(facts.state).disconnectedMs);
  if (newLeaderReason !== null) return tooEarly(0.5, newLeaderReason, { for: evidenceIds });
  return refuted(`the PD leader is ${leadership.value.leader ?? 'none'} and no recent leader change was seen`, {
    against: evidenceIds,
  });
}

function assessPdMissingHeartbeats(facts: TikvFacts): Assessment {
  const { silent, answering, leaders } = countDisconnectedStores(facts.state);
  const ids = citeResponses(facts, buildStoresQuery());
  if (silent === 0 && !knowsAllStores(facts.state))
    return open(0.2, 'Medic could not get the state of some stores from PD');
  if (silent === 0) return refuted('PD is receiving heartbeats from its stores', { against: ids });
  if (answering < silent)
    return answering === 0
      ? open(0.2, `none of the ${silent} stores with missing heartbeats is known to be responding to Medic`)
      : open(0.4, `${answering} of the ${silent} stores with missing heartbeats respond to Medic`, { for: ids });
  const message = `PD is missing heartbeats from ${silent} stores at once, but all of those stores respond to Medic`;
  const led = leaders > 0 ? ` and lead ${leaders} regions` : '';
  return supported(0.85, `${message}${led}: the problem is PD itself or connectivity from the stores to PD`, {
    for: ids,
  });
}

/** Checks that the PD leader has led long enough to have received a heartbeat from every store. */
function checkLeaderKnowsStores(state: TikvState): CheckVerdict {
  const newLeaderReason = explainNewPdLeader(state, getTimings(state).disconnectedMs);
  return newLeaderReason === null
    ? yes('the PD leader has been in place long enough to receive heartbeats from all stores')
    : unknown(newLeaderReason);
}
