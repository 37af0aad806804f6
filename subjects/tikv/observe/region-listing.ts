import { instant } from '../../../src/domain/ids.js';
import { gap, getValueOrNull, mapReading, type Reading, unavailableGap } from '../../../src/domain/monitor/reading.js';
import { responsiveNow } from '../../../src/host/responsive-clock.js';
import { isVersionAtLeast } from '../state/versions.js';
import type { OtherRegions, Regions, Scheduling } from '../state.js';
import { getReadingOrigin, type PdReader, readPd } from './pd-readings.js';
import { hasTiFlashLabel, type PdRegions, type PdStoreEntry, type PdStores, regionsSchema } from './pd-schemas.js';

/** Number of regions per page. A full page is about half a megabyte. */
const PAGE_SIZE = 1_000;

/** Lists all regions in key order, one page at a time. `/regions` would return them all without a limit. */
async function listRegions({ reader, version, signal }: RegionListingQuery): Promise<Reading<PdRegions>> {
  const began = responsiveNow();
  const regions: PdRegions['regions'] = [];
  for (let from = ''; ; ) {
    const page = await readPd(reader, buildPagePath(from, version), regionsSchema, signal);
    if (!page.known) return page;
    const { regions: found } = page.value;
    regions.push(...found);
    const end = found.at(-1)?.end_key ?? '';
    // The last region has no end key.
    if (end === '' || found.length < PAGE_SIZE) return { ...page, value: { regions } };
    const seen = getReadingOrigin(page);
    if (end <= from) return gap('PD returned the same page of regions twice', seen);
    if (responsiveNow() - began > LIST_TIMEOUT_MS)
      return gap(`PD listed only the first ${regions.length} regions within ${LIST_TIMEOUT_MS} ms`, seen);
    from = end;
  }
}

/** PD returns keys in hex, but accepts hex keys only since v8.5. Earlier versions need the raw bytes. */
export const buildPagePath = (key: string, version: string | null, limit = PAGE_SIZE): string => {
  const text = isVersionAtLeast(version, 8, 5) ? `${key}&format=hex` : key.replaceAll(/../g, '%$&');
  return `/regions/key?key=${text}&limit=${limit}`;
};

/** The regions fetched from PD. `others` is set only if the list is partial, and says why the rest were skipped. */
export interface RegionListing {
  readonly list: PdRegions;
  /** Its `store` is an ID, not a name. */
  readonly others?: OtherRegions;
}

export interface RegionListingQuery {
  readonly reader: PdReader;
  readonly version: string | null;
  readonly stores: Reading<PdStores>;
  readonly regions: Regions;
  readonly scheduling: Scheduling;
  readonly signal?: AbortSignal;
}

/** If a cluster has at most this many regions, Medic fetches all of them, whatever the state of the stores. */
const MAX_REGIONS_ALWAYS_LISTED = 5_000;
/** Time limit for fetching all pages. A repair cannot start until Medic has listed the regions to check quorum. */
const LIST_TIMEOUT_MS = 3_000;
/**
 * Maximum number of regions in one response. PD does not paginate its lists of unhealthy regions or of a store's
 * regions. Transferring 10,000 regions (5 MB) takes 0.3 s, so at this limit a repair's safety check still takes under a
 * second.
 */
const MAX_REGIONS_PER_RESPONSE = 20_000;

/**
 * Fetches enough replica locations to decide whether a repair is safe. For a large cluster, it avoids fetching every
 * region:
 * - If every voting store is Up, only the regions with an unhealthy peer or a learner are fetched. PD's region and
 *   replica counts are used to verify that the rest are healthy.
 * - If one store is not Up, those counts are enough as long as nothing else is unhealthy. Otherwise that store's
 *   regions are fetched.
 * - If two or more stores are not Up, the placement is unknown and no store may be taken out of service.
 */
export async function observeRegionListing(listingQuery: RegionListingQuery): Promise<Reading<RegionListing>> {
  const { stores, regions } = listingQuery;
  const { total } = regions;
  if (!total.known) return total;
  if (!stores.known) return stores;
  if (total.value <= MAX_REGIONS_ALWAYS_LISTED)
    return mapReading(await listRegions(listingQuery), (list) => ({ list }));
  const down = stores.value.stores.filter(
    ({ store }) => !hasTiFlashLabel(store) && !['Up', 'Tombstone'].includes(store.state_name),
  );
  const [lost, ...further] = down;
  if (!lost) return fetchUnhealthyRegions(listingQuery, stores.value);
  if (further.length === 0)
    return explainsAllUnhealthyPeers(lost, listingQuery, stores.value)
      ? buildFullyReplicatedListing(listingQuery)
      : fetchStoreRegions(lost, listingQuery);
  const seen = getReadingOrigin(total);
  return unavailableGap(
    `${down.length} stores are not Up, and the cluster has too many regions to list (${total.value})`,
    seen,
  );
}

