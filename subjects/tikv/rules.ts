import type { Target } from '../../src/domain/ids.js';
import { getValueOrNull } from '../../src/domain/monitor/reading.js';
import type { Violation } from '../../src/domain/monitor/violation.js';
import type { CandidateCause, DiagnosisRule } from '../../src/subject/protocol.js';
import { listClusterWideCandidates } from './rules/cluster-wide-candidates.js';
import { buildPdDataLostCandidate, buildPdStaleCandidate, listMemberCandidates } from './rules/pd-candidates.js';
import { buildQuorumLostCandidate, listQuorumCandidates } from './rules/quorum-candidates.js';
import { listSchedulingCandidates } from './rules/scheduling-candidates.js';
import { buildDiskFullCandidate } from './rules/serving-candidates.js';
import { listStoreCandidates } from './rules/store-candidates.js';
import { listUpstreamCandidates } from './rules/upstream-candidates.js';
import { withNoHostFallback } from './rules/without-host.js';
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

/** Most stores are silent at once. */
const manyStoresDownRule: Rule = {
  name: 'together',
  matches: (violations) =>
    violations.some(
      ({ invariant, target }) => target === 'cluster' && ['store-up', 'store-reachable'].includes(invariant),
    )
      ? 'cluster'
      : null,
  suspects: listClusterWideCandidates,
};

/** One store does not serve. What PD alone says of a store is not believed while PD itself is in trouble. */
const storeFailureRule: Rule = {
  name: 'store-trouble',
  matches: (violations) => {
    if (manyStoresDownRule.matches(violations) !== null) return null;
    const deaf = findViolationTarget(violations, 'store-reachable') ?? findViolationTarget(violations, 'store-serves');
    if (deaf !== null) return deaf;
    return findViolationTarget(violations, 'pd-quorum') === null ? findViolationTarget(violations, 'store-up') : null;
  },
  suspects: (store, state) => [...listStoreCandidates(store, state), buildPdStaleCandidate()],
};

/** PD itself is in trouble. */
const pdFailureRule: Rule = {
  name: 'pd-trouble',
  matches: (violations) =>
    findViolationTarget(violations, 'pd-cluster-id') ??
    findViolationTarget(violations, 'pd-quorum') ??
    findViolationTarget(violations, 'pd-leader') ??
    findViolationTarget(violations, 'pd-members'),
  suspects: (target, state) => (target === 'pd' ? listPdGroupCandidates(state) : listMemberCandidates(target, state)),
};

/**
 * A store serves, but slowly, or others find it slow. In the trouble of one store others look slow to it, too, so the
 * one that most complain about is looked at.
 */
const slowStoreRule: Rule = {
  name: 'slow-store',
  matches: (violations) =>
    findViolationTarget(violations, 'store-not-slow') ??
    findViolationTarget(violations, 'peers-fast') ??
    findViolationTarget(violations, 'answers-quick') ??
    findViolationTarget(violations, 'leaders-fast') ??
    findFailingStoreWithSpace(violations),
  suspects: (target, state) => [
    ...listStoreCandidates(
      findMostBlamedStore(state) ?? (target === 'cluster' ? findSlowestStore(state) : null) ?? target,
      state,
    ),
    buildPdStaleCandidate(),
  ],
};

/** PD empties a store whose disk is full, and its clients fail while their regions leave: that is for the rule of full disks. */
function findFailingStoreWithSpace(violations: readonly Violation[]): Target | null {
  const failing = findViolationTarget(violations, 'clients-served');
  return failing === findViolationTarget(violations, 'store-has-space') ? null : failing;
}

/** Of several that are slow together; what slows it slows them. */
function findSlowestStore(state: TikvState): Target | null {
  const rises = state.vitals.stores.flatMap(({ name }) => getValueOrNull(getSlowScoreRise(state, name)) ?? []);
  return rises.sort((a, b) => b.to - a.to)[0]?.about ?? null;
}

