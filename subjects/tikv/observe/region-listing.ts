import { instant } from '../../../src/domain/ids.js';
import { gap, getValueOrNull, mapReading, type Reading, unavailableGap } from '../../../src/domain/monitor/reading.js';
import { responsiveNow } from '../../../src/host/responsive-clock.js';
import { isVersionAtLeast } from '../state/version.js';
import type { Regions, Scheduling } from '../state.js';
import { type PdReader, readPd } from './pd-readings.js';
import { type PdRegions, type PdStoreEntry, type PdStores, regionsSchema } from './pd-schemas.js';

/** Number of regions per page. A full page is about half a megabyte. */
const PAGE_SIZE = 1_000;

interface PagesOptions {
  readonly reader: PdReader;
  /** Version of the PD leader, or `null` if it reported none. */
  readonly version: string | null;
  /** Time limit for fetching all pages. A repair cannot start until Medic has listed the regions to check quorum. */
  readonly withinMs: number;
  readonly signal?: AbortSignal;
}

/** Lists all regions in key order, one page at a time. `/regions` would return them all without a limit. */
async function listRegions({ reader, version, withinMs, signal }: PagesOptions): Promise<Reading<PdRegions>> {
  const began = responsiveNow();
  const regions: PdRegions['regions'] = [];
  for (let from = ''; ; ) {
    const page = await readPd(reader, { path: buildPagePath(from, version), schema: regionsSchema, signal });
    if (!page.known) return page;
    const { regions: found } = page.value;
    regions.push(...found);
    const end = found.at(-1)?.end_key ?? '';
    // The last region has no end key.
    if (end === '' || found.length < PAGE_SIZE) return { ...page, value: { regions } };
    const seen = { at: page.observedAt, source: page.source };
    if (end <= from) return gap('PD returned the same page of regions twice', seen);
    if (responsiveNow() - began > withinMs)
      return gap(`PD listed only the first ${regions.length} regions within ${withinMs} ms`, seen);
    from = end;
  }
}

/**
 * Builds the path for the page of regions that starts at `key`. PD returns keys in hex, but accepts hex keys in
 * requests only since v8.5. Earlier versions need the raw bytes.
 */
const buildPagePath = (key: string, version: string | null): string => {
  const text = isVersionAtLeast(version, 8, 5) ? `${key}&format=hex` : key.replaceAll(/../g, '%$&');
  return `/pd/api/v1/regions/key?key=${text}&limit=${PAGE_SIZE}`;
};

/** The regions fetched from PD. `others` is set only if the list is partial, and says why the rest were skipped. */
export interface RegionListing {
  readonly list: PdRegions;
  readonly others?:
    | { readonly kind: 'at-full-strength'; readonly count: number; readonly voters: number }
    /** None of the regions left out of the listing has a replica on the store whose ID is `store`. */
    | { readonly kind: 'elsewhere'; readonly store: string };
}

export interface RegionListingQuery {
  readonly reader: PdReader;
  /** Version of the PD leader, or `null` if it reported none. */
  readonly version: string | null;
  readonly stores: Reading<PdStores>;
  readonly regions: Regions;
  readonly scheduling: Scheduling;
  readonly signal?: AbortSignal;
}

/** If a cluster has at most this many regions, Medic fetches all of them, whatever the state of the stores. */
const MAX_REGIONS_ALWAYS_LISTED = 5_000;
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
 * - If every voting store is Up, only the regions with an unhealthy peer are fetched. PD's region and replica counts
 *   are used to verify that the rest are healthy.
 * - If one store is not Up, those counts are enough as long as nothing else is unhealthy. Otherwise that store's
 *   regions are fetched.
 * - If two or more stores are not Up, the placement is unknown and no store may be taken out of service.
 */
export async function observeRegionListing(listingQuery: RegionListingQuery): Promise<Reading<RegionListing>> {
  const { reader, version, stores, regions, signal } = listingQuery;
  const { total } = regions;
  if (!total.known) return total;
  if (!stores.known) return stores;
  if (total.value <= MAX_REGIONS_ALWAYS_LISTED) {
    const all = await listRegions({ reader, version, withinMs: LIST_TIMEOUT_MS, signal });
    return mapReading(all, (list) => ({ list }));
  }
  const down = stores.value.stores.filter(
    ({ store }) => isVotingStore(store) && !['Up', 'Tombstone'].includes(store.state_name),
  );
  const [lost, ...further] = down;
  if (!lost) return fetchUnhealthyRegions(listingQuery, stores.value);
  if (further.length === 0)
    return explainsAllUnhealthyPeers(lost, listingQuery, stores.value)
      ? buildFullyReplicatedListing(listingQuery)
      : fetchStoreRegions(lost, listingQuery);
  const seen = { at: total.observedAt, source: total.source };
  return unavailableGap(
    `${down.length} stores are not Up, and the cluster has too many regions to list (${total.value})`,
    seen,
  );
}

const isVotingStore = ({ labels }: PdStoreEntry['store']): boolean =>
  !(labels ?? []).some(({ key, value }) => key === 'engine' && value.startsWith('tiflash'));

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

/** Reports every region that is not in `list` as fully replicated. */
function buildFullyReplicatedListing(
  { regions: { total }, scheduling }: RegionListingQuery,
  list: readonly PdRegions['regions'][number][] = [],
): Reading<RegionListing> {
  const voters = scheduling.copies && getValueOrNull(scheduling.copies)?.fewestVoters;
  const why = `there are too many regions to list (${getValueOrNull(total)}), and their replica count is unknown`;
  if (!voters) return gap(why, { at: total.observedAt, source: total.source });
  return mapReading(total, (all) => ({
    list: { regions: [...list] },
    others: { kind: 'at-full-strength', count: all - list.length, voters },
  }));
}

/** Maps each count of unhealthy regions to the PD check that lists them. */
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
      return unavailableGap(`${length} of ${getValueOrNull(total)} regions have an unhealthy peer: too many to list`, {
        at: total.observedAt,
        source: total.source,
      });
    const list = await readPd(reader, {
      path: `/pd/api/v1/regions/check/${REGION_CHECKS[kind]}`,
      schema: regionsSchema,
      signal,
    });
    if (!list.known) return list;
    for (const region of list.value.regions) amiss.set(region.id, region);
  }
  return buildFullyReplicatedListing(listingQuery, [...amiss.values()]);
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
  const list = await readPd(reader, { path: `/pd/api/v1/regions/store/${store.id}`, schema: regionsSchema, signal });
  return mapReading(list, (found) => ({ list: found, others: { kind: 'elsewhere', store: store.id } }));
}
