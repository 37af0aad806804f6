import type { LimiterLab } from '../../lab/limiter/client.js';
import type { Fault } from '../protocol.js';
import { limiterFault } from './limiter-fault.js';
import { runRedisCommand } from './own-lab.js';
import { chooseNode } from './target.js';

interface ExternalClientFaultSpec extends Pick<Fault, 'name' | 'describe' | 'rightEnd'> {
  /** Name of the spare lab node that is started to act as the extra client. */
  readonly guest: string;
  /** Names the part of the service that the extra client affects. */
  readonly getAffectedTarget: (lab: LimiterLab) => Promise<string>;
}

/** Builds a fault in which another client starts using the service or its Redis. */
const externalClientFault = ({ guest, getAffectedTarget, ...spec }: ExternalClientFaultSpec) =>
  limiterFault<null>({
    ...spec,
    targets: 'service',
    plan: async (lab) => ({ target: await getAffectedTarget(lab), detail: null }),
    apply: (lab) => lab.start(guest),
    async observe(lab) {
      const { state } = await lab.inspect(guest);
      return {
        isPresent: state === 'running',
        description: `${guest} ${state === 'running' ? 'is running' : 'has stopped'}`,
      };
    },
    undo: (lab) => lab.stop(guest),
  });

export const slowScript = externalClientFault({
  name: 'slow_script',
  describe: "A reporting job runs long scripts on the limiter's Redis, blocking all other clients.",
  rightEnd: { kind: 'escalated', cause: 'slow-commands' },
  guest: 'job-0',
  getAffectedTarget: (lab) => chooseNode(lab, 'redis', { pick: 'most-leaders' }),
});

export const clientFlood = externalClientFault({
  name: 'client_flood',
  describe:
    'A client sends requests at 15 times its rate limit for 10 s. That client is throttled; other clients must be unaffected.',
  rightEnd: { kind: 'no-ticket' },
  guest: 'clients-1',
  getAffectedTarget: async () => 'cluster',
});

const KEY_COUNT = 1_000;
const WRITE_SCRIPT = `for i = 1, ${KEY_COUNT} do redis.call('SET', 'report:' .. i, i) end`;
const REMOVE_SCRIPT = `for i = 1, ${KEY_COUNT} do redis.call('DEL', 'report:' .. i) end`;

export const keysWithoutExpiry = limiterFault<null>({
  name: 'keys_without_expiry',
  describe: "1,000 keys with no expiry are written to the limiter's Redis. Only a person can identify their owner.",
  targets: 'redis',
  rightEnd: { kind: 'escalated', cause: 'keys-immortal' },
  plan: async (lab, selector) => ({ target: await chooseNode(lab, 'redis', selector), detail: null }),
  apply: (lab, { target }) => runRedisCommand(lab, target, 'EVAL', WRITE_SCRIPT, '0'),
  async observe(lab, { target }) {
    const isPresent = await hasKeys(lab, target);
    return { isPresent, description: `${target} has ${isPresent ? KEY_COUNT : 'no'} keys with an unknown owner` };
  },
  undo: (lab, { target }) => runRedisCommand(lab, target, 'EVAL', REMOVE_SCRIPT, '0'),
});

const hasKeys = async (lab: LimiterLab, server: string): Promise<boolean> =>
  (await runRedisCommand(lab, server, 'EXISTS', 'report:1'))[0] === '1';
