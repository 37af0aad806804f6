import type { Entry, IndexedMembership, Membership, NodeId } from '../../../lab/raft/types.js';
import type { InspectableNode } from './inspectable-node.js';
import type { MachineState } from './state-machine.js';

/**
 * Kinds of failure. They cover Raft's four safety properties, acknowledged writes, lease reads, client-visible
 * behaviour, liveness and a node's own assertions.
 */
export type ViolationKind =
  | 'two-leaders'
  | 'outsider-stands'
  | 'logs-differ'
  | 'leader-lacks-committed'
  | 'states-differ'
  | 'write-lost'
  | 'stale-read'
  | 'lease-broken'
  | 'not-linearizable'
  | 'stuck'
  | 'panic';

/** Thrown at the first violation to end the simulation. */
export class Violation extends Error {
  constructor(
    readonly kind: ViolationKind,
    message: string,
  ) {
    super(`${kind}: ${message}`);
  }
}

interface CommittedEntry {
  entry: Entry;
  digest: number;
  /** Term of the first member seen to apply the entry. The entry was committed in this term or earlier. */
  by: number;
}

/** Data on which all logs must agree for an entry with a given index and term. */
interface WrittenEntry {
  content: string;
  previousTerm: number | null;
}

/** Upper bound on terms, used to pack an index and a term into one number. */
const TERM_LIMIT = 2 ** 20;

/** Selects the checks to run. `clients` uses only the responses that clients received. */
export type CheckScope = 'everybody' | 'clients';

/** Checks Raft's safety properties by comparing the states of all members of the simulated cluster. */
export class Checker {
  /** Highest log index that any client has seen, through an acknowledged write or a read. */
  floor = 0;
  /** The newest configuration that any member has applied. */
  newest: IndexedMembership;
  private readonly leaders = new Map<number, NodeId>();
  private readonly committed = new Map<number, CommittedEntry>();
  private readonly memberships = new Map<number, string>();
  private readonly written = new Map<number, WrittenEntry>();
  private highest = 0;
  private readonly judge: CheckScope;

  constructor({ founding, judge }: { founding: IndexedMembership; judge: CheckScope }) {
    this.newest = founding;
    this.judge = judge;
  }

  get elections(): number {
    return this.leaders.size;
  }

  /** Number of membership changes applied. */
  get changes(): number {
    return this.memberships.size;
  }

  checkApplied({ node, entry, state }: { node: InspectableNode; entry: Entry; state: MachineState }): void {
    const known = this.committed.get(entry.index);
    if (!known) {
      this.committed.set(entry.index, { entry, digest: state.digest, by: node.term });
      this.highest = Math.max(this.highest, entry.index);
    } else if (known.entry.term !== entry.term || known.digest !== state.digest) {
      this.reportViolation(
        'states-differ',
        `${node.id} applied ${formatEntry(entry)}, but another member applied ${formatEntry(known.entry)}`,
      );
    }
  }

  checkMembershipChange(id: NodeId, { index, membership }: IndexedMembership): void {
    const shown = formatMembership(membership);
    const known = this.memberships.get(index);
    if (known !== undefined && known !== shown) {
      this.reportViolation(
        'states-differ',
        `at index ${index}, the membership is ${shown} on ${id}, but ${known} on another member`,
      );
    }
    this.memberships.set(index, shown);
    if (index > this.newest.index) this.newest = { index, membership };
  }

  checkInstalledSnapshot({ id, state }: { id: NodeId; state: MachineState }): void {
    const known = this.committed.get(state.index);
    if (known?.digest === state.digest) return;
    if (!known && state.digest === 0) return;
    this.reportViolation(
      'states-differ',
      `${id} received a snapshot at index ${state.index} that does not match the committed state`,
    );
  }

  /**
   * Checks log matching: two logs that share an entry's index and term are identical up to that entry. The check is
   * inductive, one entry at a time.
   */
  checkLogMatching(node: InspectableNode, entries: readonly Entry[]): void {
    for (const entry of entries) {
      const key = entry.index * TERM_LIMIT + entry.term;
      const previousTerm = node.termAt(entry.index - 1);
      const content = entry.change ? JSON.stringify(entry.change) : entry.data;
      const known = this.written.get(key);
      if (!known) this.written.set(key, { content, previousTerm });
      else if (known.content !== content || known.previousTerm !== previousTerm) {
        this.reportViolation(
          'logs-differ',
          `the log of ${node.id} differs from another member's log at ${formatEntry(entry)} or the preceding entry`,
        );
      }
    }
  }

