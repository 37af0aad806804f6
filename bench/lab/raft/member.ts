import type { RaftOptions, Ready } from '../../../lab/raft/member.js';
import type { Message } from '../../../lab/raft/messages.js';
import type { NodeId, RaftRestored } from '../../../lab/raft/types.js';
import type { Checker } from './checker.js';
import { Disk } from './disk.js';
import type { EventQueue } from './event-queue.js';
import type { InspectableNode } from './inspectable-node.js';
import type { Random } from './random.js';
import type { PendingRead, PendingWrite, Recorder } from './recorder.js';
import { INITIAL_MACHINE_STATE, StateMachine } from './state-machine.js';

export interface MemberEnv {
  agenda: EventQueue;
  checker: Checker;
  /** Records the clients' reads and writes, so that they can be checked for linearizability. */
  recorder: Recorder;
  send: (message: Message) => void;
  /** Called when a member's Raft node throws an error. */
  panic: (member: Member, error: unknown) => void;
  counts: Counts;
}

/** Event counts that let a test confirm that a simulation exercised the cluster. */
export interface Counts {
  acknowledged: number;
  reads: number;
  installs: number;
  crashes: number;
}

/**
 * Defines how a member syncs its disk and responds to its clients. Deliberately buggy implementations (mutants)
 * override these settings.
 */
export interface MemberBehaviour {
  /**
   * Determines when writes are synced to disk. `never` is a deliberate bug that sends messages before the writes are
   * durable.
   */
  sync: 'before-sending' | 'never';
  /**
   * Determines when reads are answered. `at-once` is a deliberate bug that answers before applying everything that was
   * committed when the read arrived.
   */
  answers: 'when-applied' | 'at-once';
  /**
   * Determines when a write is acknowledged. `any-entry` is a deliberate bug: it acknowledges the write as soon as any
   * entry is applied at the write's index, even if that entry is a different write.
   */
  acknowledges: 'own-entry' | 'any-entry';
}

export const CORRECT_BEHAVIOUR: MemberBehaviour = {
  sync: 'before-sending',
  answers: 'when-applied',
  acknowledges: 'own-entry',
};

export interface MemberConfig extends MemberBehaviour {
  options: RaftOptions;
  Node: typeof InspectableNode;
  /** This member's random generator for its clock, its disk latency and which unsynced writes a crash loses. */
  random: Random;
  /** Initial state of one of the group's original members. A member that joins later starts empty. */
  founding?: RaftRestored;
  /** Number of applied entries between log compactions. */
  compactEvery: number;
}

/** Simulates the server process around one Raft node, with a disk, a state machine, clients, pauses and crashes. */
export class Member {
  node: InspectableNode | null = null;
  paused = false;
  /** Index of the newest membership change in effect on this member. The change is durable, so it survives a crash. */
  knows = 0;
  readonly disk: Disk;
  readonly machine = new StateMachine();
  private life = 0;
  private owedTicks = 0;
  private waiting: (() => void)[] = [];
  private proposals = new Map<number, { term: number; write: PendingWrite }>();
  private reads: { index: number; floor: number; read: PendingRead }[] = [];

  constructor(
    readonly plan: MemberConfig,
    private readonly env: MemberEnv,
  ) {
    this.disk = new Disk(plan.founding);
  }

  get id(): NodeId {
    return this.plan.options.id;
  }

  start(): void {
    const restored = this.disk.read();
    this.machine.state = INITIAL_MACHINE_STATE;
    if (restored.snapshot) this.machine.restore(restored.snapshot);
    this.node = new this.plan.Node(this.plan.options, restored);
  }

  /** Simulates a power cut, which loses memory and a random suffix of the unsynced writes. */
  crash(): void {
    if (!this.node) return;
    this.env.counts.crashes += 1;
    this.stop();
    this.disk.crash(this.plan.random.between(0, this.disk.unsynced));
  }

  stop(): void {
    this.life += 1;
    this.node = null;
    this.paused = false;
    this.owedTicks = 0;
    this.waiting = [];
    this.proposals.clear();
    this.reads = [];
  }

  /** Simulates SIGSTOP. Incoming messages queue up as they would in a socket. */
  pause(): void {
    this.paused = this.node !== null;
  }

