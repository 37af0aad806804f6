import type { Target } from '../../../src/domain/ids.js';
import type { HealthCheck } from '../../../src/subject/health-check.js';
import { broken, checkEach, type Finding, LATE, PASSED, UNKNOWN, unknownWithout } from '../../shared/verdicts/check.js';
import { getFailoverStatus } from '../state/failover.js';
import { getLastInfo, getLimits, isUnresponsive, listReplicaSets, listServersInSet } from '../state/lookup.js';
import type { RedisState, Sentinel, Server } from '../state.js';

type RedisHealthCheck = HealthCheck<RedisState>;

export const respondsCheck: RedisHealthCheck = {
  name: 'answers',
  title: 'every server and Sentinel responds',
  use: 'files',
  explainsUnknown: true,
  check: ({ servers, sentinels }) => checkEach('answers', [...servers, ...sentinels], checkNodeResponds),
};

function checkNodeResponds(node: Server | Sentinel): Finding {
  const { name, reach } = node;
  if (!reach.known) return unknownWithout(reach);
  if (reach.value.kind === 'silent') return broken('high', `${name} is not responding (${reach.value.why})`);
  if (reach.value.kind === 'refuses' && !isAtClientLimit(node))
    return broken('high', `${name} cannot be queried: ${reach.value.why}`);
  const isLoading = 'info' in node && node.info.known && node.info.value.isLoading;
  return isLoading ? broken('medium', `${name} is still loading its data`) : PASSED;
}

/**
 * Checks that each replica set has a primary to accept writes. The violation targets the lost primary, if one is known.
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
  listServersInSet(state, set).find((server) => isUnresponsive(server) && getLastInfo(server)?.role === 'primary')
    ?.name ?? null;

function checkPrimary(state: RedisState, set: Target): Finding {
  const failover = getFailoverStatus(state, set);
  if (failover.kind === 'none') return PASSED;
  const [first, ...others] = listServersInSet(state, set);
  if (first && [first, ...others].every(({ reach }) => !reach.known)) return unknownWithout(first.reach);
  // A server that has never responded could have any role.
  const isUnsure = listServersInSet(state, set).some(
    (server) => !getLastInfo(server) || !(server.info.known || isUnresponsive(server)),
  );
  if (isUnsure || failover.kind === 'awaited') return UNKNOWN;
  return broken(
    'critical',
    `none of the ${listServersInSet(state, set).length} servers is accepting writes: ${failover.why}`,
  );
}

export const acceptsClientsCheck: RedisHealthCheck = {
  name: 'takes-clients',
  title: 'new clients can connect',
  use: 'files',
  explainsUnknown: true,
  check: ({ servers }) =>
    checkEach('takes-clients', servers, (server) => {
      const { name, info, lately } = server;
      if (isAtClientLimit(server)) return broken('high', `${name} is not accepting new clients`);
      if (!info.known) return unknownWithout(info);
      const { connected, max } = info.value.clients;
      const refused = lately?.rejectedClients ?? 0;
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
