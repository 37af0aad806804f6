import type { StoreArgs } from './args.js';

/**
 * Builds the response to `GET /config`, using TiKV's keys and only the settings that apply to this store. PD reads
 * `coprocessor.region-*` and `storage.engine` once a minute to learn the region size limits.
 */
export function buildConfigResponse(args: StoreArgs): object {
  const { cluster } = args.profile;
  return {
    'slow-log-threshold': '1s',
    log: { level: 'info', format: 'text', 'enable-timestamp': true },
    server: {
      addr: args.address,
      'advertise-addr': args.address,
      'status-addr': args.statusAddress,
      'advertise-status-addr': args.statusAddress,
      labels: { host: args.name },
    },
    storage: { 'data-dir': args.dataDir, engine: 'raft-kv', 'reserve-space': '0KiB' },
    pd: { endpoints: args.pd },
    raftstore: {
      'raft-base-tick-interval': formatDuration(cluster.raftTickMs),
      'raft-heartbeat-ticks': cluster.raftHeartbeatTicks,
      'raft-election-timeout-ticks': cluster.raftElectionTicks,
      'hibernate-regions': false,
      'pd-heartbeat-tick-interval': formatDuration(cluster.regionHeartbeatMs),
      'pd-store-heartbeat-tick-interval': formatDuration(cluster.storeHeartbeatMs),
      'max-peer-down-duration': formatDuration(cluster.peerDownMs),
    },
    coprocessor: {
      'region-max-size': '384MiB',
      'region-split-size': '256MiB',
      'region-max-keys': 3_840_000,
      'region-split-keys': 2_560_000,
    },
  };
}

/** Formats a duration as TiKV does, such as `10s` or `200ms`. */
function formatDuration(ms: number): string {
  if (ms % 60_000 === 0) return `${ms / 60_000}m`;
  return ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`;
}
