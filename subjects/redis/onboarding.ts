import { stringify } from 'yaml';
import { MedicError } from '../../src/domain/errors.js';
import { mapReading } from '../../src/domain/monitor/reading.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import { parseAddress } from '../../src/subject/address.js';
import type {
  DiscoveryDeps,
  DiscoveryFlags,
  HostDraft,
  Onboarding,
  SubjectDraft,
} from '../../src/subject/onboarding.js';
import { listEndpoints } from './onboarding/endpoints.js';
import { examineRedis } from './onboarding/examine.js';
import { describeDeployment, observeRedisOnce } from './onboarding/observe-once.js';
import { readAccess } from './open/access.js';
import { REDIS_SETTINGS, type RedisSettings } from './settings.js';
import { getLastInfo } from './state/lookup.js';
import type { RedisState } from './state.js';

/** `given` holds the settings from the command line, which are known to work. */
function draftRedisConfig(state: RedisState, given: FlagSettings, addresses: readonly string[]): SubjectDraft {
  const { servers, sentinels } = state;
  const { endpoints, password, ...rest } = given;
  const scheme = endpoints.some((one) => one.startsWith('rediss:')) ? 'rediss' : 'redis';
  const all = addresses.map((address) => `${scheme}://${address}`);
  return {
    from: `the Redis at ${all[0]}`,
    lines: [
      'redis:',
      '  # Servers or Sentinels. A few are enough: Medic discovers the rest.',
      '  endpoints:',
      ...all.map((endpoint) => `    - ${endpoint}`),
      ...(Object.keys(rest).length > 0 ? toYamlLines(rest) : []),
      '  # Password of a read-only user. `medic doctor` prints the command to create the user:',
      `  ${password ? '' : '# '}password: { env: REDISCLI_AUTH }`,
    ],
    hosts: draftHosts(state),
    summary: [
      formatCountWithNoun(servers.length, 'server'),
      ...(sentinels.length > 0 ? [formatCountWithNoun(sentinels.length, 'Sentinel')] : []),
    ].join(', '),
  };
}

const toYamlLines = (settings: object): readonly string[] =>
  stringify(settings, { lineWidth: 0 })
    .trimEnd()
    .split('\n')
    .map((line) => `  ${line}`);

/** Drafts the host entries, using Debian's unit names. */
function draftHosts({ servers, sentinels }: RedisState): HostDraft[] {
  const units = [
    ...servers.map((server) => ({
      ...parseAddress(server.address),
      unit: `${getLastInfo(server)?.software ?? 'redis'}-server`,
      usual: '6379',
    })),
    ...sentinels.map(({ address }) => ({ ...parseAddress(address), unit: 'redis-sentinel', usual: '26379' })),
  ];
  return [...new Set(units.map(({ host }) => host))].map((address) => ({
    address,
    services: units
      .filter(({ host }) => host === address)
      .map(({ unit, port, usual }) => (port === usual ? unit : `${unit}@${port}`)),
  }));
}

export const REDIS_ONBOARDING: Onboarding<RedisSettings> = {
  unreadable: 'MEDIC_SERVICE_UNREADABLE',
  fromCommandLine: (flags, env) => ({ redis: buildSettingsFromFlags(flags, env) }),
  async probe(settings, deps) {
    return mapReading(await observeRedisOnce(settings, deps), describeDeployment);
  },
  async draftConfig(flags, deps) {
    const given = buildSettingsFromFlags(flags, deps.env);
    const redis = REDIS_SETTINGS.redis.parse(given);
    const met = await observeRedisOnce({ redis, hosts: [] }, deps);
    if (!met.known) throw new MedicError('MEDIC_SERVICE_UNREADABLE', met.reason);
    const addresses = await listEndpoints(redis.endpoints, met.value, await readAccess(redis, deps.env));
    return draftRedisConfig(met.value, given, addresses);
  },
  checkCredentials: async ({ redis }, { env }) => void (await readAccess(redis, env)),
  diagnose: examineRedis,
};

/** The environment variable from which `redis-cli` also reads its password. */
const PASSWORD_ENV_VAR = 'REDISCLI_AUTH';

/** The URL may contain the user but never the password, because any user can read a command line. */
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
