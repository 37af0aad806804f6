import { z } from 'zod';
import { mapReading, type Reading } from '../../../src/domain/monitor/reading.js';
import { type PdReader, readPd } from '../observe/pd-readings.js';
import { idSchema } from '../observe/pd-schemas.js';
import { buildPagePath } from '../observe/region-listing.js';
import type { Route } from './request.js';

const id = idSchema.default('0');
const peerSchema = z.object({ id, store_id: id, role_name: z.string().optional(), is_witness: z.boolean().optional() });
const regionSchema = z.object({
  id,
  end_key: z.string().default(''),
  epoch: z.object({ conf_ver: id, version: id }).nullish(),
  peers: z.array(peerSchema).nullish(),
  leader: peerSchema.nullish(),
});
const listSchema = z.object({ regions: z.array(regionSchema).nullish() });

export interface RoutePage {
  readonly routes: readonly Route[];
  /** The key at which the next page begins, in hex. After the last page, it is empty, as for the first. */
  readonly nextKey: string;
}

export async function fetchRoutePage(
  reader: PdReader,
  { key, limit, version }: { readonly key: string; readonly limit: number; readonly version: string | null },
): Promise<Reading<RoutePage>> {
  return mapReading(await readPd(reader, buildPagePath(key, version, limit), listSchema), ({ regions }) => ({
    routes: (regions ?? []).flatMap(toRoute),
    nextKey: regions?.length === limit ? (regions.at(-1)?.end_key ?? '') : '',
  }));
}

export const fetchStoreRoutes = async (reader: PdReader, storeId: string): Promise<Reading<readonly Route[]>> =>
  mapReading(await readPd(reader, `/regions/store/${storeId}`, listSchema), ({ regions }) =>
    (regions ?? []).flatMap(toRoute),
  );

/** The value is `null` if the region no longer exists. PD then responds with `null`, or with a region without peers. */
export const fetchRoute = async (reader: PdReader, regionId: string): Promise<Reading<Route | null>> =>
  mapReading(await readPd(reader, `/region/id/${regionId}`, regionSchema.nullable()), (region) =>
    region ? (toRoute(region)[0] ?? null) : null,
  );

function toRoute({ id: regionId, epoch, peers, leader }: z.infer<typeof regionSchema>, index = 0): Route[] {
  const voters = (peers ?? [])
    .filter(({ role_name, is_witness }) => role_name !== 'Learner' && !is_witness)
    .map((peer) => ({ id: peer.id, storeId: peer.store_id }));
  // A PD that has just started knows no leaders, and never learns one if the region has none.
  const first = voters.find(({ storeId }) => storeId === leader?.store_id) ?? voters[index % voters.length];
  if (!first || !epoch) return [];
  return [{ regionId, epoch: { confVer: epoch.conf_ver, version: epoch.version }, voters, leader: first }];
}
