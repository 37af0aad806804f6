import type { Expectation } from '../../../src/domain/diagnosis/expectation.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import { listPlannedStop } from '../../shared/processes/modes/stopped.js';
import { THRESHOLDS } from '../profiles.js';
import type { TikvState } from '../state.js';
import { findPdMember, getAgeMs, getTimings } from './lookup.js';
import { listVotingStores } from './pd-store-view.js';

export const listExpectations = (state: TikvState): readonly Expectation[] => [
  ...[...state.health.stores, ...state.health.pd].flatMap(({ name, witness }) => listPlannedStop(name, witness)),
  ...listColdStartExpectations(state),
  ...listEqualScoreExpectations(state),
];

/**
 * Reports that PD is not expected to schedule yet, if it has just started. PD waits for up to five minutes, until 80%
 * of all regions, and 80% of each store's regions, have sent a heartbeat. The result has `target: null`, because naming
 * PD there would let a real PD outage be dismissed as normal too.
 */
function listColdStartExpectations(state: TikvState): Expectation[] {
  const { leadership } = state.health;
  if (!leadership.known || leadership.value.leader === null) return [];
  const { leader } = leadership.value;
  const startedAt = findPdMember(state, leader)?.startedAt;
  if (!startedAt?.known) return [];
  const ageMs = getAgeMs(state, startedAt.value);
  const { coldStartMs } = getTimings(state);
  if (ageMs > coldStartMs) return [];
  const reason = `PD leader ${leader} started ${formatPreciseAge(ageMs)} ago; PD may delay scheduling for up to ${formatPreciseAge(coldStartMs)} after a start`;
  return [{ kind: 'cold-start', target: null, reason }];
}

/** PD balances scores, not counts, so stores with different weights or sizes have uneven counts. */
function listEqualScoreExpectations(clusterState: TikvState): Expectation[] {
  const stores = listVotingStores(clusterState);
  if (!stores?.every(({ state }) => state === 'Up')) return [];
  return BALANCED_RESOURCES.flatMap(([what, score]) => {
    const [min, max] = getMinMax(stores.map((store) => store[what]));
    if (max - min <= THRESHOLDS.leaderSpread || !areEqual(stores.map((store) => store[score]))) return [];
    const reason = `${what} per store range from ${min} to ${max}, but PD's balance scores for the stores are equal`;
    return [{ kind: 'even-by-score' as const, target: null, reason }];
  });
}

const BALANCED_RESOURCES = [
  ['leaders', 'leaderScore'],
  ['regions', 'regionScore'],
] as const;

/** PD does not rebalance stores whose leader or region scores are within this fraction of each other. */
const SCORE_TOLERANCE = 0.1;

function areEqual(scores: readonly number[]): boolean {
  const [min, max] = getMinMax(scores);
  return max > 0 && max - min <= SCORE_TOLERANCE * max;
}

const getMinMax = (values: readonly number[]): readonly [number, number] => [Math.min(...values), Math.max(...values)];
