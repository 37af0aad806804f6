import type { Role } from '../raft/member.js';
import type { Log } from './log.js';
import type { RegionPeer } from './region-peer.js';

export interface RoleWatchOptions {
  readonly log: Log;
  readonly onChange: (region: RegionPeer) => void;
}

/** Detects changes in a peer's Raft role or term, and logs them in TiKV's wording. */
export interface RoleWatch {
  check(region: RegionPeer): void;
}

interface ObservedRole {
  readonly role: Role;
  readonly term: number;
}

/**
 * Creates a watcher that compares each peer's state with its previous state, because the Raft core has no callbacks.
 */
export function createRoleWatch({ log, onChange }: RoleWatchOptions): RoleWatch {
  const seen = new WeakMap<RegionPeer, ObservedRole>();

  function changed(region: RegionPeer, before: ObservedRole | undefined, now: ObservedRole): void {
    const fields = { region_id: region.regionId, raft_id: region.peerId, term: now.term };
    if (now.role === 'pre-candidate' && before?.role !== 'pre-candidate') {
      log.info('raft.rs', 'starting a new election', fields);
    }
    log.info('raft.rs', `became ${now.role} at term ${now.term}`, fields);
    if (now.role === 'leader') region.contacts.markAllActive(region.meta.peers);
    if (before?.role === 'leader') region.failPendingRequests();
  }

  return {
    check(region) {
      const now = { role: region.node.role, term: region.node.term };
      const before = seen.get(region);
      seen.set(region, now);
      const isFirstObservation = before === undefined && now.role === 'follower';
      const isSame = before?.role === now.role && before.term === now.term;
      if (!isFirstObservation && !isSame) changed(region, before, now);
      if (region.isLeader) onChange(region);
    },
  };
}