  recordAcknowledged(index: number): void {
    this.floor = Math.max(this.floor, index);
  }

  /**
   * Checks for a stale read. `floor` is the highest log index that any client had seen when the read began. `state` is
   * the state from which the read was served.
   */
  checkRead({ id, floor, state }: { id: NodeId; floor: number; state: MachineState }): void {
    if (state.index < floor)
      this.reportViolation(
        'stale-read',
        `${id} served a read at index ${state.index}, but clients had already seen index ${floor}`,
      );
    this.floor = Math.max(this.floor, state.index);
  }

  /**
   * Checks the members' Raft roles and leader leases after every event. A paused member can still be leader, but it
   * cannot serve clients until its clock catches up.
   */
  checkRoles(members: Iterable<{ node: InspectableNode | null; paused: boolean }>): void {
    const leading: { node: InspectableNode; paused: boolean }[] = [];
    for (const { node, paused } of members) {
      if (!node || node.role === 'follower') continue;
      if (!node.isVoter) this.reportViolation('outsider-stands', `${node.id} is a ${node.role} but is not a voter`);
      if (node.role !== 'leader') continue;
      this.checkLeader(node);
      leading.push({ node, paused });
    }
    if (leading.length > 1) this.checkLeases(leading);
  }

  /** Checks the final states once every member has caught up. */
  checkConvergence(states: Map<NodeId, MachineState>): void {
    for (const [id, { index, digest }] of states) {
      if (index < this.floor)
        this.reportViolation('write-lost', `${id} ended at index ${index}, but index ${this.floor} was acknowledged`);
      const known = this.committed.get(index);
      if (known?.digest !== digest)
        this.reportViolation(
          'states-differ',
          `the final state of ${id} does not match the committed state at index ${index}`,
        );
    }
  }

  private checkLeader(node: InspectableNode): void {
    const known = this.leaders.get(node.term);
    if (known === node.id) return;
    if (known) this.reportViolation('two-leaders', `${known} and ${node.id} are both leaders in term ${node.term}`);
    this.leaders.set(node.term, node.id);
    if (this.judge === 'clients') return;
    for (let index = node.heldFrom; index <= this.highest; index += 1) this.checkHasCommittedEntry(node, index);
  }

  private checkHasCommittedEntry(node: InspectableNode, index: number): void {
    const known = this.committed.get(index);
    if (!known || known.by >= node.term || node.termAt(index) === known.entry.term) return;
    this.reportViolation(
      'leader-lacks-committed',
      `${node.id} is the leader in term ${node.term} but is missing committed ${formatEntry(known.entry)}`,
    );
  }

  /** Checks that no leader from an older term still considers its lease valid once a newer leader exists. */
  private checkLeases(leading: { node: InspectableNode; paused: boolean }[]): void {
    const newest = leading.reduce((a, b) => (a.node.term > b.node.term ? a : b)).node;
    for (const { node, paused } of leading) {
      if (node === newest || paused || !node.leaseValid()) continue;
      const newer = `${newest.id} is the leader in term ${newest.term}`;
      this.reportViolation(
        'lease-broken',
        `${node.id} still considers its lease from term ${node.term} valid, but ${newer}`,
      );
    }
  }

  private reportViolation(kind: ViolationKind, message: string): void {
    if (this.judge === 'everybody') throw new Violation(kind, message);
  }
}

/** Formats a membership, such as `n1 n2 n3, outgoing voters n1 n4, learners n5`. */
export function formatMembership({ voters, outgoing, learners, learnersNext }: Membership): string {
  const part = (word: string, ids: readonly NodeId[] | undefined) => (ids ? `, ${word} ${ids.join(' ')}` : '');
  return `${voters.join(' ')}${part('outgoing voters', outgoing)}${part('learners', learners)}${part('next learners', learnersNext)}`;
}

function formatEntry({ index, term, data, change }: Entry): string {
  return `entry ${index} of term ${term} (${change ? 'change' : data || 'no-op'})`;
}
