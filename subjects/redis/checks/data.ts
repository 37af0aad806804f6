import type { Target } from '../../../src/domain/ids.js';
import { isUnavailable } from '../../../src/domain/monitor/reading.js';
import type { HealthCheck } from '../../../src/subject/health-check.js';
import { broken, checkEach, PASSED, UNKNOWN, unknownWithout } from '../../shared/verdicts/check.js';
import { formatBytes } from '../state/format.js';
import { isUnresponsive } from '../state/lookup.js';
import { getWriteRefusal } from '../state/refusals.js';
import { isInResyncLoop, isLinkDown, listFollowers } from '../state/replication.js';
import type { RedisState } from '../state.js';

type RedisHealthCheck = HealthCheck<RedisState>;

export const acceptsWritesCheck: RedisHealthCheck = {
  name: 'takes-writes',
  title: 'no primary rejects writes',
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

/**
 * Checks for unintended evictions. A cache evicts keys by design, so its evictions count as a failure only if
 * `maxmemory` has been changed.
 */
export const evictionCheck: RedisHealthCheck = {
  name: 'keeps-keys',
  title: 'no keys are evicted unintentionally',
  explains: ['settings-differ'],
  use: 'files',
  check: ({ servers }) =>
    checkEach('keeps-keys', servers, ({ name, info, recent, changes }) => {
      if (!info.known || recent === null) return unknownWithout(info);
      const { policy, maxBytes } = info.value.memory;
      const isCache = policy.startsWith('allkeys') && !changes.some((change) => change.name === 'maxmemory');
      if (recent.evictedKeys === 0 || isCache) return PASSED;
      return broken(
        'high',
        `${name} evicted ${recent.evictedKeys} keys: maxmemory of ${formatBytes(maxBytes)} is not enough (${policy})`,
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
      if (isAofFailing) return broken('high', `${name} cannot write its AOF`);
      return info.value.details?.isAofRewriteFailing ? broken('medium', `${name} could not rewrite its AOF`) : PASSED;
    }),
};
