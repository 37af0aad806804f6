import { describe, expect, it } from '@jest/globals';
import { checkQuorum } from '../../../src/policy/quorum.js';
import { TIKV } from '../../../subjects/tikv/lab.js';
import type { TikvState } from '../../../subjects/tikv/state.js';
import {
  buildKilledStatus,
  buildProcessStatus,
  fact,
  healthy,
  justKilled,
  leadership,
  NO_RESPONSE,
  pdStore,
  pdUnreadable,
  REFUSED,
  region,
  secondsAgo,
  withPd,
  withStore,
} from './states.js';

const member = (state: TikvState, id: string) => TIKV.quorum(state).members.find((one) => one.id === id);
const silentInPd = (seconds: number) => ({
  pd: pdStore('3', { state: 'Disconnected', lastHeartbeat: secondsAgo(seconds) }),
});

describe('the quorum view', () => {
  it('lists PD and each region as groups that need a majority', () => {
    const { groups, gap } = TIKV.quorum(healthy());
    expect(gap).toBeNull();
    expect(groups).toEqual([
      { id: 'pd', voters: ['pd-0', 'pd-1', 'pd-2'], need: 2, behind: [] },
      { id: 'region-14', voters: ['tikv-1', 'tikv-2', 'tikv-3'], need: 2, behind: [] },
      { id: 'region-18', voters: ['tikv-0', 'tikv-1', 'tikv-2'], need: 2, behind: [] },
      { id: 'region-22', voters: ['tikv-0', 'tikv-1', 'tikv-3'], need: 2, behind: [] },
    ]);
  });

  it('marks pending and down voters as behind, and ignores learners', () => {
    const pending = {
      ...region('14', ['tikv-1', 'tikv-2', 'tikv-3'], ['tikv-2']),
      down: ['tikv-3'],
      learners: ['tikv-0'],
    };
    const { groups } = TIKV.quorum({ ...healthy(), placement: fact({ regions: [pending] }) });
    expect(groups[1]).toMatchObject({ need: 2, voters: ['tikv-1', 'tikv-2', 'tikv-3'], behind: ['tikv-2', 'tikv-3'] });
  });

  it('needs three of five voters', () => {
    const five = region('1', ['a', 'b', 'c', 'd', 'e']);
    expect(TIKV.quorum({ ...healthy(), placement: fact({ regions: [five] }) }).groups[1]).toMatchObject({ need: 3 });
  });

  it('shows every member of a healthy cluster as alive and unimpaired', () => {
    const { members } = TIKV.quorum(healthy());
    for (const one of members) expect(one).toMatchObject({ alive: 'yes', impaired: null });
    expect(members.map(({ id, aka }) => [id, ...(aka ?? [])].join(' '))).toEqual([
      ...['tikv-0 store-1', 'tikv-1 store-2', 'tikv-2 store-3', 'tikv-3 store-4'],
      ...['pd-0', 'pd-1', 'pd-2'],
    ]);
  });

  it.each([
    ['killed but still Up in PD', justKilled(), 'no', 'tikv-2 exited with code 137, no stop was requested'],
    [
      'killed and Disconnected',
      withStore(justKilled(), 'tikv-2', silentInPd(11)),
      'no',
      'tikv-2 exited with code 137, no stop was requested',
    ],
    [
      'Disconnected although its process is running',
      withStore(healthy(), 'tikv-2', silentInPd(11)),
      'unknown',
      'tikv-2 is Disconnected (11 s)',
    ],
    [
      'dead according to the host but alive according to PD and the client probe',
      withStore(healthy(), 'tikv-2', { witness: buildKilledStatus() }),
      'unknown',
      'tikv-2 exited with code 137, no stop was requested',
    ],
    [
      'paused',
      withStore(healthy(), 'tikv-2', { witness: buildProcessStatus({ state: 'paused' }), reach: REFUSED }),
      'no',
      'tikv-2 paused (pid 4711)',
    ],
    [
      'two heartbeats overdue',
      withStore(healthy(), 'tikv-2', { pd: pdStore('3', { lastHeartbeat: secondsAgo(3.5) }) }),
      'unknown',
      'tikv-2 has sent no heartbeat for 4 s',
    ],
    ['missing its process status', withStore(healthy(), 'tikv-2', { witness: NO_RESPONSE }), 'unknown', null],
  ] as const)('shows the state of a store that is %s', (_, state, alive, impaired) => {
    const isDown = /exited|paused/.test(impaired ?? '') || undefined;
    expect(member(state, 'tikv-2')).toEqual({ id: 'tikv-2', aka: ['store-3'], alive, impaired, isDown });
  });

  it('shows a PD member as alive only when its etcd has a quorum and its process is running', () => {
    expect(member(withPd(healthy(), 'pd-1', { witness: NO_RESPONSE }), 'pd-1')).toMatchObject({ alive: 'unknown' });
    const dead = withPd(healthy(), 'pd-1', { reach: REFUSED, quorum: NO_RESPONSE, witness: buildKilledStatus() });
    expect(member(dead, 'pd-1')).toEqual({
      isDown: true,
      id: 'pd-1',
      alive: 'no',
      impaired: 'pd-1 exited with code 137, no stop was requested',
    });
  });

  it('gives the reason when it may be incomplete', () => {
    expect(TIKV.quorum(pdUnreadable()).gap).toBe('PD cannot be read: no answer');
    const unlisted = (placement: TikvState['placement']) => TIKV.quorum({ ...healthy(), placement }).unlisted;
    const storeNames = ['tikv-0', 'tikv-1', 'tikv-2', 'tikv-3'];
    expect(unlisted(NO_RESPONSE)).toEqual({ of: storeNames, why: 'region placement is unknown: no answer' });
    expect(unlisted(fact({ regions: [] }))).toEqual({ of: storeNames, why: 'PD lists no regions' });
    const newLeaderState = healthy({ leadership: leadership({ seenBy: 'change', seenSince: secondsAgo(4) }) });
    expect(TIKV.quorum(newLeaderState).gap).toBe('pd-1 has been PD leader for only 4 s');
  });
});

