import type { Target } from '../../../src/domain/ids.js';
import { parseAddress } from '../../../src/subject/address.js';
import type { HealthCheck } from '../../../src/subject/health-check.js';
import { broken, checkEach, type Finding, LATE, PASSED, UNKNOWN, unknownWithout } from '../../shared/verdicts/check.js';
import { getFailoverStatus } from '../state/failover.js';
import {
  getLastInfo,
  getLimits,
  isUnresponsive,
  listReplicaSets,
  listServersInSet,
  listWithoutHostAccess,
} from '../state/lookup.js';
import { listFollowers } from '../state/replication.js';
import type { RedisState, Sentinel, Server } from '../state.js';

type RedisHealthCheck = HealthCheck<RedisState>;

export const respondsCheck: RedisHealthCheck = {
  name: 'answers',
  title: 'every server and Sentinel responds',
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

/**
 * Checks that each replica set has a primary to accept writes. A failure is reported against the lost primary if it is
 * known, and otherwise against the replica set.
 */
export const hasPrimaryCheck: RedisHealthCheck = {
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

export const acceptsClientsCheck: RedisHealthCheck = {
  name: 'takes-clients',
  title: 'new clients can connect',
  explains: ['clients-nearly-full', 'settings-differ'],
  use: 'files',
  explainsUnknown: true,
  check: ({ servers }) =>
    checkEach('takes-clients', servers, (server) => {
      const { name, info, recent } = server;
      if (isAtClientLimit(server)) return broken('high', `${name} is not accepting new clients`);
      if (!info.known) return unknownWithout(info);
      const { connected, max } = info.value.clients;
      const refused = recent?.rejectedClients ?? 0;
      if (refused > 0)
        return broken('high', `${name} rejected ${refused} clients: ${connected} connected, limit ${max ?? 'unknown'}`);
      return PASSED;
    }),
};

/** Checks whether a server has reached its client limit, in which case it rejects Medic's connection too. */
const isAtClientLimit = ({ reach }: Pick<Server, 'reach'>): boolean =>
  reach.known && reach.value.kind === 'refuses' && /max number of clients/i.test(reach.value.why);

/** Compares each server's latency with its own fastest response, because normal latency depends on the network path. */
export const latencyCheck: RedisHealthCheck = {
  name: 'answers-quick',
  title: 'every server responds with its usual latency',
  use: 'files',
  check: (state) =>
    checkEach('answers-quick', state.servers, ({ name, reach }) => {
      if (!reach.known || reach.value.kind !== 'answers') return unknownWithout(reach);
      const { ms, usualMs } = reach.value;
      if (ms - usualMs < getLimits(state).slowerMs) return PASSED;
      if (state.busy !== undefined) return LATE;
      return broken('medium', `${name} takes ${ms} ms to respond, up from ${usualMs} ms`);
    }),
};
