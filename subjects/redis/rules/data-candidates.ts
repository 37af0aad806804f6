import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import { parseAddress } from '../../../src/subject/address.js';
import type { CandidateCause } from '../../../src/subject/candidate.js';
import { open, supported, undecided } from '../../shared/verdicts/assessment.js';
import { clientBuffers } from '../checks/failure-modes/client-buffers.js';
import { listModeCandidates } from '../checks/failure-modes/failure-mode.js';
import { buildRedisCall } from '../commands.js';
import { parseClientList } from '../state/clients.js';
import { formatBytes } from '../state/format.js';
import { getLastInfo } from '../state/lookup.js';
import { getWriteRefusal } from '../state/refusals.js';
import type { RedisState, Server } from '../state.js';
import { buildServerCandidate, listChangedSettingCandidates, type ServerSignal } from './server-candidate.js';

type RedisCandidate = CandidateCause<RedisState>;

/** Lists the candidate causes for a server that rejects writes or evicts keys unintentionally. */
export const listWriteCandidates = (name: Target, state: RedisState): readonly RedisCandidate[] => [
  ...listChangedSettingCandidates(name, state, [
    'maxmemory',
    'maxmemory-policy',
    'min-replicas-to-write',
    'min-replicas-max-lag',
    'stop-writes-on-bgsave-error',
  ]),
  // Include client buffers as a candidate, because they can fill the memory before the health check for client buffers
  // has opened a ticket.
  ...(hasClientBufferProblem(state, name) ? listModeCandidates(clientBuffers, name, state).slice(0, 1) : []),
  buildServerCandidate({ cause: 'memory-full', target: name, section: 'memory' }, assessMemory),
  buildServerCandidate({ cause: 'replicas-missing', target: name, section: 'replication' }, assessReplicaCount),
  buildDiskFailureCandidate(name),
];

const hasClientBufferProblem = (state: RedisState, name: Target): boolean =>
  clientBuffers.find(state).some(({ target }) => target === name);

function assessMemory(server: Server, state: RedisState): ServerSignal {
  const { usedBytes = 0, maxBytes = 0, policy = 'unknown' } = getLastInfo(server)?.memory ?? {};
  if (hasClientBufferProblem(state, server.name))
    return { isPresent: false, description: 'the memory is being used by client buffers, not by data' };
  const { keys = 0, expiring = 0 } = getLastInfo(server) ?? {};
  const evictable = policy.startsWith('volatile')
    ? `, which can evict only the ${expiring} of ${keys} keys with an expiry`
    : '';
  return {
    isPresent: getWriteRefusal(server)?.kind === 'memory' || (server.recent?.evictedKeys ?? 0) > 0,
    description: `${formatBytes(usedBytes)} of ${formatBytes(maxBytes)} of memory is in use, and maxmemory-policy is ${policy}${evictable}`,
  };
}

function assessReplicaCount(server: Server): ServerSignal {
  const settings = server.settings.known ? server.settings.value : {};
  const { 'min-replicas-to-write': needed = 'unknown', 'min-replicas-max-lag': lagS = 'unknown' } = settings;
  return {
    isPresent: getWriteRefusal(server)?.kind === 'replicas',
    description: `${getLastInfo(server)?.replicas.length ?? 0} replicas connected; min-replicas-to-write is ${needed} and min-replicas-max-lag is ${lagS}`,
  };
}

export const listDiskCandidates = (name: Target): readonly RedisCandidate[] => [buildDiskFailureCandidate(name)];

const buildDiskFailureCandidate = (name: Target): RedisCandidate =>
  buildServerCandidate({ cause: 'disk-refuses', target: name, section: 'persistence' }, (server) => {
    const { persistence, details } = getLastInfo(server) ?? {};
    const errors = [
      ...(persistence?.isRdbFailing ? ["the server's last snapshot failed (rdb_last_bgsave_status:err)"] : []),
      ...(persistence?.isAofFailing ? ['the server cannot write its AOF (aof_last_write_status:err)'] : []),
      ...(details?.isAofRewriteFailing ? ['the last AOF rewrite failed (aof_last_bgrewrite_status:err)'] : []),
    ];
    return {
      isPresent: errors.length > 0,
      description: errors.join('; ') || 'the server reports no snapshot or AOF errors',
    };
  });

