import type { HealthCheck } from '../../../src/subject/health-check.js';
import { broken, buildCheck, type Finding, PASSED, UNKNOWN } from '../../shared/verdicts/check.js';
import { isTiFlashStore } from '../state/engine.js';
import { getTimings } from '../state/lookup.js';
import {
  explainNewPdLeader,
  getPdStoreView,
  isUpWithFreshHeartbeat,
  type PdStoreView,
} from '../state/pd-store-view.js';
import { matchesConstraints } from '../state/placement-rules.js';
import type { PdStore, TikvState } from '../state.js';

/**
 * Minimum fraction of its own regions that a store must lead for leaders to count as concentrated on it. With three
 * replicas, a store normally leads a third of the regions for which it has a replica.
 */
const OWN_REGIONS_LED_RATIO = 0.9;
/**
 * Minimum share of the cluster's total leader score (PD's weighted measure of leader load) that a store must have for
 * leaders to count as concentrated on it. Below this share, the other stores together have a higher score than this
 * store.
 */
const LEADER_SCORE_SHARE = 0.5;
/**
 * Minimum average number of leaders per store for the concentration check to apply. With fewer, an imbalance is normal.
 */
const MIN_LEADERS_PER_STORE = 2;
/**
 * Minimum number of other stores that must be Up for the concentration check to apply. With fewer, the remaining stores
 * have simply taken over the leaders of the lost ones.
 */
const MIN_OTHER_STORES_UP = 2;

/**
 * Fails if one store is the leader of nearly every region that it holds a replica of, while other stores are Up. The
 * check also compares leader scores, because PD balances scores rather than counts: stores with different weights can
 * have equal scores but unequal leader counts. The violation targets the cluster, because the store itself is healthy.
 */
export const leadersSpreadCheck: HealthCheck<TikvState> = {
  name: 'leaders-spread',
  title: 'leaders are not concentrated on one store',
  use: 'files',
  optional: true,
  check: (state) => buildCheck('leaders-spread', 'cluster', checkLeaderSpread(state)),
};

function checkLeaderSpread(state: TikvState): Finding {
  const stores = state.health.stores.filter((store) => !isTiFlashStore(store));
  const listed: { readonly name: string; readonly opinion: Extract<PdStoreView, { kind: 'listed' }> }[] = [];
  for (const store of stores) {
    const opinion = getPdStoreView(state, store);
    if (opinion.kind === 'unknown') return UNKNOWN;
    if (opinion.kind === 'listed') listed.push({ name: store.name, opinion });
  }
  // The result is unknown just after a PD leader change, because the new PD leader initially reports zero region
  // leaders for every store.
  if (explainNewPdLeader(state, getTimings(state).regionHeartbeatMs) !== null) return UNKNOWN;
  const up = listed.filter(({ opinion }) => isUpWithFreshHeartbeat(state, opinion));
  const leaders = sum(listed.map(({ opinion }) => opinion.store.leaders));
  if (up.length <= MIN_OTHER_STORES_UP || leaders < MIN_LEADERS_PER_STORE * up.length) return PASSED;
  const scores = listed.map(({ opinion }) => opinion.store.leaderScore);
  const alone = up.find(
    ({ opinion: { store } }) =>
      store.leaders >= OWN_REGIONS_LED_RATIO * store.regions && store.leaderScore >= LEADER_SCORE_SHARE * sum(scores),
  );
  if (
    !alone ||
    isConcentrationIntended(
      state,
      up.map(({ opinion }) => opinion.store),
    )
  )
    return PASSED;
  const { store } = alone.opinion;
  const share = `${store.leaders} of its ${store.regions} regions (${leaders} leaders in the cluster)`;
  return broken('medium', `${alone.name} leads ${share}, although ${up.length - 1} other stores are Up`);
}

/**
 * Checks whether the configuration explains why one store holds most of the leaders. With one replica, each store leads
 * every region it holds. Placement rules may also allow only one store to lead.
 */
function isConcentrationIntended({ health }: TikvState, up: readonly PdStore[]): boolean {
  const replicaRules = health.scheduling.copies;
  if (!replicaRules?.known) return false;
  const { mostVoters, leadersOn } = replicaRules.value;
  return (
    mostVoters === 1 || up.filter((store) => leadersOn.some((labels) => matchesConstraints(store, labels))).length === 1
  );
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
