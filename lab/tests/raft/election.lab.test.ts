import { describe, expect, it } from '@jest/globals';
import { createEmptyRestored } from '../../raft/restored.js';
import type { RaftRestored } from '../../raft/types.js';
import { Cluster, ELECTION_TICKS } from './cluster.js';

const THREE_VOTERS = ['a', 'b', 'c'];
const vote = { type: 'vote', term: 9, lastIndex: 5, lastTerm: 5, commit: 0, commitTerm: 0, handover: false } as const;

describe('an election', () => {
  it('is won immediately by the member of a new group that is told to campaign', () => {
    const cluster = new Cluster(THREE_VOTERS);
    expect(cluster.elect('b').role).toBe('leader');
    expect(THREE_VOTERS.map((id) => cluster.node(id).leader)).toEqual(['b', 'b', 'b']);
  });

  it('lets a single voter lead and commit alone', () => {
    const cluster = new Cluster(['only']);
    cluster.tick(ELECTION_TICKS);
    cluster.node('only').propose('x');
    cluster.deliverAll();
    expect(cluster.applied('only')).toEqual(['x']);
  });

  it('starts automatically after a period of silence', () => {
    const cluster = new Cluster(THREE_VOTERS);
    cluster.elect('a');
    cluster.partition('a');
    cluster.tick(3 * ELECTION_TICKS);
    expect([cluster.node('b').role, cluster.node('c').role]).toContain('leader');
    expect(cluster.node('a').role).not.toBe('leader');
  });

  it('needs only one campaign call, even if the other members start slightly later', () => {
    const cluster = new Cluster(THREE_VOTERS);
    cluster.partition('a');
    cluster.elect('a');
    expect(cluster.node('a').role).toBe('pre-candidate');
    cluster.reconnect();
    cluster.tick(2);
    expect(cluster.node('a').role).toBe('leader');
  });

  it('is not triggered when a partitioned member returns', () => {
    const cluster = new Cluster(THREE_VOTERS);
    cluster.elect('a');
    cluster.partition('c');
    cluster.tick(10 * ELECTION_TICKS);
    cluster.reconnect();
    cluster.tick(2 * ELECTION_TICKS);
    expect(cluster.node('a')).toMatchObject({ role: 'leader', term: 1 });
    expect(cluster.node('c')).toMatchObject({ role: 'follower', leader: 'a', term: 1 });
  });

  it("cannot start while a leader's lease may still be valid", () => {
    const cluster = new Cluster(THREE_VOTERS);
    cluster.elect('a');
    expect(cluster.elect('b').role).toBe('follower');
    expect(cluster.node('a').role).toBe('leader');
  });

  it('timeout makes a leader step down if it has not heard from a majority', () => {
    const cluster = new Cluster(THREE_VOTERS);
    cluster.elect('a');
    cluster.partition('a');
    cluster.tick(ELECTION_TICKS, ['a']);
    expect(cluster.node('a')).toMatchObject({ role: 'follower', leader: null });
  });
});

describe('a voter', () => {
  const disk: RaftRestored = {
    ...createEmptyRestored(),
    hardState: { term: 5, vote: null, commit: 0 },
    entries: [1, 2, 3, 4, 5].map((index) => ({ term: 5, index, data: 'x' })),
  };
  const voter = () => {
    const cluster = new Cluster(THREE_VOTERS, { disks: { a: structuredClone(disk) } });
    cluster.shouldDrop = ({ type }) => !type.endsWith('vote-reply');
    cluster.tick(ELECTION_TICKS, ['a']);
    return cluster;
  };
  const requestVote = (cluster: Cluster, question: Partial<typeof vote> & { from: string }) => {
    cluster.node('a').step({ ...vote, to: 'a', ...question } as typeof vote & { from: string; to: string });
    cluster.processReady('a');
    return cluster.wire.splice(0).map((answer) => 'granted' in answer && answer.granted);
  };

  it('votes for one candidate per term, and repeats that vote when asked again', () => {
    const cluster = voter();
    expect(requestVote(cluster, { from: 'b' })).toEqual([true]);
    expect(requestVote(cluster, { from: 'c' })).toEqual([false]);
    expect(requestVote(cluster, { from: 'b' })).toEqual([true]);
  });

  it('remembers its vote across a restart', () => {
    const cluster = voter();
    requestVote(cluster, { from: 'b' });
    cluster.restart('a');
    cluster.tick(ELECTION_TICKS, ['a']);
    expect(requestVote(cluster, { from: 'c' })).toEqual([false]);
  });

  it.each([
    ['ends in an older term', { lastIndex: 9, lastTerm: 4 as 5 }],
    ['is shorter in the same term', { lastIndex: 4 as 5, lastTerm: 5 as const }],
  ])('refuses a candidate whose log %s', (_, end) => {
    expect(requestVote(voter(), { from: 'b', ...(end as Partial<typeof vote>) })).toEqual([false]);
  });

  it("ignores vote requests right after a restart, because a leader's lease may rely on its earlier responses", () => {
    const cluster = voter();
    cluster.restart('a');
    cluster.tick(ELECTION_TICKS - 1, ['a']);
    expect(requestVote(cluster, { from: 'b' })).toEqual([]);
    expect(cluster.node('a').term).toBe(5);
  });

  it('rejects a pre-vote from a partitioned member while it still hears from the leader', () => {
    const cluster = new Cluster(THREE_VOTERS);
    cluster.elect('a');
    cluster
      .node('b')
      .step({ type: 'pre-vote', from: 'c', to: 'b', term: 2, lastIndex: 1, lastTerm: 1, commit: 0, commitTerm: 0 });
    cluster.processReady('b');
    expect(cluster.wire).toEqual([
      { type: 'pre-vote-reply', from: 'b', to: 'c', term: 1, granted: false, commit: 1, commitTerm: 1 },
    ]);
  });
});

describe('a member', () => {
  it('rejects invalid options', () => {
    expect(() => new Cluster(['a'], { voters: ['b'] })).toThrow('member a is not one of the voters b');
    expect(() => new Cluster(['a'], { electionTicks: 2 })).toThrow('electionTicks is 2, must be at least 3');
    expect(() => new Cluster(['a'], { heartbeatTicks: 0 })).toThrow('heartbeatTicks is 0, must be at least 1');
  });

  it('rejects a disk that is missing committed entries', () => {
    const a = { ...createEmptyRestored(), hardState: { term: 3, vote: null, commit: 2 } };
    expect(() => new Cluster(['a'], { disks: { a } })).toThrow('log ends at 0, before the commit index 2');
  });

  it('ignores messages addressed to others or apparently sent by itself', () => {
    const cluster = new Cluster(THREE_VOTERS);
    cluster.node('a').step({ ...vote, from: 'b', to: 'c' });
    cluster.node('a').step({ ...vote, from: 'a', to: 'a' });
    expect(cluster.node('a').term).toBe(0);
  });

  it('throws when another member leads in the same term', () => {
    const cluster = new Cluster(THREE_VOTERS);
    const leader = cluster.elect('a');
    const rival = { type: 'heartbeat', from: 'b', to: 'a', term: 1, commit: 0, sentAt: 0 } as const;
    expect(() => leader.step(rival)).toThrow('two leaders in term 1: a and b');
  });
});
