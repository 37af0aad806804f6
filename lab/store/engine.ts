import type { ClusterTimes } from '../../subjects/tikv/profiles.js';
import type { PeerProgress } from '../raft/member.js';
import { createEmptyRestored } from '../raft/restored.js';
import type { RaftStorage, StoredGroup } from '../raft/storage.js';
import type { Addresses } from './address-book.js';
import type { Clock } from './clock.js';
import { createInspector, type Inspector } from './inspector.js';
import type { Log } from './log.js';
import type { StoreMetrics } from './metrics.js';
import { createMultiRaft, type MultiRaft } from './multi-raft.js';
import { getPeerHealth } from './peer-health.js';
import { loadStoredPeers, type StoredPeer } from './peers-on-disk.js';
import { RegionPeer } from './region-peer.js';
import type { RegionReport } from './region-reporter.js';
import { getProbeTimings } from './timings.js';
import { createTransport } from './transport.js';

export interface EngineOptions {
  readonly storeId: number;
  /** Persisted Raft groups, keyed by region ID as a string. */
  readonly groups: ReadonlyMap<string, StoredGroup>;
  readonly storage: Pick<RaftStorage, 'save'>;
  readonly addresses: Addresses;
  readonly times: ClusterTimes;
  /** Minimum region size reported to PD, in bytes. */
  readonly leastRegionBytes: number;
  readonly clock: Clock;
  readonly random: () => number;
  readonly log: Log;
  readonly metrics: StoreMetrics;
  /** Called when a region led by this store may have changes to report to PD. */
  readonly onChange: () => void;
  /** Called when the membership of a region led by this store changes, so that PD can be notified promptly. */
  readonly onMembershipChange: () => void;
  /** Called when a peer has not heard from a leader for a long time. */
  readonly onLeaderMissing: (region: RegionPeer) => void;
  readonly onFatal: (error: Error) => void;
}

/** The running regions of a store, including Raft, the connections to other stores and network probing. */
export interface Engine {
  readonly raft: MultiRaft;
  readonly inspector: Inspector;
  /** Returns reports for the regions that this store leads and is ready to serve. */
  reports(): RegionReport[];
  /** Returns the number of remote peers waiting for a snapshot from this store. */
  sendingSnapshots(): number;
  close(): void;
}

/** Starts every region from its persisted state. */
export function startEngine(options: EngineOptions): Engine {
  const { addresses, clock, log, metrics, storeId, times } = options;
  const { places, gone } = loadStoredPeers(options.groups);
  const peerAt = (peer: StoredPeer) => new RegionPeer({ ...options, ...peer, monotonicMs: clock.monotonicMs });
  const transport = createTransport({
    storeId,
    getStoreAddress: addresses.get,
    onStaleAddress: (other) => void addresses.refresh(other),
    onUnreachable: (other) => raft.reportUnreachable(other),
    onDown: (other) => inspector.onDown(other),
    onPong: (other, seq) => inspector.onPong(other, seq),
    retryMs: times.storeHeartbeatMs / 10,
    log,
    metrics,
  });
  const raft = createMultiRaft({
    ...options,
    peers: places.map(peerAt),
    gone,
    createPeer: (storedPeer) => peerAt({ ...storedPeer, restored: createEmptyRestored() }),
    disk: options.storage,
    send: transport.send,
    flush: transport.flush,
    isReachable: (other) => transport.state(other) === 'up',
    monotonicMs: clock.monotonicMs,
    onTick: () => inspector.runRound(),
  });
  const inspector = createInspector({
    storeId,
    listOtherStores: () => addresses.storeIds.filter((other) => other !== storeId),
    ping: transport.ping,
    linkState: transport.state,
    times: getProbeTimings(times),
    monotonicMs: clock.monotonicMs,
    metrics,
  });
  return {
    raft,
    inspector,
    reports: () =>
      raft.regions.filter(({ isServing }) => isServing).map((region) => buildRegionReport(region, options)),
    sendingSnapshots: () => raft.regions.flatMap(({ node }) => [...node.progress().values()]).filter(isSnapshot).length,
    close() {
      raft.stop();
      transport.close();
    },
  };
}

function isSnapshot({ state }: PeerProgress): boolean {
  return state === 'snapshot';
}

function buildRegionReport(
  { contacts, meta, node, peerId, self, state }: RegionPeer,
  { times, leastRegionBytes }: EngineOptions,
): RegionReport {
  const health = getPeerHealth({
    region: meta,
    selfPeerId: peerId,
    progress: node.progress(),
    truncatedIndex: node.truncatedIndex,
    silentMs: contacts.silentMs,
    peerDownMs: times.peerDownMs,
  });
  return {
    ...health,
    meta,
    leaderPeer: self,
    term: node.term,
    approximateBytes: Math.max(state.approximateBytes, leastRegionBytes),
    approximateKeys: state.keys,
  };
}
