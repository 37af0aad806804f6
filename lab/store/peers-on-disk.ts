import type { StoredGroup } from '../raft/storage.js';
import type { RaftRestored } from '../raft/types.js';
import { decodePeerRecord } from './peer-record.js';

/** The persisted state of one peer. */
export interface StoredPeer {
  readonly regionId: number;
  readonly peerId: number;
  /** A version (`conf_ver`) of the region's member list that included this peer. Used to detect a later removal. */
  readonly since: number;
  readonly restored: RaftRestored;
}

export interface PeersOnDisk {
  readonly places: readonly StoredPeer[];
  /** ID of the last peer destroyed on this store, keyed by region ID. */
  readonly gone: ReadonlyMap<number, number>;
}

/**
 * Splits the stored Raft groups into live and destroyed peers, based on the peer record in each group's `note`. Groups
 * without a peer record are ignored.
 */
export function loadStoredPeers(groups: ReadonlyMap<string, StoredGroup>): PeersOnDisk {
  const storedPeers: StoredPeer[] = [];
  const gone = new Map<number, number>();
  for (const [group, { note, ...restored }] of groups) {
    if (note === undefined) continue;
    const { peer, since, gone: isGone } = decodePeerRecord(note);
    if (isGone) gone.set(Number(group), peer);
    else storedPeers.push({ regionId: Number(group), peerId: peer, since, restored });
  }
  return { places: storedPeers, gone };
}
