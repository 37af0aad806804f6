import { describe, expect, it } from '@jest/globals';
import type { ProfileName } from '../../../src/domain/profile.js';
import { PROFILES } from '../../../subjects/tikv/profiles.js';
import { Leadership, type LeadershipInput } from '../../pd/leadership.js';

const { pdLeaseMs, pdElectionMs } = PROFILES.real.cluster;
const AS_RAFT_LEADER = { isRaftLeader: true, raftLeader: 'pd-0', raftTerm: 3 };
const AS_RAFT_FOLLOWER = { isRaftLeader: false, raftLeader: 'pd-1', raftTerm: 4 };
const WITHOUT_RAFT_LEADER = { isRaftLeader: false, raftLeader: null, raftTerm: 4 };
const OTHER_MEMBER_KEY = { member: 'pd-1', lease: 'theirs' };

const createLeadership = () => new Leadership({ self: 'pd-0', times: PROFILES.real.cluster });

/** Returns pd-0 after it acquired the leader key at time 0. */
function createKeyHolder(): { leadership: Leadership; at: (sight: Partial<LeadershipInput>) => LeadershipInput } {
  const leadership = createLeadership();
  const keyChange = leadership.getNextKeyChange({ ...AS_RAFT_LEADER, nowMs: 0, key: null });
  if (keyChange.kind !== 'take') throw new Error(`wished ${keyChange.kind}`);
  leadership.recordAcquired(keyChange.key, 0);
  return { leadership, at: (overrides) => ({ ...AS_RAFT_LEADER, nowMs: 0, key: keyChange.key, ...overrides }) };
}

describe("PD's leadership", () => {
  it('is sought only by the Raft leader, and only while no member holds the key', () => {
    expect(createLeadership().getNextKeyChange({ ...AS_RAFT_LEADER, nowMs: 0, key: null }).kind).toBe('take');
    expect(createLeadership().getNextKeyChange({ ...AS_RAFT_FOLLOWER, nowMs: 0, key: null }).kind).toBe('nothing');
    expect(createLeadership().getNextKeyChange({ ...AS_RAFT_LEADER, nowMs: 0, key: OTHER_MEMBER_KEY }).kind).toBe(
      'nothing',
    );
  });

  it.each(['real', 'fast'] as ProfileName[])(
    'outlasts a dead leader by the lease plus the election time in profile %s',
    (name) => {
      const times = PROFILES[name].cluster;
      const leadership = new Leadership({ self: 'pd-0', times });
      const getKeyChangeAt = (nowMs: number) =>
        leadership.getNextKeyChange({ ...AS_RAFT_LEADER, nowMs, key: OTHER_MEMBER_KEY }).kind;
      // A follower starts an election after one to two election timeouts of silence.
      const [soonest, latest] = [times.pdElectionMs, 2 * times.pdElectionMs].map((elected) => {
        const other = new Leadership({ self: 'pd-0', times });
        other.getNextKeyChange({ ...AS_RAFT_LEADER, nowMs: elected, key: OTHER_MEMBER_KEY });
        const named = Array.from({ length: 20_000 }, (_, ms) => ms).find(
          (ms) =>
            ms >= elected &&
            other.getNextKeyChange({ ...AS_RAFT_LEADER, nowMs: ms, key: OTHER_MEMBER_KEY }).kind === 'leave',
        );
        return (named ?? Number.NaN) / (name === 'real' ? 1 : 0.2);
      });
      expect(getKeyChangeAt(0)).toBe('nothing');
      expect([soonest, latest]).toEqual([11_000, 14_000]);
    },
  );

  it('ends when the lease expires without a quorum, and the member stops naming itself as leader', () => {
    const { leadership, at } = createKeyHolder();
    expect(leadership.isServing(at({ ...WITHOUT_RAFT_LEADER, nowMs: pdLeaseMs - 1 }))).toBe(true);
    expect(leadership.isServing(at({ ...WITHOUT_RAFT_LEADER, nowMs: pdLeaseMs }))).toBe(false);
    expect(leadership.getReportedLeader(at({ ...WITHOUT_RAFT_LEADER, nowMs: pdLeaseMs }))).toBeNull();
  });

  it('is extended by a renewal, counted from when the renewal was requested', () => {
    const { leadership, at } = createKeyHolder();
    leadership.renewLease(2_000);
    expect(leadership.isServing(at({ nowMs: 2_000 + pdLeaseMs - 1 }))).toBe(true);
    expect(leadership.isServing(at({ nowMs: 2_000 + pdLeaseMs }))).toBe(false);
    leadership.renewLease(2_000 + pdLeaseMs);
    expect(leadership.isServing(at({ nowMs: 2_000 + pdLeaseMs }))).toBe(false);
  });

  it('ends immediately when another member leads the Raft group, and releases the key', () => {
    const { leadership, at } = createKeyHolder();
    expect(leadership.isServing(at({ ...AS_RAFT_FOLLOWER, nowMs: 1 }))).toBe(false);
    expect(leadership.getNextKeyChange(at({ ...AS_RAFT_FOLLOWER, nowMs: 1 })).kind).toBe('leave');
  });

  it('does not trust its own key from before a restart', () => {
    const key = { member: 'pd-0', lease: 'before the restart' };
    expect(createLeadership().getReportedLeader({ ...AS_RAFT_FOLLOWER, nowMs: 0, key })).toBeNull();
    expect(createLeadership().getNextKeyChange({ ...AS_RAFT_LEADER, nowMs: 0, key })).toEqual({ kind: 'leave', key });
  });

  it('lets followers report a dead leader for as long as its key exists', () => {
    const leadership = createLeadership();
    expect(
      leadership.getReportedLeader({
        ...WITHOUT_RAFT_LEADER,
        nowMs: 10 * (pdLeaseMs + pdElectionMs),
        key: OTHER_MEMBER_KEY,
      }),
    ).toBe('pd-1');
  });
});
