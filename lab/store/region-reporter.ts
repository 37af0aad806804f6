import type { Clock } from './clock.js';
import type { PeerMeta, RegionMeta } from './layout.js';
import type { PeerHealth } from './peer-health.js';

/** A leader's report to PD about its region. */
export interface RegionReport extends PeerHealth {
  readonly meta: RegionMeta;
  readonly leaderPeer: PeerMeta;
  readonly term: number;
  readonly approximateBytes: number;
  readonly approximateKeys: number;
}

export interface RegionReporterOptions {
  /** Returns reports for the regions that this store leads and is ready to serve. */
  readonly ledRegions: () => readonly RegionReport[];
  /** Interval at which unchanged regions are reported. */
  readonly intervalMs: number;
  readonly send: (report: RegionReport) => void;
  readonly clock: Clock;
}

/**
 * Decides when to send region heartbeats. They are sent at a regular interval, and also shortly after any change that
 * matters to PD.
 */
export interface RegionReporter {
  /** Signals that a region may have changed. The regions are checked after a short debounce delay. */
  notifyChange(): void;
  /** Signals an urgent change, such as a new region member, which is reported to PD without the debounce delay. */
  notifyUrgentChange(): void;
  /** Reports every region again. Call this when a new stream to PD is opened. */
  resendAll(): void;
  stop(): void;
}

/**
 * Debounce delay. It merges closely spaced changes, such as a new leader and its followers' first responses, into one
 * heartbeat.
 */
const DEBOUNCE_MS = 100;
/** How many times per heartbeat interval to check whether any region's heartbeat is due. */
const CHECKS_PER_INTERVAL = 24;

interface SentHeartbeat {
  readonly fingerprint: string;
  readonly at: number;
}

/** Starts checking for due heartbeats immediately. */
export function startRegionReporter(options: RegionReporterOptions): RegionReporter {
  const { clock, intervalMs } = options;
  let sent = new Map<number, SentHeartbeat>();
  let settling: NodeJS.Timeout | undefined;

  function reportChanges(): void {
    clearTimeout(settling);
    settling = undefined;
    const now = clock.monotonicMs();
    const led = options.ledRegions();
    const still = new Map<number, SentHeartbeat>();
    for (const report of led) {
      const last = sent.get(report.meta.id);
      const fingerprint = getReportFingerprint(report);
      const due = last === undefined || last.fingerprint !== fingerprint || now - last.at >= intervalMs;
      if (due) options.send(report);
      still.set(report.meta.id, due ? { fingerprint, at: now } : last);
    }
    sent = still;
  }

  const timer = setInterval(reportChanges, intervalMs / CHECKS_PER_INTERVAL);
  return {
    notifyChange() {
      settling ??= setTimeout(reportChanges, DEBOUNCE_MS);
    },
    notifyUrgentChange: reportChanges,
    resendAll() {
      sent = new Map();
      reportChanges();
    },
    stop() {
      clearInterval(timer);
      clearTimeout(settling);
    },
  };
}

/**
 * Summarises the fields of a region report whose changes must be sent to PD promptly. Sizes and durations are excluded.
 */
function getReportFingerprint({ meta, term, leaderPeer, pending, down }: RegionReport): string {
  const peers = [pending.map(({ id }) => id), down.map(({ peer }) => peer.id)];
  return JSON.stringify([meta.confVer, meta.version, term, leaderPeer.id, ...peers]);
}
