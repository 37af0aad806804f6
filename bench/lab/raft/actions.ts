import { isJoint, listMembers } from '../../../lab/raft/membership.js';
import type { ChangeStep, Membership, NodeId } from '../../../lab/raft/types.js';
import { formatMembership } from './checker.js';
import type { Member } from './member.js';
import type { Random } from './random.js';
import { TICK } from './time.js';
import type { World } from './world.js';

/** Performs an action on a cluster and returns its description, or `null` if there was nothing to do. */
export type SimulationAction = (world: World, random: Random) => string | null;

/** Maximum number of voters in a Raft group. Larger groups only slow the simulation down. */
const MAX_VOTERS = 5;
const MAX_MEMBERS = 8;

/** Client requests, operator actions and faults that can be applied to a cluster. */
export const SIMULATION_ACTIONS = {
  write(world) {
    return forEachLeader(world.leaders(), (leader) => leader.write(`w${world.agenda.now}`));
  },
  read(world) {
    return forEachLeader(world.leaders(), (leader) => leader.read());
  },
  splitInTwo(world, random) {
    const side = new Set(world.members.filter(() => random.chance(0.5)));
    return world.cut((from, to) => side.has(from) !== side.has(to));
  },
  isolateLeader(world) {
    const leader = world.leaders()[0];
    return leader ? world.cut((from, to) => from === leader || to === leader) : null;
  },
  /** Cuts either all outgoing or all incoming links of one member. */
  muffle(world, random) {
    const victim = random.pick(world.members);
    const isMute = random.chance(0.5);
    return world.cut((from, to) => (isMute ? from : to) === victim);
  },
  /** Cuts the link between two members in one direction only. */
  cutOneWay(world, random) {
    const [a, b] = [random.pick(world.members), random.pick(world.members)];
    return world.cut((from, to) => from === a && to === b);
  },
  /**
   * Cuts the link from the leader to one member. The other members can still reach both the leader and that member.
   * Those other members are restarted at random times.
   */
  forgetOne(world, random) {
    const leader = world.leaders()[0];
    const forgotten = random.pick(world.members);
    const cut = world.cut((from, to) => from === leader && to === forgotten);
    for (const member of world.members) {
      if (member === leader || member === forgotten) continue;
      for (let times = 0; times < 4; times += 1) {
        world.scheduleWhileInjecting(random.between(11 * TICK, 30 * TICK), () => crashBriefly(world, random, member));
      }
    }
    return `${cut}; the other members restart at random times`;
  },
  /** Delays all messages to one member, so that its log falls behind. */
  slowPeer(world, random) {
    const { id } = random.pick(world.members);
    world.network.slowDown(id);
    return `all messages to ${id} are delayed`;
  },
  cutSomeLinks(world, random) {
    return world.cut(() => random.chance(0.3));
  },
  heal(world) {
    world.network.heal();
    return 'all network links are restored';
  },
  crash(world, random) {
    return crashForLonger(world, random, random.pick(world.members));
  },
  crashLeader(world, random) {
    const leader = world.leaders()[0];
    return leader ? crashForLonger(world, random, leader) : null;
  },
  /** Cuts power to all members. Only data on disk survives. */
  crashAll(world, random) {
    return world.members.map((member) => crashForLonger(world, random, member)).join('; ');
  },
  /**
   * Crashes a member and restarts it quickly, while the others still rely on the votes that it cast and the leader
   * lease that it acknowledged before the crash.
   */
  crashBriefly(world, random) {
    return crashBriefly(world, random, random.pick(world.members));
  },
  pause(world, random) {
    const member = random.pick(world.leaders().length > 0 ? world.leaders() : world.members);
    const pause = random.between(TICK, 40 * TICK);
    member.pause();
    world.scheduleWhileInjecting(pause, () => member.resume());
    return `${member.id} is paused for ${pause / TICK} ticks`;
  },
  transfer(world, random) {
    const target = random.pick(world.members);
    const outcomeText = forEachLeader(world.leaders(), (leader) =>
      leader.applyInput((node) => void node.transferLeader(target.id)),
    );
    return outcomeText && `${outcomeText}: transfer leadership to ${target.id}`;
  },
  campaign(world, random) {
    const member = random.pick(world.members);
    member.applyInput((node) => node.campaign());
    return `${member.id} is instructed to start an election`;
  },
  learn(world) {
    return proposeOnLeaders(world, () => [{ kind: 'add-learner', id: world.newId() }]);
  },
  addVoter(world) {
    return proposeOnLeaders(world, ({ voters }) =>
      voters.length < MAX_VOTERS ? [{ kind: 'add-voter', id: world.newId() }] : null,
    );
  },
  promote(world, random) {
    return proposeOnLeaders(world, ({ voters, learners = [] }) =>
      learners.length > 0 && voters.length < MAX_VOTERS ? [{ kind: 'add-voter', id: random.pick(learners) }] : null,
    );
  },
  demote(world, random) {
    return proposeOnLeaders(world, ({ voters }) => [{ kind: 'add-learner', id: random.pick(voters) }]);
  },
  remove(world, random) {
    return proposeOnLeaders(world, (membership) => [{ kind: 'remove', id: random.pick(listMembers(membership)) }]);
  },
  removeLeader(world) {
    return proposeOnLeaders(world, (_, leader) => [{ kind: 'remove', id: leader }]);
  },
  enterJoint(world, random) {
    return proposeOnLeaders(world, (membership) => buildRandomChange(world, random, membership));
  },
  /**
   * Proposes replacing all voters but one. As soon as the leader commits the joint configuration (the transitional one
   * with both old and new voters), disconnects the other old voters before they learn of the commit.
   */
  splitHalves(world, random) {
    const leader = world.leaders()[0];
    const old = leader?.node?.membership.voters.filter((id) => id !== leader.id) ?? [];
    const outcomeText = proposeOnLeaders(world, (membership) =>
      isJoint(membership) ? null : replaceAllButOne(world, random, membership),
    );
    if (!leader?.node || outcomeText === null) return null;
    const index = leader.node.lastIndex;
    const split = () => {
      if (leader.node?.role !== 'leader') return;
      if (leader.node.commitIndex < index) world.scheduleWhileInjecting(TICK / 10, split);
      else world.cut((from, to) => old.includes(from.id) !== old.includes(to.id));
    };
    split();
    for (let times = 1; times <= 8; times += 1) {
      world.scheduleWhileInjecting(times * TICK, () => leader.write(`split${world.agenda.now}`));
    }
    return `${outcomeText}; once that change is committed, ${old.join(' ')} are disconnected`;
  },
  leaveJoint(world) {
    return proposeOnLeaders(world, (membership) => (isJoint(membership) ? [] : null));
  },
} satisfies Record<string, SimulationAction>;

