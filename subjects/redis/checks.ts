import type { Target } from '../../src/domain/ids.js';
import { isUnavailable } from '../../src/domain/monitor/reading.js';
import { parseAddress } from '../../src/subject/address.js';
import { broken, checkEach, type Finding, PASSED, UNKNOWN, unknownWithout } from '../shared/verdicts/check.js';
import type { RedisCheck } from './diagnosis.js';
import { getLastInfo, getLimits, isUnresponsive, listPrimaries, listWithoutHostAccess } from './state/lookup.js';
import { getWriteRefusal } from './state/refusals.js';
import {
  explainStuckSync,
  findUpstream,
  getLoopTarget,
  getNumericSetting,
  isInFullSync,
  isInResyncLoop,
  isLinkDown,
  listFollowers,
} from './state/replication.js';
import type { RedisState, Sentinel, Server } from './state.js';

export const respondsCheck: RedisCheck = {
  name: 'answers',
  title: 'every server and Sentinel responds',
  failsWhen:
    'A server or Sentinel is not responding, or denies Medic access. The check also fails while a primary is ' +
    'still loading its data.',
  use: 'files',
  explainsUnknown: true,
  check(state) {
    const nodes = [...state.servers, ...state.sentinels];
    const result = checkEach('answers', nodes, checkNodeResponds);
    const failures = result.broken.map((failure) => {
      const [first, ...others] = listNodesOfLostHost(nodes, failure.target);
      const involves = first === failure.target ? listWithoutHostAccess(state, others) : [];
      return involves.length > 0 ? { ...failure, involves } : failure;
    });
    return { ...result, broken: failures };
  },
};

/**
 * Checks whether every node on the given node's host has stopped responding. If so, returns those nodes, primaries
 * first, so that their failures are treated as one incident. Otherwise, returns an empty list.
 */
function listNodesOfLostHost(nodes: readonly (Server | Sentinel)[], name: Target | null): readonly Target[] {
  const { host } = parseAddress(nodes.find((node) => node.name === name)?.address ?? '');
  const here = nodes.filter(({ address }) => parseAddress(address).host === host);
  const isPrimary = (node: Server | Sentinel) => Number('info' in node && getLastInfo(node)?.role === 'primary');
  return here.every(isUnresponsive) ? here.sort((a, b) => isPrimary(b) - isPrimary(a)).map((node) => node.name) : [];
}

function checkNodeResponds(node: Server | Sentinel): Finding {
  const { name, reach } = node;
  if (!reach.known) return unknownWithout(reach);
  if (reach.value.kind === 'silent') return broken('high', `${name} is not responding (${reach.value.why})`);
  if (reach.value.kind === 'refuses' && !isAtClientLimit(node))
    return broken('high', `${name} cannot be queried: ${reach.value.why}`);
  const info = 'info' in node && node.info.known ? node.info.value : null;
  // A server that is loading data fails this check only if it is a primary. A replica normally loads data at the end of
  // every full sync, and the `replicates` check reports a sync that takes too long.
  return info?.isLoading && info.role === 'primary' ? broken('medium', `${name} is still loading its data`) : PASSED;
}

/** Checks whether a server has reached its client limit, in which case it rejects Medic's connection too. */
export const isAtClientLimit = ({ reach }: Pick<Server, 'reach'>): boolean =>
  reach.known && reach.value.kind === 'refuses' && /max number of clients/i.test(reach.value.why);

export const acceptsWritesCheck: RedisCheck = {
  name: 'takes-writes',
  title: 'no primary rejects writes',
  failsWhen: 'A primary rejects writes with `OOM`, `MISCONF` or `NOREPLICAS`.',
  explains: ['memory-nearly-full', 'settings-differ'],
  use: 'files',
  check(state) {
    const result = checkEach('takes-writes', state.servers, (server) => {
      if (!server.info.known) return unknownWithout(server.info);
      const refusal = getWriteRefusal(server);
      if (refusal) return broken('critical', `${server.name} is rejecting writes: ${refusal.words}`);
      // Return unknown if reading the settings failed, because some causes of rejected writes show only in the
      // settings. Managed services are an exception, because they never allow `CONFIG GET`. They pass as long as their
      // error counters show no rejected writes.
      return server.settings.known || isUnavailable(server.settings) ? PASSED : UNKNOWN;
    });
    const failures = result.broken.map((one) => ({
      ...one,
      target: findMissingReplica(state, one.target) ?? one.target,
    }));
    return { ...result, broken: failures };
  },
};

/**
 * Returns the missing replica that makes a primary reject writes under `min-replicas-to-write`. The violation then
 * targets that replica, so that the rejected writes and the missing replica share one ticket.
 */
function findMissingReplica(state: RedisState, name: Target | null): Target | undefined {
  const primary = state.servers.find((server) => server.name === name);
  if (!primary || getWriteRefusal(primary)?.kind !== 'replicas' || isInResyncLoop(state, primary)) return undefined;
  const followers = listFollowers(state, primary);
  const [unlinked, another] = followers.filter(isLinkDown);
  return (followers.find(isUnresponsive) ?? (another ? undefined : unlinked))?.name;
}

/** If the set has no primary, a broken link counts as unknown, because `hasPrimaryCheck` reports that. */
export const replicationCheck: RedisCheck = {
  name: 'replicates',
  needsNetwork: true,
  title: 'every replica is replicating from its primary',
  failsWhen:
    "A replica's link to its primary is down, or has been silent for three times `repl-ping-replica-period` " +
    '(at least 30 s). A full sync fails the check only if it makes no progress for `repl-timeout` (at least ' +
    '60 s), or lasts 30 times as long as that timeout.',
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
