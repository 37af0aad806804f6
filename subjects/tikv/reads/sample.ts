import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import type { PdReader } from '../observe/pd-readings.js';
import type { RegionRead } from './read-region.js';
import type { Route } from './request.js';
import { fetchRoute, fetchRoutePage, fetchStoreRoutes } from './routes.js';

export const REGIONS_PER_STORE = 3;
/** A page is long enough that it almost always has a leader on every store. A page of 1,000 is about 0.5 MB. */
const PAGE = { everyMs: 60_000, perStore: 20, min: 100, max: 1_000 };
/** The least time between any two refreshes, which bounds the load on PD while reads fail. */
const REFRESH_MS = 15_000;
/** PD does not paginate a store's regions. */
const MAX_STORE_REGIONS = 5_000;

export interface SampledRegion {
  route: Route;
  /** Omitted until the first read on this route. */
  last?: RegionRead;
  readAtMs: number;
  /** When the stores first failed a read since they last served one. */
  failingSinceMs?: number;
  /** When PD last gave the route. */
  listedAtMs: number;
}

export interface SampleSource {
  readonly reader: PdReader;
  readonly version: string | null;
  /** PD's counts for each TiKV store. */
  readonly stores: readonly { readonly id: string; readonly leaders: number; readonly regions: number }[];
}

/** The regions that Medic reads from: a few that each store leads. */
export interface RegionSample {
  regions(): readonly SampledRegion[];
  /** Says why there are no regions. */
  whyEmpty(): string;
  /** Asks PD for routes, if that is due. */
  refresh(source: SampleSource): Promise<void>;
}

/**
 * Creates a sample that moves through the key space by one page a minute. A region that fails stays in it until it is
 * served or PD no longer has it, so an outage cannot end by a change of the sample. The routes outlast an outage of PD,
 * as a client's do.
 */
export function createRegionSample(clock: () => number): RegionSample {
  let regions: readonly SampledRegion[] = [];
  let whyEmpty = 'PD has not listed any regions yet';
  let [refreshedAtMs, pagedAtMs] = [Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY];
  let key = '';
  let turn = 0;

  async function turnPage({ reader, version, stores }: SampleSource): Promise<void> {
    const limit = Math.min(PAGE.max, Math.max(PAGE.min, PAGE.perStore * stores.length));
    const page = await fetchRoutePage(reader, { key, limit, version });
    if (!page.known) {
      whyEmpty = `PD's regions cannot be listed: ${page.reason}`;
      return;
    }
    const isWhole = key === '' && page.value.nextKey === '';
    [pagedAtMs, key, turn] = [clock(), page.value.nextKey, turn + 1];
    regions = pickRegions(regions, page.value.routes, { turn, atMs: clock() });
    const sampled = new Set(regions.map(({ route }) => route.leader.storeId));
    // Placement rules can keep a store's leaders in a part of the key space that the pages reach only after hours.
    const missed = stores.filter((one) => one.leaders > 0 && one.regions <= MAX_STORE_REGIONS && !sampled.has(one.id));
    const store = missed[turn % missed.length];
    if (!store || isWhole) return;
    const routes = getValueOrNull(await fetchStoreRoutes(reader, store.id)) ?? [];
    const led = routes.filter(({ leader }) => leader.storeId === store.id);
    regions = pickRegions(regions, led, { turn, atMs: clock() });
  }

  async function lookUp(region: SampledRegion, { reader }: SampleSource): Promise<void> {
    const route = await fetchRoute(reader, region.route.regionId);
    if (!route.known) return;
    if (route.value) applyRoute(region, route.value, clock());
    else regions = regions.filter((one) => one !== region);
  }

  return {
    regions: () => regions,
    whyEmpty: () => whyEmpty,
    async refresh(source) {
      if (clock() - refreshedAtMs < REFRESH_MS) return;
      const [failing] = regions.filter(isFailing).sort((a, b) => a.listedAtMs - b.listedAtMs);
      const work = clock() - pagedAtMs >= PAGE.everyMs ? turnPage(source) : failing && lookUp(failing, source);
      if (!work) return;
      refreshedAtMs = clock();
      await work;
    },
  };
}

const isFailing = ({ failingSinceMs }: SampledRegion): boolean => failingSinceMs !== undefined;

/** Failures on an outdated route say nothing about the region. */
function applyRoute(region: SampledRegion, route: Route, atMs: number): void {
  const { confVer, version } = region.route.epoch;
  const hasMoved = confVer !== route.epoch.confVer || version !== route.epoch.version;
  if (hasMoved && region.last?.kind === 'failed' && region.last.isRouteDoubted)
    [region.last, region.failingSinceMs] = [undefined, undefined];
  [region.route, region.listedAtMs] = [route, atMs];
}

/** Each store keeps its failing regions, and its other ones as far as `routes` has too few to replace them. */
function pickRegions(
  before: readonly SampledRegion[],
  routes: readonly Route[],
  { turn, atMs }: { readonly turn: number; readonly atMs: number },
): readonly SampledRegion[] {
  const known = new Map(before.map((region) => [region.route.regionId, region]));
  const listed = routes.map((route) => {
    const region = known.get(route.regionId) ?? { route, readAtMs: 0, listedAtMs: atMs };
    applyRoute(region, route, atMs);
    return region;
  });
  const rotated = [...groupByLeader(listed)].flatMap((led) => {
    const start = (turn * REGIONS_PER_STORE) % led.length;
    return [...led.slice(start), ...led.slice(0, start)];
  });
  const candidates = new Set([...before.filter(isFailing), ...rotated, ...before]);
  return [...groupByLeader([...candidates])].flatMap((led) => led.slice(0, REGIONS_PER_STORE));
}

function groupByLeader(regions: readonly SampledRegion[]): Iterable<SampledRegion[]> {
  const groups = new Map<string, SampledRegion[]>();
  for (const region of regions) {
    const group = groups.get(region.route.leader.storeId) ?? [];
    groups.set(region.route.leader.storeId, group);
    group.push(region);
  }
  return groups.values();
}
