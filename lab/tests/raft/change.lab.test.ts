import { describe, expect, it } from '@jest/globals';
import type { Message } from '../../raft/messages.js';
import type { RaftNode } from '../../raft/node.js';
import type { ChangeStep, NodeId } from '../../raft/types.js';
import { buildInitialDisks, Cluster, ELECTION_TICKS } from './cluster.js';

const THREE_VOTERS = ['a', 'b', 'c'];
const add = (id: NodeId): ChangeStep => ({ kind: 'add-voter', id });
const addLearner = (id: NodeId): ChangeStep => ({ kind: 'add-learner', id });
const remove = (id: NodeId): ChangeStep => ({ kind: 'remove', id });

function createGroup(voters = THREE_VOTERS): { cluster: Cluster; leader: RaftNode } {
  const cluster = new Cluster(voters, { disks: buildInitialDisks(voters) });
  return { cluster, leader: cluster.elect('a') };
}

function change(leader: RaftNode, ...steps: ChangeStep[]) {
  return leader.proposeChange({ steps, data: 'meta' });
}

describe('a membership change', () => {
  it('takes effect once applied, and the Ready that applies it carries the new membership', () => {
    const { cluster, leader } = createGroup();
    cluster.join('d');
    expect(change(leader, addLearner('d'))).toEqual({ ok: true, index: 7, term: 1 });
    expect(leader.membership).toEqual({ voters: THREE_VOTERS });
    cluster.processReady('a');
    cluster.deliver(cluster.wire.splice(0));
    for (const message of cluster.wire.splice(0)) leader.step(message);
    const ready = leader.ready();
    expect(ready?.committed).toEqual([{ index: 7, term: 1, data: 'meta', change: [addLearner('d')] }]);
    expect(ready?.mustSync).toBe(true);
    expect(ready?.changes).toEqual([{ index: 7, membership: { voters: THREE_VOTERS, learners: ['d'] } }]);
    expect(leader.membership).toEqual({ voters: THREE_VOTERS });
    leader.advance();
    expect(leader.membership).toEqual({ voters: THREE_VOTERS, learners: ['d'] });
  });

  it('sends a new learner the snapshot, the log and the configuration', () => {
    const { cluster, leader } = createGroup();
    cluster.join('d');
    leader.propose('x');
    change(leader, addLearner('d'));
    cluster.tick(4);
    expect(cluster.installed('d')).toMatchObject([{ index: 5, voters: THREE_VOTERS, data: 'founded' }]);
    expect(cluster.applied('d')).toEqual(['x', 'meta']);
    expect(cluster.node('d')).toMatchObject({ role: 'follower', leader: 'a', membership: leader.membership });
  });

  it("shows in the leader's progress once applied by all members, so that a removed member can leave", () => {
    const { cluster, leader } = createGroup();
    change(leader, remove('c'));
    cluster.deliverAll();
    expect(leader.progress().get('b')?.applied).toBeLessThan(7);
    cluster.tick(4);
    expect(leader.progress().get('b')?.applied).toBe(7);
  });

  it('is refused while an earlier change may still be unapplied', () => {
    const { cluster, leader } = createGroup();
    cluster.shouldDrop = () => true;
    expect(change(leader, addLearner('d'))).toMatchObject({ ok: true });
    expect(change(leader, addLearner('e'))).toEqual({ ok: false, reason: 'not-ready' });
  });

  it("waits for an entry from the leader's own term", () => {
    const cluster = new Cluster(THREE_VOTERS, { disks: buildInitialDisks(THREE_VOTERS) });
    cluster.shouldDrop = ({ type }) => type === 'append';
    const leader = cluster.elect('a');
    expect(leader.role).toBe('leader');
    expect(change(leader, addLearner('d'))).toEqual({ ok: false, reason: 'not-ready' });
  });

  it('is refused on a follower, during a transfer, in a group created without a snapshot, and when it has no effect', () => {
    const { cluster, leader } = createGroup();
    expect(change(cluster.node('b'), addLearner('d'))).toEqual({ ok: false, reason: 'not-leader' });
    expect(change(leader, remove('z'))).toEqual({ ok: false, reason: 'no-effect' });
    cluster.partition('c');
    leader.transferLeader('c');
    expect(change(leader, addLearner('d'))).toEqual({ ok: false, reason: 'transfer-in-progress' });
    const without = new Cluster(THREE_VOTERS).elect('a');
    expect(change(without, addLearner('d'))).toEqual({ ok: false, reason: 'no-snapshot' });
  });

  it('is restored from the log after a restart, and from the snapshot after a compaction', () => {
    const { cluster, leader } = createGroup();
    cluster.join('d');
    change(leader, addLearner('d'));
    cluster.tick(4);
    cluster.restart('b');
    expect(cluster.node('b').membership).toEqual({ voters: THREE_VOTERS });
    cluster.deliverAll();
    expect(cluster.node('b').membership).toEqual({ voters: THREE_VOTERS, learners: ['d'] });
    leader.compact(leader.appliedIndex, 'state');
    cluster.deliverAll();
    cluster.restart('a');
    expect(cluster.node('a').membership).toEqual({ voters: THREE_VOTERS, learners: ['d'] });
  });

  it('is not included in an earlier snapshot', () => {
    const { cluster, leader } = createGroup();
    cluster.join('d');
    leader.propose('x');
    change(leader, addLearner('d'));
    cluster.deliverAll();
    leader.compact(7, 'state at 7');
    cluster.deliverAll();
    expect(cluster.disk('a').snapshot).toEqual({ index: 7, term: 1, voters: THREE_VOTERS, data: 'state at 7' });
  });
});

