import { describe, expect, it } from '@jest/globals';
import type { ProfileName } from '../../../src/domain/profile.js';
import { PROFILES } from '../../../subjects/tikv/profiles.js';
import { Leadership, type LeadershipInput } from '../../pd/leadership.js';

const { pdLeaseMs, pdElectionMs } = PROFILES.real.cluster;
const LEADS = { isRaftLeader: true, raftLeader: 'pd-0', raftTerm: 3 };
const FOLLOWS = { isRaftLeader: false, raftLeader: 'pd-1', raftTerm: 4 };
const ALONE = { isRaftLeader: false, raftLeader: null, raftTerm: 4 };
const OTHERS_KEY = { member: 'pd-1', lease: 'theirs' };

const pd0 = () => new Leadership({ self: 'pd-0', times: PROFILES.real.cluster });

/** Returns pd-0 after it acquired the leader key at time 0. */
function holder(): { leadership: Leadership; at: (sight: Partial<LeadershipInput>) => LeadershipInput } {
  const leadership = pd0();
  const wish = leadership.getNextKeyChange({ ...LEADS, nowMs: 0, key: null });
  if (wish.kind !== 'take') throw new Error(`wished ${wish.kind}`);
  leadership.recordAcquired(wish.key, 0);
  return { leadership, at: (sight) => ({ ...LEADS, nowMs: 0, key: wish.key, ...sight }) };
}

describe("PD's leadership", () => {
  it('is sought only by the Raft leader, and only while no member holds the key', () => {
    expect(pd0().getNextKeyChange({ ...LEADS, nowMs: 0, key: null }).kind).toBe('take');
    expect(pd0().getNextKeyChange({ ...FOLLOWS, nowMs: 0, key: null }).kind).toBe('nothing');
    expect(pd0().getNextKeyChange({ ...LEADS, nowMs: 0, key: OTHERS_KEY }).kind).toBe('nothing');
  });

  it.each(['real', 'fast'] as ProfileName[])(
    'outlasts a dead leader by the lease plus the election time in profile %s',
    (name) => {
      const times = PROFILES[name].cluster;
      const leadership = new Leadership({ self: 'pd-0', times });
      const wishAt = (nowMs: number) => leadership.getNextKeyChange({ ...LEADS, nowMs, key: OTHERS_KEY }).kind;
      // A follower starts an election after one to two election timeouts of silence.
      const [soonest, latest] = [times.pdElectionMs, 2 * times.pdElectionMs].map((elected) => {
        const other = new Leadership({ self: 'pd-0', times });
        other.getNextKeyChange({ ...LEADS, nowMs: elected, key: OTHERS_KEY });
        const named = Array.from({ length: 20_000 }, (_, ms) => ms).find(
          (ms) => ms >= elected && other.getNextKeyChange({ ...LEADS, nowMs: ms, key: OTHERS_KEY }).kind === 'leave',
        );
        return (named ?? Number.NaN) / (name === 'real' ? 1 : 0.2);
      });
      expect(wishAt(0)).toBe('nothing');
      expect([soonest, latest]).toEqual([11_000, 14_000]);
    },
  );

  it('ends when the lease expires without a quorum, and the member stops naming itself as leader', () => {
    const { leadership, at } = holder();
    expect(leadership.isServing(at({ ...ALONE, nowMs: pdLeaseMs - 1 }))).toBe(true);
    expect(leadership.isServing(at({ ...ALONE, nowMs: pdLeaseMs }))).toBe(false);
    expect(leadership.getReportedLeader(at({ ...ALONE, nowMs: pdLeaseMs }))).toBeNull();
  });

  it('is extended by a renewal, counted from when the renewal was requested', () => {
    const { leadership, at } = holder();
    leadership.renewLease(2_000);
    expect(leadership.isServing(at({ nowMs: 2_000 + pdLeaseMs - 1 }))).toBe(true);
    expect(leadership.isServing(at({ nowMs: 2_000 + pdLeaseMs }))).toBe(false);
    leadership.renewLease(2_000 + pdLeaseMs);
    expect(leadership.isServing(at({ nowMs: 2_000 + pdLeaseMs }))).toBe(false);
  });

  it('ends immediately when another member leads the Raft group, and releases the key', () => {
    const { leadership, at } = holder();
    expect(leadership.isServing(at({ ...FOLLOWS, nowMs: 1 }))).toBe(false);
    expect(leadership.getNextKeyChange(at({ ...FOLLOWS, nowMs: 1 })).kind).toBe('leave');
  });

  it('does not trust its own key from before a restart', () => {
    const key = { member: 'pd-0', lease: 'before the restart' };
    expect(pd0().getReportedLeader({ ...FOLLOWS, nowMs: 0, key })).toBeNull();
    expect(pd0().getNextKeyChange({ ...LEADS, nowMs: 0, key })).toEqual({ kind: 'leave', key });
  });

  it('lets followers report a dead leader for as long as its key exists', () => {
    const leadership = pd0();
    expect(leadership.getReportedLeader({ ...ALONE, nowMs: 10 * (pdLeaseMs + pdElectionMs), key: OTHERS_KEY })).toBe(
      'pd-1',
    );
  });
});
