import type { Target } from '../../../src/domain/ids.js';
import { negateVerdict } from '../../../src/domain/monitor/reading.js';
import { defineAction, getTargetItem, getTargetNode } from '../../../src/subject/action.js';
import type { RepairPlan } from '../../../src/subject/candidate.js';
import type { ModeCandidate } from '../../../src/subject/failure-mode.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { refuted, supported, withFacts } from '../../shared/verdicts/assessment.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { buildRedisCall } from '../commands.js';
import { cite, listSuspectChanges, type RedisMode } from '../diagnosis.js';
import { formatBytes } from '../state/format.js';
import { findServer, findSettingChange } from '../state/lookup.js';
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

const EFFECTS: Readonly<Record<string, string>> = {
  'replication-broken': 'lose its replicas',
  'writes-refused': 'reject writes',
  'clients-refused': 'reject connections',
};

/** Reverts a changed setting to its previous value. The target looks like `redis-1 maxmemory`. */
export const restoreSetting = defineAction<RedisState>({
  name: 'restore-setting',
  usage: 'restore the previous value of a setting; the target is "NODE SETTING"',
  describe: (target) => `restore the previous value of ${getTargetItem(target)} on ${getTargetNode(target)}`,
  cures: ['setting-changed'],
  precondition: isChanged,
  call(target, state) {
    const change = findSettingChange(state, target);
    return change ? buildConfigSetCall(target, change.was) : null;
  },
  inverse(state, target) {
    const now = findSettingChange(state, target)?.now ?? '';
    return {
      kind: 'restore',
      describe: `change the setting back to \`${now}\``,
      call: buildConfigSetCall(target, now),
    };
  },
});

export const settingChanged: RedisMode = {
  id: 'setting-changed',
  title: 'a setting was changed',
  advice: 'Find out who changed the setting. Restore it with CONFIG SET unless the change was intended.',
  explains: Object.keys(SUSPECTS),
  actions: [restoreSetting],
  diagnose({ state, target, symptom }) {
    const name = symptom === 'replication-broken' ? findLinkEnds(target, state).source : target;
    return listSuspectChanges(findServer(state, name), SUSPECTS[symptom] ?? []).map((one) =>
      buildCandidate(name, one, symptom),
    );
  },
  isGone(state, target) {
    // While a server is not responding, the cluster state has only its last known settings.
    const info = findServer(state, getTargetNode(target))?.info;
    if (info && !info.known) return unknown(`${target} cannot be read: ${info.reason}`);
    return negateVerdict(isChanged(state, target));
  },
};

function buildCandidate(name: Target, change: SettingChange, symptom: string): ModeCandidate<RedisState> {
  const target = `${name} ${change.name}`;
  const query = buildRedisCall(name, 'CONFIG', 'GET', change.name);
  return {
    cause: { class: 'setting-changed', target },
    claim: `a change to ${change.name} makes ${name} ${EFFECTS[symptom]}`,
    queries: [query],
    assess(facts) {
      const now = findSettingChange(facts.state, target);
      if (!now) return refuted(`${change.name} has its original value`, { against: cite(facts, query) });
      const because = `${change.name} changed from \`${now.was}\` to \`${now.now}\`, first seen at ${now.at}`;
      const text = `${now.name} changed from ${showValue(now.name, now.was)} to ${showValue(now.name, now.now)}`;
      return withFacts(supported(0.9, because, { for: cite(facts, query) }), {
        text,
        id: facts.stateId,
      });
    },
    repair: buildRestoreSettingRepair(target, change),
  };
}

function showValue(name: SettingName, value: string): string {
  const isSize = (name === 'maxmemory' || name === 'repl-backlog-size') && Number(value) > 0;
  return isSize ? formatBytes(Number(value)) : /^\S+$/.test(value) ? value : `"${value}"`;
}

const buildRestoreSettingRepair = (target: Target, { name, was }: SettingChange): RepairPlan => ({
  title: `set ${getTargetItem(target)} on ${getTargetNode(target)} back to ${showValue(name, was)}`,
  wouldHaveRefuted: `evidence that ${getTargetItem(target)} has not changed`,
  effect: `${getTargetNode(target)} uses \`${was}\` again, without a restart`,
  risk: 'the change may have been deliberate, and Medic cannot tell who made it; this repair does not edit the configuration file',
  steps: [{ kind: 'action', action: 'restore-setting', target }],
});

const buildConfigSetCall = (target: Target, value: string) =>
  buildRedisCall(getTargetNode(target), 'CONFIG', 'SET', getTargetItem(target), value);

function isChanged(state: RedisState, target: Target): CheckVerdict {
  const settings = findServer(state, getTargetNode(target))?.settings;
  if (!settings?.known)
    return unknown(`the value of ${target} is not known: ${settings?.reason ?? 'there is no such server'}`);
  const change = findSettingChange(state, target);
  return change
    ? yes(`${target} changed from \`${change.was}\` to \`${change.now}\``)
    : no(`${target} has the same value as when Medic first read it`);
}
