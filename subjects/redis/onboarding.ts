import { MedicError } from '../../src/domain/errors.js';
import { mapReading } from '../../src/domain/monitor/reading.js';
import type { DiscoveryDeps, DiscoveryFlags, Onboarding } from '../../src/subject/onboarding.js';
import { draftRedisConfig } from './onboarding/draft.js';
import { examineRedis } from './onboarding/examine.js';
import { describeDeployment, observeRedisOnce } from './onboarding/observe-once.js';
import { readAccess } from './open/access.js';
import { REDIS_SETTINGS, type RedisSettings } from './settings.js';

/** Onboards a Redis deployment, given the address of any of its servers or Sentinels. */
export const REDIS_ONBOARDING: Onboarding<RedisSettings> = {
  unreadable: 'MEDIC_SERVICE_UNREADABLE',
  fromCommandLine: (flags, env) => ({ redis: buildSettingsFromFlags(flags, env) }),
  async probe(settings, deps) {
    return mapReading(await observeRedisOnce(settings, deps), describeDeployment);
  },
  async draftConfig(flags, deps) {
    const given = buildSettingsFromFlags(flags, deps.env);
    const met = await observeRedisOnce({ redis: REDIS_SETTINGS.redis.parse(given), hosts: [] }, deps);
    if (!met.known) throw new MedicError('MEDIC_SERVICE_UNREADABLE', met.reason);
    return draftRedisConfig(met.value, given);
  },
  checkCredentials: async ({ redis }, { env }) => void (await readAccess(redis, env)),
  diagnose: examineRedis,
};

/** The environment variable from which `redis-cli` also reads its password. */
const PASSWORD_ENV_VAR = 'REDISCLI_AUTH';

/**
 * Builds the Redis settings from flags. The URL may contain the user but never the password, which any user on the
 * machine could read from the command line.
 */
function buildSettingsFromFlags(
  { value, ca, cert, key, serverName }: DiscoveryFlags,
  env: DiscoveryDeps['env'],
): FlagSettings {
  const endpoints = value.split(',').map((text) => text.trim());
  const username = /^rediss?:\/\/([^:@/]+)@/.exec(endpoints[0] ?? '')?.[1];
  const files = Object.entries({ ca, cert, key }).flatMap(([part, file]) => (file ? [[part, { file }]] : []));
  const tls = { ...Object.fromEntries(files), ...(serverName ? { serverName } : {}) };
  return {
    endpoints: endpoints.map((one) => one.replace(/^(rediss?:\/\/)[^:@/]+@/, '$1')),
    ...(username ? { username } : {}),
    ...(env[PASSWORD_ENV_VAR] ? { password: { env: PASSWORD_ENV_VAR } } : {}),
    ...(Object.keys(tls).length > 0 ? { tls } : {}),
  };
}

type FlagSettings = { readonly endpoints: readonly string[] } & Record<string, unknown>;
