import type { Ready } from '../raft/member.js';
import type { Message } from '../raft/messages.js';
import { RaftNode } from '../raft/node.js';
import type { RaftStorage } from '../raft/storage.js';
import type { Entry, RaftRestored } from '../raft/types.js';
import { type ApplyResult, applyCommand, type Command, EMPTY_STATE, type PdState } from './state.js';

/** Name under which PD's only Raft group is stored in the log file. */
export const GROUP = 'pd';
/** Number of entries after which the log is compacted. PD's state is small, so snapshots are cheap. */
const ENTRIES_PER_SNAPSHOT = 256;
/**
 * Number of log entries retained after a snapshot. A member that needs older entries receives the snapshot instead,
 * which is barely larger than the retained entries.
 */
const RETAINED_ENTRIES = 8;

export interface GroupOptions {
  readonly self: string;
  readonly voters: readonly string[];
  readonly tickMs: number;
  readonly electionMs: number;
  /** How long to wait for a Raft proposal to commit before reporting failure. The proposal may still commit later. */
  readonly proposalMs: number;
  readonly storage: RaftStorage;
  readonly restored: RaftRestored;
  readonly random: () => number;
  /** Monotonic clock. */
  readonly nowMs: () => number;
  readonly send: (message: Message) => void;
  /** Called when the replicated state, the Raft leader or this member's role changes. */
  readonly onChange: () => void;
  /** Called when the disk fails. The member then stops, because Raft's guarantees no longer hold. */
  readonly onFailure: (error: unknown) => void;
}

/** Thrown when this member cannot confirm that a Raft proposal committed. The proposal may still be applied later. */
export class ProposalLostError extends Error {
  override readonly name = 'ProposalLost';
}

interface PendingProposal {
  readonly term: number;
  readonly untilMs: number;
  readonly resolve: (applied: ApplyResult) => void;
  readonly reject: (error: ProposalLostError) => void;
}

/** One member's replica of the Raft group. Connects the Raft core to a clock, a disk and the state machine. */
export class Group {
  readonly raft: RaftNode;
  readonly #options: GroupOptions;
  readonly #waiting = new Map<number, PendingProposal>();
  #state: PdState;
  #lastTickMs: number;
  #pumping = false;
  #stopped = false;
  #seen = '';

  constructor(options: GroupOptions) {
    const { self, voters, electionMs, tickMs, random, restored, nowMs } = options;
    this.#options = options;
    this.#state = restored.snapshot === null ? EMPTY_STATE : parseSnapshot(restored.snapshot.data);
    this.#lastTickMs = nowMs();
    const electionTicks = Math.round(electionMs / tickMs);
    this.raft = new RaftNode(
      { id: self, voters: [...voters], electionTicks, heartbeatTicks: 1, trailingEntries: RETAINED_ENTRIES, random },
      restored,
    );
    // A new group has no leader yet, so the first voter starts an election without waiting for the election timeout.
    // The other members still wait, which avoids a split vote.
    if (this.raft.term === 0 && self === voters[0]) this.raft.campaign();
  }

  get state(): PdState {
    return this.#state;
  }