  /** Simulates SIGCONT. Delivers the missed ticks before any queued messages, as the Raft core requires. */
  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    const [ticks, waiting] = [this.owedTicks, this.waiting];
    this.owedTicks = 0;
    this.waiting = [];
    this.applyInput((node) => {
      for (let tick = 0; tick < ticks; tick += 1) node.tick();
    });
    for (const run of waiting) run();
  }

  tick(): void {
    if (this.paused) this.owedTicks += 1;
    else this.applyInput((node) => node.tick());
  }

  receive(message: Message): void {
    if (this.paused) this.waiting.push(() => this.receive(message));
    else this.applyInput((node) => node.step(message));
  }

  /** Submits a client write. Only a member that believes it is the leader accepts it. */
  write(what: string): void {
    const data = `${what} by ${this.id}`;
    this.applyInput((node) => {
      const result = node.propose(data);
      if (result.ok) this.proposals.set(result.index, { term: result.term, write: this.env.recorder.write(data) });
    });
  }

  read(): void {
    const index = this.node?.readIndex() ?? null;
    if (index === null) return;
    this.reads.push({ index, floor: this.env.checker.floor, read: this.env.recorder.read() });
    this.applyInput(() => this.answerReads());
  }

  /**
   * Passes one event, such as a message or a tick, to the Raft node, then handles the resulting writes and messages.
   */
  applyInput(input: (node: InspectableNode) => void): void {
    if (!this.node || this.paused) return;
    try {
      input(this.node);
      this.processReady();
    } catch (error) {
      this.env.panic(this, error);
    }
  }

  private processReady(): void {
    for (let ready = this.node?.ready(); ready; ready = this.node?.ready()) {
      if (this.node) this.env.checker.checkLogMatching(this.node, ready.entries);
      this.disk.write(ready);
      if (ready.mustSync && this.plan.sync === 'before-sending') {
        this.syncThenFinish(ready);
        return;
      }
      this.finish(ready);
    }
  }

  private syncThenFinish(ready: Ready): void {
    const { life } = this;
    const finish = () => {
      if (life !== this.life) return;
      if (this.paused) this.waiting.push(finish);
      else this.applyInput(() => this.finish(ready));
    };
    this.env.agenda.schedule(this.plan.random.between(1, 60), () => {
      if (life !== this.life) return;
      this.disk.sync();
      finish();
    });
  }

  private finish(ready: Ready): void {
    const { node } = this;
    if (!node) return;
    for (const message of ready.messages) this.env.send(message);
    this.apply(node, ready);
    node.advance();
    this.answerReads();
    if (node.appliedIndex - node.snapshotIndex >= this.plan.compactEvery) {
      node.compact(node.appliedIndex, this.machine.save());
    }
  }

  private apply(node: InspectableNode, { snapshot, committed, changes }: Ready): void {
    const { checker, counts } = this.env;
    if (snapshot) {
      counts.installs += 1;
      this.machine.restore(snapshot);
      this.knows = Math.max(this.knows, snapshot.index);
      checker.checkInstalledSnapshot({ id: this.id, state: this.machine.state });
    }
    for (const entry of committed) {
      this.machine.apply(entry);
      checker.checkApplied({ node, entry, state: this.machine.state });
      this.acknowledge(entry);
    }
    for (const change of changes) {
      this.knows = Math.max(this.knows, change.index);
      checker.checkMembershipChange(this.id, change);
    }
  }

  private acknowledge({ index, term }: { index: number; term: number }): void {
    const proposed = this.proposals.get(index);
    this.proposals.delete(index);
    if (!proposed || (proposed.term !== term && this.plan.acknowledges === 'own-entry')) return;
    proposed.write.complete();
    this.env.counts.acknowledged += 1;
    this.env.checker.recordAcknowledged(index);
  }

  private answerReads(): void {
    if (this.reads.length === 0) return;
    const { state } = this.machine;
    const isDue = ({ index }: { index: number }) => index <= state.index || this.plan.answers === 'at-once';
    for (const { floor, read } of this.reads.filter(isDue)) {
      this.env.counts.reads += 1;
      read.complete(state.value);
      this.env.checker.checkRead({ id: this.id, floor, state });
    }
    this.reads = this.reads.filter((read) => !isDue(read));
  }
}
