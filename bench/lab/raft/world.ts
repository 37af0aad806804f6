import type { Message } from '../../../lab/raft/messages.js';
import type { IndexedMembership, NodeId, RaftRestored } from '../../../lab/raft/types.js';
import { Checker, type CheckScope, formatMembership, Violation } from './checker.js';
import { EventQueue } from './event-queue.js';
import { InspectableNode } from './inspectable-node.js';
import { CORRECT_BEHAVIOUR, type Counts, Member, type MemberEnv } from './member.js';
import type { Mutant } from './mutants.js';
import { Network } from './network.js';
import { Random } from './random.js';
import { Recorder } from './recorder.js';
import type { Settings } from './settings.js';
import { INITIAL_MACHINE_STATE } from './state-machine.js';
import { ELECTION_TICKS, SLOW_TICK, TICK } from './time.js';

export interface WorldOptions {
  seed: number;
  settings: Settings;
  mutant?: Mutant;
  /**
   * Selects the checks to run. `clients` uses only the responses that clients received.
   *
   * @default 'everybody'
   */
  judge?: CheckScope;
  /** Receives a description of each event. `at` is in ticks. */
  onTrace?: (at: number, what: string) => void;
}

/**
 * Log index of the snapshot from which the group's original members start. A group must start from a snapshot to
 * support membership changes. The regions of the simulated stores start in the same way.
 */
const BOOTSTRAP_INDEX = 5;
const SWEEP_INTERVAL = 10 * TICK;

/** A simulated cluster on one event queue. Its randomness comes from the seed, and the caller applies the faults. */
export class World {
  readonly agenda = new EventQueue();
  readonly counts: Counts = { acknowledged: 0, reads: 0, installs: 0, crashes: 0 };
  readonly checker: Checker;
  readonly recorder = new Recorder();
  readonly network: Network;
  members: Member[] = [];
  violation: Violation | null = null;
  private readonly byId = new Map<NodeId, Member>();
  private readonly env: MemberEnv;
  private readonly founders: NodeId[];
  private isCalm = false;
  private ids = 0;
  private lastTraced = '';

  constructor(private readonly options: WorldOptions) {
    const { seed, settings, judge = 'everybody' } = options;
    this.network = new Network(seed, settings.weather);
    this.founders = Array.from({ length: settings.founders }, () => this.newId());
    this.checker = new Checker({ founding: this.founding, judge });
    this.env = this.environment();
  }

  /** Starts the Raft group's original members and their clocks. */
  begin(): void {
    for (const id of this.founders) this.add(id, buildBootstrapState(this.founders));
    if (this.options.settings.called) this.runChecked(() => this.members[0]?.applyInput((node) => node.campaign()));
    this.agenda.schedule(SWEEP_INTERVAL, () => this.stopRemovedMembers());
  }

  leaders(): Member[] {
    return this.members.filter(({ node, paused }) => node?.role === 'leader' && !paused);
  }

  /**
   * Returns an unused member ID. IDs are never reused, because a member that rejoined with an empty disk would have
   * forgotten its votes.
   */
  newId(): NodeId {
    this.ids += 1;
    return `n${this.ids}`;
  }

  /** Starts a member that is about to join the group, unless it already exists. */
  join(id: NodeId): void {
    if (!this.byId.has(id)) this.add(id);
  }

  start(member: Member): void {
    if (!member.node && this.byId.has(member.id)) this.runChecked(() => member.start());
  }

  /** Schedules a follow-up action, which is dropped if fault injection ends first. */
  scheduleWhileInjecting(delay: number, run: () => void): void {
    this.agenda.schedule(delay, () => {
      if (!this.isCalm) this.runChecked(run);
    });
  }

  /** Cuts exactly the links that `isCut` selects and returns a description of them. */
  cut(isCut: (from: Member, to: Member) => boolean): string {
    this.network.heal();
    const links: string[] = [];
    for (const from of this.members) {
      for (const to of this.members) {
        if (from === to || !isCut(from, to)) continue;
        this.network.block(from.id, to.id);
        links.push(`${from.id}>${to.id}`);
      }
    }
    return `cut ${links.join(' ') || 'nothing'}`;
  }

  /** Ends fault injection, restores all members and starts client writes. */
  endFaultInjection(): void {
    this.isCalm = true;
    this.network.heal();
    this.network.weather = { loss: 0, repeat: 0, maxDelay: 10, straggle: 0 };
    for (const member of this.members) {
      this.runChecked(() => member.resume());
      this.start(member);
    }
    this.submitWrites();
  }

  /** Returns the members of the newest Raft configuration. */
  group(): Member[] {
    const { voters, outgoing = [], learners = [] } = this.checker.newest.membership;
    return this.members.filter(({ id }) => [voters, outgoing, learners].some((ids) => ids.includes(id)));
  }

  run({ until, shouldContinue }: { until: number; shouldContinue: () => boolean }): void {
    this.agenda.run({ until, shouldContinue: () => this.violation === null && shouldContinue() });
  }

