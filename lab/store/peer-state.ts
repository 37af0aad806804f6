import type { Entry, IndexedMembership } from '../raft/types.js';
import { createRegionState, type RegionState } from './kv.js';
import type { PeerMeta, RegionMeta } from './layout.js';
import { applyMembershipChange } from './region-change.js';
import { decodeSnapshot, encodeSnapshot } from './region-snapshot.js';

/**
 * The replicated state of one region, consisting of its data and metadata. Only applied entries and snapshots change
 * it.
 */
export interface PeerState {
  readonly meta: RegionMeta;
  readonly data: RegionState;
  /** Index of the latest applied membership change, or of the snapshot that includes it. */
  readonly changedAt: number;
  /**
   * Applies an entry and returns any newly added peers. For a membership change, `change` is the resulting
   * configuration.
   */
  apply(entry: Entry, change: IndexedMembership | undefined): readonly PeerMeta[];
  restore(snapshot: { readonly index: number; readonly data: string }): void;
  /** Serialises the state for a Raft snapshot. */
  snapshot(): string;
}

/** Creates the state of an uninitialised peer, which knows its region ID but has no data or peer list yet. */
export function createPeerState(regionId: number): PeerState {
  const data = createRegionState();
  let meta: RegionMeta = { id: regionId, startKey: '', endKey: '', confVer: 0, version: 0, peers: [] };
  let changedAt = 0;
  return {
    get meta() {
      return meta;
    },
    data,
    get changedAt() {
      return changedAt;
    },
    apply(entry, change) {
      if (change === undefined) {
        if (entry.data !== '') data.apply(entry.data);
        return [];
      }
      const before = new Set(meta.peers.map(({ id }) => id));
      meta = applyMembershipChange(meta, entry, change.membership);
      changedAt = entry.index;
      return meta.peers.filter(({ id }) => !before.has(id));
    },
    restore({ index, data: text }) {
      const { region, rows } = decodeSnapshot(text);
      meta = region;
      data.restore(rows);
      changedAt = index;
    },
    snapshot: () => encodeSnapshot({ region: meta, rows: data.rows() }),
  };
}
