import { describe, expect, it } from '@jest/globals';
import { parseSubject } from '../../../app/config/subject.js';
import { REDIS_ONBOARDING } from '../../../subjects/redis/onboarding.js';

const buildSettings = (redis: object) => ({
  name: 'cache',
  type: 'redis',
  environment: 'live',
  autonomy: 'observe',
  redis,
});

describe('a Redis service in medic.yaml', () => {
  it('accepts common address formats', () => {
    expect(
      parseSubject(buildSettings({ endpoints: ['10.0.1.4', 'redis://[fd00::1]:7000', 'rediss://cache.test'] })),
    ).toMatchObject({
      redis: { endpoints: ['10.0.1.4:6379', '[fd00::1]:7000', 'cache.test:6379'], tls: {} },
    });
  });

  it('rejects a password in an address without echoing it', () => {
    const { redis } = REDIS_ONBOARDING.fromCommandLine({ flag: 'redis', value: 'redis://u:geheim@10.0.1.4' }, {}) as {
      redis: object;
    };
    expect(() => parseSubject(buildSettings(redis))).toThrow(
      new Error('redis.endpoints[0] must be an address like `redis://10.0.1.4:6379`, without a username or password'),
    );
  });

  it('takes the user from the address and the password from REDISCLI_AUTH', () => {
    const flags = { flag: 'redis', value: 'redis://medic@10.0.1.4', ca: '/ca.pem' };
    expect(REDIS_ONBOARDING.fromCommandLine(flags, { REDISCLI_AUTH: 'geheim' })).toEqual({
      redis: {
        endpoints: ['redis://10.0.1.4'],
        username: 'medic',
        password: { env: 'REDISCLI_AUTH' },
        tls: { ca: { file: '/ca.pem' } },
      },
    });
  });
});
