import type { Call } from '../../../src/domain/diagnosis/query.js';
import type { EvidenceId } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause, RepairPlan } from '../../../src/subject/candidate.js';
import { open, refuted, supported, undecided } from '../../shared/verdicts/assessment.js';
import { buildLimitsQuery, buildNodeStatusQuery } from '../services.js';
import {
  describeClockSkew,
  describeLimitChanges,
  getChangedLimits,
  hasClockSkew,
  isCacheFull,
  listRespondingNodes,
} from '../state/lookup.js';
import type { LimiterState } from '../state.js';
import type { LimiterFacts } from './node-candidates.js';

type LimiterCandidate = CandidateCause<LimiterState>;

/** Lists the causes that can affect clients while all nodes and Redis are healthy. */
export const listServiceCandidates = (state: LimiterState): readonly LimiterCandidate[] => [
  limitsChangedCandidate,
  buildCacheBrokenCandidate(state),
  buildClockSkewCandidate(state),
  buildTooFewNodesCandidate(state),
];

const CLUSTER_TARGET = 'cluster';

const limitsChangedCandidate: LimiterCandidate = {
  cause: { class: 'limits-changed', target: CLUSTER_TARGET },
  claim: 'a rate limit was changed at run time',
  queries: [buildLimitsQuery()],
  assess(facts) {
    const { state, stateId } = facts;
    const changes = getChangedLimits(state);
    if (changes === null) return open(0.3, 'no node is reporting its limits');
    const evidenceIds = [getEvidenceId(facts, buildLimitsQuery()), stateId];
    if (changes.length === 0) return refuted('all limits match the deployed values', { against: evidenceIds });
    const hit = changes.filter(({ key }) => appliesToAffectedTenant(state, key));
    if (hit.length === 0)
      return open(0.3, `${describeLimitChanges(changes)}, but calls for the changed keys are handled correctly`, {
        for: evidenceIds,
      });
    return supported(0.97, describeLimitChanges(hit), { for: evidenceIds });
  },
  repair: {
    title: 'restore the deployed limits',
    wouldHaveRefuted: 'evidence that the active rate limits match the deployed values',
    effect: 'every key returns to its deployed limit, which the nodes apply immediately',
    risk: 'if the limit change was intentional, an operator must make the change again and deploy it',
    steps: [{ kind: 'action', action: 'restore-limits', target: CLUSTER_TARGET }],
  },
};

/**
 * Checks whether a changed limit applies to an affected tenant. It may be the tenant's own limit, the limit of the
 * tenant's group, or the default limit.
 */
function appliesToAffectedTenant({ clients }: LimiterState, changed: string): boolean {
  const tenants = clients.known ? clients.value.tenants : [];
  const hit = tenants.filter(({ over, wronglyRefused }) => over + wronglyRefused > 0);
  return hit.some(({ key }) => changed === key || changed === `${key.split(':', 1)[0]}:*` || changed === 'default');
}

/**
 * Builds the candidate cause that the nodes' caches are full. This looks like a shortage of nodes, but adding nodes
 * would only put more load on Redis.
 */
function buildCacheBrokenCandidate(state: LimiterState): LimiterCandidate {
  const queries = buildNodeQueries(state);
  const full = listRespondingNodes(state).filter(({ nodeStatus }) => isCacheFull(nodeStatus));
  return {
    cause: { class: 'cache-broken', target: CLUSTER_TARGET },
    claim: 'rejections are not being cached, so every call goes to Redis',
    queries,
    assess(facts) {
      const now = listRespondingNodes(facts.state).filter(({ nodeStatus }) => isCacheFull(nodeStatus));
      const evidenceIds = [...queries.map((query) => getEvidenceId(facts, query)), facts.stateId];
      if (queries.length === 0) return open(0.3, 'no node is reporting its cache status');
      if (now.length === 0) return refuted('no cache is full', { against: evidenceIds });
      const names = now.map(({ name }) => name).join(', ');
      return supported(0.97, `the cache is full on ${names}; ${describeRedisLoad(facts.state)}`, { for: evidenceIds });
    },
    ...(full.length > 0 && { repair: buildClearCachesRepair(full.map(({ name }) => name)) }),
  };
}

