import type { Target } from '../../src/domain/ids.js';
import { getValueOrNull, isUnavailable } from '../../src/domain/monitor/reading.js';
import type { Violation } from '../../src/domain/monitor/violation.js';
import { defineSymptom } from '../../src/subject/definition.js';
import { type Lead, type Symptom, UPSTREAM_SYMPTOM } from '../../src/subject/failure-mode.js';
import { listObstacles } from '../shared/host-diagnostics/contribution.js';
import { searchHost } from '../shared/host-diagnostics/modes/obstacle.js';
import { TRAFFIC_SHAPER } from '../shared/host-diagnostics/modes/slow-queue.js';
import { REGIONS_SERVE_READS } from './checks/reads.js';
import { listUpstreamCandidates } from './diagnosis/upstream.js';
import { NEW_PD_LEADER } from './modes/pd-stale.js';
import { findPdStore, findStore, getTimings, isExitedOrPaused, isUnresponsive } from './state/lookup.js';
import { getPdMajority, listMembersInQuorum, listRecoverableMembers } from './state/pd-quorum.js';
import { getPdStoreView, hasRecentHeartbeat, isAbandonedStore } from './state/pd-store-view.js';
import {
  findMostBlamedStore,
  findStoreWithMost,
  getSlowScoreRise,
  getStoreLatency,
  getUnresponsiveMs,
  isDrained,
  listSlowLinks,
} from './state/trends.js';
import type { Store, TikvState } from './state.js';

const STORE_LEADS = ['store-failing', 'store-degraded', 'store-gone'];

/**
 * What starts a diagnosis, in order of priority. Most symptoms lead to one of these narrower ones, which a failure mode
 * can name in `explains`:
 *
 * - `store-failing`: one store is suspected, whatever the state of its process.
 * - `store-degraded`: likewise, but the host does not report the process as exited or frozen.
 * - `store-gone`: the store has left for good, and only PD can be asked about it.
 * - `leaders-misplaced`: PD's scheduling settings are suspected.
 * - `heartbeats-missing`: PD has lost touch with most stores.
 * - `pd-group-failing`, `pd-cluster-id`: PD as a whole is unhealthy, or reports another cluster ID.
 * - `pd-member-failing`, `pd-member-missing`: a member is down while PD has a quorum, or while it has none.
 */
export const SYMPTOMS: readonly Symptom<TikvState>[] = [
  {
    name: 'store-trouble',
    matches(violations) {
      if (areManyStoresDown(violations)) return null;
      // A store problem that only PD reports is ignored while PD itself is unhealthy.
      const fromPd = findTarget(violations, 'pd-quorum') === null ? ['store-up'] : [];
      return findTarget(violations, 'store-reachable', 'store-serves', ...fromPd);
    },
    canLeadTo: STORE_LEADS,
    leadsTo: ({ state, target }) => suspectStore(state, target),
  },
  {
    name: 'together',
    matches: (violations) => (areManyStoresDown(violations) ? 'cluster' : null),
    canLeadTo: ['heartbeats-missing'],
    leadsTo: () => [{ symptom: 'heartbeats-missing', target: 'cluster' }],
  },
  {
    ...defineSymptom('pd-trouble', ['pd-cluster-id', 'pd-quorum', 'pd-leader', 'pd-members']),
    canLeadTo: ['pd-group-failing', 'pd-cluster-id', 'pd-member-failing', 'pd-member-missing'],
    leadsTo: ({ state, target }) =>
      target === 'pd' ? suspectPdGroup(state) : [{ symptom: 'pd-member-failing', target }],
  },
  {
    name: 'slow-store',
    matches: (violations) =>
      findTarget(violations, 'store-not-slow', 'peers-fast', 'answers-quick', 'leaders-fast') ??
      findFailingStoreWithSpace(violations),
    canLeadTo: STORE_LEADS,
    leadsTo({ state, target }) {
      // Stores that are slow together are assumed to be slow for the same reason.
      const slowest = findStoreWithMost(state, 1, (name) => getValueOrNull(getSlowScoreRise(state, name))?.to ?? 0);
      const blamed = findMostBlamedStore(state) ?? findShapedEnd(state, target);
      return suspectStore(state, blamed ?? (target === 'cluster' ? slowest : null) ?? target);
    },
  },
  {
    ...defineSymptom('moved-leaders', ['leaders-spread', 'leaders-pinned', 'leaders-stay', 'orders-as-shipped']),
    canLeadTo: ['leaders-misplaced', ...STORE_LEADS],
    leadsTo: ({ state, target }) => [SCHEDULING, ...(findStore(state, target) ? suspectStore(state, target) : [])],
    alternatives: ({ state, target }) => [
      ...(findStore(state, target) ? [] : listUpstreamCandidates(state)),
      NEW_PD_LEADER,
    ],
  },
  defineSymptom('full-disk', ['store-has-space']),
  {
    ...defineSymptom('lost-peers', ['regions-no-down-peer', 'regions-no-pending-peer']),
    canLeadTo: STORE_LEADS,
    leadsTo: ({ state, target }) => suspectStore(state, target),
  },
  {
    name: 'symptoms-only',
    matches: (violations) => (violations.length > 0 && violations.every(namesNoCause) ? 'cluster' : null),
    canLeadTo: ['leaders-misplaced', ...STORE_LEADS],
    leadsTo({ state }) {
      const store = findOutlierStore(state);
      if (store === null) return [SCHEDULING];
      return [...suspectStore(state, store), ...(isExitedOrPaused(state, store) ? [] : [SCHEDULING])];
    },
    alternatives: ({ state }) => [...(findOutlierStore(state) ? [] : listUpstreamCandidates(state)), NEW_PD_LEADER],
  },
  {
    name: UPSTREAM_SYMPTOM,
    matches: () => null,
    alternatives: ({ state }) => [...listUpstreamCandidates(state), NEW_PD_LEADER],
  },
];

