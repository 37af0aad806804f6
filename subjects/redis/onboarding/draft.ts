import { stringify } from 'yaml';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import { parseAddress } from '../../../src/subject/address.js';
import type { HostDraft, SubjectDraft } from '../../../src/subject/onboarding.js';
import { getLastInfo } from '../state/lookup.js';
import type { RedisState } from '../state.js';

/**
 * Drafts the medic.yaml entry for a Redis.
 *
 * @param given - The settings from the command line, which are known to work.
 */
export function draftRedisConfig(
  state: RedisState,
  given: { readonly endpoints: readonly string[] } & Record<string, unknown>,
): SubjectDraft {
  const { servers, sentinels } = state;
  const { endpoints, password, ...rest } = given;
  // Add the Sentinels to the endpoints. Medic must query them to know that it should wait for an automatic failover.
  const all = [...new Set([...endpoints, ...sentinels.map(({ address }) => `redis://${address}`)])];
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
