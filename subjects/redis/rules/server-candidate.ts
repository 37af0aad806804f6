import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause } from '../../../src/subject/candidate.js';
import { open, refuted, supported } from '../../shared/verdicts/assessment.js';
import type { CauseName } from '../causes.js';
import { buildRedisCall } from '../commands.js';
import { wasBufferLimitRaised } from '../state/buffer-limit.js';
import { buildSettingTarget, findSettingChange } from '../state/changes.js';
import { findServer } from '../state/lookup.js';
import type { RedisState, Server, SettingName } from '../state.js';
import { buildRestoreSettingRepair } from './repairs.js';
import { getEvidenceId } from './responses.js';

type RedisCandidate = CandidateCause<RedisState>;

export interface ServerSignal {
  readonly isPresent: boolean;
  readonly description: string;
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
export function buildServerCandidate(
  { cause: name, target, by = target, section }: ServerCandidateOptions,
  getSignal: (server: Server, state: RedisState) => ServerSignal,
): RedisCandidate {
  const infoQuery = buildRedisCall(by, 'INFO', section);
  return {
    cause: { class: name, target },
    claim: `${target}: ${CLAIMS[name] ?? name}`,
    queries: [infoQuery],
    assess(facts): Assessment {
      const server = findServer(facts.state, by);
      if (!server?.info.known) return open(0.2, `no INFO data from ${by}`);
      const { isPresent, description } = getSignal(server, facts.state);
      const evidenceIds = [getEvidenceId(facts, infoQuery), facts.stateId];
      if (!isPresent) return refuted(description, { against: evidenceIds });
      return hasRelatedSettingChange(server, name)
        ? open(0.5, `${description}, after a setting was changed`, { for: evidenceIds })
        : supported(0.85, description, { for: evidenceIds });
    },
  };
}

const CLAIMS: Partial<Record<CauseName, string>> = {
  'memory-full': 'the data has outgrown the memory limit',
  'clients-full': 'all client connections are in use',
  'replicas-missing': 'too few replicas are connected',
  'replica-cut-off': 'the replica cannot reach its primary',
  'resync-loop': 'full syncs keep repeating',
  'replica-buffer-limit': "writes overflow the replica's output buffer, so full syncs keep repeating",
  'replica-auth': "the primary rejects the replica's password",
  'sync-stuck': 'a full sync does not finish',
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
  'replica-buffer-limit': ['client-output-buffer-limit', 'repl-backlog-size'],
};

/**
 * Lists the setting changes that could have caused the problem. Raising the replica buffer limit is a repair rather
 * than a fault, so that change is left out.
 */
const listSuspectChanges = (server: Server | null, settings: readonly SettingName[]) =>
  (server?.changes ?? []).filter(
    ({ name }) =>
      settings.includes(name) && !(name === 'client-output-buffer-limit' && server && wasBufferLimitRaised(server)),
  );

const hasRelatedSettingChange = (server: Server, name: CauseName): boolean =>
  listSuspectChanges(server, RELATED_SETTINGS[name] ?? []).length > 0;

/** Returns a candidate cause for each of the given settings that was changed. */
export const listChangedSettingCandidates = (
  name: Target,
  state: RedisState,
  settings: readonly SettingName[],
): readonly RedisCandidate[] =>
  listSuspectChanges(findServer(state, name), settings).map((change): RedisCandidate => {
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
        return supported(0.9, `${change.name} changed from \`${now.was}\` to \`${now.now}\`, first seen at ${now.at}`, {
          for: evidenceIds,
        });
      },
      repair: buildRestoreSettingRepair(target, change),
    };
  });
