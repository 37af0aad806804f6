import type { RaftOptions } from '../../raft/member.js';
import type { Message } from '../../raft/messages.js';
import { RaftNode } from '../../raft/node.js';
import { createEmptyRestored, persist } from '../../raft/restored.js';
import type { Entry, NodeId, RaftRestored, Snapshot } from '../../raft/types.js';

export const ELECTION_TICKS = 10;

/**
 * Returns the initial disk state of the group's original members. Each starts with a snapshot, because the Raft core
 * allows membership changes only if there is one.
 */
export function buildInitialDisks(voters: NodeId[]): Record<NodeId, RaftRestored> {
  const snapshot = { index: 5, term: 0, voters, data: 'founded' };
  const disk = () => ({ hardState: { term: 0, vote: null, commit: 5 }, entries: [], snapshot });
  return Object.fromEntries(voters.map((id) => [id, disk()]));
}

interface ClusterMember {
  options: RaftOptions;
  disk: RaftRestored;
  node: RaftNode;
  applied: Entry[];
  installed: Snapshot[];
}

/**
 * A test cluster of Raft nodes. Disk writes complete instantly, and the network delivers messages only when the test
 * tells it to.
 */
export class Cluster {
  /** Messages sent but not yet delivered. */
  wire: Message[] = [];
  /** Selects the messages to drop. */
  shouldDrop: (message: Message) => boolean = () => false;
  readonly ids: NodeId[];
  private readonly seats = new Map<NodeId, ClusterMember>();

  constructor(ids: NodeId[], tuning: Partial<RaftOptions> & { disks?: Record<NodeId, RaftRestored> } = {}) {
    const { disks, ...options } = tuning;
    this.ids = [...ids];
    ids.forEach((id, at) => {
      const random = () => at / ids.length;
      const all = { id, voters: ids, electionTicks: ELECTION_TICKS, heartbeatTicks: 2, random, ...options };
      this.createMember(id, all, disks?.[id] ?? createEmptyRestored());
    });
  }

  /** Creates an empty member that is ready to be added to the group. */
  join(id: NodeId): void {
    this.ids.push(id);
    const options = { id, voters: [], electionTicks: ELECTION_TICKS, heartbeatTicks: 2, random: () => 0.9 };
    this.createMember(id, options, createEmptyRestored());
  }

  node(id: NodeId): RaftNode {
    return this.getMember(id).node;
  }

  applied(id: NodeId): string[] {
    return this.getMember(id).applied.flatMap(({ data }) => data || []);
  }

  installed(id: NodeId): Snapshot[] {
    return this.getMember(id).installed;
  }

  disk(id: NodeId): RaftRestored {
    return this.getMember(id).disk;
  }

  /**
   * Processes all of one member's pending work: persists its state, applies its committed entries and sends its
   * messages.
   */
  processReady(id: NodeId): void {
    const { node, disk, applied, installed } = this.getMember(id);
    for (let ready = node.ready(); ready; ready = node.ready()) {
      persist(disk, ready);
      this.wire.push(...ready.messages.filter((message) => !this.shouldDrop(message)));
      if (ready.snapshot) installed.push(ready.snapshot);
      applied.push(...ready.committed);
      node.advance();
    }
  }

  /** Delivers messages until none remain. */
  deliverAll(): void {
    for (const id of this.ids) this.processReady(id);
    while (this.wire.length > 0) this.deliver(this.wire.splice(0));
  }

  deliver(messages: Message[]): void {
    for (const message of messages) {
      this.node(message.to).step(message);
      this.processReady(message.to);
    }
  }

  /** Ticks the given members (all by default) `times` times, delivering all messages after each tick. */
  tick(times: number, ids: NodeId[] = this.ids): void {
    for (let at = 0; at < times; at += 1) {
      for (const id of ids) this.node(id).tick();
      this.deliverAll();
    }
  }

  /** Makes `id` the first leader. */
  elect(id: NodeId): RaftNode {
    this.node(id).campaign();
    this.deliverAll();
    return this.node(id);
  }

  partition(...ids: NodeId[]): void {
    this.shouldDrop = ({ from, to }) => ids.includes(from) !== ids.includes(to);
  }

  reconnect(): void {
    this.shouldDrop = () => false;
  }

  restart(id: NodeId): void {
    const { options, disk } = this.getMember(id);
    this.createMember(id, options, disk);
  }

  private createMember(id: NodeId, options: RaftOptions, disk: RaftRestored): void {
    this.seats.set(id, { options, disk, node: new RaftNode(options, disk), applied: [], installed: [] });
  }

  private getMember(id: NodeId): ClusterMember {
    const memberSlot = this.seats.get(id);
    if (!memberSlot) throw new RangeError(`no member ${id}`);
    return memberSlot;
  }
}
