import type { Fault } from '../protocol.js';
import { limiterFault } from './limiter-fault.js';
import { runRedisCommand } from './own-lab.js';
import { chooseNode } from './target.js';

interface SettingFaultSpec extends Pick<Fault, 'name' | 'describe'> {
  readonly setting: string;
  readonly value: string;
}

/** Builds a fault that runs `CONFIG SET` on the primary. */
const settingFault = ({ name, describe, setting, value }: SettingFaultSpec) =>
  limiterFault<{ readonly was: string }>({
    ...{ name, describe, targets: 'redis' },
    rightEnd: { kind: 'repaired', cause: 'setting-changed' },
    async plan(lab, wish) {
      const target = await chooseNode(lab, 'redis', wish);
      const [, was = ''] = await runRedisCommand(lab, target, 'CONFIG', 'GET', setting);
      return { target, detail: { was } };
    },
    inflict: (lab, { target }) => runRedisCommand(lab, target, 'CONFIG', 'SET', setting, value),
    async look(lab, { target, detail }) {
      const [, now = ''] = await runRedisCommand(lab, target, 'CONFIG', 'GET', setting);
      return { isThere: now !== detail.was, words: `${setting} of ${target} is ${now}, and was ${detail.was}` };
    },
    undo: (lab, { target, detail }) => runRedisCommand(lab, target, 'CONFIG', 'SET', setting, detail.was),
  });

export const redisReadonly = settingFault({
  name: 'redis_readonly',
  describe: 'The primary of Redis is told to wait for more replicas than there are: it refuses all writes.',
  setting: 'min-replicas-to-write',
  value: '2',
});

export const redisMaxmemory = settingFault({
  name: 'redis_maxmemory',
  describe: 'The memory of the primary of Redis is strangled: it refuses all writes.',
  setting: 'maxmemory',
  value: '1048576',
});
