import type { Target } from '../../../src/domain/ids.js';
import { defineAction } from '../../../src/subject/action.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { buildRedisCall } from '../commands.js';
import {
  formatBufferLimit,
  getRaisedBufferLimit,
  getReplicaBufferLimit,
  type ReplicaBufferLimit,
  wasBufferLimitRaised,
} from '../state/buffer-limit.js';
import { getTargetServer } from '../state/changes.js';
import { findServer } from '../state/lookup.js';
import { isInResyncLoop } from '../state/replication.js';
import type { RedisState, Server } from '../state.js';

/** Raises the output buffer limit for replicas. The target looks like `redis-1 client-output-buffer-limit`. */
export const raiseBufferLimit = defineAction<RedisState>({
  name: 'raise-replica-buffer',
  describe: (target) => `raise the output buffer limit for replicas on ${getTargetServer(target)}`,
  cures: ['replica-buffer-limit'],
  precondition(state, target) {
    const server = findServer(state, getTargetServer(target));
    if (!server?.info.known) return unknown(`${getTargetServer(target)} is not responding`);
    if (!isInResyncLoop(state, server)) return no(`${server.name} is not repeating full syncs`);
    return getRaisedBufferLimit(server)
      ? yes(`${server.name} keeps repeating full syncs, and its host has memory for a larger buffer`)
      : no(`the replica buffer limit on ${server.name} is unknown or disabled, or the host lacks memory to raise it`);
  },
  call: (target, state) => buildSetLimitCall(state, target, getRaisedBufferLimit),
  inverse: (state, target) => ({
    kind: 'restore',
    describe: 'restore the previous limit',
    call: buildSetLimitCall(state, target, getReplicaBufferLimit),
  }),
  isDone(state, target) {
    const server = findServer(state, getTargetServer(target));
    if (!server?.info.known) return unknown(`${getTargetServer(target)} is not responding`);
    return wasBufferLimitRaised(server) ? yes('the limit was raised') : no('the limit was not raised');
  },
});

function buildSetLimitCall(state: RedisState, target: Target, getLimit: (server: Server) => ReplicaBufferLimit | null) {
  const server = findServer(state, getTargetServer(target));
  const limit = server && getLimit(server);
  const value = limit ? formatBufferLimit(limit) : '';
  return buildRedisCall(getTargetServer(target), 'CONFIG', 'SET', 'client-output-buffer-limit', value);
}
