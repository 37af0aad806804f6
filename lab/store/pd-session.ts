import type { Clock } from './clock.js';
import type { PeerMeta, RegionMeta } from './layout.js';
import type { Log } from './log.js';
import type { StoreMetrics } from './metrics.js';
import { type PdCommand, parsePdCommand } from './pd-commands.js';
import { type PdLink, PdRefused } from './pd-link.js';
import type {
  PeerMessage,
  RegionHeartbeatRequest,
  RegionHeartbeatResponse,
  RegionMessage,
  StoreStatsMessage,
} from './pd-messages.js';
import type { RegionHeartbeatStream } from './pd-stub.js';
import { type RegionReport, startRegionReporter } from './region-reporter.js';

export interface PdSessionOptions {
  readonly link: PdLink;
  readonly storeHeartbeatMs: number;
  readonly regionHeartbeatMs: number;
  /**
   * Delay before the first store heartbeat. As in TiKV, it is zero for a new store and one interval after a restart.
   */
  readonly firstHeartbeatMs: number;
  readonly stats: () => StoreStatsMessage;
  readonly ledRegions: () => readonly RegionReport[];
  /** Called when PD sends a command for a region that it believes this store leads. */
  readonly onCommand: (order: PdCommand) => void;
  /** Called when PD requests a split, which lab regions do not support. */
  readonly onSplitRequest: () => void;
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: StoreMetrics;
}

/** A store's ongoing heartbeats to PD after it has joined. */
export interface PdSession {
  /**
   * Handles a newly found PD leader. Replaces the region heartbeat stream, sends a store heartbeat, and then reports
   * every region that this store leads.
   */
  onLeader(): Promise<void>;
  /** Signals that a region led by this store may have changes to report. */
  notifyChange(): void;
  /** Signals a membership change in a region led by this store. PD needs the report to continue scheduling. */
  notifyUrgentChange(): void;
  /** Sends an extra store heartbeat immediately. Returns `false` if PD did not accept it. */
  sendHeartbeatNow(): Promise<boolean>;
  close(): void;
}

/** Starts sending store and region heartbeats to PD. */
export function startPdSession(options: PdSessionOptions): PdSession {
  const { link, log, metrics } = options;
  let stream: RegionHeartbeatStream | null = null;
  let introduced = false;
  let closed = false;
  let ticker: NodeJS.Timeout | undefined;
  const unsent = new Set<number>();
  const reporter = startRegionReporter({
    clock: options.clock,
    intervalMs: options.regionHeartbeatMs,
    ledRegions: options.ledRegions,
    send: sendRegion,
  });

  async function storeHeartbeat(): Promise<boolean> {
    if (closed) return false;
    const reply = await link.call('StoreHeartbeat', { stats: options.stats() }).catch((error: Error) => {
      const isTombstone = error instanceof PdRefused && error.type === 'STORE_TOMBSTONE';
      log.warn('pd.rs', 'store heartbeat failed', { err: isTombstone ? 'StoreTombstone' : error.message });
      // This store must stop all heartbeats once it is removed from the cluster (a tombstone). PD rejects only its
      // store heartbeats, and would keep accepting its region heartbeats. The process keeps running, as a real TiKV
      // does.
      if (isTombstone) close();
      return null;
    });
    return reply !== null;
  }

  function introduce(): void {
    introduced = true;
    void storeHeartbeat();
    ticker = setInterval(() => void storeHeartbeat(), options.storeHeartbeatMs);
  }

  function sendRegion(report: RegionReport): void {
    if (stream === null || closed) {
      unsent.add(report.meta.id);
    } else {
      stream.write(buildRegionHeartbeat(report, link.clusterId, options));
      metrics.pdHeartbeatMessages.inc({ type: 'send' });
    }
    metrics.pdPendingHeartbeats.set(unsent.size);
  }

  function openStream(): void {
    stream?.cancel();
    const fresh = link.openStream();
    stream = fresh;
    if (fresh === null) return;
    const ended = (why: string) => {
      if (stream !== fresh || closed) return;
      stream = null;
      link.reportLeaderLost(why);
    };
    fresh.on('data', (message: RegionHeartbeatResponse) => {
      receive(message);
      // NOT_BOOTSTRAPPED means that the PD member has lost leadership and will read nothing more from this stream.
      if (message.header?.error?.type === 'NOT_BOOTSTRAPPED') ended(message.header.error.message);
    });
    // Even a stream that ends without an error means the PD leader is lost: a PD follower ends it with status OK.
    fresh.on('error', (error: Error) => ended(error.message));
    fresh.on('end', () => ended('the stream of region heartbeats ended'));
  }

  function receive(message: RegionHeartbeatResponse): void {
    const error = message.header?.error;
    if (error) return void log.warn('pd.rs', 'region heartbeat refused', { err: error.message });
    if (message.split_region) options.onSplitRequest();
    const order = parsePdCommand(message);
    metrics.pdHeartbeatMessages.inc({ type: order?.kind ?? 'noop' });
    if (order !== null) options.onCommand(order);
  }

  function close(): void {
    closed = true;
    clearInterval(ticker);
    clearTimeout(first);
    reporter.stop();
    stream?.cancel();
  }

  const first = setTimeout(introduce, options.firstHeartbeatMs);
  return {
    async onLeader() {
      if (closed) return;
      openStream();
      if (introduced) await storeHeartbeat();
      unsent.clear();
      reporter.resendAll();
    },
    notifyChange: () => reporter.notifyChange(),
    notifyUrgentChange: () => reporter.notifyUrgentChange(),
    sendHeartbeatNow: storeHeartbeat,
    close,
  };
}

function buildRegionHeartbeat(
  report: RegionReport,
  clusterId: string,
  options: PdSessionOptions,
): RegionHeartbeatRequest {
  const now = Math.floor(options.clock.now().getTime() / 1000);
  return {
    header: { cluster_id: clusterId },
    region: toRegionMessage(report.meta),
    leader: toPeerMessage(report.leaderPeer),
    pending_peers: report.pending.map(toPeerMessage),
    down_peers: report.down.map(({ peer, downSeconds }) => ({ peer: toPeerMessage(peer), down_seconds: downSeconds })),
    approximate_size: report.approximateBytes,
    approximate_keys: report.approximateKeys,
    interval: { start_timestamp: now - Math.floor(options.regionHeartbeatMs / 1000), end_timestamp: now },
    term: report.term,
  };
}

function toRegionMessage(meta: RegionMeta): RegionMessage {
  return {
    id: meta.id,
    start_key: Buffer.from(meta.startKey),
    end_key: Buffer.from(meta.endKey),
    region_epoch: { conf_ver: meta.confVer, version: meta.version },
    peers: meta.peers.map(toPeerMessage),
  };
}

function toPeerMessage({ id, storeId, role }: PeerMeta): PeerMessage {
  return { id, store_id: storeId, role };
}
