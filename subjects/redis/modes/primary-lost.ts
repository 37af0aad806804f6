import type { EvidenceId, Target } from '../../../src/domain/ids.js';
import type { Assessment, RepairPlan } from '../../../src/subject/candidate.js';
import { open, refuted, supported, tooEarly } from '../../shared/verdicts/assessment.js';
import type { Finding } from '../../shared/verdicts/check.js';
import { broken, checkEach, PASSED, UNKNOWN, unknownWithout } from '../../shared/verdicts/check.js';
import { failOver } from '../actions/fail-over.js';
import { buildRedisCall } from '../commands.js';
import type { RedisCheck, RedisMode } from '../diagnosis.js';
import { cite, whenPassing } from '../diagnosis.js';
import { findBestReplica, getFailoverStatus, isPromotable } from '../state/failover.js';
import {
  findServer,
  getLastInfo,
  isUnresponsive,
  listReplicaSets,
  listSentinelViews,
  listServersInSet,
} from '../state/lookup.js';
import { explainUnsafeStart } from '../state/persistence.js';
import { listFollowers } from '../state/replication.js';
import { listAllSentinelViews } from '../state/sentinel-votes.js';
import type { RedisState, Server } from '../state.js';

/**
 * Checks that each replica set has a primary to accept writes. A failure is reported against the lost primary if it is
 * known, and otherwise against the replica set.
 */
export const hasPrimaryCheck: RedisCheck = {
  name: 'has-primary',
  title: 'a primary accepts writes',
  use: 'files',
  check: (state) =>
    checkEach(
      'has-primary',
      listReplicaSets(state).map((set) => ({ name: findLostPrimary(state, set) ?? set, set })),
      ({ set }) => checkPrimary(state, set),
    ),
};

export const primaryLost: RedisMode = {
  id: 'primary-lost',
  title: 'the primary is down and no replica took over',
  advice: 'Restore the primary with its data, or promote a replica.',
  explains: ['node-silent'],
  actions: [failOver],
  diagnose({ state, target }) {
    const set = findServer(state, target)?.set;
    if (set === undefined) return [];
    const view = listAllSentinelViews(state).find((one) => one.set === set);
    const query = view ? buildRedisCall(view.sentinel.name, 'SENTINEL', 'MASTERS') : buildRedisCall(target, 'PING');
    const replica = findBestReplica(state, set);
    return {
      claim: `${target} was the primary, and no replica took over`,
      queries: [query],
      assess: (facts) => assess(facts.state, target, set, cite(facts, query)),
      ...(replica && { advice: describeManualFailover(state, replica) }),
      ...(replica && isPromotable(replica) && view && { repair: buildFailoverRepair(target, replica.name) }),
    };
  },
  isGone: whenPassing(hasPrimaryCheck),
};

function assess(state: RedisState, node: Target, set: Target, cited: readonly EvidenceId[]): Assessment {
  const failover = getFailoverStatus(state, set);
  if (failover.kind === 'none') return refuted('a primary is accepting writes', { against: cited });
  if (failover.kind === 'awaited') return tooEarly(0.5, failover.why, { for: cited });
  const holder = findBestReplica(state, set);
  if (!holder) return refuted("no replica has the primary's data", { against: cited });
  const server = findServer(state, node);
  if (failover.kind === 'by-hand' && server && explainUnsafeStart(state, server) === null)
    return open(0.3, `${failover.why}, and ${node} would still have its data if restarted`, { for: cited });
  return supported(0.97, `no server accepts writes, and ${holder.name} has the data; ${failover.why}`, { for: cited });
}

/** Says how a person can promote a replica. */
function describeManualFailover(state: RedisState, replica: Server): string {
  if (state.cluster !== null)
    return `Restore the primary, or run CLUSTER FAILOVER FORCE on ${replica.name} (TAKEOVER if most primaries are down).`;
  const [view] = listSentinelViews(state, replica.set);
  if (!view)
    return `Run REPLICAOF NO ONE on ${replica.name}, and point the clients and the other replicas at that server.`;
  const first = isPromotable(replica) ? '' : `Run CONFIG SET replica-priority 100 on ${replica.name}. `;
  return `${first}Force a failover with SENTINEL FAILOVER ${view.name} on a Sentinel.`;
}

const buildFailoverRepair = (primary: Target, replica: Target): RepairPlan => ({
  title: `fail over from ${primary} to ${replica}`,
  wouldHaveRefuted: 'a Sentinel that reports a working primary',
  effect: 'a replica becomes the primary, and clients that use Sentinel discover the new primary',
  risk: `recent writes that ${primary} had not yet replicated are lost`,
  steps: [{ kind: 'action', action: 'fail-over', target: primary }],
});

/** Returns the former primary that is no longer responding, if any. */
const findLostPrimary = (state: RedisState, set: Target): Target | null =>
  listServersInSet(state, set).find(
    (server) =>
      isUnresponsive(server) && (getLastInfo(server)?.role ?? (server.upstream ? 'replica' : 'primary')) === 'primary',
  )?.name ?? null;

const isLinkUp = ({ info }: Server): boolean => info.known && info.value.primary?.isUp === true;

/**
 * Checks whether a replica set belongs to a Redis Cluster but owns no slots, as happens when a dead primary has been
 * replaced.
 */
function isSetWithoutSlots(state: RedisState, set: Target): boolean {
  if (!state.cluster?.known) return false;
  const addresses = new Set(listServersInSet(state, set).map(({ address }) => address));
  const members = state.cluster.value.nodes.filter(({ address }) => addresses.has(address));
  return members.length === addresses.size && members.every(({ role, slots }) => role === 'primary' && slots === 0);
}

function checkPrimary(state: RedisState, set: Target): Finding {
  const failover = getFailoverStatus(state, set);
  if (failover.kind === 'none' || isSetWithoutSlots(state, set)) return PASSED;
  const [first, ...others] = listServersInSet(state, set);
  if (first && [first, ...others].every(({ reach }) => !reach.known)) return unknownWithout(first.reach);
  // A server that has never responded to Medic could still be a working primary. Count that server as lost only if it
  // has no connected replica.
  const isLost = (server: Server) =>
    isUnresponsive(server) && (getLastInfo(server) !== null || !listFollowers(state, server).some(isLinkUp));
  const isUnsure =
    listServersInSet(state, set).some((server) => !server.info.known && !isLost(server)) ||
    !listServersInSet(state, set).some(getLastInfo);
  if (isUnsure || failover.kind === 'awaited') return UNKNOWN;
  return broken(
    'critical',
    `none of the ${listServersInSet(state, set).length} servers of the replica set ${set} is accepting writes: ${failover.why}`,
  );
}
