import { buildMetadataOnlyReport, type Region, type RegionReport } from './model.js';

/** Result of applying a region heartbeat. `stale` contains PD's error message. */
export type RegionHeartbeatResult =
  | { readonly accepted: true; readonly moved: boolean }
  | { readonly accepted: false; readonly stale: string };

/**
 * PD's cache of regions. It trusts reports from region leaders and checks only their epoch and term. If a leader stops
 * reporting, the region keeps its last known leader, down peers and pending peers indefinitely.
 */
export class RegionCache {
  readonly #reports = new Map<number, RegionReport>();
  #inKeyOrder: readonly RegionReport[] | null = null;

  get size(): number {
    return this.#reports.size;
  }

  /**
   * Applies a heartbeat unless the cached data is newer (PD: `PreCheckPutRegion`). A report with an equal epoch
   * replaces the cached one. Regions that overlap the new range are dropped until their leaders report again.
   *
   * In the result, `moved` is true if the range, peers or leader changed, which makes the change worth persisting.
   */
  accept(report: RegionReport): RegionHeartbeatResult {
    const origin = this.#reports.get(report.region.id);
    const overlapped = this.#overlapped(report.region);
    const newer = [origin, ...overlapped].find((known) => known !== undefined && isNewer(known, report));
    if (newer !== undefined) return { accepted: false, stale: formatStaleError(report.region, newer.region) };
    for (const { region } of overlapped) this.#reports.delete(region.id);
    const size = report.approximateSize === 0 ? (origin?.approximateSize ?? 0) : report.approximateSize;
    this.#put({ ...report, approximateSize: size });
    return { accepted: true, moved: origin === undefined || overlapped.length > 0 || hasMoved(origin, report) };
  }

  /** Adds regions loaded from disk, with no leader and no staleness checks. */
  load(regions: readonly Region[]): void {
    for (const region of regions) this.#put(buildMetadataOnlyReport(region));
  }

  /** Drops a region until its leader reports again. */
  remove(id: number): void {
    this.#reports.delete(id);
    this.#inKeyOrder = null;
  }

  get(id: number): RegionReport | undefined {
    return this.#reports.get(id);
  }

  /** Returns the region that contains `key` (upper-case hex). */
  findByKey(key: string): RegionReport | undefined {
    return this.all().find(({ region }) => region.startKey <= key && (region.endKey === '' || key < region.endKey));
  }

  /** Returns all regions in key order. */
  all(): readonly RegionReport[] {
    this.#inKeyOrder ??= [...this.#reports.values()].sort((a, b) => (a.region.startKey < b.region.startKey ? -1 : 1));
    return this.#inKeyOrder;
  }

  /**
   * Returns the regions that overlap `[startKey, endKey)`, in key order. A `limit` of 0 or less returns all of them.
   */
  scan(range: { readonly startKey: string; readonly endKey: string; readonly limit: number }): RegionReport[] {
    const found = this.all().filter(({ region }) => overlaps(region, range));
    return range.limit > 0 ? found.slice(0, range.limit) : found;
  }

  /** Returns the regions with a peer on `storeId`. */
  listByStore(storeId: number): RegionReport[] {
    return this.all().filter(({ region }) => region.peers.some((peer) => peer.storeId === storeId));
  }

  #put(report: RegionReport): void {
    this.#reports.set(report.region.id, report);
    this.#inKeyOrder = null;
  }

  #overlapped(region: Region): RegionReport[] {
    return this.all().filter((known) => known.region.id !== region.id && overlaps(known.region, region));
  }
}

/**
 * Returns the key ranges that no known region covers, as pairs of keys. Returns an empty list if there are no regions.
 */
export function findRangeHoles(regions: RegionCache): [string, string][] {
  const holes: [string, string][] = [];
  let covered = '';
  const all = regions.all();
  for (const { region } of all) {
    if (region.startKey > covered) holes.push([covered, region.startKey]);
    covered = region.endKey;
  }
  if (all.length > 0 && covered !== '') holes.push([covered, '']);
  return holes;
}

/**
 * Returns the fraction of regions that have sent a heartbeat since being loaded from disk. The fraction is computed for
 * the whole cluster and for each store, and the lowest is returned.
 */
export function getReportedRatio(regions: RegionCache): number {
  const all = regions.all();
  const stores = new Set(all.flatMap(({ region }) => region.peers.map(({ storeId }) => storeId)));
  const shares = [getRatioWithLeader(all), ...[...stores].map((id) => getRatioWithLeader(regions.listByStore(id)))];
  return Math.min(...shares);
}

function getRatioWithLeader(reports: readonly RegionReport[]): number {
  return reports.length === 0 ? 0 : reports.filter(({ leader }) => leader !== null).length / reports.length;
}

function overlaps(a: Pick<Region, 'startKey' | 'endKey'>, b: Pick<Region, 'startKey' | 'endKey'>): boolean {
  return (a.endKey === '' || b.startKey < a.endKey) && (b.endKey === '' || a.startKey < b.endKey);
}

function isNewer(known: RegionReport, report: RegionReport): boolean {
  const [then, now] = [known.region.epoch, report.region.epoch];
  if (then.version > now.version) return true;
  if (known.region.id !== report.region.id) return false;
  return then.confVer > now.confVer || (report.term > 0 && report.term < known.term);
}

function hasMoved(origin: RegionReport, report: RegionReport): boolean {
  const getPlacementKey = ({ region, leader }: RegionReport) => JSON.stringify([region, leader?.id ?? null]);
  return getPlacementKey(origin) !== getPlacementKey(report);
}

function formatStaleError(region: Region, origin: Region): string {
  return `region is stale: region ${formatGoRegion(region)} origin ${formatGoRegion(origin)}`;
}

function formatGoRegion({ id, startKey, endKey, epoch, peers }: Region): string {
  const key = (name: string, hex: string) => (hex === '' ? '' : `${name}:"${hex}" `);
  const peerText = peers.map((peer) => `peers:<id:${peer.id} store_id:${peer.storeId} > `).join('');
  const epochText = `region_epoch:<conf_ver:${epoch.confVer} version:${epoch.version} > `;
  return `id:${id} ${key('start_key', startKey)}${key('end_key', endKey)}${epochText}${peerText}`;
}
