import { buildMetadataOnlyReport, type Region, type RegionReport } from './model.js';
import { RegionDisk } from './region-disk.js';
import { RegionSync, type RegionSyncOptions } from './region-sync.js';
import { RegionCache, type RegionHeartbeatResult } from './regions.js';

export interface RegionRepositoryOptions extends Omit<RegionSyncOptions, 'listAllReports'> {
  /** The member's data directory. */
  readonly dir: string;
}

/**
 * One member's region data. It is cached in memory, persisted to disk, and replicated to the followers while this
 * member is the leader.
 */
export class RegionRepository {
  readonly cache = new RegionCache();
  readonly #disk: RegionDisk;
  readonly #sync: RegionSync;

  constructor({ dir, others, send }: RegionRepositoryOptions) {
    this.#disk = new RegionDisk({ dir, regions: () => this.cache.all().map(({ region }) => region) });
    this.#sync = new RegionSync({ others, send, listAllReports: () => this.cache.all() });
  }

  /** Loads the regions that the member persisted before it last stopped. */
  async load(): Promise<void> {
    this.cache.load(await this.#disk.load());
  }

  /** Handles a region heartbeat that a store sent to this leader. */
  handleHeartbeat(report: RegionReport): RegionHeartbeatResult {
    const acceptance = this.cache.accept(report);
    if (!acceptance.accepted) return acceptance;
    if (acceptance.moved) this.#disk.scheduleSave();
    this.#sync.enqueue(report);
    return acceptance;
  }

  /** Applies reports that the leader replicated to this follower. */
  applySyncedReports(reports: readonly RegionReport[]): void {
    const moved = reports.map((report) => this.cache.accept(report)).some((each) => each.accepted && each.moved);
    if (moved) this.#disk.scheduleSave();
  }

  /** Adds the first region of a new cluster, which no store has reported yet. */
  bootstrap(region: Region): void {
    this.cache.load([region]);
    this.#sync.enqueue(buildMetadataOnlyReport(region));
    this.#disk.scheduleSave();
  }

  /** Sends all regions to a follower whose cache may be empty. */
  sendFullSync(to: string): void {
    this.#sync.sendFullSync(to);
  }

  /** Discards the reports that have not yet been sent to followers. */
  stopSync(): void {
    this.#sync.stop();
  }

  /** Flushes pending writes to disk. */
  async close(): Promise<void> {
    this.stopSync();
    await this.#disk.close();
  }
}