describe('a learner', () => {
  function withLearner(voters = THREE_VOTERS) {
    const made = createGroup(voters);
    made.cluster.join('d');
    change(made.leader, addLearner('d'));
    made.cluster.tick(4);
    return made;
  }

  it("does not count towards commits, the lease or the leader's quorum check", () => {
    const { cluster, leader } = withLearner();
    cluster.partition('b', 'c');
    const before = leader.commitIndex;
    leader.propose('x');
    cluster.tick(ELECTION_TICKS - 2);
    expect(leader.progress().get('d')?.match).toBe(leader.lastIndex);
    expect(leader.commitIndex).toBe(before);
    expect(leader.leaseValid()).toBe(false);
    cluster.tick(2);
    expect(leader.role).toBe('follower');
  });

  it('starts no election, is not asked to vote and cannot receive leadership', () => {
    const { cluster, leader } = withLearner();
    expect(leader.transferLeader('d')).toEqual({ ok: false, reason: 'not-voter' });
    cluster.partition('a');
    const sentRequests: Message[] = [];
    cluster.shouldDrop = (message) => {
      if (message.to === 'd' && message.type.endsWith('vote')) sentRequests.push(message);
      return message.from === 'a' || message.to === 'a';
    };
    cluster.tick(5 * ELECTION_TICKS, ['d']);
    cluster.node('d').campaign();
    expect(cluster.node('d').role).toBe('follower');
    cluster.tick(3 * ELECTION_TICKS, ['b', 'c']);
    expect(sentRequests).toEqual([]);
  });

  it('responds to vote requests before it learns of its promotion, so that the others can elect a leader', () => {
    const { cluster, leader } = withLearner(['a']);
    cluster.shouldDrop = ({ type, to, from }) => to === 'd' && from === 'a' && type === 'append';
    cluster.join('b');
    change(leader, add('b'));
    cluster.tick(4);
    expect(cluster.node('d').membership).toEqual({ voters: ['a'], learners: ['d'] });
    const question = { from: 'b', to: 'd', term: 9, lastIndex: 99, lastTerm: 8, commit: 5, commitTerm: 0 } as const;
    cluster.node('d').step({ type: 'pre-vote', ...question });
    cluster.processReady('d');
    expect(cluster.wire).toMatchObject([{ type: 'pre-vote-reply', from: 'd', to: 'b', term: 1, granted: false }]);
    cluster.wire = [];
    cluster.shouldDrop = () => true;
    cluster.tick(ELECTION_TICKS, ['d']);
    cluster.reconnect();
    cluster.node('d').step({ type: 'vote', ...question, handover: false });
    cluster.processReady('d');
    expect(cluster.wire).toMatchObject([{ type: 'vote-reply', from: 'd', to: 'b', term: 9, granted: true }]);
  });

  it('counts towards quorum once promoted', () => {
    const { cluster, leader } = withLearner();
    change(leader, add('d'));
    cluster.deliverAll();
    cluster.partition('b', 'c');
    leader.propose('x');
    cluster.deliverAll();
    expect(leader.commitIndex).toBe(leader.lastIndex - 1);
    cluster.reconnect();
    cluster.shouldDrop = ({ to }) => to === 'c';
    cluster.tick(4);
    expect(leader.commitIndex).toBe(leader.lastIndex);
  });
});

