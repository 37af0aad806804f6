import type { Core } from './core.js';

/**
 * Checks whether a majority of voters has responded within `electionTicks`. If not, the leader steps down. A joint
 * configuration needs a majority of both the old and the new voters.
 */
export function hasActiveQuorum(core: Core): boolean {
  const quorumAckAt = core.electorate.getQuorumValue((id) =>
    id === core.id ? core.now : (core.peers.get(id)?.heardAt ?? 0),
  );
  return core.now - quorumAckAt < core.electionTicks;
}

/**
 * Checks whether this member must refuse to vote because the current leader's lease may still be valid. Another leader
 * must not be elected until that lease expires.
 */
export function isInLeaderLease(core: Core): boolean {
  return core.role === 'leader' ? hasActiveQuorum(core) : core.sinceLeader < core.electionTicks;
}

/**
 * Checks whether the leader's lease is valid, which requires that a majority has acknowledged heartbeats *sent* within
 * the lease period. Those members still refuse to vote, except in an election that this leader requested for a
 * transfer.
 *
 * The lease also holds across membership changes. A candidate whose configuration is one change ahead or behind needs
 * the vote of at least one member of the majority that acknowledged the heartbeats. A candidate that is further behind
 * has a log that is too old to win an election.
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
