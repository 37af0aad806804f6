/**
 * PD's data model for stores and regions. IDs are plain numbers, because PD allocates them from 1 and they stay far
 * below 2^53.
 */

/** Administrative state of a store (`metapb.StoreState`). It does not indicate whether the store is alive. */
export type StoreState = 'Up' | 'Offline' | 'Tombstone';

/** Lifecycle stage of a store, from joining to removal (`metapb.NodeState`). */
export type NodeState = 'Preparing' | 'Serving' | 'Removing' | 'Removed';

export interface StoreLabel {
  readonly key: string;
  readonly value: string;
}

/** Store metadata, as registered by the store and persisted by PD. */
export interface StoreMeta {
  readonly id: number;
  readonly address: string;
  readonly state: StoreState;
  readonly labels: readonly StoreLabel[];
  readonly version: string;
  readonly peerAddress: string;
  readonly statusAddress: string;
  readonly gitHash: string;
  /** Start time of the store, in Unix seconds. */
  readonly startTimestamp: number;
  readonly deployPath: string;
  /**
   * Time of the last persisted heartbeat, in Unix nanoseconds as a decimal string. `'0'` if the store has never sent
   * one.
   */
  readonly lastHeartbeatNs: string;
  readonly nodeState: NodeState;
  /** Set if the store was force-removed. PD treats its data as lost and never lets it rejoin. */
  readonly physicallyDestroyed?: true;
}

/** Peers per minute that may be added to or removed from a store (PD: `store-limit`). */
export interface StoreLimit {
  readonly 'add-peer': number;
  readonly 'remove-peer': number;
}

/**
 * Weights that set a store's share of leaders and regions. PD divides the store's leader and region counts by these
 * weights before balancing.
 */
export interface StoreWeight {
  readonly leader: number;
  readonly region: number;
}

/** Statistics that a store reports in its heartbeat. Sizes are in bytes. */
export interface StoreStats {
  readonly capacity: number;
  readonly available: number;
  readonly usedSize: number;
  readonly sendingSnapCount: number;
  readonly receivingSnapCount: number;
  /** PD's measure of how slow the store is. A score of 1 is healthy, 80 or more is slow, and 0 is unknown. */
  readonly slowScore: number;
  /**
   * Slow scores (1 to 100) of this store's connections to other stores, keyed by store ID. Healthy connections (1) are
   * omitted.
   */
  readonly networkSlowScores: Readonly<Record<string, number>>;
  readonly isBusy: boolean;
  /** True if the store is shutting down gracefully and wants its leaders evicted. */
  readonly isStopping: boolean;
}

export type PeerRole = 'Voter' | 'Learner' | 'IncomingVoter' | 'DemotingVoter';

export interface Peer {
  readonly id: number;
  readonly storeId: number;
  readonly role: PeerRole;
}

export interface PeerStats {
  readonly peer: Peer;
  readonly downSeconds: number;
}

export interface Region {
  readonly id: number;
  /**
   * Start of the key range, in upper-case hex so that string order matches key order. `''` marks either end of the key
   * space.
   */
  readonly startKey: string;
  readonly endKey: string;
  readonly epoch: { readonly confVer: number; readonly version: number };
  readonly peers: readonly Peer[];
}

/**
 * The contents of a region heartbeat, which the region cache also stores. Read and write volumes are per heartbeat
 * interval.
 */
export interface RegionReport {
  readonly region: Region;
  /** The region's leader, or `null` if no leader has reported since PD loaded the region from disk. */
  readonly leader: Peer | null;
  /** The Raft term, or 0 if the sender did not report one. */
  readonly term: number;
  readonly downPeers: readonly PeerStats[];
  readonly pendingPeers: readonly Peer[];
  readonly writtenBytes: number;
  readonly readBytes: number;
  readonly writtenKeys: number;
  readonly readKeys: number;
  /** Size in MiB. An empty region reports 1, and 0 means unknown. */
  readonly approximateSize: number;
  readonly approximateKeys: number;
}

/** Builds a report that contains only the region's metadata, as after loading the region from disk. */
export function buildMetadataOnlyReport(region: Region): RegionReport {
  return {
    region,
    leader: null,
    term: 0,
    downPeers: [],
    pendingPeers: [],
    writtenBytes: 0,
    readBytes: 0,
    writtenKeys: 0,
    readKeys: 0,
    approximateSize: 0,
    approximateKeys: 0,
  };
}