describe('a joint configuration', () => {
  function joint() {
    const made = createGroup();
    const { cluster, leader } = made;
    for (const id of ['d', 'e']) {
      cluster.join(id);
      change(leader, addLearner(id));
      cluster.tick(4);
    }
    expect(change(leader, add('d'), add('e'), remove('b'), addLearner('c'))).toMatchObject({ ok: true });
    cluster.deliverAll();
    return made;
  }

  it.each([
    [['d', 'e'], 0],
    [['b', 'c'], 0],
    [['b', 'd'], 1],
  ])('without %j commits %d of 1 entries, because both halves need a majority', (missing, committed) => {
    const { cluster, leader } = joint();
    const before = leader.commitIndex;
    cluster.partition(...missing);
    leader.propose('x');
    cluster.tick(4);
    expect(leader.commitIndex).toBe(before + committed);
  });

  it.each([[['d', 'e']], [['b', 'c']]])('keeps neither lease nor leadership without %j', (missing) => {
    const { cluster, leader } = joint();
    cluster.tick(4);
    expect(leader.leaseValid()).toBe(true);
    cluster.partition(...missing);
    cluster.tick(ELECTION_TICKS + 1);
    expect(leader.readIndex()).toBeNull();
    expect(leader.role).toBe('follower');
  });

  it.each([
    [['c', 'd', 'e'], false],
    [['b', 'c', 'd'], false],
    [['b', 'c', 'd', 'e'], true],
  ])('elects a leader with only %j alive: %s', (alive, elected) => {
    const { cluster } = joint();
    cluster.tick(2);
    cluster.shouldDrop = ({ from, to }) => !(alive.includes(from) && alive.includes(to));
    cluster.tick(6 * ELECTION_TICKS, alive);
    expect(alive.some((id) => cluster.node(id).role === 'leader')).toBe(elected);
  });

  it('ends with an empty change, which drops removed voters and makes demoted ones learners', () => {
    const { cluster, leader } = joint();
    expect(change(leader, addLearner('f'))).toEqual({ ok: false, reason: 'joint' });
    change(leader);
    cluster.tick(4);
    const left = { voters: ['a', 'd', 'e'], learners: ['c'] };
    expect(['a', 'c', 'd', 'e'].map((id) => cluster.node(id).membership)).toEqual([left, left, left, left]);
    expect([...leader.progress().keys()].sort()).toEqual(['c', 'd', 'e']);
    expect(change(leader)).toEqual({ ok: false, reason: 'not-joint' });
  });

  it('refuses to transfer leadership to a voter that is only in the old half', () => {
    const { leader } = joint();
    expect(leader.transferLeader('b')).toEqual({ ok: false, reason: 'not-voter' });
    expect(leader.transferLeader('d')).toEqual({ ok: true });
  });
});