const buildClearCachesRepair = (nodes: readonly string[]): RepairPlan => ({
  title: `clear the cache on ${nodes.join(', ')}`,
  wouldHaveRefuted: 'evidence that the caches are not full',
  effect: 'rejections are cached again, and only calls that might be allowed go to Redis',
  risk: 'none: the cached data is also in Redis',
  steps: nodes.map((target) => ({ kind: 'action', action: 'clear-cache', target })),
});

/** Describes the share of calls that reach Redis, for example `97% of calls go to Redis`. */
function describeRedisLoad(state: LimiterState): string {
  const all = listRespondingNodes(state).map(({ nodeStatus }) => nodeStatus.lately);
  const calls = all.reduce((sum, { allowed, refused, failed }) => sum + allowed + refused + failed, 0);
  const redisCalls = all.reduce((sum, counters) => sum + counters.redisCalls, 0);
  return `${Math.min(100, Math.round((100 * redisCalls) / Math.max(1, calls)))}% of calls go to Redis`;
}

function buildClockSkewCandidate(state: LimiterState): LimiterCandidate {
  const queries = buildNodeQueries(state);
  const off = listRespondingNodes(state).find(({ nodeStatus }) => hasClockSkew(nodeStatus));
  return {
    cause: { class: 'clock-off', target: off?.name ?? state.nodes[0]?.name ?? CLUSTER_TARGET },
    claim: "a node's clock is skewed, which shifts its rate-limit windows",
    queries,
    assess(facts) {
      const evidenceIds = [...queries.map((query) => getEvidenceId(facts, query)), facts.stateId];
      const now = listRespondingNodes(facts.state).find(({ nodeStatus }) => hasClockSkew(nodeStatus));
      if (queries.length === 0) return open(0.2, 'no node is reporting its time');
      if (!now) return refuted("all node clocks match Medic's clock", { against: evidenceIds });
      const message = describeClockSkew(now.name, now.nodeStatus);
      return supported(0.95, `${message}, so that node counts calls in a different time window than the other nodes`, {
        for: evidenceIds,
      });
    },
  };
}

/**
 * Builds the candidate cause that there are too few nodes. It is ruled out if a node's cache is full or if no client
 * calls are failing.
 */
function buildTooFewNodesCandidate(state: LimiterState): LimiterCandidate {
  const queries = buildNodeQueries(state);
  return {
    cause: { class: 'too-few-nodes', target: CLUSTER_TARGET },
    claim: 'the nodes are receiving more calls than they can handle',
    queries,
    assess(facts): Assessment {
      const evidenceIds = [...queries.map((query) => getEvidenceId(facts, query)), facts.stateId];
      const isFull = listRespondingNodes(facts.state).some(({ nodeStatus }) => isCacheFull(nodeStatus));
      if (isFull)
        return refuted(`${describeRedisLoad(facts.state)}: more nodes would only add load on Redis`, {
          against: evidenceIds,
        });
      if (hasNoFailedCalls(facts.state)) return refuted('no client calls are failing', { against: evidenceIds });
      return undecided(
        describeRedisLoad(facts.state),
        { checkNext: "CPU usage on the nodes' hosts" },
        { for: evidenceIds },
      );
    },
  };
}

function hasNoFailedCalls({ clients }: LimiterState): boolean {
  return clients.known && clients.value.tenants.every(({ failed }) => failed === 0);
}

const buildNodeQueries = (state: LimiterState): readonly Call[] =>
  listRespondingNodes(state).map(({ name }) => buildNodeStatusQuery(name));

/** Returns the ID under which a query's response is stored as evidence, or `null` if the query did not succeed. */
function getEvidenceId(facts: LimiterFacts, call: Call): EvidenceId | null {
  const { id, exit } = facts.getResponse(call)?.evidence ?? { id: null, exit: null };
  return exit === (call.kind === 'http' ? 200 : 0) ? id : null;
}
