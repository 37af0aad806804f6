import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause } from '../../../src/subject/diagnosis-rule.js';
import { open, refuted, supported, undecided } from '../../shared/verdicts/assessment.js';
import type { CauseName } from '../causes.js';
import { buildRedisCall } from '../commands.js';
import { getProcessCommands } from '../processes.js';
import { buildSettingTarget, findSettingChange } from '../state/changes.js';
import { formatBytes } from '../state/format.js';
import { findServer, getLastInfo, listPrimaries } from '../state/lookup.js';
import { getWriteRefusal } from '../state/refusals.js';
import type { RedisState, Server, SettingName } from '../state.js';
import { buildRestoreSettingRepair } from './repairs.js';
import { getEvidenceId, getNodeLog, type RedisFacts } from './responses.js';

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
  buildServerCandidate({ cause: 'memory-full', target: name, section: 'memory' }, (server) => {
    const { usedBytes, maxBytes } = getLastInfo(server)?.memory ?? { usedBytes: 0, maxBytes: 0 };
    const isFull = getWriteRefusal(server)?.kind === 'memory' || (server.lately?.evictedKeys ?? 0) > 0;
    return { isSo: isFull, words: `${formatBytes(usedBytes)} of ${formatBytes(maxBytes)} of memory is in use` };
  }),
  buildServerCandidate({ cause: 'replicas-missing', target: name, section: 'replication' }, (server) => ({
    isSo: getWriteRefusal(server)?.kind === 'replicas',
    words: `${getLastInfo(server)?.replicas.length ?? 0} replicas connected`,
  })),
  buildDiskFailureCandidate(name),
];

export const listDiskCandidates = (name: Target): readonly RedisCandidate[] => [buildDiskFailureCandidate(name)];

const buildDiskFailureCandidate = (name: Target): RedisCandidate =>
  buildServerCandidate({ cause: 'disk-refuses', target: name, section: 'persistence' }, (server) => {
    const { isRdbFailing = false, isAofFailing = false } = getLastInfo(server)?.persistence ?? {};
    const what = isRdbFailing ? "the server's last snapshot failed" : 'the server cannot write its AOF';
    return {
      isSo: isRdbFailing || isAofFailing,
      words: isRdbFailing || isAofFailing ? what : 'the server reports no snapshot or AOF errors',
    };
  });

/** Lists the candidate causes for a server that rejects new clients. */
export const listClientCandidates = (name: Target, state: RedisState): readonly RedisCandidate[] => [
  ...listChangedSettingCandidates(name, state, ['maxclients']),
  buildServerCandidate({ cause: 'clients-full', target: name, section: 'clients' }, (server) => {
    const { connected = 0, max = null } = getLastInfo(server)?.clients ?? {};
    return { isSo: true, words: `${connected} clients connected, limit ${max ?? 'unknown'}` };
  }),
];

/**
 * Lists the candidate causes for a replica that is not replicating or keeps repeating full syncs. The sync counts and
 * the relevant settings come from its primary.
 */
export function listReplicationCandidates(name: Target, state: RedisState): readonly RedisCandidate[] {
  const primary = listPrimaries(state, findServer(state, name)?.set ?? name)[0]?.name ?? name;
  const { log } = getProcessCommands(state, name);
  const resyncs = buildServerCandidate(
    { cause: 'resync-loop', target: name, by: primary, section: 'stats' },
    (server) => {
      const times = server.lately?.fullSyncs ?? 0;
      return { isSo: times > 1, words: `${primary} recently served ${times} full syncs` };
    },
  );
  return [
    ...listChangedSettingCandidates(primary, state, ['client-output-buffer-limit', 'repl-backlog-size']),
    {
      ...resyncs,
      queries: [...resyncs.queries, log],
      assess(facts) {
        const assessed = resyncs.assess(facts);
        const errorLine = getNodeLog(facts, name).value?.lines.findLast((line) =>
          /can't|error|fail|closed/i.test(line),
        );
        return errorLine
          ? {
              ...assessed,
              because: `${assessed.because}; the replica's log says: ${errorLine.slice(0, MAX_MESSAGE_CHARS)}`,
            }
          : assessed;
      },
    },
    buildServerCandidate({ cause: 'replica-cut-off', target: name, section: 'replication' }, ({ info, lately }) => {
      const link = info.known ? info.value.primary : null;
      const isCopying = (findServer(state, primary)?.lately ?? lately)?.fullSyncs ?? 0;
      const linkText = link
        ? `the replication link to ${link.address} is ${link.isUp ? 'up' : 'down'}`
        : 'the server is not a replica';
      return { isSo: link !== null && !link.isUp && isCopying <= 1, words: linkText };
    }),
  ];
}

