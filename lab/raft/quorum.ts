import { listMembers } from './membership.js';
import type { Membership, NodeId } from './types.js';

/** Status of an election. `lost` means that the candidate cannot win, even with all the outstanding votes. */
export type VoteResult = 'won' | 'lost' | 'open';

/**
 * Sentinel for quorum calculations, meaning that no log index or time has been reached. It compares lower than any real
 * value.
 */
const NOT_REACHED = Number.NEGATIVE_INFINITY;

/**
 * A membership configuration prepared for quorum calculations. In a joint configuration, a quorum needs a majority of
 * both the old and the new voters.
 */
export class QuorumConfig {
  readonly membership: Membership;
  /** One set of voters, or two in a joint configuration. */
  readonly halves: readonly (readonly NodeId[])[];
  readonly voters: ReadonlySet<NodeId>;
  readonly members: readonly NodeId[];

  constructor(membership: Membership) {
    const { voters, outgoing } = membership;
    this.membership = membership;
    this.halves = outgoing ? [voters, outgoing] : [voters];
    this.voters = new Set(this.halves.flat());
    this.members = listMembers(membership);
  }

  /**
   * Returns the largest value that a majority of voters has reached. A joint configuration needs a majority of both the
   * old and the new voters.
   */
  getQuorumValue(reachedBy: (voter: NodeId) => number): number {
    let lowest = getMajorityValue(this.membership.voters, reachedBy);
    for (let at = 1; at < this.halves.length; at += 1) {
      const reached = getMajorityValue(this.halves[at] ?? [], reachedBy);
      if (reached < lowest) lowest = reached;
    }
    return lowest;
  }

  tally(votes: ReadonlyMap<NodeId, boolean>): VoteResult {
    const counts = this.halves.map((half) => tallyVotes(half, votes));
    if (counts.includes('lost')) return 'lost';
    return counts.includes('open') ? 'open' : 'won';
  }
}

function getMajorityValue(half: readonly NodeId[], reachedBy: (voter: NodeId) => number): number {
  const values = half.map(reachedBy);
  const need = (half.length >> 1) + 1;
  let best = NOT_REACHED;
  for (const value of values) {
    // Counting is faster than sorting for such small sets, and this runs on every tick.
    if (value > best && countAtLeast(values, value) >= need) best = value;
  }
  return best;
}

function countAtLeast(values: readonly number[], least: number): number {
  let reached = 0;
  for (const value of values) if (value >= least) reached += 1;
  return reached;
}

function tallyVotes(half: readonly NodeId[], votes: ReadonlyMap<NodeId, boolean>): VoteResult {
  const need = (half.length >> 1) + 1;
  const granted = half.filter((voter) => votes.get(voter) === true).length;
  const refused = half.filter((voter) => votes.get(voter) === false).length;
  if (granted >= need) return 'won';
  return half.length - refused < need ? 'lost' : 'open';
}
