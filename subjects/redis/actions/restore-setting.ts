import type { Target } from '../../../src/domain/ids.js';
import { defineAction } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { buildRedisCall } from '../commands.js';
import { findSettingChange, getTargetServer, getTargetSetting } from '../state/changes.js';
import { findServer } from '../state/lookup.js';
import type { RedisState } from '../state.js';

/** Reverts a changed setting to its previous value. The target looks like `redis-1 maxmemory`. */
export const restoreSetting = defineAction<RedisState>({
  name: 'restore-setting',
  describe: (target) => `restore the previous value of ${getTargetSetting(target)} on ${getTargetServer(target)}`,
  cures: ['setting-changed'],
  precondition: isChanged,
  call: (target, state) => buildConfigSetCall(target, findSettingChange(state, target)?.was ?? ''),
  inverse(state, target) {
    const now = findSettingChange(state, target)?.now ?? '';
    return {
      kind: 'restore',
      describe: `change the setting back to \`${now}\``,
      call: buildConfigSetCall(target, now),
    };
  },
});

const buildConfigSetCall = (target: Target, value: string) =>
  buildRedisCall(getTargetServer(target), 'CONFIG', 'SET', getTargetSetting(target), value);

export function isChanged(state: RedisState, target: Target): CheckVerdict {
  const settings = findServer(state, getTargetServer(target))?.settings;
  if (!settings?.known)
    return unknown(`the value of ${target} is not known: ${settings?.reason ?? 'there is no such server'}`);
  const change = findSettingChange(state, target);
  return change
    ? yes(`${target} changed from \`${change.was}\` to \`${change.now}\``)
    : no(`${target} has the same value as when Medic first read it`);
}
