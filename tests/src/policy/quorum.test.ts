import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import type { Verdict } from '../../../src/domain/monitor/reading.js';
import { isTargetWithin } from '../../../src/policy/impaired.js';
import { checkQuorum, findTightestMargin, type QuorumResult } from '../../../src/policy/quorum.js';
import type { QuorumState } from '../../../src/policy/quorum-state.js';
import { cluster, group, member, NOW, OBSERVED_AT } from './cluster.js';

const checkRemoval = (quorumState: QuorumState, ...victims: string[]): QuorumResult =>
  checkQuorum({
    quorumState,
    influence: { touches: victims, takesAway: victims },
    now: NOW,
    maxStateAgeMs: 5_000,
  });

const checkTouching = (quorumState: QuorumState, ...touches: string[]): QuorumResult =>
  checkQuorum({ quorumState, influence: { touches, takesAway: [] }, now: NOW, maxStateAgeMs: 5_000 });

describe('the quorum check', () => {
  it('allows taking down one member while none is impaired and every group is at full strength', () => {
    expect(checkRemoval(cluster(), 'tikv-2')).toEqual({
      kind: 'holds',
      reason: 'no member is impaired and every replica group is at full strength',
    });
  });

  it('names the group, its quorum size, its members and why one is not live', () => {
    const state = cluster([member('tikv-2', 'no', 'Disconnected (11 s)')]);
    expect(checkRemoval(state, 'tikv-1')).toEqual({
      kind: 'broken',
      reason: 'group region-14 needs 2 of {tikv-1, tikv-2, tikv-3}; tikv-2 is Disconnected (11 s), so 1 would remain',
    });
  });

  it("does not repeat the member's name when the service's message already contains it", () => {
    const state = cluster([member('tikv-2', 'no', 'tikv-2 is not responding (timed out)')]);
    expect(checkRemoval(state, 'tikv-1').reason).toContain('; tikv-2 is not responding (timed out), so 1 would remain');
  });

  it('does not count a pending peer as a live voter', () => {
    const state = cluster([], { groups: [group('region-14', ['tikv-1', 'tikv-2', 'tikv-3'], ['tikv-3'])] });
    expect(checkRemoval(state, 'tikv-1')).toEqual({
      kind: 'broken',
      reason:
        'group region-14 needs 2 of {tikv-1, tikv-2, tikv-3}; tikv-3 has no up-to-date replica, so 1 would remain',
    });
  });

  it('does not count unknown liveness as live, and calls it unproven rather than harmful', () => {
    expect(checkRemoval(cluster([member('tikv-3', 'unknown')]), 'tikv-1')).toEqual({
      kind: 'unproven',
      reason:
        'group region-14 needs 2 of {tikv-1, tikv-2, tikv-3}; it is not known whether tikv-3 is alive, so 1 would remain',
    });
  });

  it('does not count a voter that is missing from the cluster state', () => {
    const state = cluster([], { groups: [group('region-14', ['tikv-1', 'tikv-2', 'tikv-9'])] });
    expect(checkRemoval(state, 'tikv-1')).toMatchObject({ kind: 'unproven' });
  });

  it('refuses to act on a second member while one is impaired, even if every group would keep its majority', () => {
    const state = cluster([member('pd-0', 'no', 'exited (137)')]);
    expect(checkRemoval(state, 'tikv-1')).toEqual({
      kind: 'broken',
      reason: 'pd-0 is exited (137); action on tikv-1 must wait until that member recovers',
    });
    expect(checkTouching(state, 'tikv-1')).toMatchObject({ kind: 'broken' });
  });

  it('allows acting on the impaired member itself', () => {
    const state = cluster([member('tikv-1', 'no', 'paused')]);
    expect(checkTouching(state, 'tikv-1')).toEqual({ kind: 'holds', reason: 'every replica group keeps its majority' });
    expect(checkRemoval(state, 'tikv-1')).toMatchObject({ kind: 'holds' });
  });

  it('returns unproven when the health of another member is unknown', () => {
    expect(checkTouching(cluster([member('tikv-4', 'unknown')]), 'tikv-1')).toEqual({
      kind: 'unproven',
      reason: 'tikv-4 is possibly down; action on tikv-1 must wait until that member recovers',
    });
  });

  it('allows taking down only one member at a time', () => {
    const state = cluster([], { groups: [] });
    expect(checkRemoval(state, 'tikv-1', 'tikv-2')).toEqual({
      kind: 'broken',
      reason: 'the step takes tikv-1 and tikv-2 out of service together; policy allows only one at a time',
    });
  });

  it('returns unproven for incomplete, stale or future-dated cluster state, and for an unknown member', () => {
    expect(checkRemoval(cluster([], { gap: 'PD unreadable: refused' }), 'tikv-1')).toEqual({
      kind: 'unproven',
      reason: 'PD unreadable: refused',
    });
    expect(checkRemoval(cluster([], { observedAt: '2026-01-01T00:00:04.000Z' }), 'tikv-1')).toEqual({
      kind: 'unproven',
      reason: 'the cluster state is 6000 ms old; the limit is 5000 ms',
    });
    expect(checkRemoval(cluster([], { observedAt: '2026-01-01T00:01:00.000Z' }), 'tikv-1').kind).toBe('unproven');
    expect(checkRemoval(cluster([], { observedAt: 'soon' }), 'tikv-1').kind).toBe('unproven');
    expect(checkRemoval(cluster(), 'store-5')).toEqual({
      kind: 'unproven',
      reason: 'store-5 would be taken out of service, but is not a member in the cluster state',
    });
  });

  it('finds the group with the smallest quorum margin', () => {
    expect(findTightestMargin(cluster(), [])).toEqual({
      group: 'pd',
      live: 3,
      unknown: 0,
      voters: 3,
      need: 2,
      spare: 1,
    });
    expect(findTightestMargin(cluster(), ['tikv-4'])).toMatchObject({ group: 'region-15', live: 2, spare: 0 });
  });

  it('determines whether one target is part of another', () => {
    expect(isTargetWithin('tikv-1', 'tikv-1', cluster())).toBe(true);
    expect(isTargetWithin('pd-0', 'pd', cluster())).toBe(true);
    expect(isTargetWithin('tikv-1', 'cluster', cluster())).toBe(true);
    expect(isTargetWithin('tikv-1', 'region-14', cluster([], { groups: cluster().groups }))).toBe(true);
    expect(isTargetWithin('tikv-2', 'region-14', cluster())).toBe(false);
    expect(isTargetWithin('tikv-2', 'tikv-1', cluster())).toBe(false);
    expect(isTargetWithin('pd', 'pd-0', cluster())).toBe(false);
  });
});