  /** Runs one step of the simulation and checks the result. The first violation ends the run. */
  runChecked(piece: () => void): void {
    try {
      piece();
      this.checker.checkRoles(this.members);
    } catch (error) {
      this.fail(error);
    }
    if (this.options.onTrace) this.traceChanges();
  }

  /** Sends a message to the trace callback, if there is one. */
  trace(what: string): void {
    this.options.onTrace?.(this.agenda.now / TICK, what);
  }

  private get founding(): IndexedMembership {
    return { index: BOOTSTRAP_INDEX, membership: { voters: this.founders } };
  }

  private submitWrites(): void {
    for (const leader of this.leaders()) this.runChecked(() => leader.write(`calm${this.agenda.now}`));
    this.agenda.schedule(TICK, () => this.submitWrites());
  }

  /**
   * Shuts down removed members once all remaining members know of the removal, as `RaftMember.proposeChange` requires.
   */
  private stopRemovedMembers(): void {
    const { index } = this.checker.newest;
    const group = this.group();
    if (group.every(({ knows }) => knows >= index)) {
      const removed = this.members.filter((member) => !group.includes(member) && member.knows > 0);
      for (const member of removed) this.removeMember(member);
    }
    this.agenda.schedule(SWEEP_INTERVAL, () => this.stopRemovedMembers());
  }

  private removeMember(member: Member): void {
    member.stop();
    this.byId.delete(member.id);
    this.members = this.members.filter((other) => other !== member);
  }

  private add(id: NodeId, founding?: RaftRestored): void {
    const { seed, settings } = this.options;
    const { Node = InspectableNode, options: mutation, ...habits } = { ...CORRECT_BEHAVIOUR, ...this.options.mutant };
    const { heartbeatTicks, maxEntriesPerMessage, trailingEntries, compactEvery } = settings;
    const options = {
      id,
      voters: founding ? this.founders : [],
      electionTicks: ELECTION_TICKS,
      random: Random.forComponent(seed, `node ${id}`).next,
      heartbeatTicks,
      maxEntriesPerMessage,
      trailingEntries,
      ...mutation,
    };
    const random = Random.forComponent(seed, `member ${id}`);
    const member = new Member({ options, Node, random, founding, compactEvery, ...habits }, this.env);
    this.members.push(member);
    this.byId.set(id, member);
    member.start();
    this.scheduleTicks(member, random);
  }

  private environment(): MemberEnv {
    const { agenda, checker, counts, recorder } = this;
    return {
      agenda,
      checker,
      recorder,
      counts,
      send: (message) => this.deliver(message),
      panic: (member, error) => this.panic(member, error),
    };
  }

  private deliver(message: Message): void {
    const { from, to } = message;
    if (this.network.isCut(from, to)) this.reportUnreachable(from, to);
    for (const delay of this.network.getDeliveryDelays(from, to)) {
      this.agenda.schedule(delay, () => this.runChecked(() => this.byId.get(to)?.receive(message)));
    }
  }

  private reportUnreachable(from: NodeId, to: NodeId): void {
    const sender = this.byId.get(from);
    if (!sender?.plan.random.chance(0.2)) return;
    this.agenda.schedule(1, () => this.runChecked(() => sender.applyInput((node) => node.reportUnreachable(to))));
  }

  /**
   * Schedules a member's ticks with random lengths between `TICK` and `SLOW_TICK`, so that clocks drift within the
   * allowed limit.
   */
  private scheduleTicks(member: Member, random: Random): void {
    this.agenda.schedule(random.between(TICK, SLOW_TICK), () => {
      if (!this.byId.has(member.id)) return;
      this.runChecked(() => member.tick());
      this.scheduleTicks(member, random);
    });
  }

  /**
   * Handles an error thrown by a Raft node. For the real implementation, the error fails the simulation. For a
   * deliberately buggy implementation (mutant), the node just crashes and restarts, because the aim is to prove that
   * the checker finds the bug.
   */
  private panic(member: Member, error: unknown): void {
    if (error instanceof Violation || !this.options.mutant) {
      this.fail(error);
      return;
    }
    member.crash();
    this.agenda.schedule(5 * TICK, () => this.start(member));
  }

  private fail(error: unknown): void {
    if (this.violation) return;
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    this.violation = error instanceof Violation ? error : new Violation('panic', text);
    this.trace(this.violation.message);
  }

  private traceChanges(): void {
    const leaders = this.leaders().map(({ id, node }) => `${id} is the leader in term ${node?.term}`);
    const { index, membership } = this.checker.newest;
    const now = `${leaders.join(', ') || 'there is no leader'}; the membership since entry ${index} is ${formatMembership(membership)}`;
    if (now === this.lastTraced) return;
    this.lastTraced = now;
    this.trace(now);
  }
}

function buildBootstrapState(voters: NodeId[]): RaftRestored {
  const data = JSON.stringify({ ...INITIAL_MACHINE_STATE, index: BOOTSTRAP_INDEX });
  const snapshot = { index: BOOTSTRAP_INDEX, term: 0, voters: [...voters], data };
  return { hardState: { term: 0, vote: null, commit: BOOTSTRAP_INDEX }, entries: [], snapshot };
}
