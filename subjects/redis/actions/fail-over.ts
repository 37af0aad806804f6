import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import { defineAction } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { allOf, no, yes } from '../../shared/verdicts/verdict.js';
import { buildRedisCall } from '../commands.js';
import { findBestReplica, getFailoverStatus, isPromotable } from '../state/failover.js';
import { findServer, isResponding, listPrimaries } from '../state/lookup.js';
import type { RedisState } from '../state.js';

/**
 * Forces a failover when the primary is down and the Sentinels have not failed over in time. The target is the lost
 * primary.
 */
export const failOver = defineAction<RedisState>({
  name: 'fail-over',
  describe: (target) => `fail over from ${target} to a replica`,
  cures: ['primary-lost'],
  precondition: (state, target) =>
    allOf(isOverdue(state, target), hasReplica(state, target), hasSentinel(state, target)),
  call: (target, state) =>
    buildFailoverCall(state, target) ?? buildRedisCall('sentinel', 'SENTINEL', 'FAILOVER', target),
  needsNoRollback: 'there is no working primary to switch back to',
  isDone: (state, target) =>
    listPrimaries(state, getReplicaSet(state, target)).length > 0
      ? yes('another server accepts writes')
      : no('no server accepts writes'),
  capacity: 'always',
});

const getReplicaSet = (state: RedisState, target: Target): Target => findServer(state, target)?.set ?? target;

function isOverdue(state: RedisState, target: Target): CheckVerdict {
  const failover = getFailoverStatus(state, getReplicaSet(state, target));
  if (failover.kind === 'none') return no('a primary is already accepting writes');
  return failover.kind === 'overdue' ? yes(`no replica took over: ${failover.why}`) : no(failover.why);
}

function hasReplica(state: RedisState, target: Target): CheckVerdict {
  const replica = findBestReplica(state, getReplicaSet(state, target));
  if (replica && !isPromotable(replica)) return no('Sentinel does not promote a replica with replica-priority 0');
  return replica ? yes(`replica ${replica.name} has the data`) : no('no replica is able to take over as primary');
}

const hasSentinel = (state: RedisState, target: Target): CheckVerdict =>
  buildFailoverCall(state, target)
    ? yes('a Sentinel that monitors this primary is responding')
    : no('no Sentinel that monitors this primary is responding');

function buildFailoverCall(state: RedisState, target: Target): HttpCall | null {
  const set = getReplicaSet(state, target);
  for (const sentinel of state.sentinels) {
    const watched = sentinel.watched.known && sentinel.watched.value.find((one) => one.set === set);
    if (watched && isResponding(sentinel)) return buildRedisCall(sentinel.name, 'SENTINEL', 'FAILOVER', watched.name);
  }
  return null;
}
