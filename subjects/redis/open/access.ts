import { readSecret } from '../../../src/config/secret-source.js';
import { readTls } from '../../../src/config/tls-files.js';
import type { Env } from '../../../src/util/env.js';
import type { RedisAccess } from '../observe/connection.js';
import type { RedisSettings } from '../settings.js';

type Login = Pick<RedisSettings['redis'], 'username' | 'password'>;

/** Reads the credentials for the servers and for the Sentinels, which often have no password. */
export async function readAccess(redis: RedisSettings['redis'], env: Env): Promise<readonly RedisAccess[]> {
  const { tls, sentinel = {} } = redis;
  const texts = tls && { tls: { ...(await readTls(tls, env)), servername: tls.serverName } };
  const resolveLogin = async ({ username, password }: Login): Promise<RedisAccess> => ({
    ...(username ? { username } : {}),
    ...(password ? { password: await readSecret(password, env) } : {}),
    ...texts,
  });
  const hasLogin = redis.password !== undefined;
  return hasLogin ? [await resolveLogin(redis), await resolveLogin(sentinel)] : [await resolveLogin({})];
}
