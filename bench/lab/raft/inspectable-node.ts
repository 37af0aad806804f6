import { RaftNode } from '../../../lab/raft/node.js';

/** A node that exposes its log to the checker. The mutants extend it. */
export class InspectableNode extends RaftNode {
  /** First index held in memory. */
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
