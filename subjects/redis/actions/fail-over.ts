import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Action, CheckVerdict } from '../../../src/subject/protocol.js';
import { allOf, no, yes } from '../../shared/verdicts/judged.js';
import { buildRedisCall } from '../commands.js';
import { findBestReplica, getFailoverStatus } from '../picture/failover.js';
import { isResponding, listPrimaries, findServer } from '../picture/look-up.js';
import type { RedisState } from '../picture.js';

/**
 * Forces a failover when the primary is down and the Sentinels have not failed over in time. The target is the lost
 * primary.
 */
export const failOver: Action<RedisState> = {
  name: 'fail-over',
  describe: (target) => `let a replica take over from ${target}`,
  cures: ['primary-lost'],
  precondition: (picture, target) =>
    allOf(isOverdue(picture, target), hasReplica(picture, target), hasSentinel(picture, target)),
  call: (target, picture) => buildFailoverCall(picture, target) ?? buildRedisCall('sentinel', 'SENTINEL', 'FAILOVER', target),
  inverse: () => ({ kind: 'none', why: 'nobody took writes before' }),
  isDone: (picture, target) =>
    listPrimaries(picture, getReplicaSet(picture, target)).length > 0
      ? yes('another server takes writes')
      : no('no server takes writes'),
  timeoutMs: 15_000,
  capacity: 'always',
};

const getReplicaSet = (picture: RedisState, target: Target): Target => findServer(picture, target)?.set ?? target;

function isOverdue(picture: RedisState, target: Target): CheckVerdict {
  const failover = getFailoverStatus(picture, getReplicaSet(picture, target));
  if (failover.kind === 'none') return no('a server takes writes');
  return failover.kind === 'overdue' ? yes(`nobody took over: ${failover.why}`) : no(failover.why);
}

function hasReplica(picture: RedisState, target: Target): CheckVerdict {
  const replica = findBestReplica(picture, getReplicaSet(picture, target));
  return replica ? yes(`${replica.name} holds the data`) : no('no replica could take over');
}

const hasSentinel = (picture: RedisState, target: Target): CheckVerdict =>
  buildFailoverCall(picture, target) ? yes('a Sentinel answers') : no('no Sentinel answers that watches it');

function buildFailoverCall(picture: RedisState, target: Target): HttpCall | null {
  const set = getReplicaSet(picture, target);
  for (const sentinel of picture.sentinels) {
    const watched = sentinel.watched.known && sentinel.watched.value.find((one) => one.set === set);
    if (watched && isResponding(sentinel)) return buildRedisCall(sentinel.name, 'SENTINEL', 'FAILOVER', watched.name);
  }
  return null;
}
