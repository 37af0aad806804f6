import { z } from 'zod';
import { MedicError } from '../../../src/domain/errors.js';
import type { Reading } from '../../../src/domain/monitor/reading.js';
import type { ClusterSpec } from '../../../src/subject/onboarding.js';
import { type DiscoveredCluster, discover } from '../observe/discover.js';
import type { HttpAccess } from '../observe/http.js';
import { createPdClient } from '../observe/pd-client.js';
import { listPdEndpoints } from '../observe/pd-endpoints.js';
import { readPd } from '../observe/pd-readings.js';
import { PROFILES } from '../profiles.js';
import type { TikvSettings } from '../settings.js';

const { requestMs } = PROFILES.real.watch;

/** Maximum lab size, since a lab runs on one machine. */
const MAX_LAB_SIZE = { pds: 5, stores: 8 };

const ScalarSchema = z.union([z.string(), z.number()]);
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
export async function fetchClusterSpec(
  { pd: { endpoints } }: TikvSettings,
  { access, now: clock }: { readonly access: HttpAccess; readonly now: () => number },
): Promise<ClusterSpec> {
  const present = () => access;
  const { inventory, versions } = requireKnown<DiscoveredCluster>(
    await discover({ endpoints, access: present, requestMs, clock, hostNames: new Map() }),
  );
  const pd = createPdClient({ endpoints: listPdEndpoints(inventory.pd, endpoints), requestMs, access: present });
  const { schedule, replication } = requireKnown(
    await readPd({ pd, clock }, { path: '/pd/api/v1/config', schema: configSchema }),
  );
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
  const isWanted = ([name, value]: readonly [string, unknown]) =>
    name !== 'halt-scheduling' && !(name.endsWith('-limit') && value === 0) && !DURATION.test(String(value));
  const plain = Object.entries(schedule).flatMap(([name, value]) => {
    const { data } = ScalarSchema.safeParse(value);
    return data === undefined ? [] : [[name, data] as const];
  });
  return Object.fromEntries(plain.filter(isWanted));
}

function requireKnown<T>(reading: Reading<T>): T {
  if (reading.known) return reading.value;
  throw new MedicError('MEDIC_PD_UNREADABLE', reading.reason);
}
