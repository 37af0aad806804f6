import type { Call } from '../../src/domain/diagnosis/query.js';
import type { Target } from '../../src/domain/ids.js';
import { getValueOrNull } from '../../src/domain/monitor/reading.js';
import type { Violation } from '../../src/domain/monitor/violation.js';
import type { CandidateCause } from '../../src/subject/candidate.js';
import type { DiagnosisRule } from '../../src/subject/released.js';
import { listRuleQueries } from '../shared/initial-queries.js';
import { listClusterWideCandidates } from './rules/cluster-wide-candidates.js';
import { buildPdDataLostCandidate, buildPdStaleCandidate, listMemberCandidates } from './rules/pd-candidates.js';
import { buildQuorumLostCandidate, listQuorumCandidates } from './rules/quorum-candidates.js';
import { listSchedulingCandidates } from './rules/scheduling-candidates.js';
import { buildDiskFullCandidate } from './rules/serving-candidates.js';
import { listStoreCandidates } from './rules/store-candidates.js';
import { listUpstreamCandidates } from './rules/upstream-candidates.js';
import { withNoHostFallback } from './rules/without-host.js';
import { buildPdMembersQuery, buildSchedulersQuery } from './services.js';
import { checkHostFaults, HOST_FAULT_KINDS } from './state/host-faults.js';
import { findStore, getTimings, isResponding } from './state/lookup.js';
import { getPdMajority, listMembersInQuorum } from './state/pd-quorum.js';
import {
  findMostBlamedStore,
  getSlowScoreRise,
  getStoreLatency,
  getUnresponsiveMs,
  isDrained,
} from './state/trends.js';
import type { TikvState } from './state.js';

type Rule = DiagnosisRule<TikvState>;

/** Matches when most stores are unresponsive at once. */
const manyStoresDownRule: Rule = {
  name: 'together',
  matches: (violations) =>
    violations.some(
      ({ invariant, target }) => target === 'cluster' && ['store-up', 'store-reachable'].includes(invariant),
    )
      ? 'cluster'
      : null,
  candidates: listClusterWideCandidates,
};

/**
 * Matches when one store is not serving. A store problem that only PD reports is ignored while PD itself is unhealthy.
 */
const storeFailureRule: Rule = {
  name: 'store-trouble',
  matches: (violations) => {
    if (manyStoresDownRule.matches(violations) !== null) return null;
    const unresponsive =
      findViolationTarget(violations, 'store-reachable') ?? findViolationTarget(violations, 'store-serves');
    if (unresponsive !== null) return unresponsive;
    return findViolationTarget(violations, 'pd-quorum') === null ? findViolationTarget(violations, 'store-up') : null;
  },
  candidates: (store, state) => [...listStoreCandidates(store, state), buildPdStaleCandidate()],
};

/** Matches when PD itself is unhealthy. */
const pdFailureRule: Rule = {
  name: 'pd-trouble',
  matches: (violations) =>
    findViolationTarget(violations, 'pd-cluster-id') ??
    findViolationTarget(violations, 'pd-quorum') ??
    findViolationTarget(violations, 'pd-leader') ??
    findViolationTarget(violations, 'pd-members'),
  candidates: (target, state) => (target === 'pd' ? listPdGroupCandidates(state) : listMemberCandidates(target, state)),
};

/**
 * Matches when a store serves slowly or other stores report it as slow. A faulty store also reports its healthy peers
 * as slow, so the rule investigates the store that is reported most often.
 */
const slowStoreRule: Rule = {
  name: 'slow-store',
  matches: (violations) =>
    findViolationTarget(violations, 'store-not-slow') ??
    findViolationTarget(violations, 'peers-fast') ??
    findViolationTarget(violations, 'answers-quick') ??
    findViolationTarget(violations, 'leaders-fast') ??
    findFailingStoreWithSpace(violations),
  candidates: (target, state) => [
    ...listStoreCandidates(
      findMostBlamedStore(state) ?? (target === 'cluster' ? findSlowestStore(state) : null) ?? target,
      state,
    ),
    buildPdStaleCandidate(),
  ],
};

/**
 * Returns the store on which client requests are failing, unless its disk is full. The full-disk rule handles that
 * case, in which requests fail while PD moves regions off the store.
 */
function findFailingStoreWithSpace(violations: readonly Violation[]): Target | null {
  const failing = findViolationTarget(violations, 'clients-served');
  return failing === findViolationTarget(violations, 'store-has-space') ? null : failing;
}

/**
 * Returns the store with the highest `slow_score` when several are slow together. The others are assumed to be slow for
 * the same reason.
 */
function findSlowestStore(state: TikvState): Target | null {
  const scoreRises = state.health.stores.flatMap(({ name }) => getValueOrNull(getSlowScoreRise(state, name)) ?? []);
  return scoreRises.sort((a, b) => b.to - a.to)[0]?.about ?? null;
}

