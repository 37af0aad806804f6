import { describe, expect, it } from '@jest/globals';
import type { PeerBody, PeerMessage } from '../../pd/peer-messages.js';
import { LinearizableReads } from '../../pd/reads.js';
import type { RaftMember } from '../../raft/member.js';

type RaftView = Pick<RaftMember, 'id' | 'role' | 'leader' | 'term' | 'commitIndex' | 'appliedIndex' | 'readIndex'>;

/**
 * Creates `pd-0` with a mock Raft core and records the messages it sends. It is one of three members unless `others` is
 * given.
 */
function createMember(raftOverrides: Partial<RaftView>, others: readonly string[] = ['pd-1', 'pd-2']) {
  const raft = {
    id: 'pd-0',
    role: 'leader',
    leader: 'pd-0',
    term: 3,
    commitIndex: 9,
    appliedIndex: 9,
    readIndex: () => 9,
    ...raftOverrides,
  };
  const sent: ({ to: string } & PeerBody)[] = [];
  const send = (to: string, body: PeerBody) => void sent.push({ to, ...body });
  const reads = new LinearizableReads({
    raft: raft as unknown as RaftMember,
    listOtherMembers: () => others,
    send,
    nowMs: () => 1_000,
  });
  const receive = (message: PeerMessage) => reads.handleMessage(message);
  return { raft, reads, sent, hear: receive };
}

/** Checks whether the promise has already resolved. */
async function isResolved(promise: Promise<unknown>): Promise<boolean> {
  const open = Symbol();
  return (await Promise.race([promise, Promise.resolve(open)])) !== open;
}

describe('linearizable reads', () => {
  it('are confirmed for a leader by one other member of three, in the same term', async () => {
    const { reads, sent, hear } = createMember({});
    const confirmed = reads.confirm();
    expect(sent).toEqual([
      { to: 'pd-1', kind: 'confirm', round: 0, term: 3 },
      { to: 'pd-2', kind: 'confirm', round: 0, term: 3 },
    ]);
    hear({ from: 'pd-1', kind: 'confirmed', round: 0, term: 2 });
    expect(await isResolved(confirmed)).toBe(false);
    hear({ from: 'pd-2', kind: 'confirmed', round: 0, term: 3 });
    expect(await confirmed).toEqual({ askedAtMs: 1_000, index: 9 });
  });

  it("do not count the same member's confirmation twice", async () => {
    const { reads, hear } = createMember({});
    const confirmed = reads.confirm();
    hear({ from: 'pd-0', kind: 'confirmed', round: 0, term: 3 });
    expect(await isResolved(confirmed)).toBe(false);
  });

  it('need no confirmation in a group of one', async () => {
    const { reads, sent } = createMember({}, []);
    expect(await reads.confirm()).toEqual({ askedAtMs: 1_000, index: 9 });
    expect(await reads.waitForReadIndex(60_000)).toBe(true);
    expect(sent).toEqual([]);
  });

  it('wait for a new leader to commit an entry in its own term', () => {
    const { raft, reads, sent } = createMember({ readIndex: () => null });
    void reads.confirm();
    expect(sent).toEqual([]);
    raft.readIndex = () => 9;
    void reads.confirm();
    expect(sent).toHaveLength(2);
  });

  it('are not confirmed by a follower with a different leader or term', () => {
    const { sent, hear } = createMember({ role: 'follower', leader: 'pd-1' });
    hear({ from: 'pd-2', kind: 'confirm', round: 7, term: 3 });
    hear({ from: 'pd-1', kind: 'confirm', round: 7, term: 2 });
    expect(sent).toEqual([]);
    hear({ from: 'pd-1', kind: 'confirm', round: 7, term: 3 });
    expect(sent).toEqual([{ to: 'pd-1', kind: 'confirmed', round: 7, term: 3 }]);
  });

  it("complete on a follower once it has applied the leader's commit index", async () => {
    const { raft, reads, sent, hear } = createMember({ role: 'follower', leader: 'pd-1', appliedIndex: 8 });
    const read = reads.waitForReadIndex(60_000);
    expect(sent).toEqual([{ to: 'pd-1', kind: 'read', id: 0 }]);
    hear({ from: 'pd-1', kind: 'read-at', id: 0, index: 9 });
    expect(await isResolved(read)).toBe(false);
    raft.appliedIndex = 9;
    reads.retry();
    expect(await read).toBe(true);
  });

  it('are retried by a follower against the next leader', () => {
    const { raft, reads, sent } = createMember({ role: 'follower', leader: 'pd-1' });
    const read = reads.waitForReadIndex(1);
    raft.leader = 'pd-2';
    reads.retry();
    expect(sent.map(({ to }) => to)).toEqual(['pd-1', 'pd-2']);
    return expect(read).resolves.toBe(false);
  });
});
