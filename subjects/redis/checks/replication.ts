import type { Target } from '../../../src/domain/ids.js';
import type { HealthCheck } from '../../../src/subject/health-check.js';
import { broken, checkEach, type Finding, PASSED, UNKNOWN, unknownWithout } from '../../shared/verdicts/check.js';
import { getLastInfo, getLimits, isUnresponsive, listPrimaries } from '../state/lookup.js';
import {
  explainStuckSync,
  findUpstream,
  getNumericSetting,
  isInFullSync,
  isInResyncLoop,
  isLinkDown,
  listFollowers,
  listUnstableFollowers,
} from '../state/replication.js';
import type { RedisState, Server } from '../state.js';

type RedisHealthCheck = HealthCheck<RedisState>;

/**
 * Checks that each replica is following its primary. If the replica set has no primary, a broken link counts as
 * unknown, because `hasPrimaryCheck` reports that problem.
 */
export const replicationCheck: RedisHealthCheck = {
  name: 'replicates',
  title: 'every replica is replicating from its primary',
  explains: ['no-masterauth'],
  use: 'files',
  check(state) {
    const result = checkEach('replicates', state.servers, (server) => checkReplica(state, server));
    const failures = result.broken.map((failure) => ({ ...failure, target: findBlamedServer(state, failure.target) }));
    return { ...result, broken: [...new Map(failures.map((failure) => [failure.target, failure])).values()] };
  },
};

/**
 * Chooses which server to blame for a broken replication link. Blames the upstream server if that server is down, or if
 * it has several replicas and all their links are down. Otherwise, blames the replica. During a resync loop, blames the
 * same server as `fullSyncLoopCheck`.
 */
function findBlamedServer(state: RedisState, name: Target | null): Target | null {
  const replica = state.servers.find((server) => server.name === name);
  const upstream = replica && findUpstream(state, replica);
  if (!upstream) return name;
  if (isInResyncLoop(state, upstream)) return getLoopTarget(state, upstream);
  const followers = listFollowers(state, upstream);
  return isUnresponsive(upstream) || (followers.length > 1 && followers.every(isLinkDown)) ? upstream.name : name;
}

const DEFAULT_PING_PERIOD_S = 10;
/** Number of pings from the primary that a replica may miss. */
const MAX_MISSED_PINGS = 3;

function checkReplica(state: RedisState, server: Server): Finding {
  const { name, set, info } = server;
  if (!info.known) return unknownWithout(info);
  const link = info.value.primary;
  if (!link) return PASSED;
  const upstream = findUpstream(state, server);
  const silence = link.silentS === null ? 'never connected' : `for the last ${link.silentS} s`;
  if (link.isUp) {
    const periodS = upstream ? getNumericSetting(upstream, 'repl-ping-replica-period', DEFAULT_PING_PERIOD_S) : 0;
    const maxS = Math.max(getLimits(state).lagS, periodS > DEFAULT_PING_PERIOD_S ? MAX_MISSED_PINGS * periodS : 0);
    if ((link.silentS ?? 0) <= maxS) return PASSED;
    return broken('high', `${name} has received nothing from its primary ${link.address} ${silence}`);
  }
  if (listPrimaries(state, set).length === 0) return UNKNOWN;
  // A replica does not serve its own replicas while its link is down. In a replication chain, report only the broken
  // link that is closest to the primary.
  if (upstream && isLinkDown(upstream) && upstream.upstream !== name && upstream !== server)
    return { kind: 'unknown', unavailable: true };
  if (!isInFullSync(state, server))
    return broken('high', `${name} has no link to its primary ${link.address} (${silence})`);
  const stuck = explainStuckSync(state, server);
  return stuck ? broken('high', `the full sync of ${name} from ${link.address} ${stuck}`) : PASSED;
}

/**
 * Detects a replica that keeps dropping out of the replication stream and repeats full syncs without catching up. The
 * number of syncs is read from the primary. If only one replica is affected, the violation targets that replica.
 */
export const fullSyncLoopCheck: RedisHealthCheck = {
  name: 'syncs-once',
  title: 'replicas are not repeating full syncs',
  use: 'files',
  check: (state) =>
    checkEach(
      'syncs-once',
      state.servers
        .filter((server) => getLastInfo(server)?.role === 'primary' || listFollowers(state, server).length > 0)
        .map((source) => ({
          name: isInResyncLoop(state, source) ? getLoopTarget(state, source) : source.name,
          source,
        })),
      ({ source }) => {
        const { name, info, recent } = source;
        if (!info.known || recent === null) return unknownWithout(info);
        if (!isInResyncLoop(state, source)) return PASSED;
        return broken('high', `${name} recently served ${recent.fullSyncs} full syncs to replicas`);
      },
    ),
};

function getLoopTarget(state: RedisState, source: Server): Target {
  const [replica, another] = listUnstableFollowers(state, source);
  return replica && !another ? replica.name : source.name;
}