/** The leaders of a store that runs went away, or PD is told something unusual. */
const movedLeadersRule: Rule = {
  name: 'moved-leaders',
  matches: (violations) =>
    findViolationTarget(violations, 'leaders-spread') ??
    findViolationTarget(violations, 'leaders-stay') ??
    findViolationTarget(violations, 'orders-as-shipped'),
  suspects: (target, state) => [
    ...listSchedulingCandidates(state),
    ...(findStore(state, target) ? listStoreCandidates(target, state) : listUpstreamCandidates(state)),
    buildPdStaleCandidate(),
  ],
};

const fullDiskRule: Rule = {
  name: 'full-disk',
  matches: (violations) => findViolationTarget(violations, 'store-has-space'),
  suspects: (store, state) => [buildDiskFullCandidate(store, state), buildPdStaleCandidate()],
};

/** All that is left to see of a lost store is what its regions miss. */
const lostPeersRule: Rule = {
  name: 'lost-peers',
  matches: (violations) =>
    findViolationTarget(violations, 'regions-no-down-peer') ??
    findViolationTarget(violations, 'regions-no-pending-peer'),
  suspects: storeFailureRule.suspects,
};

/** Only symptoms: the store that stands out in the picture is looked at. */
const symptomsOnlyRule: Rule = {
  name: 'symptoms-only',
  matches: (violations) =>
    violations.length > 0 && violations.every(({ target }) => target === null) ? 'cluster' : null,
  suspects: (_, state) => {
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

/** The first rule that matches is followed. */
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

/** Changes whenever a rule, a look or a confidence changes: it is the rules' part of every thought's hash. */
export const RULES_VERSION = 'tikv-rules-15';

function findViolationTarget(violations: readonly Violation[], invariant: string): Target | null {
  return violations.find((violation) => violation.invariant === invariant && violation.target !== null)?.target ?? null;
}

/** Without a quorum the members' ends are its reason, not rivals of it. */
function listPdGroupCandidates(state: TikvState): readonly CandidateCause<TikvState>[] {
  if (state.vitals.clusterIdChange) return [buildPdDataLostCandidate()];
  const hasQuorum = listMembersInQuorum(state).length >= getPdMajority(state).need;
  if (!hasQuorum) return listQuorumCandidates(state);
  const deaf = state.vitals.pd.filter(({ reach }) => reach.known && !isResponding(reach.value));
  return [buildQuorumLostCandidate(state), ...deaf.flatMap(({ name }) => listMemberCandidates(name, state))];
}

/** In the order in which signs are worth something: who ended, whose port is deaf, who is blamed, who waits for whom. */
function findOutlierStore(state: TikvState): Target | null {
  const names = state.vitals.stores.map(({ name }) => name);
  const first = (holds: (name: Target) => boolean) => names.find(holds) ?? null;
  return (
    first((name) => isExitedOrPaused(state, name)) ??
    first((name) => getUnresponsiveMs(state, name) > getTimings(state).storeHeartbeatMs / 2) ??
    first((name) => isClientPortRefusing(state, name)) ??
    first((name) => getValueOrNull(getSlowScoreRise(state, name)) !== null) ??
    findMostBlamedStore(state) ??
    first((name) => getStoreLatency(state, name)?.isSlow ?? false) ??
    findStoreWithMostPending(state) ??
    first((name) => isDrained(state, name))
  );
}

/** The host shows its process ended or stopped. */
function isExitedOrPaused(state: TikvState, name: Target): boolean {
  const witness = findStore(state, name)?.witness;
  return witness?.known === true && witness.value.state !== 'running';
}

function isClientPortRefusing(state: TikvState, name: Target): boolean {
  const endpoint = findStore(state, name)?.clientPort;
  return endpoint?.known === true && endpoint.value.kind === 'refused';
}

function findStoreWithMostPending({ vitals }: TikvState): Target | null {
  const missed = vitals.stores.map(({ name, pd }) => ({ name, peers: (pd.known && pd.value?.pendingPeers) || 0 }));
  const most = missed.reduce((a, b) => (b.peers > a.peers ? b : a), { name: '', peers: 0 });
  return most.peers > 0 ? most.name : null;
}
