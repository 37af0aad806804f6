import type { Target } from '../../../src/domain/ids.js';
import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import { defineAction, getTargetNode } from '../../../src/subject/action.js';
import type { RepairPlan } from '../../../src/subject/candidate.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { buildRedisCall } from '../commands.js';
import { defineRedisMode, type RedisProblem } from '../detection.js';
import { hasDominantClient, hasLargeClientBuffers, MIN_CLIENT_SHARE } from '../state/clients.js';
import { formatBytes, formatList } from '../state/format.js';
import { findServer } from '../state/lookup.js';
import type { ClientBuffer, RedisState, Server } from '../state.js';

/** The target looks like `redis-1 client 7`. A server process never reuses a client ID. */
export const disconnectClient = defineAction<RedisState>({
  name: 'disconnect-client',
  usage: 'disconnect one client; the target is "NODE client ID"',
  describe: (target) => `disconnect client ${getClientId(target)} from ${getTargetNode(target)}`,
  cures: ['client-buffers'],
  precondition: hasLargeBuffer,
  call: (target) => buildRedisCall(getTargetNode(target), 'CLIENT', 'KILL', 'ID', getClientId(target)),
  needsNoRollback: 'only the client can open its connection again',
});

/** Client buffers can use up memory meant for data, usually because a client stopped reading its replies. */
export const clientBuffers = defineRedisMode({
  id: 'client-buffers',
  title: 'client buffers are using up the memory',
  check: {
    name: 'client-memory',
    title: 'client buffers leave room for the data',
    failsWhen:
      'Client buffers use 25% of `maxmemory` (at least 4 MB) on a server that is 90% full. The check also fails ' +
      'if the buffers use at least 64 MB and more than half of the memory in use.',
    explains: ['memory-nearly-full'],
  },
  reads: 'servers',
  // The buffers can fill the memory before this mode's own check has opened a ticket.
  explains: ['writes-refused'],
  actions: [disconnectClient],
  find: ({ servers }) => servers.flatMap(findBufferProblems),
});

export function findBufferProblems(server: Server): readonly RedisProblem[] {
  const info = getValueOrNull(server.info);
  if (!info || !hasLargeClientBuffers(info)) return [];
  const { memory, details, clients } = info;
  const { name, largestClients, recent } = server;
  const clientBytes = details?.clientBytes ?? 0;
  const listed = largestClients?.known ? largestClients.value : [];
  const culprits = listed.filter(({ totalBytes }) => totalBytes >= MIN_CLIENT_SHARE * clientBytes);
  const isHarmful = (recent?.evictedKeys ?? 0) + (recent?.refused.OOM ?? 0) > 0;
  // Thousands of ordinary connections can also use a lot of memory. If no single client stands out, report a problem
  // only once keys are evicted or writes fail.
  const hasUnnamedCulprit = largestClients?.known === false && hasDominantClient(info);
  if (culprits.length === 0 && !isHarmful && !hasUnnamedCulprit) return [];
  const total =
    memory.maxBytes > 0 ? `maxmemory of ${formatBytes(memory.maxBytes)}` : `${formatBytes(memory.usedBytes)} in use`;
  const holders =
    culprits.length > 0 ? formatList(culprits.map(describeClient), '; ') : `${clients.connected} clients are connected`;
  const first =
    culprits.length > 0
      ? `Disconnect the client with CLIENT KILL ID ${culprits[0]?.id}`
      : 'Find the largest clients with CLIENT LIST';
  return [
    {
      target: name,
      severity: 'high',
      claim: `client buffers are using up the memory of ${name}`,
      message: `client buffers use ${formatBytes(clientBytes)} of the ${total} on ${name}: ${holders}`,
      advice: `${first}. More memory would not help. To prevent this, set client-output-buffer-limit for that class of clients, or maxmemory-clients`,
      query: buildRedisCall(name, 'INFO', 'clients'),
      ...(culprits.length > 0 && { repair: buildDisconnectRepair(server, culprits) }),
    },
  ];
}

function describeClient({ id, address, name, kind, outputBytes, totalBytes }: ClientBuffer): string {
  const buffer = outputBytes >= totalBytes / 2 ? 'an output buffer' : 'buffered commands';
  return `the ${kind} client ${id} at ${address}${name && ` (${name})`} has ${buffer} of ${formatBytes(totalBytes)}`;
}

const buildDisconnectRepair = (server: Server, clients: readonly ClientBuffer[]): RepairPlan => ({
  title: `disconnect ${clients.map(({ kind, address }) => `the ${kind} client at ${address}`).join(' and ')} from ${server.name}`,
  wouldHaveRefuted: 'evidence that client buffers use little memory',
  effect: 'the buffer is freed at once; evicted keys do not come back',
  risk: 'the client loses the replies that it has not read, and may reconnect and fill its buffer again',
  steps: clients.map(({ id }) => ({
    kind: 'action',
    action: 'disconnect-client',
    target: `${server.name} client ${id}`,
  })),
});

const getClientId = (target: Target): string => /^\S+ client (\d+)$/.exec(target)?.[1] ?? '';

function hasLargeBuffer(state: RedisState, target: Target): CheckVerdict {
  const { info, largestClients } = findServer(state, getTargetNode(target)) ?? {};
  if (!info?.known || largestClients?.known === false)
    return unknown(`the clients of ${getTargetNode(target)} cannot be listed`);
  const client = largestClients?.value.find(({ id }) => id === getClientId(target));
  return client
    ? yes(`the client at ${client.address} has one of the largest buffers`)
    : no(`${target} is not a client with a large buffer`);
}
