import { existsSync, readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { z } from 'zod';
import { readTls, type TlsSources } from '../../src/config/tls-files.js';
import { MedicError } from '../../src/domain/errors.js';
import { mapReading, type Reading } from '../../src/domain/monitor/reading.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import type { ClusterSpec, DiscoveryDeps, DiscoveryFlags, Onboarding } from '../../src/subject/onboarding.js';
import { findClosestMatch } from '../../src/util/closest.js';
import type { Env } from '../../src/util/env.js';
import type { DiscoveredCluster } from './observe/discover.js';
import { createPdClient, listPdEndpoints } from './observe/pd-client.js';
import { readPd } from './observe/pd-readings.js';
import { draftFromPd, draftFromTiup, type PemFiles } from './onboarding/draft.js';
import { discoverOnce, examineCluster } from './onboarding/examine.js';
import { loadTiup } from './onboarding/tiup.js';
import { readAccess } from './open/access.js';
import { PROFILES } from './profiles.js';
import { TIKV_SETTINGS, type TikvSettings } from './settings.js';

const { requestMs } = PROFILES.real.watch;

/** Maximum lab size, since a lab runs on one machine. */
const MAX_LAB_SIZE = { pds: 5, stores: 8 };

const configSchema = z.object({
  schedule: z.record(z.string(), z.unknown()),
  replication: z.object({ 'max-replicas': z.number() }),
});

/**
 * Builds the spec for a test cluster that resembles this one in its member and store counts, versions and PD settings.
 * Omits PD settings that are durations (a test cluster has its own timers), stop scheduling or depend on store labels.
 *
 * @throws MedicError `MEDIC_PD_UNREADABLE`.
 */
async function readClusterSpec(
  { pd: settings }: TikvSettings,
  { env, now: clock }: DiscoveryDeps,
): Promise<ClusterSpec> {
  const [{ endpoints }, access] = [settings, await readAccess(settings, env)];
  const { inventory, versions } = requireKnown(await discoverOnce(endpoints, { access, now: clock }));
  const pd = createPdClient({ endpoints: listPdEndpoints(inventory.pd, endpoints), requestMs, access: () => access });
  const { schedule, replication } = requireKnown(await readPd({ pd, clock }, '/config', configSchema));
  const stores = inventory.stores.filter(({ engine }) => engine === undefined);
  return {
    shape: {
      pds: Math.min(MAX_LAB_SIZE.pds, inventory.pd.length),
      stores: Math.min(MAX_LAB_SIZE.stores, stores.length),
    },
    versions: { pd: versions.pd, tikv: versions.stores },
    settings: { ...replication, ...pickLabSettings(schedule) },
  };
}

const DURATION = /^(\d+(\.\d+)?(h|m|s|ms|µs))+$/;

function pickLabSettings(schedule: Readonly<Record<string, unknown>>): ClusterSpec['settings'] {
  const isWanted = (name: string, value: unknown) =>
    name !== 'halt-scheduling' && !(name.endsWith('-limit') && value === 0) && !DURATION.test(String(value));
  return Object.fromEntries(
    Object.entries(schedule).flatMap(([name, value]) =>
      (typeof value === 'string' || typeof value === 'number') && isWanted(name, value) ? [[name, value]] : [],
    ),
  );
}

function requireKnown<T>(reading: Reading<T>): T {
  if (reading.known) return reading.value;
  throw new MedicError('MEDIC_PD_UNREADABLE', reading.reason);
}

/** Finds the `meta.yaml` of a cluster that `tiup cluster` deployed from this machine. */
function findTiupMetaFile(name: string, env: Env): string {
  const clusters = getClustersFolder(env);
  const known = existsSync(clusters) ? readdirSync(clusters).filter((one) => hasMeta(clusters, one)) : [];
  if (known.includes(name)) return join(clusters, name, META_FILE);
  const near = findClosestMatch(name, known);
  const others = near
    ? `did you mean ${near}?`
    : `available clusters: ${known.length === 0 ? 'none' : `${known.join(', ')}`}`;
  throw new MedicError('MEDIC_TIUP_UNKNOWN', `cluster ${name} not found in ${clusters}; ${others}`);
}

const META_FILE = 'meta.yaml';
const hasMeta = (clusters: string, name: string): boolean => existsSync(join(clusters, name, META_FILE));

/** Returns TiUP's clusters directory, honouring TiUP's environment variables. */
function getClustersFolder({ TIUP_COMPONENT_DATA_DIR, TIUP_HOME }: Env): string {
  const data = TIUP_COMPONENT_DATA_DIR || join(TIUP_HOME || join(homedir(), '.tiup'), 'storage', 'cluster');
  return join(data, 'clusters');
}

export const TIKV_ONBOARDING: Onboarding<TikvSettings> = {
  unreadable: 'MEDIC_PD_UNREADABLE',
  fromCommandLine: (flags) => ({ pd: buildPdSettings(flags) }),
  probe: async (settings, deps) => mapReading(await discoverCluster(settings, deps), describeCluster),
  async draftConfig(flags, deps) {
    const pem = getPemFiles(flags);
    if (flags.flag === 'pd') {
      const given = TIKV_SETTINGS.pd.parse(buildPdSettings(flags));
      return draftFromPd(requireKnown(await discoverCluster({ pd: given, hosts: [] }, deps)), { given, pem });
    }
    await readTls(getTlsSources(flags), deps.env);
    if (flags.flag === 'tiup') return draftFromTiup(await loadTiup(flags.value), { from: basename(flags.value), pem });
    const kept = await loadTiup(findTiupMetaFile(flags.value, deps.env));
    return { name: flags.value, ...draftFromTiup(kept, { from: `the TiUP cluster ${flags.value}`, pem }) };
  },
  checkCredentials: async ({ pd }, { env }) => void (await readAccess(pd, env)),
  readClusterSpec,
  diagnose: (settings, { env, now }) => examineCluster(settings, { access: ({ pd }) => readAccess(pd, env), now }),
};

async function discoverCluster(
  { pd, hosts }: Pick<TikvSettings, 'pd' | 'hosts'>,
  { env, now }: DiscoveryDeps,
): Promise<Reading<DiscoveredCluster>> {
  return discoverOnce(pd.endpoints, { access: await readAccess(pd, env), now }, hosts);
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