const MAX_MESSAGE_CHARS = 200;

interface ServerSignal {
  readonly isSo: boolean;
  readonly words: string;
}

interface ServerCandidateOptions {
  readonly cause: CauseName;
  readonly target: Target;
  /** The server whose `INFO` is used to assess the cause. If omitted, it is the target itself. */
  readonly by?: Target;
  /** The `INFO` section to query. */
  readonly section: string;
}

/** Builds a candidate cause that is assessed from a server's own metrics. */
function buildServerCandidate(
  { cause: name, target, by = target, section }: ServerCandidateOptions,
  getSignal: (server: Server) => ServerSignal,
): RedisCandidate {
  const infoQuery = buildRedisCall(by, 'INFO', section);
  return {
    cause: { class: name, target },
    claim: `${target}: ${CLAIMS[name] ?? name}`,
    queries: [infoQuery],
    assess(facts): Assessment {
      const server = findServer(facts.state, by);
      if (!server?.info.known) return open(0.2, `no INFO data from ${by}`);
      const { isSo, words } = getSignal(server);
      const evidenceIds = [getEvidenceId(facts, infoQuery), facts.stateId];
      if (!isSo) return refuted(words, { against: evidenceIds });
      return hasRelatedSettingChange(facts, name, by)
        ? open(0.5, `${words}, after a setting was changed`, { for: evidenceIds })
        : supported(0.85, words, { for: evidenceIds });
    },
  };
}

const CLAIMS: Partial<Record<CauseName, string>> = {
  'memory-full': 'the data has outgrown the memory limit',
  'clients-full': 'all client connections are in use',
  'replicas-missing': 'too few replicas are connected',
  'replica-cut-off': 'the replica cannot reach its primary',
  'resync-loop': 'full syncs keep repeating',
  'disk-refuses': 'the server cannot write its data to disk',
};

/**
 * For each cause, the settings that produce the same symptoms. If one of them was changed, the change is the better
 * explanation.
 */
const RELATED_SETTINGS: Partial<Record<CauseName, readonly SettingName[]>> = {
  'memory-full': ['maxmemory', 'maxmemory-policy'],
  'clients-full': ['maxclients'],
  'replicas-missing': ['min-replicas-to-write', 'min-replicas-max-lag'],
  'resync-loop': ['client-output-buffer-limit', 'repl-backlog-size'],
};

const hasRelatedSettingChange = ({ state }: RedisFacts, name: CauseName, target: Target): boolean =>
  (RELATED_SETTINGS[name] ?? []).some(
    (setting) => findSettingChange(state, buildSettingTarget({ name: target }, setting)) !== null,
  );

/** Returns a candidate cause for each of the given settings that was changed. */
const listChangedSettingCandidates = (
  name: Target,
  state: RedisState,
  settings: readonly SettingName[],
): readonly RedisCandidate[] =>
  (findServer(state, name)?.changes ?? [])
    .filter((change) => settings.includes(change.name))
    .map((change): RedisCandidate => {
      const target = buildSettingTarget({ name }, change.name);
      const configQuery = buildRedisCall(name, 'CONFIG', 'GET', change.name);
      return {
        cause: { class: 'setting-changed', target },
        claim: `${change.name} was changed on ${name}`,
        queries: [configQuery],
        assess(facts) {
          const evidenceIds = [getEvidenceId(facts, configQuery), facts.stateId];
          const now = findSettingChange(facts.state, target);
          if (!now) return refuted(`${change.name} has its original value`, { against: evidenceIds });
          return supported(
            0.9,
            `${change.name} changed from \`${now.was}\` to \`${now.now}\`, first seen at ${now.at}`,
            {
              for: evidenceIds,
            },
          );
        },
        repair: buildRestoreSettingRepair(target, change),
      };
    });

/** Duration from which a command counts as slow. One slow command blocks all others. */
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
            `connectivity to ${name}, and CPU usage on its host`,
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