/** Matches when a running store lost its leaders, or PD has non-default scheduler configuration. */
const movedLeadersRule: Rule = {
  name: 'moved-leaders',
  matches: (violations) =>
    findViolationTarget(violations, 'leaders-spread') ??
    findViolationTarget(violations, 'leaders-stay') ??
    findViolationTarget(violations, 'orders-as-shipped'),
  candidates: (target, state) => [
    ...listSchedulingCandidates(state),
    ...(findStore(state, target) ? listStoreCandidates(target, state) : listUpstreamCandidates(state)),
    buildPdStaleCandidate(),
  ],
};

const fullDiskRule: Rule = {
  name: 'full-disk',
  matches: (violations) => findViolationTarget(violations, 'store-has-space'),
  candidates: (store, state) => [buildDiskFullCandidate(store, state), buildPdStaleCandidate()],
};

/** Matches when down or pending peers are the only remaining sign of a lost store. */
const lostPeersRule: Rule = {
  name: 'lost-peers',
  matches: (violations) =>
    findViolationTarget(violations, 'regions-no-down-peer') ??
    findViolationTarget(violations, 'regions-no-pending-peer'),
  candidates: storeFailureRule.candidates,
};

/**
 * Matches when none of the violations names a specific node, and investigates the store that looks most suspicious in
 * the cluster state.
 */
const symptomsOnlyRule: Rule = {
  name: 'symptoms-only',
  matches: (violations) =>
    violations.length > 0 && violations.every(({ target }) => target === null) ? 'cluster' : null,
  candidates: (_, state) => {
    const store = findOutlierStore(state);
    if (store === null)
      return [...listSchedulingCandidates(state), ...listUpstreamCandidates(state), buildPdStaleCandidate()];
    return [
      ...listStoreCandidates(store, state),
      ...(isExitedOrPaused(state, store) ? [] : listSchedulingCandidates(state)),
      buildPdStaleCandidate(),
    ];
  },
};

/** Diagnosis rules in priority order. The first match wins. */
export const RULES: readonly Rule[] = [
  storeFailureRule,
  manyStoresDownRule,
  pdFailureRule,
  slowStoreRule,
  movedLeadersRule,
  fullDiskRule,
  lostPeersRule,
  symptomsOnlyRule,
].map(withNoHostFallback);

/**
 * Version of the diagnosis rules. Change it whenever a rule, query or confidence changes. A hash of the version is
 * recorded with each result that the rules produce.
 */
export const RULES_VERSION = 'tikv-rules-26';

function findViolationTarget(violations: readonly Violation[], checkName: string): Target | null {
  return violations.find((violation) => violation.invariant === checkName && violation.target !== null)?.target ?? null;
}

/**
 * Lists the candidate causes for a problem with PD as a whole. If quorum is lost, dead members are treated as part of
 * that cause rather than as competing causes.
 */
function listPdGroupCandidates(state: TikvState): readonly CandidateCause<TikvState>[] {
  if (state.health.clusterIdChange) return [buildPdDataLostCandidate()];
  const hasQuorum = listMembersInQuorum(state).length >= getPdMajority(state).need;
  if (!hasQuorum) return listQuorumCandidates(state);
  const unresponsive = state.health.pd.filter(({ reach }) => reach.known && !isResponding(reach.value));
  return [buildQuorumLostCandidate(state), ...unresponsive.flatMap(({ name }) => listMemberCandidates(name, state))];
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
    first((name) => HOST_FAULT_KINDS.some((kind) => checkHostFaults(state, name, kind).obstacles.length > 0)) ??
    first((name) => getValueOrNull(getSlowScoreRise(state, name)) !== null) ??
    findMostBlamedStore(state) ??
    first((name) => getStoreLatency(state, name)?.isSlow ?? false) ??
    findStoreWithMostPending(state) ??
    first((name) => isDrained(state, name))
  );
}

/** Checks whether the host reports the process as exited or frozen. */
function isExitedOrPaused(state: TikvState, name: Target): boolean {
  const processStatus = findStore(state, name)?.witness;
  return processStatus?.known === true && processStatus.value.state !== 'running';
}

function isClientPortRefusing(state: TikvState, name: Target): boolean {
  const endpoint = findStore(state, name)?.clientPort;
  return endpoint?.known === true && endpoint.value.kind === 'refused';
}

function findStoreWithMostPending({ health }: TikvState): Target | null {
  const missed = health.stores.map(({ name, pd }) => ({ name, peers: (pd.known && pd.value?.pendingPeers) || 0 }));
  const worstStore = missed.reduce((a, b) => (b.peers > a.peers ? b : a), { name: '', peers: 0 });
  return worstStore.peers > 0 ? worstStore.name : null;
}

/**
 * Returns the first queries of an investigation. These are the queries that distinguish the candidate causes of the
 * first matching rule, followed by queries for the PD leader and its schedulers. Duplicates are removed.
 */
export function getInitialQueries(violations: readonly Violation[], state: TikvState): readonly Call[] {
  return listRuleQueries(RULES, { violations, state }, [buildPdMembersQuery(), buildSchedulersQuery()]);
}
