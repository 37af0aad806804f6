import { describe, expect, it } from '@jest/globals';
import { listExpectations } from '../../../../subjects/tikv/state/expectations.js';
import type { TikvState } from '../../../../subjects/tikv/state.js';
import {
  buildKilledStatus,
  fact,
  healthy,
  justKilled,
  leadership,
  NO_RESPONSE,
  pdStore,
  pdUnreadable,
  REFUSED,
  secondsAgo,
  withPd,
  withStore,
} from '../states.js';

const kinds = (state: TikvState) => listExpectations(state).map(({ kind, target }) => `${kind} ${target ?? '-'}`);
const withCounts = (counts: readonly { leaders: number; leaderScore: number }[]) =>
  counts.reduce<TikvState>(
    (state, count, i) => withStore(state, `tikv-${i}`, { pd: pdStore(String(i + 1), count) }),
    healthy(),
  );

describe('expected conditions', () => {
  it('are empty in a healthy cluster, after a crash, and while PD is unreadable', () => {
    for (const state of [healthy(), justKilled(), pdUnreadable()]) expect(listExpectations(state)).toEqual([]);
  });

  it('include a member that was stopped on request, by name', () => {
    const stopped = buildKilledStatus({ stoppedByRequest: true, exitCode: 0, signal: null });
    const store = withStore(healthy(), 'tikv-2', { reach: REFUSED, witness: stopped });
    expect(listExpectations(store)).toEqual([
      {
        kind: 'planned-stop',
        target: 'tikv-2',
        reason: 'tikv-2 exited with code 0, stopped by request at 2026-11-30 13:59 UTC',
      },
    ]);
    expect(kinds(withPd(store, 'pd-0', { witness: stopped }))).toEqual(['planned-stop tikv-2', 'planned-stop pd-0']);
    expect(kinds(withStore(healthy(), 'tikv-2', { witness: NO_RESPONSE }))).toEqual([]);
  });

  it('include the scheduling delay after a PD leader starts, which targets no specific member', () => {
    const pdStartedAgo = (seconds: number) => withPd(healthy(), 'pd-1', { startedAt: fact(secondsAgo(seconds)) });
    expect(listExpectations(pdStartedAgo(40))).toEqual([
      {
        kind: 'cold-start',
        target: null,
        reason: 'PD leader pd-1 started 40 s ago; PD may delay scheduling for up to 60 s after a start',
      },
    ]);
    expect(kinds(pdStartedAgo(61))).toEqual([]);
    expect(kinds({ ...pdStartedAgo(299), profile: 'real' })).toEqual(['cold-start -']);
    expect(kinds({ ...pdStartedAgo(301), profile: 'real' })).toEqual([]);
    // Restarting a PD follower is not a cold start, because the PD leader still has the full state.
    expect(kinds(withPd(healthy(), 'pd-0', { startedAt: fact(secondsAgo(5)) }))).toEqual([]);
    expect(kinds(healthy({ leadership: leadership({ leader: null }) }))).toEqual([]);
  });

  it('include uneven leader counts only when the scores are equal', () => {
    const weighted = [2, 14, 8, 8].map((leaders) => ({ leaders, leaderScore: 8 }));
    expect(listExpectations(withCounts(weighted))).toEqual([
      {
        kind: 'even-by-score',
        target: null,
        reason: "leaders per store range from 2 to 14, but PD's balance scores for the stores are equal",
      },
    ]);
    expect(kinds(withCounts([2, 14, 8, 8].map((leaders) => ({ leaders, leaderScore: leaders }))))).toEqual([]);
    expect(kinds(withCounts([4, 8, 8, 8].map((leaders) => ({ leaders, leaderScore: 8 }))))).toEqual([]);
    const silent = { pd: pdStore('3', { state: 'Disconnected', lastHeartbeat: secondsAgo(11) }) };
    expect(kinds(withStore(withCounts(weighted), 'tikv-2', silent))).toEqual([]);
  });
});
