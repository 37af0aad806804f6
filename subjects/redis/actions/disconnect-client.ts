import type { Target } from '../../../src/domain/ids.js';
import { defineAction } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { buildRedisCall } from '../commands.js';
import { getTargetServer } from '../state/changes.js';
import { findServer } from '../state/lookup.js';
import type { RedisState, Server } from '../state.js';

/** Builds the target for a client connection, such as `redis-1 client 7`. A server process never reuses a client ID. */
export const buildClientTarget = ({ name }: Server, id: string): Target => `${name} client ${id}`;

const getClientId = (target: Target): string => /^\S+ client (\d+)$/.exec(target)?.[1] ?? '';

/** Closes the connection of a client whose buffers use up the server's memory. */
export const disconnectClient = defineAction<RedisState>({
  name: 'disconnect-client',
  describe: (target) => `disconnect client ${getClientId(target)} from ${getTargetServer(target)}`,
  cures: ['client-buffers'],
  precondition: hasLargeBuffer,
  call: (target) => buildRedisCall(getTargetServer(target), 'CLIENT', 'KILL', 'ID', getClientId(target)),
  needsNoRollback: 'only the client can open its connection again',
});

function hasLargeBuffer(state: RedisState, target: Target): CheckVerdict {
  const { info, largestClients } = findServer(state, getTargetServer(target)) ?? {};
  if (!info?.known || largestClients?.known === false)
    return unknown(`the clients of ${getTargetServer(target)} cannot be listed`);
  const client = largestClients?.value.find(({ id }) => id === getClientId(target));
  return client
    ? yes(`the client at ${client.address} has one of the largest buffers`)
    : no(`${target} is not a client with a large buffer`);
}
