import type { Core } from './core.js';

/**
 * Checks whether a majority (of each half, if joint) has responded within `electionTicks`. If not, the leader steps
 * down.
 */
export function hasActiveQuorum(core: Core): boolean {
  const quorumAckAt = core.electorate.getQuorumValue((id) =>
    id === core.id ? core.now : (core.peers.get(id)?.heardAt ?? 0),
  );
  return core.now - quorumAckAt < core.electionTicks;
}

/** Checks whether this member must refuse votes because a leader's lease may depend on it. */
export function isInLeaderLease(core: Core): boolean {
  return core.role === 'leader' ? hasActiveQuorum(core) : core.sinceLeader < core.electionTicks;
}

/**
 * Checks whether a majority has acknowledged heartbeats that were *sent* within the lease period. Those members still
 * refuse to vote, except in an election that this leader requested for a transfer.
 *
 * Membership changes are safe too. A member whose configuration is one change ahead or behind needs a majority that
 * overlaps this one, and a member with an older configuration has a log that cannot win.
 */
export function isLeaseValid(core: Core): boolean {
  if (core.role !== 'leader' || core.transfer !== null) return false;
  if (core.log.commit < core.readsFrom) return false;
  const never = Number.NEGATIVE_INFINITY;
  const sentAt = core.electorate.getQuorumValue((id) =>
    id === core.id ? core.now : (core.peers.get(id)?.leaseAt ?? never),
  );
  return core.now - sentAt < core.leaseTicks;
}
