import type { Target } from '../../../src/domain/ids.js';
import { negateVerdict } from '../../../src/domain/monitor/reading.js';
import type { RepairPlan } from '../../../src/subject/candidate.js';
import type { ModeCandidate } from '../../../src/subject/failure-mode.js';
import { refuted, supported } from '../../shared/verdicts/assessment.js';
import { unknown } from '../../shared/verdicts/verdict.js';
import { isChanged, restoreSetting } from '../actions/restore-setting.js';
import { buildRedisCall } from '../commands.js';
import type { RedisMode } from '../diagnosis.js';
import { cite, listSuspectChanges } from '../diagnosis.js';
import { buildSettingTarget, findSettingChange, getTargetServer, getTargetSetting } from '../state/changes.js';
import { findServer } from '../state/lookup.js';
import { findLinkEnds } from '../state/replication.js';
import type { RedisState, SettingChange, SettingName } from '../state.js';

/** The settings that can be behind each symptom. */
const SUSPECTS: Readonly<Record<string, readonly SettingName[]>> = {
  'replication-broken': ['client-output-buffer-limit', 'repl-backlog-size'],
  'writes-refused': [
    'maxmemory',
    'maxmemory-policy',
    'min-replicas-to-write',
    'min-replicas-max-lag',
    'stop-writes-on-bgsave-error',
  ],
  'clients-refused': ['maxclients'],
};

export const settingChanged: RedisMode = {
  id: 'setting-changed',
  title: 'a setting was changed',
  advice: 'Find out who changed the setting. Restore it with CONFIG SET unless the change was intended.',
  explains: Object.keys(SUSPECTS),
  actions: [restoreSetting],
  diagnose({ state, target, symptom }) {
    const name = symptom === 'replication-broken' ? findLinkEnds(target, state).source : target;
    return listSuspectChanges(findServer(state, name), SUSPECTS[symptom] ?? []).map((one) => buildCandidate(name, one));
  },
  isGone(state, target) {
    // While a server is not responding, the cluster state has only its last known settings.
    const info = findServer(state, getTargetServer(target))?.info;
    if (info && !info.known) return unknown(`${target} cannot be read: ${info.reason}`);
    return negateVerdict(isChanged(state, target));
  },
};

function buildCandidate(name: Target, change: SettingChange): ModeCandidate<RedisState> {
  const target = buildSettingTarget({ name }, change.name);
  const query = buildRedisCall(name, 'CONFIG', 'GET', change.name);
  return {
    cause: { class: 'setting-changed', target },
    claim: `${change.name} was changed on ${name}`,
    queries: [query],
    assess(facts) {
      const now = findSettingChange(facts.state, target);
      if (!now) return refuted(`${change.name} has its original value`, { against: cite(facts, query) });
      const because = `${change.name} changed from \`${now.was}\` to \`${now.now}\`, first seen at ${now.at}`;
      return supported(0.9, because, { for: cite(facts, query) });
    },
    repair: buildRestoreSettingRepair(target, change),
  };
}

const buildRestoreSettingRepair = (target: Target, { was, now }: SettingChange): RepairPlan => ({
  title: `set ${getTargetSetting(target)} on ${getTargetServer(target)} back to \`${was}\``,
  wouldHaveRefuted: `evidence that ${getTargetSetting(target)} has not changed`,
  effect: `${getTargetServer(target)} uses \`${was}\` again, without a restart`,
  risk: `if the change to \`${now}\` was intentional, an operator must make it again; the configuration file is not modified`,
  steps: [{ kind: 'action', action: 'restore-setting', target }],
});
