import type { Call } from '../../../src/domain/diagnosis/query.js';
import type { EvidenceId } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause, RepairPlan } from '../../../src/subject/diagnosis-rule.js';
import { open, refuted, supported, undecided } from '../../shared/verdicts/assessment.js';
import { buildLimitsQuery, buildNodeStatusQuery } from '../services.js';
import {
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
  claim: 'somebody changed a limit while the service ran',
  looks: [buildLimitsQuery()],
  assess(facts) {
    const { picture, pictureId } = facts;
    const changes = getChangedLimits(picture);
    if (changes === null) return open(0.3, 'no node tells its limits');
    const grounds = [getEvidenceId(facts, buildLimitsQuery()), pictureId];
    if (changes.length === 0) return refuted('all limits are as deployed', { against: grounds });
    const hit = changes.filter(({ key }) => appliesToAffectedTenant(picture, key));
    if (hit.length === 0)
      return open(0.3, `${describeLimitChanges(changes)}, and those are served well`, { for: grounds });
    return supported(0.97, describeLimitChanges(hit), { for: grounds });
  },
  cure: {
    title: 'put the limits back as they were deployed',
    wouldHaveRefuted: 'limits that are as deployed',
    effect: 'each key has the limit again that was agreed and reviewed; the nodes take it up at once',
    risk: 'if the change was meant to be, it has to be made again, and deployed',
    steps: [{ kind: 'action', action: 'restore-limits', target: CLUSTER_TARGET }],
  },
};

/** Checks whether a changed limit applies to an affected tenant, as its own limit, its group's limit or the default. */
function appliesToAffectedTenant({ clients }: LimiterState, changed: string): boolean {
  const tenants = clients.known ? clients.value.tenants : [];
  const hit = tenants.filter(({ over, wronglyRefused }) => over + wronglyRefused > 0);
  return hit.some(({ key }) => changed === key || changed === `${key.split(':', 1)[0]}:*` || changed === 'default');
}

/**
 * The candidate cause that caches are full. It looks like a shortage of nodes, but each added node would also query
 * Redis.
 */
function buildCacheBrokenCandidate(state: LimiterState): LimiterCandidate {
  const looks = buildNodeQueries(state);
  const full = listRespondingNodes(state).filter(({ said }) => isCacheFull(said));
  return {
    cause: { class: 'cache-broken', target: CLUSTER_TARGET },
    claim: 'the caches keep no refusals, so that Redis is asked about each call',
    looks,
    assess(facts) {
      const now = listRespondingNodes(facts.picture).filter(({ said }) => isCacheFull(said));
      const grounds = [...looks.map((look) => getEvidenceId(facts, look)), facts.pictureId];
      if (looks.length === 0) return open(0.3, 'no node tells how its cache is');
      if (now.length === 0) return refuted('each cache has room', { against: grounds });
      const names = now.map(({ name }) => name).join(', ');
      return supported(0.97, `full: ${names}; ${describeRedisLoad(facts.picture)}`, { for: grounds });
    },
    ...(full.length > 0 && { cure: buildClearCachesRepair(full.map(({ name }) => name)) }),
  };
}

const buildClearCachesRepair = (nodes: readonly string[]): RepairPlan => ({
  title: `empty the caches of ${nodes.join(', ')}`,
  wouldHaveRefuted: 'caches with room',
  effect: 'refusals are kept again, and Redis is asked only about calls that may pass',
  risk: 'none: what the caches forget Redis still knows',
  steps: nodes.map((target) => ({ kind: 'action', action: 'clear-cache', target })),
});

/** Describes the share of calls that reach Redis, for example `Redis is asked about 97 of 100 calls`. */
function describeRedisLoad(state: LimiterState): string {
  const all = listRespondingNodes(state).map(({ said }) => said.lately);
  const calls = all.reduce((sum, { allowed, refused, failed }) => sum + allowed + refused + failed, 0);
  const redisCalls = all.reduce((sum, lately) => sum + lately.redisCalls, 0);
  return `Redis is asked about ${Math.min(100, Math.round((100 * redisCalls) / Math.max(1, calls)))} of 100 calls`;
}

function buildClockSkewCandidate(state: LimiterState): LimiterCandidate {
  const looks = buildNodeQueries(state);
  const off = listRespondingNodes(state).find(({ said }) => hasClockSkew(said));
  return {
    cause: { class: 'clock-off', target: off?.name ?? state.nodes[0]?.name ?? CLUSTER_TARGET },
    claim: 'the clock of a node is off, and its windows with it',
    looks,
    assess(facts) {
      const grounds = [...looks.map((look) => getEvidenceId(facts, look)), facts.pictureId];
      const now = listRespondingNodes(facts.picture).find(({ said }) => hasClockSkew(said));
      if (looks.length === 0) return open(0.2, 'no node tells its time');
      if (!now) return refuted('the clocks of all nodes agree with ours', { against: grounds });
      const { clockAheadMs } = now.said;
      const words = `the clock of ${now.name} is ${Math.abs(clockAheadMs)} ms ${clockAheadMs > 0 ? 'ahead' : 'behind'}`;
      return supported(0.95, `${words}: it counts other calls than the others do`, { for: grounds });
    },
  };
}

/** The obvious explanation for a slow service. It is considered only if nothing else is delaying the nodes. */
function buildTooFewNodesCandidate(state: LimiterState): LimiterCandidate {
  const looks = buildNodeQueries(state);
  return {
    cause: { class: 'too-few-nodes', target: CLUSTER_TARGET },
    claim: 'the nodes have more to decide than they can',
    looks,
    assess(facts): Assessment {
      const grounds = [...looks.map((look) => getEvidenceId(facts, look)), facts.pictureId];
      const isFull = listRespondingNodes(facts.picture).some(({ said }) => isCacheFull(said));
      if (isFull)
        return refuted(`${describeRedisLoad(facts.picture)}: more nodes would only ask more`, { against: grounds });
      if (hasNoFailedCalls(facts.picture)) return refuted('calls are decided in time', { against: grounds });
      return undecided(describeRedisLoad(facts.picture), 'the processors of the hosts of its nodes', { for: grounds });
    },
  };
}

function hasNoFailedCalls({ clients }: LimiterState): boolean {
  return clients.known && clients.value.tenants.every(({ failed }) => failed === 0);
}

const buildNodeQueries = (state: LimiterState): readonly Call[] =>
  listRespondingNodes(state).map(({ name }) => buildNodeStatusQuery(name));

/** Returns the evidence ID of a successful query, or `null` if it did not succeed. */
function getEvidenceId(facts: LimiterFacts, call: Call): EvidenceId | null {
  const { id, exit } = facts.answer(call)?.evidence ?? { id: null, exit: null };
  return exit === (call.kind === 'http' ? 200 : 0) ? id : null;
}