export type SimulationActionName = keyof typeof SIMULATION_ACTIONS;

type ChangeChooser = (membership: Membership, leader: NodeId) => ChangeStep[] | null;

/** Proposes a membership change to every leader. New members start before the first message reaches them. */
function proposeOnLeaders(world: World, choose: ChangeChooser): string | null {
  const descriptions = world.leaders().flatMap((leader) => {
    const membership = leader.node?.membership;
    if (!membership || listMembers(membership).length > MAX_MEMBERS) return [];
    const steps = choose(membership, leader.id);
    if (!steps) return [];
    let outcome = '';
    leader.applyInput((node) => {
      const result = node.proposeChange({ steps, data: '' });
      outcome = result.ok ? `entry ${result.index}` : `refused, ${result.reason}`;
      if (result.ok) for (const { kind, id } of steps) if (kind !== 'remove') world.join(id);
    });
    const stepsText = steps.map(({ kind, id }) => `${kind} ${id}`).join(', ') || 'leave the joint configuration';
    return [`${leader.id} (${formatMembership(membership)}): ${stepsText}: ${outcome}`];
  });
  return descriptions.length > 0 ? descriptions.join('; ') : null;
}

/** Returns steps that replace all voters but one, keeping the group's size. */
function replaceAllButOne(world: World, random: Random, { voters }: Membership): ChangeStep[] | null {
  const stays = random.pick(voters);
  const leaving = voters.filter((id) => id !== stays);
  if (leaving.length === 0) return null;
  return leaving.flatMap((id): ChangeStep[] => [
    { kind: 'remove', id },
    { kind: 'add-voter', id: world.newId() },
  ]);
}

/** Returns a random multi-step change, which may replace every voter. */
function buildRandomChange(world: World, random: Random, { voters, learners = [] }: Membership): ChangeStep[] | null {
  const leaving = random.pick([0.3, 1]);
  const steps: ChangeStep[] = [];
  for (const id of voters) {
    if (random.chance(leaving)) steps.push({ kind: random.pick(['remove', 'add-learner'] as const), id });
  }
  for (const id of learners) if (random.chance(0.5)) steps.push({ kind: 'add-voter', id });
  for (let joining = random.between(0, 3); joining > 0; joining -= 1) {
    steps.push({ kind: 'add-voter', id: world.newId() });
  }
  return steps.length > 1 ? steps : null;
}

function forEachLeader(leaders: Member[], act: (leader: Member) => void): string | null {
  for (const leader of leaders) act(leader);
  return leaders.length > 0 ? leaders.map(({ id }) => id).join(', ') : null;
}

function crashBriefly(world: World, random: Random, member: Member): string {
  return crashFor(world, member, random.between(1, TICK));
}

function crashForLonger(world: World, random: Random, member: Member): string {
  return crashFor(world, member, random.between(TICK, 30 * TICK));
}

function crashFor(world: World, member: Member, pause: number): string {
  member.crash();
  world.scheduleWhileInjecting(pause, () => world.start(member));
  return `${member.id} loses power for ${pause / TICK} ticks`;
}