describe('the quorum of a large cluster', () => {
  const SEEN = { now: healthy().at, maxStateAgeMs: 3_000 };
  const takeAway = (placement: TikvState['placement'], target: string, state = healthy()) =>
    checkQuorum({
      quorumState: TIKV.quorum({ ...state, placement }),
      influence: { touches: [target], takesAway: [target] },
      ...SEEN,
    });
  const buildUniformPlacement = (voters: number) =>
    fact({ regions: [], others: { kind: 'at-full-strength' as const, count: 200_000, voters } });

  it('is decided by counts while every store is Up', () => {
    expect(takeAway(buildUniformPlacement(3), 'tikv-2')).toMatchObject({ kind: 'holds' });
    expect(takeAway(buildUniformPlacement(1), 'tikv-2')).toEqual({
      kind: 'broken',
      reason:
        'each of 200000 regions has 1 or more voters and needs at least 1 for quorum, but only 0 would be certain to remain',
    });
  });

  it('does not rely on counts that cannot reflect a store that has just died', () => {
    expect(takeAway(buildUniformPlacement(3), 'tikv-1', justKilled())).toMatchObject({ kind: 'broken' });
  });

  it("is decided from a store's own regions only for the store that is not Up", () => {
    const down = withStore(healthy(), 'tikv-2', {
      pd: pdStore('3', { state: 'Down', lastHeartbeat: secondsAgo(9_000) }),
    });
    const own = (pending: readonly string[]) =>
      fact({
        regions: [region('14', ['tikv-1', 'tikv-2', 'tikv-3'], pending)],
        others: { kind: 'elsewhere' as const, store: 'tikv-2' },
      });
    expect(takeAway(own([]), 'tikv-2', down)).toMatchObject({ kind: 'holds' });
    expect(takeAway(own(['tikv-1']), 'tikv-2', down)).toMatchObject({ kind: 'broken' });
    expect(takeAway(own([]), 'tikv-1', down)).toMatchObject({ kind: 'broken' });
    // If the down store is the only problem, the quorum check can decide without a list of individual regions.
    expect(takeAway(buildUniformPlacement(3), 'tikv-2', down)).toMatchObject({ kind: 'holds' });
    expect(takeAway(buildUniformPlacement(3), 'tikv-1', down)).toMatchObject({ kind: 'broken' });
  });

  it('is not required for a step that takes nothing out of service', () => {
    const unread = TIKV.quorum({ ...healthy(), placement: NO_RESPONSE });
    expect(
      checkQuorum({ quorumState: unread, influence: { touches: ['cluster'], takesAway: [] }, ...SEEN }),
    ).toMatchObject({
      kind: 'holds',
    });
    expect(takeAway(NO_RESPONSE, 'tikv-2')).toMatchObject({ kind: 'unproven' });
    expect(takeAway(NO_RESPONSE, 'pd-2')).toMatchObject({ kind: 'holds' });
  });
});

describe('the summary', () => {
  it('starts with a headline and details what is unhealthy', () => {
    const killed = withStore(justKilled(), 'tikv-2', {
      pd: pdStore('3', { state: 'Disconnected', lastHeartbeat: secondsAgo(11), leaders: 0, pendingPeers: 6 }),
    });
    const regions = { ...killed.health.regions, pendingPeer: fact(6) };
    expect(TIKV.summary({ ...killed, health: { ...killed.health, regions } })).toEqual([
      '3 of 4 stores Up, PD ok, 6 regions have a pending peer',
      'tikv-2: PD reports Disconnected, heartbeat 11 s ago, 0 leaders, 6 pending peers; status port: connection refused; host: exited with code 137, no stop was requested',
      'PD: leader pd-1; pd-0 in quorum, pd-1 in quorum, pd-2 in quorum',
      'regions, as PD reports them: 24, with a leader: 24, with a pending peer: 6, with a down peer: 0, missing a peer: 0',
      'leaders: tikv-2 0, 6 each on 3 other stores',
      'probe: 24 of 24 regions served, p99 9 ms; test reads: 12 sampled regions served, by 4 stores',
    ]);
  });

  it('flags a store that PD reports as Up but that is not running', () => {
    expect(TIKV.summary(justKilled())[0]).toBe('tikv-2 is not responding (PD still reports 4 of 4 stores Up), PD ok');
    expect(TIKV.summary(healthy())[0]).toBe('4 of 4 stores Up, PD ok');
  });

  it('does not call a store unresponsive if only its host could not be read', () => {
    const state = withStore(healthy(), 'tikv-2', { witness: NO_RESPONSE });
    expect(TIKV.summary(state)[0]).toContain('tikv-2 is not confirmed healthy');
  });

  it('says what is unknown, and why', () => {
    const lines = TIKV.summary(pdUnreadable());
    expect(lines[0]).toBe('state of 4 stores unknown, PD unreadable');
    expect(lines).toContain('regions: unknown');
    expect(lines).toContain('leaders: unknown; 4 of 4 stores are running and respond to Medic');
    expect(lines.join('\n').match(/no answer/g)).toHaveLength(1);
    expect(lines.length).toBeLessThanOrEqual(12);
    const half = withStore(withStore(healthy(), 'tikv-0', { pd: NO_RESPONSE }), 'tikv-1', { pd: NO_RESPONSE });
    expect(TIKV.summary(half)[0]).toBe('2 of 4 stores Up, 2 unknown, PD ok');
  });
});