const NAMES = ['a', 'b', 'c', 'd', 'e'];
const verdict = fc.constantFrom<Verdict>('yes', 'yes', 'yes', 'no', 'unknown');

const arbitraryState: fc.Arbitrary<QuorumState> = fc.record({
  observedAt: fc.constant(OBSERVED_AT),
  gap: fc.constant(null),
  members: fc.tuple(
    ...NAMES.map((id) =>
      fc.record({ id: fc.constant(id), alive: verdict, impaired: fc.constantFrom(null, null, null, 'paused') }),
    ),
  ),
  groups: fc.array(
    fc
      .record({ voters: fc.subarray(NAMES, { minLength: 1 }), behind: fc.subarray(NAMES, { maxLength: 1 }) })
      .map(({ voters, behind }) => group(`g-${voters.join('')}`, voters, behind)),
    { maxLength: 4 },
  ),
});

const victim = fc.constantFrom(...NAMES);

/** Returns the spare live voters in each group, computed independently of the quorum check. */
const countSpareVoters = (state: QuorumState, gone: string): number[] =>
  state.groups.map(
    ({ voters, behind, need }) =>
      voters.filter(
        (voter) =>
          voter !== gone &&
          !behind.includes(voter) &&
          state.members.some(({ id, alive }) => id === voter && alive === 'yes'),
      ).length - need,
  );

describe('the quorum check on any cluster', () => {
  it('never allows taking down a member if a group would lose quorum or another member is impaired', () => {
    fc.assert(
      fc.property(arbitraryState, victim, (state, gone) => {
        if (checkRemoval(state, gone).kind !== 'holds') return;
        expect(Math.min(0, ...countSpareVoters(state, gone))).toBe(0);
        const others = state.members.filter(({ id }) => id !== gone);
        expect(others.every(({ alive, impaired }) => alive === 'yes' && impaired === null)).toBe(true);
      }),
      { numRuns: 500 },
    );
  });

  it('refuses only if a group would lose quorum or another member is impaired', () => {
    fc.assert(
      fc.property(arbitraryState, victim, (state, gone) => {
        if (checkRemoval(state, gone).kind === 'holds') return;
        const others = state.members.filter(({ id }) => id !== gone);
        const isWhole = others.every(({ alive, impaired }) => alive === 'yes' && impaired === null);
        expect(isWhole && countSpareVoters(state, gone).every((spare) => spare >= 0)).toBe(false);
      }),
      { numRuns: 500 },
    );
  });

  it('never turns a permission into a refusal when one more member is healthy', () => {
    const order = ['broken', 'unproven', 'holds'];
    fc.assert(
      fc.property(arbitraryState, victim, victim, (state, gone, healed) => {
        const members = state.members.map((one) => (one.id === healed ? member(healed) : one));
        const before = order.indexOf(checkRemoval(state, gone).kind);
        expect(order.indexOf(checkRemoval({ ...state, members }, gone).kind)).toBeGreaterThanOrEqual(before);
      }),
      { numRuns: 500 },
    );
  });
});