/** Lists the candidate causes for a server that rejects new clients. */
export function listClientCandidates(name: Target, state: RedisState): readonly RedisCandidate[] {
  const listQuery = buildRedisCall(name, 'CLIENT', 'LIST');
  const full = buildServerCandidate({ cause: 'clients-full', target: name, section: 'clients' }, (server) => {
    const { connected = 0, max = null } = getLastInfo(server)?.clients ?? {};
    return { isPresent: true, description: `${connected} clients connected, and maxclients is ${max ?? 'unknown'}` };
  });
  const assess: RedisCandidate['assess'] = (facts) => {
    const response = facts.getResponse(listQuery);
    const busiest = response?.evidence.exit === 200 ? describeBusiestHost(response.body) : '';
    const reach = facts.state.servers.find((server) => server.name === name)?.reach;
    const assessed =
      reach?.known && reach.value.kind === 'refuses'
        ? supported(0.85, `the server also rejects connections from Medic: ${reach.value.why} (maxclients)`, {
            for: [facts.stateId],
          })
        : full.assess(facts);
    if (assessed.status !== 'supported') return assessed;
    return { ...assessed, because: `${assessed.because}${busiest}` };
  };
  return [
    ...listChangedSettingCandidates(name, state, ['maxclients']),
    { ...full, queries: [...full.queries, listQuery], assess },
  ];
}

/** Names the host with the most connections in a `CLIENT LIST` reply. */
function describeBusiestHost(reply: string): string {
  const counts = new Map<string, number>();
  const clients = parseClientList(reply);
  for (const host of clients.map(({ address }) => parseAddress(address).host))
    counts.set(host, (counts.get(host) ?? 0) + 1);
  const [busiest] = [...counts].sort((a, b) => b[1] - a[1]);
  return busiest ? `; ${busiest[1]} of the ${clients.length} listed connections come from ${busiest[0]}` : '';
}

/** Minimum duration for a command to count as slow. One slow command blocks all others. */
const SLOW_COMMAND_MICROS = 50_000;
const RECENT_WINDOW_SECONDS = 600;

export function listSlowCommandCandidates(name: Target): readonly RedisCandidate[] {
  const slowlogQuery: HttpCall = buildRedisCall(name, 'SLOWLOG', 'GET', '32');
  return [
    {
      cause: { class: 'slow-commands', target: name },
      claim: `slow commands are blocking clients of ${name}`,
      queries: [slowlogQuery],
      assess(facts) {
        const slowlogResponse = facts.getResponse(slowlogQuery);
        if (slowlogResponse?.evidence.exit !== 200) return open(0.3, `the slow log of ${name} could not be read`);
        const slow = parseSlowCommands(slowlogResponse.body, Date.parse(facts.state.at) / 1_000);
        const evidenceIds = [slowlogResponse.evidence.id, facts.stateId];
        if (slow.length === 0)
          return undecided(
            'the slow log shows no recent slow commands',
            { checkNext: `connectivity to ${name}, and CPU usage on its host` },
            {
              for: evidenceIds,
            },
          );
        return supported(0.85, slow.slice(0, 3).join(', '), { for: evidenceIds });
      },
    },
  ];
}

/** Lists the recent slow commands, slowest first, for example `EVALSHA took 2300 ms`. */
function parseSlowCommands(body: string, nowS: number): readonly string[] {
  const entries = JSON.parse(body) as readonly (readonly [number, number, number, readonly string[]])[];
  return entries
    .filter(([, at, micros]) => micros >= SLOW_COMMAND_MICROS && nowS - at < RECENT_WINDOW_SECONDS)
    .sort((a, b) => b[2] - a[2])
    .map(([, , micros, [command]]) => `${command} took ${Math.round(micros / 1_000)} ms`);
}
