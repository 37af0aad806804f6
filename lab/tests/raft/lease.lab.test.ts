import { describe, expect, it } from '@jest/globals';
import type { Message } from '../../raft/messages.js';
import { Cluster, ELECTION_TICKS } from './cluster.js';

const THREE_VOTERS = ['a', 'b', 'c'];
const LEASE_TICKS = 8;

describe('a lease', () => {
  it('is valid while a majority responds, and reads wait for the commit index', () => {
    const cluster = new Cluster(THREE_VOTERS);
    const leader = cluster.elect('a');
    cluster.tick(5 * ELECTION_TICKS);
    expect(leader.leaseValid()).toBe(true);
    expect(leader.readIndex()).toBe(leader.commitIndex);
  });

  it("does not start until an entry from the leader's own term is committed", () => {
    const cluster = new Cluster(THREE_VOTERS);
    cluster.shouldDrop = ({ type }) => type === 'append';
    const leader = cluster.elect('a');
    expect(leader.role).toBe('leader');
    expect(leader.readIndex()).toBeNull();
  });

  it('is never held by a follower', () => {
    const cluster = new Cluster(THREE_VOTERS);
    cluster.elect('a');
    expect(cluster.node('b').leaseValid()).toBe(false);
    expect(cluster.node('b').readIndex()).toBeNull();
  });

  it('expires before any voter would elect another leader', () => {
    const cluster = new Cluster(THREE_VOTERS);
    const leader = cluster.elect('a');
    cluster.partition('a');
    cluster.tick(LEASE_TICKS - 1, ['a']);
    expect(leader.leaseValid()).toBe(true);
    cluster.tick(1, ['a']);
    expect(leader.leaseValid()).toBe(false);
    expect(leader.role).toBe('leader');
  });

  it('counts from when the heartbeat was sent, not from a late response', () => {
    const cluster = new Cluster(THREE_VOTERS);
    const leader = cluster.elect('a');
    const late: Message[] = [];
    cluster.shouldDrop = (message) => message.type === 'heartbeat-reply' && late.push(message) > 0;
    cluster.tick(2);
    cluster.partition('a');
    cluster.tick(LEASE_TICKS, ['a']);
    cluster.deliver(late);
    expect(leader.leaseValid()).toBe(false);
  });

  it('is shorter if clocks may drift further apart', () => {
    const cluster = new Cluster(THREE_VOTERS, { maxClockDrift: 2 });
    const leader = cluster.elect('a');
    cluster.partition('a');
    cluster.tick(4, ['a']);
    expect(leader.leaseValid()).toBe(false);
  });
});

describe('a leadership transfer', () => {
  it("makes the target leader immediately, overriding the voters' lease promise", () => {
    const cluster = new Cluster(THREE_VOTERS);
    expect(cluster.elect('a').transferLeader('c')).toEqual({ ok: true });
    cluster.deliverAll();
    expect(cluster.node('c')).toMatchObject({ role: 'leader', term: 2 });
    expect(cluster.node('a')).toMatchObject({ role: 'follower', leader: 'c' });
  });

  it('waits until the target has the whole log', () => {
    const cluster = new Cluster(THREE_VOTERS);
    const leader = cluster.elect('a');
    cluster.partition('c');
    leader.propose('x');
    cluster.deliverAll();
    leader.transferLeader('c');
    cluster.deliverAll();
    expect(leader.role).toBe('leader');
    cluster.reconnect();
    cluster.tick(2);
    expect(cluster.node('c').role).toBe('leader');
    cluster.deliverAll();
    expect(cluster.applied('c')).toEqual(['x']);
  });

  it('blocks reads and writes on the old leader while in progress', () => {
    const cluster = new Cluster(THREE_VOTERS);
    const leader = cluster.elect('a');
    cluster.partition('c');
    leader.transferLeader('c');
    expect(leader.propose('x')).toEqual({ ok: false, leader: null });
    expect(leader.readIndex()).toBeNull();
    expect(leader.transferLeader('b')).toEqual({ ok: false, reason: 'transfer-in-progress' });
  });

  it('is abandoned after an election timeout, and reads resume once a new no-op entry commits', () => {
    const cluster = new Cluster(THREE_VOTERS);
    const leader = cluster.elect('a');
    cluster.shouldDrop = ({ type }) => type === 'timeout-now';
    leader.transferLeader('c');
    cluster.tick(ELECTION_TICKS - 1);
    expect(leader.leaseValid()).toBe(false);
    leader.tick();
    expect(leader.leaseValid()).toBe(false);
    cluster.deliverAll();
    expect(leader.readIndex()).toBe(2);
  });

  it('cannot win an election if its request arrives after it was abandoned', () => {
    const cluster = new Cluster(THREE_VOTERS);
    const leader = cluster.elect('a');
    const late: Message[] = [];
    cluster.shouldDrop = (message) => message.type === 'timeout-now' && late.push(message) > 0;
    leader.transferLeader('c');
    // Member `c`, the target of the leadership transfer, also misses the no-op entry that the leader appends when it
    // abandons the transfer. When the delayed `timeout-now` message arrives, `c` therefore starts an election, and the
    // other members must refuse to vote for it.
    cluster.tick(ELECTION_TICKS - 1);
    cluster.shouldDrop = ({ to, type }) => to === 'c' && type === 'append';
    cluster.tick(1);
    expect(leader.leaseValid()).toBe(true);
    cluster.shouldDrop = ({ from, to }) => from === 'c' && to === 'a';
    cluster.deliver(late.slice(0, 1));
    expect(cluster.node('c').role).toBe('candidate');
    cluster.deliver(cluster.wire.splice(0));
    expect(leader.leaseValid()).toBe(true);
    expect(cluster.wire).toMatchObject([{ type: 'vote-reply', from: 'b', to: 'c', term: 2, granted: false }]);
  });

  it('is ignored by a target that has received the no-op entry that marks it as abandoned', () => {
    const cluster = new Cluster(THREE_VOTERS);
    const leader = cluster.elect('a');
    const late: Message[] = [];
    cluster.shouldDrop = (message) => message.type === 'timeout-now' && late.push(message) > 0;
    leader.transferLeader('c');
    cluster.tick(ELECTION_TICKS);
    expect(leader.leaseValid()).toBe(true);
    cluster.deliver(late);
    expect(cluster.node('c')).toMatchObject({ role: 'follower', leader: 'a', term: 1 });
  });

  it('is refused for an invalid target or on a follower', () => {
    const cluster = new Cluster(THREE_VOTERS);
    const leader = cluster.elect('a');
    expect(leader.transferLeader('a')).toEqual({ ok: false, reason: 'already-leader' });
    expect(leader.transferLeader('z')).toEqual({ ok: false, reason: 'unknown-member' });
    expect(cluster.node('b').transferLeader('c')).toEqual({ ok: false, reason: 'not-leader' });
  });
});