describe('a removed leader', () => {
  it('leads until the removal is committed, notifies the others and steps down', () => {
    const { cluster, leader } = createGroup();
    cluster.partition('b', 'c');
    change(leader, remove('a'));
    cluster.deliverAll();
    expect(leader.role).toBe('leader');
    cluster.reconnect();
    cluster.tick(2);
    expect(leader).toMatchObject({ role: 'follower', leader: null, membership: { voters: ['b', 'c'] } });
    expect(cluster.node('b').membership).toEqual({ voters: ['b', 'c'] });
    cluster.tick(3 * ELECTION_TICKS);
    expect(leader.role).toBe('follower');
    expect(['b', 'c'].some((id) => cluster.node(id).role === 'leader')).toBe(true);
  });

  it('also steps down when demoted', () => {
    const { cluster, leader } = createGroup();
    change(leader, addLearner('a'));
    cluster.deliverAll();
    expect(leader).toMatchObject({ role: 'follower', membership: { voters: ['b', 'c'], learners: ['a'] } });
  });

  it('keeps leading in a joint configuration while it is a voter in the old half', () => {
    const { cluster, leader } = createGroup();
    cluster.join('d');
    change(leader, remove('a'), add('d'));
    cluster.tick(4);
    expect(leader).toMatchObject({ role: 'leader', membership: { voters: ['b', 'c', 'd'], outgoing: THREE_VOTERS } });
    change(leader);
    cluster.deliverAll();
    expect(leader).toMatchObject({ role: 'follower', membership: { voters: ['b', 'c', 'd'] } });
  });
});

describe('a lagging member', () => {
  it('learns of its promotion from removed members, although their logs are longer than its own', () => {
    const { cluster, leader } = createGroup(['a', 'b']);
    cluster.join('d');
    change(leader, addLearner('d'));
    cluster.tick(4);
    change(leader, add('d'), remove('a'), remove('b'));
    cluster.tick(4);
    change(leader);
    cluster.processReady('a');
    leader.propose('x');
    // Let `d` receive the log entry that makes it the only member, and then drop all further messages to `d`.
    cluster.shouldDrop = ({ to, type }) => to === 'd' && type !== 'append';
    cluster.deliver(cluster.wire.splice(0));
    cluster.shouldDrop = ({ to }) => to === 'd';
    cluster.deliverAll();
    expect(leader).toMatchObject({ role: 'follower', membership: { voters: ['d'] } });
    expect(cluster.node('d').membership).toMatchObject({ outgoing: ['a', 'b'] });
    expect(leader.lastIndex).toBeGreaterThan(cluster.node('d').lastIndex);
    cluster.reconnect();
    cluster.tick(4 * ELECTION_TICKS);
    expect(cluster.node('d')).toMatchObject({ role: 'leader', membership: { voters: ['d'] } });
  });

  it('does not campaign until it has applied a change that it knows is committed', () => {
    const { cluster, leader } = createGroup();
    change(leader, remove('c'));
    cluster.deliverAll();
    const b = cluster.node('b');
    cluster.restart('b');
    expect(b.membership).toEqual({ voters: ['a', 'b'] });
    const again = cluster.node('b');
    for (let tick = 0; tick < 3 * ELECTION_TICKS; tick += 1) again.tick();
    expect(again.role).toBe('follower');
    cluster.deliverAll();
    expect(again.membership).toEqual({ voters: ['a', 'b'] });
    for (let tick = 0; tick < 2 * ELECTION_TICKS; tick += 1) again.tick();
    expect(again.role).toBe('pre-candidate');
  });

  it('no longer blocks proposals as a transfer target once a change removes it', () => {
    const { cluster, leader } = createGroup();
    cluster.partition('c');
    change(leader, remove('c'));
    leader.transferLeader('c');
    cluster.deliverAll();
    expect(leader.membership).toEqual({ voters: ['a', 'b'] });
    expect(leader.propose('x')).toMatchObject({ ok: true });
  });
});
