import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { createFixtureRoot } from '../../../tests/scripts/fixture-root.js';
import { resolveRedisProgram } from '../../redis/program.js';

const buildMockRedisScript = (version: string) =>
  `#!/bin/sh\necho "Redis server v=${version} sha=00000000:0 malloc=libc bits=64"\n`;

describe("the lab's Redis binary", () => {
  it('is the one on PATH, if that is recent enough and comes with redis-cli', async () => {
    const root = createFixtureRoot({ 'bin/redis-server': buildMockRedisScript('7.0.15'), 'bin/redis-cli': '' });
    expect(await resolveRedisProgram({ env: { PATH: join(root, 'bin') }, fetch: 'never' })).toEqual({
      server: join(root, 'bin/redis-server'),
      cli: join(root, 'bin/redis-cli'),
      version: '7.0.15',
    });
  });

  it('is not downloaded to replace an explicitly configured one that is unusable', async () => {
    const env = { REDIS_SERVER_PATH: '/bin/true', PATH: '' };
    await expect(resolveRedisProgram({ env })).rejects.toMatchObject({
      code: 'MEDIC_LAB_FAILED',
      message:
        'Redis 6.2.0 or newer is not available: REDIS_SERVER_PATH=/bin/true: /bin/true --version did not print a Redis version',
    });
  });

  it('causes an error with the reason when it is unavailable', async () => {
    const root = createFixtureRoot({ 'bin/redis-server': buildMockRedisScript('5.0.3'), 'bin/redis-cli': '' });
    await expect(
      resolveRedisProgram({ env: { PATH: join(root, 'bin'), HOME: root }, fetch: 'never' }),
    ).rejects.toMatchObject({
      message: `Redis 6.2.0 or newer is not available: none is installed; ${root}/bin/redis-server is version 5.0.3, older than 6.2.0`,
      next: 'Install redis-server (Debian: `apt-get install redis-server`), or set REDIS_SERVER_PATH to a redis-server binary.',
    });
  });
});
