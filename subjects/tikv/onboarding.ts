import { basename } from 'node:path';
import { readTls, type TlsSources } from '../../src/config/tls-files.js';
import { MedicError } from '../../src/domain/errors.js';
import { mapReading, type Reading } from '../../src/domain/monitor/reading.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import type { DiscoveryDeps, DiscoveryFlags, Onboarding } from '../../src/subject/onboarding.js';
import { type DiscoveredCluster, discover } from './observe/discover.js';
import { fetchClusterSpec } from './onboarding/cluster-spec.js';
import { draftFromPd, draftFromTiup, type PemFiles } from './onboarding/draft.js';
import { examineCluster } from './onboarding/examine.js';
import { loadTiup } from './onboarding/tiup.js';
import { findTiupMetaFile } from './onboarding/tiup-home.js';
import { readAccess } from './open/access.js';
import { PROFILES } from './profiles.js';
import { TIKV_SETTINGS, type TikvSettings } from './settings.js';

/** Onboards a cluster by querying its PD or by reading TiUP's metadata. */
export const TIKV_ONBOARDING: Onboarding<TikvSettings> = {
  unreadable: 'MEDIC_PD_UNREADABLE',
  fromCommandLine: (flags) => ({ pd: buildPdSettings(flags) }),
  async probe(settings, deps) {
    return mapReading(await discoverCluster(settings, deps), describeCluster);
  },
  async draftConfig(flags, deps) {
    const pem = getPemFiles(flags);
    if (flags.flag === 'pd') {
      const given = TIKV_SETTINGS.pd.parse(buildPdSettings(flags));
      const found = await discoverCluster({ pd: given, hosts: [] }, deps);
      if (!found.known) throw new MedicError('MEDIC_PD_UNREADABLE', found.reason);
      return draftFromPd(found.value, { given, pem });
    }
    await readTls(getTlsSources(flags), deps.env);
    if (flags.flag === 'tiup') return draftFromTiup(await loadTiup(flags.value), { from: basename(flags.value), pem });
    const kept = await loadTiup(findTiupMetaFile(flags.value, deps.env));
    return { name: flags.value, ...draftFromTiup(kept, { from: `the TiUP cluster ${flags.value}`, pem }) };
  },
  checkCredentials: async ({ pd }, { env }) => void (await readAccess(pd, env)),
  readClusterSpec: async (settings, { env, now }) =>
    fetchClusterSpec(settings, { access: await readAccess(settings.pd, env), now }),
  diagnose: (settings, { env, now }) => examineCluster(settings, { access: ({ pd }) => readAccess(pd, env), now }),
};

/**
 * Discovers the cluster's members once.
 *
 * @throws MedicError `MEDIC_SECRET_MISSING` or `MEDIC_TLS_UNUSABLE`.
 */
async function discoverCluster(
  { pd, hosts }: Pick<TikvSettings, 'pd' | 'hosts'>,
  { env, now }: DiscoveryDeps,
): Promise<Reading<DiscoveredCluster>> {
  const access = await readAccess(pd, env);
  return discover({
    endpoints: pd.endpoints,
    access: () => access,
    requestMs: PROFILES.real.watch.requestMs,
    clock: now,
    hostNames: new Map(hosts.map(({ name, address }) => [address, name])),
  });
}

function describeCluster({ clusterId, inventory, versions }: DiscoveredCluster): string {
  const sizes = `${formatCountWithNoun(inventory.pd.length, 'PD member')}, ${formatCountWithNoun(inventory.stores.length, 'store')}`;
  return `cluster ${clusterId}, ${versions.pd.join(' and ')}, ${sizes}`;
}

/** Builds the PD settings from the command-line flags. `--pd` accepts comma-separated addresses, as `pd-ctl` does. */
function buildPdSettings({ value, serverName, ...flags }: DiscoveryFlags): Record<string, unknown> {
  const tls = { ...getTlsSources(flags), ...(serverName ? { serverName } : {}) };
  const endpoints = value.split(',').map((text) => text.trim());
  return { endpoints, ...(Object.keys(tls).length > 0 ? { tls } : {}) };
}

const getPemFiles = ({ ca, cert, key }: Pick<DiscoveryFlags, 'ca' | 'cert' | 'key'>): PemFiles => ({
  ...(ca === undefined ? {} : { ca }),
  ...(cert === undefined ? {} : { cert }),
  ...(key === undefined ? {} : { key }),
});

const getTlsSources = (flags: Pick<DiscoveryFlags, 'ca' | 'cert' | 'key'>): TlsSources =>
  Object.fromEntries(Object.entries(getPemFiles(flags)).map(([part, file]) => [part, { file }]));
