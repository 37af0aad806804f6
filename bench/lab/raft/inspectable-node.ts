import { RaftNode } from '../../../lab/raft/node.js';

/**
 * A Raft node that exposes its log to the checker. The deliberately buggy nodes (mutants) that test the checker extend
 * this class.
 */
export class InspectableNode extends RaftNode {
  /** First log index held in memory. */
  get heldFrom(): number {
    return this.core.log.base.index + 1;
  }

  termAt(index: number): number | null {
    return this.core.log.termAt(index);
  }

  /** True if the node believes it is a voter, and so may stand for election. */
  get isVoter(): boolean {
    return this.core.isVoter;
  }
}
