import type { Target } from '../../../src/domain/ids.js';
import { isUnavailable } from '../../../src/domain/monitor/reading.js';
import type { HealthCheck } from '../../../src/subject/health-check.js';
import { broken, checkEach, type Finding, PASSED, UNKNOWN, unknownWithout } from '../../shared/verdicts/check.js';
import { formatBytes } from '../state/format.js';
import { getLastInfo, getLimits, listPrimaries, listServersInSet } from '../state/lookup.js';
import { getWriteRefusal } from '../state/refusals.js';
import type { RedisState, Server } from '../state.js';

type RedisHealthCheck = HealthCheck<RedisState>;

/**
 * Checks that each replica is following its primary. If there is no primary, that is reported as the problem instead of
 * the broken link.
 */
export const replicationCheck: RedisHealthCheck = {
  name: 'replicates',
  title: 'every replica is replicating from its primary',
  use: 'files',
  check: (state) => checkEach('replicates', state.servers, (server) => checkReplica(state, server)),
};

function checkReplica(state: RedisState, { name, set, info }: Server): Finding {
  if (!info.known) return unknownWithout(info);
  const link = info.value.primary;
  if (!link) return PASSED;
  if (!link.isUp && listPrimaries(state, set).length === 0) return UNKNOWN;
  const { lagS } = getLimits(state);
  const silence = link.silentS === null ? 'never connected' : `for the last ${link.silentS} s`;
  if (!link.isUp && !link.isSyncing)
    return broken('high', `${name} has no link to its primary ${link.address} (${silence})`);
  if (link.isUp && (link.silentS ?? 0) > lagS)
    return broken('high', `${name} has received nothing from its primary ${link.address} ${silence}`);
  return PASSED;
}

/**
 * Detects a replica that keeps dropping out of the replication stream and repeats full syncs without catching up. The
 * primary counts the syncs. The violation targets the replica if a single one is affected.
 */
export const fullSyncLoopCheck: RedisHealthCheck = {
  name: 'syncs-once',
  title: 'replicas are not repeating full syncs',
  use: 'files',
  check: (state) =>
    checkEach(
      'syncs-once',
      state.servers
        .filter((server) => getLastInfo(server)?.role === 'primary')
        .map((primary) => ({ name: findDisconnectedReplica(state, primary) ?? primary.name, primary })),
      ({ primary: { name, info, lately } }) => {
        if (!info.known || lately === null) return unknownWithout(info);
        const maxFullSyncs = getLimits(state).fullSyncs * Math.max(1, info.value.replicas.length);
        if (lately.fullSyncs <= maxFullSyncs) return PASSED;
        return broken('high', `${name} recently served ${lately.fullSyncs} full syncs to replicas`);
      },
    ),
};

function findDisconnectedReplica(state: RedisState, { set }: Server): Target | null {
  const [lost, another] = listServersInSet(state, set).filter(
    ({ info }) => info.known && info.value.primary?.isUp === false,
  );
  return lost && !another ? lost.name : null;
}

export const acceptsWritesCheck: RedisHealthCheck = {
  name: 'takes-writes',
  title: 'no primary rejects writes',
  use: 'files',
  check: ({ servers }) =>
    checkEach('takes-writes', servers, (server) => {
      if (!server.info.known) return unknownWithout(server.info);
      const refusal = getWriteRefusal(server);
      if (refusal) return broken('critical', `${server.name} is rejecting writes: ${refusal.words}`);
      // Some write rejections can be detected only from the settings, so the result is unknown without them. Managed
      // services never allow `CONFIG GET`, so their error counters decide instead.
      return server.settings.known || isUnavailable(server.settings) ? PASSED : UNKNOWN;
    }),
};

/**
 * Checks for unintended evictions. A cache evicts by design, so its evictions count only after `maxmemory` was changed.
 */
export const evictionCheck: RedisHealthCheck = {
  name: 'keeps-keys',
  title: 'no keys are evicted unintentionally',
  use: 'files',
  check: ({ servers }) =>
    checkEach('keeps-keys', servers, ({ name, info, lately, changes }) => {
      if (!info.known || lately === null) return unknownWithout(info);
      const { policy, maxBytes } = info.value.memory;
      const isCache = policy.startsWith('allkeys') && !changes.some((change) => change.name === 'maxmemory');
      if (lately.evictedKeys === 0 || isCache) return PASSED;
      return broken(
        'high',
        `${name} evicted ${lately.evictedKeys} keys: maxmemory of ${formatBytes(maxBytes)} is not enough (${policy})`,
      );
    }),
};

export const persistenceCheck: RedisHealthCheck = {
  name: 'persists',
  title: 'data can be persisted to disk',
  use: 'files',
  check: ({ servers }) =>
    checkEach('persists', servers, ({ name, info }) => {
      if (!info.known) return unknownWithout(info);
      const { isRdbFailing, isAofFailing } = info.value.persistence;
      if (isRdbFailing) return broken('high', `${name} could not write its last snapshot`);
      return isAofFailing ? broken('high', `${name} cannot write its AOF`) : PASSED;
    }),
};
