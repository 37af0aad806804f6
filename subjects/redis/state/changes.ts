import type { Target } from '../../../src/domain/ids.js';
import type { RedisState, Server, SettingChange, SettingName } from '../state.js';

/** Builds the name that identifies one setting on one server, such as `redis-1 maxmemory`. */
export const buildSettingTarget = ({ name }: Pick<Server, 'name'>, setting: SettingName): Target =>
  `${name} ${setting}`;
export const getTargetServer = (target: Target): Target => target.split(' ', 1)[0] ?? '';
export const getTargetSetting = (target: Target): string => target.slice(getTargetServer(target).length + 1);

/** Returns the change to a setting, or `null` if it still has the value that Medic first saw. */
export const findSettingChange = ({ servers }: RedisState, target: Target): SettingChange | null =>
  servers
    .find(({ name }) => name === getTargetServer(target))
    ?.changes.find((change) => change.name === getTargetSetting(target)) ?? null;