const SCHEDULING: Lead = { symptom: 'leaders-misplaced', target: 'cluster' };

const namesNoCause = ({ invariant, target }: Violation): boolean =>
  target === null || invariant === REGIONS_SERVE_READS;

const findTarget = (violations: readonly Violation[], ...checks: readonly string[]): Target | null =>
  defineSymptom('', checks).matches(violations);

const areManyStoresDown = (violations: readonly Violation[]): boolean =>
  violations.some(
    ({ invariant, target }) => target === 'cluster' && ['store-up', 'store-reachable'].includes(invariant),
  );

function suspectStore(state: TikvState, target: Target): readonly Lead[] {
  const store = findStore(state, target);
  if (store && isPermanentlyGone(state, store)) return [{ symptom: 'store-gone', target }];
  const symptoms = isExitedOrPaused(state, target) ? ['store-failing'] : ['store-failing', 'store-degraded'];
  return symptoms.map((symptom) => ({ symptom, target }));
}

/** Slow scores cannot tell which end of a link is at fault, but a traffic shaper that is delaying packets can. */
function findShapedEnd(state: TikvState, target: Target): Target | undefined {
  const links = getValueOrNull(listSlowLinks(state))?.find(({ store }) => store === target);
  return [target, ...(links?.to ?? [])].find((end) => searchHost(TRAFFIC_SHAPER, state, end).obstacles.length > 0);
}

/** If the quorum is lost, dead members are part of that cause rather than competing causes. */
function suspectPdGroup(state: TikvState): readonly Lead[] {
  if (state.health.clusterIdChange) return [{ symptom: 'pd-cluster-id', target: 'pd' }];
  const unresponsive = state.health.pd.filter(isUnresponsive);
  const members =
    listMembersInQuorum(state).length >= getPdMajority(state).need
      ? unresponsive.map(({ name }) => ({ symptom: 'pd-member-failing', target: name }))
      : listRecoverableMembers(state).map((target) => ({ symptom: 'pd-member-missing', target }));
  return [{ symptom: 'pd-group-failing', target: 'pd' }, ...members];
}

/**
 * Checks whether a store is gone for good: Medic has no access to its host, and the store has stopped sending
 * heartbeats and is either being removed or holds no regions. The diagnosis then relies on PD alone.
 */
function isPermanentlyGone(state: TikvState, store: Store): boolean {
  const pdView = getPdStoreView(state, store);
  const isRemoved = pdView.kind === 'listed' && pdView.store.state === 'Offline' && !hasRecentHeartbeat(state, pdView);
  return isUnavailable(store.witness) && (isRemoved || isAbandonedStore(state, store));
}

/** Leaves a full disk to the `full-disk` symptom, in which requests fail while PD moves regions away. */
function findFailingStoreWithSpace(violations: readonly Violation[]): Target | null {
  const failing = findTarget(violations, 'clients-served');
  return failing === findTarget(violations, 'store-has-space') ? null : failing;
}

/**
 * Picks the most suspicious store. The strongest signals come first: a stopped process, an unresponsive port, a
 * measured network fault, reports of slowness, then pending peers.
 */
function findOutlierStore(state: TikvState): Target | null {
  const names = state.health.stores.map(({ name }) => name);
  const first = (predicate: (name: Target) => boolean) => names.find(predicate) ?? null;
  return (
    first((name) => isExitedOrPaused(state, name)) ??
    first((name) => getUnresponsiveMs(state, name) > getTimings(state).storeHeartbeatMs / 2) ??
    first((name) => isClientPortRefusing(state, name)) ??
    first((name) => listObstacles(state, name).length > 0) ??
    first((name) => getValueOrNull(getSlowScoreRise(state, name)) !== null) ??
    findMostBlamedStore(state) ??
    first((name) => getStoreLatency(state, name)?.isSlow ?? false) ??
    findStoreWithMost(state, 1, (name) => findPdStore(state, name)?.pendingPeers ?? 0) ??
    first((name) => isDrained(state, name))
  );
}

function isClientPortRefusing(state: TikvState, name: Target): boolean {
  const endpoint = findStore(state, name)?.clientPort;
  return endpoint?.known === true && endpoint.value.kind === 'refused';
}
