import type { RegionReport } from './model.js';
import type { PeerBody } from './peer-messages.js';

/** Time for which region reports are batched before they are sent to followers. A follower may lag by this much. */
const BATCH_MS = 100;
const REPORTS_PER_MESSAGE = 200;

export interface RegionSyncOptions {
  readonly others: readonly string[];
  readonly send: (to: string, body: PeerBody) => void;
  /** Returns all region reports, for filling a follower's empty cache. */
  readonly listAllReports: () => readonly RegionReport[];
}

/**
 * Copies region reports to the followers' caches without using Raft (PD: `syncer`), so that a new leader knows the
 * regions immediately. Lost messages are harmless, because a region is resent on its next heartbeat and a new
 * connection triggers a full sync.
 */
export class RegionSync {
  readonly #options: RegionSyncOptions;
  readonly #changed = new Map<number, RegionReport>();
  #timer: NodeJS.Timeout | undefined;

  constructor(options: RegionSyncOptions) {
    this.#options = options;
  }

  /** Queues a region report that the leader accepted, to be sent to the followers. */
  enqueue(report: RegionReport): void {
    this.#changed.set(report.region.id, report);
    this.#timer ??= setTimeout(() => this.#flush(), BATCH_MS);
  }

  /** Sends all regions to a follower. Call this when a follower connects or this member becomes the leader. */
  sendFullSync(to: string): void {
    this.#send(to, this.#options.listAllReports());
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#changed.clear();
  }

  #flush(): void {
    this.#timer = undefined;
    const reports = [...this.#changed.values()];
    this.#changed.clear();
    for (const name of this.#options.others) this.#send(name, reports);
  }

  #send(to: string, reports: readonly RegionReport[]): void {
    for (let at = 0; at < reports.length; at += REPORTS_PER_MESSAGE) {
      this.#options.send(to, { kind: 'regions', reports: reports.slice(at, at + REPORTS_PER_MESSAGE) });
    }
  }
}