  /**
   * Advances Raft by the time elapsed since the last call.
   *
   * After the process stalls, a leader replays every missed tick, so that it does not rely on a lease that has expired.
   * A follower counts only one tick, because the leader may be healthy and its messages may simply be waiting to be
   * read. As a result, the follower honours the leader's lease for longer, which is safe.
   */
  tick(): void {
    const { tickMs, nowMs } = this.#options;
    const missed = Math.floor((nowMs() - this.#lastTickMs) / tickMs);
    this.#lastTickMs += missed * tickMs;
    const ticks = this.raft.role === 'leader' ? missed : Math.min(missed, 1);
    for (let tick = 0; tick < ticks; tick += 1) this.raft.tick();
    this.#dropOverdue();
    this.#pump();
  }

  step(message: Message): void {
    this.tick();
    this.raft.step(message);
    this.#pump();
  }

  /**
   * Appends a command to the log and waits until it is applied on this member.
   *
   * @throws ProposalLostError if this member is not the Raft leader, or if no majority accepted the command in time.
   */
  propose(command: Command): Promise<ApplyResult> {
    const result = this.raft.propose(JSON.stringify(command));
    return result.ok ? this.#applied(result) : Promise.reject(new ProposalLostError('not leader'));
  }

  /**
   * Removes a member from the Raft group and records the removal in the replicated state, in a single log entry. Takes
   * a snapshot first, because the Raft core allows membership changes only after the log starts with a snapshot.
   *
   * @throws ProposalLostError in the same cases as {@link propose}, while another change is in progress, or if the
   *   remaining live members would not form a majority (etcd: `strict-reconfig-check`).
   */
  removeMember(command: Extract<Command, { kind: 'remove-member' }>): Promise<ApplyResult> {
    if (!this.#survivesWithout(command.member))
      return Promise.reject(new ProposalLostError('not enough started members'));
    this.#snapshot();
    const steps = [{ kind: 'remove' as const, id: command.member }];
    const result = this.raft.proposeChange({ steps, data: JSON.stringify(command) });
    return result.ok ? this.#applied(result) : Promise.reject(new ProposalLostError(result.reason));
  }

  stop(): void {
    this.#stopped = true;
  }

  #applied(result: { readonly index: number; readonly term: number }): Promise<ApplyResult> {
    const untilMs = this.#options.nowMs() + this.#options.proposalMs;
    const done = new Promise<ApplyResult>((resolve, reject) => {
      this.#waiting.set(result.index, { term: result.term, untilMs, resolve, reject });
    });
    this.#pump();
    return done;
  }

  #pump(): void {
    if (this.#pumping || this.#stopped) return;
    this.#pumping = true;
    this.#work().catch((error: unknown) => {
      this.#stopped = true;
      this.#options.onFailure(error);
    });
  }

  async #work(): Promise<void> {
    for (let ready = this.raft.ready(); ready !== null && !this.#stopped; ready = this.raft.ready()) {
      await this.#options.storage.save([{ group: GROUP, ready }]);
      for (const message of ready.messages) this.#options.send(message);
      this.#take(ready);
      this.raft.advance();
    }
    this.#pumping = false;
    this.#cutLog();
    this.#tellChanges();
  }

  #take({ snapshot, committed }: Ready): void {
    if (snapshot !== undefined) this.#state = parseSnapshot(snapshot.data);
    for (const entry of committed) this.#applyEntry(entry);
  }

  #applyEntry({ index, term, data }: Entry): void {
    const outcome = data === '' ? null : applyCommand(this.#state, JSON.parse(data) as Command);
    if (outcome !== null) this.#state = outcome.state;
    const waiting = this.#waiting.get(index);
    if (waiting === undefined) return;
    this.#waiting.delete(index);
    if (waiting.term === term && outcome !== null) waiting.resolve(outcome.applied);
    else waiting.reject(new ProposalLostError('another leader came'));
  }

  #cutLog(): void {
    const { appliedIndex, snapshotIndex } = this.raft;
    if (this.#stopped || appliedIndex - snapshotIndex < ENTRIES_PER_SNAPSHOT) return;
    this.#snapshot();
    this.#pump();
  }

  #survivesWithout(member: string): boolean {
    const left = this.raft.membership.voters.filter((voter) => voter !== member);
    const progress = this.raft.progress();
    const alive = left.filter((voter) => voter === this.raft.id || progress.get(voter)?.recentActive === true);
    return alive.length * 2 > left.length;
  }

  #snapshot(): void {
    this.raft.compact(this.raft.appliedIndex, JSON.stringify(this.#state));
  }

  #dropOverdue(): void {
    const now = this.#options.nowMs();
    for (const [index, { untilMs, reject }] of this.#waiting) {
      if (now < untilMs) continue;
      this.#waiting.delete(index);
      reject(new ProposalLostError('no majority in time'));
    }
  }

  #tellChanges(): void {
    const { role, leader, term, appliedIndex } = this.raft;
    const raftStatusKey = `${role} ${leader} ${term} ${appliedIndex}`;
    if (raftStatusKey === this.#seen) return;
    this.#seen = raftStatusKey;
    this.#options.onChange();
  }
}

/** Parses a snapshot, filling in any fields that are missing because an earlier release wrote it. */
function parseSnapshot(snapshot: string): PdState {
  return { ...EMPTY_STATE, ...(JSON.parse(snapshot) as Partial<PdState>) };
}
