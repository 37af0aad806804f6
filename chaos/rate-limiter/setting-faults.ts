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
    name,
    describe,
    targets: 'redis',
    rightEnd: { kind: 'repaired', cause: 'setting-changed' },
    async plan(lab, selector) {
      const target = await chooseNode(lab, 'redis', selector);
      const [, was = ''] = await runRedisCommand(lab, target, 'CONFIG', 'GET', setting);
      return { target, detail: { was } };
    },
    apply: (lab, { target }) => runRedisCommand(lab, target, 'CONFIG', 'SET', setting, value),
    async observe(lab, { target, detail }) {
      const [, now = ''] = await runRedisCommand(lab, target, 'CONFIG', 'GET', setting);
      return {
        isPresent: now !== detail.was,
        description: `${setting} on ${target} is ${now} (originally ${detail.was})`,
      };
    },
    undo: (lab, { target, detail }) => runRedisCommand(lab, target, 'CONFIG', 'SET', setting, detail.was),
  });

export const redisReadonly = settingFault({
  name: 'redis_readonly',
  describe: 'The Redis primary is configured to require more replicas than exist, so it rejects all writes.',
  setting: 'min-replicas-to-write',
  value: '2',
});

export const redisMaxmemory = settingFault({
  name: 'redis_maxmemory',
  describe: 'The memory limit on the Redis primary is set too low, so the primary rejects all writes.',
  setting: 'maxmemory',
  value: '1048576',
});