/**
 * Checks whether all replicas are present and up to date, apart from those on the one store that is not Up. If so, no
 * regions need to be fetched. The check can pass only during the first ten minutes of the store's outage, because PD
 * then starts to count that store's replicas as down.
 */
function explainsAllUnhealthyPeers(
  { store: lost }: PdStoreEntry,
  { regions }: RegionListingQuery,
  { stores }: PdStores,
): boolean {
  const isNone = (count: Reading<number>) => getValueOrNull(count) === 0;
  const isCurrent = stores.every(({ store, status }) => store.id === lost.id || status.pending_peer_count === 0);
  return isCurrent && isNone(regions.downPeer) && isNone(regions.missingPeer);
}

function buildFullyReplicatedListing(
  { regions: { total }, scheduling }: RegionListingQuery,
  list: readonly PdRegions['regions'][number][] = [],
): Reading<RegionListing> {
  const voters = scheduling.copies && getValueOrNull(scheduling.copies)?.fewestVoters;
  const why = `there are too many regions to list (${getValueOrNull(total)}), and their replica count is unknown`;
  if (!voters) return gap(why, getReadingOrigin(total));
  return mapReading(total, (all) => ({
    list: { regions: [...list] },
    others: { kind: 'at-full-strength', count: all - list.length, voters },
  }));
}

const REGION_CHECKS = { pendingPeer: 'pending-peer', downPeer: 'down-peer', missingPeer: 'miss-peer' } as const;

/** Lists the regions with an unhealthy peer and reports all others as fully replicated. */
async function fetchUnhealthyRegions(
  listingQuery: RegionListingQuery,
  { stores }: PdStores,
): Promise<Reading<RegionListing>> {
  const { reader, regions, signal } = listingQuery;
  const { total } = regions;
  const amiss = new Map<string, PdRegions['regions'][number]>();
  for (const kind of ['pendingPeer', 'downPeer', 'missingPeer'] as const) {
    const found = regions[kind];
    if (!found.known) return found;
    if (found.value === 0) continue;
    // Estimate the length of PD's list. The pending-peer list can be longer than the count in `found`, because it also
    // includes replicas that are being moved.
    const pending = stores.reduce((sum, { status }) => sum + status.pending_peer_count, 0);
    const length = Math.max(found.value, kind === 'pendingPeer' ? pending : 0);
    if (length > MAX_REGIONS_PER_RESPONSE)
      return unavailableGap(
        `${length} of ${getValueOrNull(total)} regions have an unhealthy peer: too many to list`,
        getReadingOrigin(total),
      );
    const list = await readPd(reader, `/regions/check/${REGION_CHECKS[kind]}`, regionsSchema, signal);
    if (!list.known) return list;
    for (const region of list.value.regions) amiss.set(region.id, region);
  }
  const changing = await fetchRegionsWithLearners(listingQuery, stores);
  if (!changing.known) return changing;
  for (const region of changing.value.regions) amiss.set(region.id, region);
  return buildFullyReplicatedListing(listingQuery, [...amiss.values()]);
}

/**
 * PD counts a learner as a replica, so it does not report a region that lacks a voter until its learner is promoted.
 * TiFlash's replicas are learners too. If they make the list too long, the stores' totals must show that no voter is missing.
 */
async function fetchRegionsWithLearners(
  { reader, regions: { total }, scheduling: { copies }, signal }: RegionListingQuery,
  stores: readonly PdStoreEntry[],
): Promise<Reading<PdRegions>> {
  const none = mapReading(total, () => ({ regions: [] }));
  if (!stores.some(({ store, status }) => status.learner_count && !hasTiFlashLabel(store))) return none;
  const learners = stores.reduce((sum, { status }) => sum + (status.learner_count ?? 0), 0);
  if (learners <= MAX_REGIONS_PER_RESPONSE) return readPd(reader, '/regions/check/learner-peer', regionsSchema, signal);
  const voters = stores.reduce((sum, { status }) => sum + status.region_count, 0) - learners;
  const wanted = (getValueOrNull(total) ?? 0) * ((copies && getValueOrNull(copies)?.fewestVoters) ?? 0);
  const why = `the regions have ${voters} of ${wanted} voters, and too many learners to list`;
  return voters < wanted ? unavailableGap(why, getReadingOrigin(total)) : none;
}

/** Lists the regions of the one store that is not Up. Taking that store out of service affects no other regions. */
async function fetchStoreRegions(
  { store, status }: PdStoreEntry,
  { reader, signal }: RegionListingQuery,
): Promise<Reading<RegionListing>> {
  if (status.region_count > MAX_REGIONS_PER_RESPONSE) {
    const why = `store ${store.id} is ${store.state_name} and has ${status.region_count} regions: too many to list`;
    return unavailableGap(why, { at: instant(reader.clock()), source: 'pd' });
  }
  const list = await readPd(reader, `/regions/store/${store.id}`, regionsSchema, signal);
  return mapReading(list, (found) => ({ list: found, others: { kind: 'elsewhere', store: store.id } }));
}
