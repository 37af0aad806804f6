import { describe, expect, it } from '@jest/globals';
import { Group, type GroupOptions } from '../../pd/group.js';
import { EMPTY_STATE } from '../../pd/state.js';

describe("a member's replica of the group state", () => {
  it('restores a snapshot from an earlier release, with defaults for missing fields', () => {
    const old = { clusterId: '7', leaderKey: null, idEnd: 1000, bootstrappedAtNs: '1', stores: {}, tsoEndMs: 5 };
    const group = new Group({
      self: 'pd-0',
      voters: ['pd-0'],
      tickMs: 100,
      electionMs: 600,
      random: () => 0.5,
      nowMs: () => 0,
      restored: {
        hardState: { term: 1, vote: null, commit: 9 },
        entries: [],
        snapshot: { index: 9, term: 1, voters: ['pd-0'], data: JSON.stringify(old) },
      },
    } as unknown as GroupOptions);
    expect(group.state).toEqual({ ...EMPTY_STATE, ...old });
    expect(group.state.schedulers).toHaveLength(5);
  });

  it.each([
    { self: 'pd-0', term: 0, role: 'pre-candidate' },
    { self: 'pd-1', term: 0, role: 'follower' },
    { self: 'pd-0', term: 1, role: 'follower' },
  ])('starts $self in term $term as a $role', ({ self, term, role }) => {
    const group = new Group({
      self,
      voters: ['pd-0', 'pd-1', 'pd-2'],
      tickMs: 100,
      electionMs: 600,
      random: () => 0.5,
      nowMs: () => 0,
      restored: { hardState: { term, vote: null, commit: 0 }, entries: [], snapshot: null },
    } as unknown as GroupOptions);
    expect(group.raft.role).toBe(role);
  });
});
