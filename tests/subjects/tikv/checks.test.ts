import { describe, expect, it } from '@jest/globals';
import { TIKV } from '../../../subjects/tikv/lab.js';
import { summarizeTikvState } from '../../../subjects/tikv/state/summary.js';
import type { ClusterHealth, ScoreRise, TikvState } from '../../../subjects/tikv/state.js';
import {
  buildProcessStatus,
  fact,
  healthy,
  justKilled,
  leadership,
  limits,
  NO_RESPONSE,
  pdStore,
  pdUnreadable,
  REFUSED,
  reach,
  secondsAgo,
  withPd,
  withStore,
} from './states.js';

const runChecks = (state: TikvState) => TIKV.checks.map((healthCheck) => healthCheck.check(state));
const check = (state: TikvState, name: string) => runChecks(state).find(({ invariant }) => invariant === name)!;

const listFailures = (state: TikvState) =>
  runChecks(state).flatMap((one) =>
    one.broken.map(({ target, message }) => `${one.invariant} ${target ?? '-'}: ${message}`),
  );

const listUnknownChecks = (state: TikvState) => runChecks(state).flatMap((one) => (one.known ? [] : [one.invariant]));

const disconnected = (lastHeartbeat: string, changes = {}) =>
  pdStore('3', { state: 'Disconnected', lastHeartbeat, ...changes });

describe('the health checks', () => {
  it('all pass with a known result in a healthy cluster', () => {
    expect(listFailures(healthy())).toEqual([]);
    expect(listUnknownChecks(healthy())).toEqual([]);
  });

  it('open tickets for everything except latency, balance, disk space, missing peers and trend signals', () => {
    expect(TIKV.checks.filter(({ use }) => use === 'files').map(({ name }) => name)).toEqual([
      'store-reachable',
      'store-up',
      'pd-members',
      'pd-quorum',
      'pd-leader',
      'regions-have-leader',
      'regions-no-down-peer',
      'regions-no-pending-peer',
      'probe-ok',
      'orders-as-shipped',
      'leaders-spread',
    ]);
  });
});

describe('a store', () => {
  it('is unreachable right after a kill, while PD still reports it as Up', () => {
    expect(listFailures(justKilled())).toEqual([
      'store-reachable tikv-2: tikv-2 is not responding on its status port (connection refused)',
    ]);
  });

  it('has a distinct message when it is frozen', () => {
    const silent = reach({ kind: 'silent', afterMs: 900, connected: true });
    expect(listFailures(withStore(healthy(), 'tikv-1', { reach: silent }))).toEqual([
      'store-reachable tikv-1: tikv-1 is not responding on its status port (connected, but no answer within 900 ms)',
    ]);
  });

  it('is not up when PD reports it as Disconnected', () => {
    expect(listFailures(withStore(healthy(), 'tikv-2', { pd: disconnected(secondsAgo(11)) }))).toEqual([
      'store-up tikv-2: tikv-2 is Disconnected (last heartbeat 11 s ago)',
    ]);
  });

  it('is not up when it is being removed or is not listed', () => {
    expect(listFailures(withStore(healthy(), 'tikv-2', { pd: pdStore('3', { state: 'Offline' }) }))).toEqual([
      'store-up tikv-2: tikv-2 is Offline: it is being removed',
    ]);
    expect(listFailures(withStore(healthy(), 'tikv-2', { pd: fact(null) }))).toEqual([
      'store-up tikv-2: PD does not list tikv-2',
    ]);
  });

  const silent = (startedAt = secondsAgo(900)) =>
    pdStore('3', { state: 'Disconnected', lastHeartbeat: secondsAgo(21), startedAt });
  const cutOff = withStore(healthy(), 'tikv-2', { pd: silent() });
  const elected: TikvState = {
    ...healthy({ leadership: leadership({ seenBy: 'change', seenSince: secondsAgo(21) }) }),
    profile: 'real',
  };

  it.each([
    ['Offline', true, withStore(healthy(), 'tikv-2', { pd: pdStore('3', { state: 'Offline' }) })],
    ['Disconnected but responds', true, cutOff],
    ['Disconnected and does not respond', false, withStore(cutOff, 'tikv-2', { reach: REFUSED })],
    ['Disconnected and starting', false, withStore(cutOff, 'tikv-2', { pd: silent(secondsAgo(3)) })],
    ['the last to find a new PD leader', false, withStore(elected, 'tikv-2', { pd: silent() })],
    ['Disconnected like another store', false, withStore(cutOff, 'tikv-1', { pd: silent() })],
  ])('that is %s has its failure confirmed at once: %s', (_, isDefinite, cluster) => {
    const check = TIKV.checks.find(({ name }) => name === 'store-up');
    expect(check?.isDefinite?.(cluster, 'tikv-2')).toBe(isDefinite);
  });

  it('is treated as removed when PD no longer lists it in an external cluster, unlike in the lab', () => {
    const gone = withStore(healthy(), 'tikv-2', { pd: fact(null), clientPort: NO_RESPONSE });
    expect(listFailures({ ...gone, units: [] })).toEqual([]);
  });

  it('is not serving when only its status port responds, unless it is being restarted', () => {
    const shut = withStore(healthy(), 'tikv-2', { clientPort: fact({ kind: 'refused' }) });
    const expectedText =
      'store-serves tikv-2: tikv-2 accepts no connections from clients or other stores (connection refused)';
    expect(listFailures(shut)).toEqual([expectedText]);
    const { trends, scheduling } = shut.health;
    const held = { ...scheduling, held: fact({ 'evict-leader-scheduler': ['3'] }) };
    const inHand = { ...shut.health, trends: { ...trends, heldSince: { '3': secondsAgo(9) } }, scheduling: held };
    expect(listFailures({ ...shut, health: inHand })).toEqual([]);
  });

  it('is not evaluated until a new PD leader has led for the disconnect timeout', () => {
    const newLeaderState = healthy({ leadership: leadership({ seenBy: 'change', seenSince: secondsAgo(3) }) });
    const memory = disconnected(secondsAgo(190), { slowScore: null });
    expect(check(withStore(newLeaderState, 'tikv-2', { pd: memory }), 'store-up')).toEqual({
      invariant: 'store-up',
      known: true,
      broken: [],
      unjudged: ['tikv-2'],
    });
    const old = healthy({ leadership: leadership({ seenBy: 'change', seenSince: secondsAgo(5) }) });
    expect(listFailures(withStore(old, 'tikv-2', { pd: memory }))).toHaveLength(1);
  });

  it('is evaluated by any PD leader that has received its heartbeat, however new the leader is', () => {
    const newLeaderState = healthy({ leadership: leadership({ seenBy: 'change', seenSince: secondsAgo(6) }) });
    expect(listFailures(withStore(newLeaderState, 'tikv-2', { pd: disconnected(secondsAgo(5)) }))).toHaveLength(1);
  });

  it('is evaluated at the first poll if its slow score shows that the current PD leader has heard from it', () => {
    const first = healthy({ leadership: leadership({ seenSince: secondsAgo(0) }) });
    expect(listFailures(withStore(first, 'tikv-2', { pd: disconnected(secondsAgo(30)) }))).toHaveLength(1);
    expect(listFailures(withStore(first, 'tikv-2', { pd: disconnected(secondsAgo(30), { slowScore: null }) }))).toEqual(
      [],
    );
  });

  it('is not evaluated after registering until its first heartbeat is due', () => {
    const joined = (seconds: number) =>
      withStore(healthy(), 'tikv-2', {
        pd: pdStore('3', { state: 'Down', lastHeartbeat: null, startedAt: secondsAgo(seconds) }),
      });
    expect(check(joined(3), 'store-up')).toMatchObject({ broken: [], unjudged: ['tikv-2'] });
    expect(listFailures(joined(5))).toEqual(['store-up tikv-2: tikv-2 is Down (no heartbeat received)']);
  });
});

describe('PD', () => {
  it('has its own violation when it is unreadable, and all checks that depend on it are unknown', () => {
    const state = pdUnreadable();
    expect(listFailures(state)).toEqual([
      'pd-quorum pd: PD has no quorum: 0 of 3 members report being in a quorum, but 2 are needed (pd-0 RAFT NO LEADER, pd-1 RAFT NO LEADER, pd-2 RAFT NO LEADER)',
    ]);
    expect(listUnknownChecks(state)).toEqual([
      'store-up',
      'pd-leader',
      'regions-have-leader',
      'regions-no-down-peer',
      'regions-no-pending-peer',
      'orders-as-shipped',
      'leaders-spread',
      'regions-no-missing-peer',
      'leaders-balanced',
      'store-has-space',
      'peers-fast',
      'store-not-slow',
      'leaders-stay',
    ]);
  });

  it('is reported as unreadable despite a quorum, once a new leader has had time to take over', () => {
    const leaderless = (seconds: number) =>
      healthy({
        leadership: NO_RESPONSE,
        trends: { ...healthy().health.trends, leaderlessSince: secondsAgo(seconds) },
      });
    expect(check(leaderless(5), 'pd-quorum')).toMatchObject({ known: false, broken: [] });
    expect(listFailures(leaderless(7))).toHaveLength(1);
    expect(listFailures(healthy({ leadership: NO_RESPONSE }))).toEqual([
      'pd-quorum pd: PD has a quorum, but Medic cannot read from PD (no answer)',
    ]);
  });

  describe('without a leader', () => {
    const leaderless = (seconds: number, dead: string[]) => {
      const { health, ...rest } = pdUnreadable();
      const trends = { ...health.trends, leaderlessSince: secondsAgo(seconds) };
      return dead.reduce((state, name) => withPd(state, name, { reach: REFUSED, quorum: NO_RESPONSE }), {
        ...rest,
        health: { ...health, trends },
      });
    };
    const noQuorum = expect.stringMatching(/^pd-quorum pd: PD has no quorum/);
    const deadMember = 'pd-members pd-0: pd-0 is not responding (connection refused)';

    it('reports only the dead member while the others can still elect a leader', () => {
      expect(listFailures(leaderless(5, ['pd-0']))).toEqual([deadMember]);
      expect(check(leaderless(5, ['pd-0']), 'pd-quorum').known).toBe(false);
    });

    it('has no quorum if that election does not end in time', () => {
      expect(listFailures(leaderless(7, ['pd-0']))).toEqual(expect.arrayContaining([deadMember, noQuorum]));
    });

    it.each([[[]], [['pd-0', 'pd-1']]])('has no quorum at once if the dead members are %j', (dead) => {
      expect(listFailures(leaderless(0, dead))).toEqual([noQuorum]);
    });
  });

  it('keeps its quorum with one dead member, which is named', () => {
    const state = withPd(healthy(), 'pd-2', { reach: REFUSED, quorum: NO_RESPONSE });
    expect(listFailures(state)).toEqual(['pd-members pd-2: pd-2 is not responding (connection refused)']);
  });

  it('has no quorum when too few members respond, and members are not evaluated individually', () => {
    const unresponsive = { reach: REFUSED, quorum: NO_RESPONSE };
    const state = withPd(withPd(pdUnreadable(), 'pd-0', unresponsive), 'pd-2', unresponsive);
    expect(listFailures(state)).toEqual([
      expect.stringMatching(/^pd-quorum pd: PD has no quorum: 0 of 3 members report being in a quorum/),
    ]);
    const members = TIKV.checks.find(({ name }) => name === 'pd-members')!.check(state);
    expect(members).toMatchObject({ known: false, unjudged: ['pd-0', 'pd-1', 'pd-2'] });
  });

  it('has a violation when its leader differs from the etcd leader', () => {
    expect(listFailures(healthy({ leadership: leadership({ etcdLeader: 'pd-2' }) }))).toEqual([
      'pd-leader pd: the PD leader is pd-1, but the etcd leader is pd-2',
    ]);
  });
});

describe('region health checks', () => {
  const regions = healthy().health.regions;

  it('report violations without a target', () => {
    expect(listFailures(healthy({ regions: { ...regions, pendingPeer: fact(7), downPeer: fact(1) } }))).toEqual([
      'regions-no-down-peer -: 1 region has a down peer',
      'regions-no-pending-peer -: 7 regions have a pending peer',
    ]);
  });

  it('target a lost store that has unhealthy peers, so that its ticket gets these violations even minutes later', () => {
    const on = { downPeer: fact(7), downOn: fact({ 4: 7 }) };
    const lost = withStore(healthy({ regions: { ...regions, ...on } }), 'tikv-3', { reach: REFUSED });
    expect(listFailures(lost)).toContain('regions-no-down-peer tikv-3: 7 regions have a down peer on tikv-3');
    expect(listFailures(lost)).not.toContain('regions-no-down-peer -: 7 regions have a down peer');
  });

  it('have no target for a healthy store, and report both violations when only one store is lost', () => {
    const on = { pendingPeer: fact(5), pendingOn: fact({ 3: 1, 4: 4 }) };
    const fine = healthy({ regions: { ...regions, ...on } });
    expect(listFailures(fine)).toEqual(['regions-no-pending-peer -: 5 regions have a pending peer']);
    expect(listFailures(withStore(fine, 'tikv-3', { pd: pdStore('4', { state: 'Disconnected' }) }))).toEqual(
      expect.arrayContaining([
        'regions-no-pending-peer tikv-3: 4 regions have a pending peer on tikv-3',
        'regions-no-pending-peer -: 5 regions have a pending peer',
      ]),
    );
  });

  it('report regions for which PD knows no leader', () => {
    expect(listFailures(healthy({ regions: { ...regions, withLeader: fact(21) } }))).toEqual([
      'regions-have-leader -: 3 regions have no leader',
    ]);
  });

  it('do not pass until a new PD leader has had a heartbeat from every region', () => {
    const newLeadership = leadership({ seenBy: 'change', seenSince: secondsAgo(8) });
    expect(listUnknownChecks(healthy({ leadership: newLeadership }))).toEqual([
      'regions-no-down-peer',
      'regions-no-pending-peer',
      'leaders-spread',
      'regions-no-missing-peer',
    ]);
    expect(
      listUnknownChecks(healthy({ leadership: newLeadership, regions: { ...regions, withLeader: fact(3) } })),
    ).toContain('regions-have-leader');
    expect(
      listFailures(healthy({ leadership: newLeadership, regions: { ...regions, pendingPeer: fact(2) } })),
    ).toHaveLength(1);
  });
});

describe('service health checks', () => {
  it('list the error types when the probe fails', () => {
    const probe = fact({
      regionsOk: 20,
      regionsFailed: 4,
      errors: { NotLeader: 3, GaveUp: 1 },
      p50Ms: 2,
      p99Ms: 9,
      byStore: {},
    });
    expect(listFailures(healthy({ probe }))).toEqual([
      "probe-ok -: Medic's test reads and writes are failing on 4 of 24 regions (3 NotLeader, 1 GaveUp)",
    ]);
  });

  it('treat slowness and imbalance as informational, and a full disk as needing attention', () => {
    const probe = fact({ regionsOk: 24, regionsFailed: 0, errors: {}, p50Ms: 2, p99Ms: 900, byStore: {} });
    const uneven = withStore(healthy({ probe }), 'tikv-0', { pd: pdStore('1', { leaders: 18, available: '1.9GiB' }) });
    expect(runChecks(uneven).flatMap(({ broken: list }) => list.map(({ severity }) => severity))).toEqual([
      'info',
      'info',
      'medium',
    ]);
  });
});

describe('trend signals', () => {
  const watching = (changes: Partial<ClusterHealth['trends']>) =>
    healthy({ trends: { ...healthy().health.trends, ...changes } });
  const buildScoreRise = (changes: Partial<ScoreRise>): ScoreRise => ({
    kind: 'network',
    reporter: 'tikv-0',
    about: 'tikv-2',
    from: 1,
    to: 99,
    since: secondsAgo(8),
    fellAt: null,
    ...changes,
  });

  it('name the store whose network is slow for others, ignoring scores that rose little or have fallen', () => {
    expect(
      listFailures(watching({ rises: fact([buildScoreRise({}), buildScoreRise({ reporter: 'tikv-1', to: 12 })]) })),
    ).toEqual(['peers-fast tikv-2: the network between tikv-2 and tikv-0, tikv-1 is slow (TiKV slow score 99 of 100)']);
    expect(
      listFailures(watching({ rises: fact([buildScoreRise({ to: 12 }), buildScoreRise({ fellAt: secondsAgo(1) })]) })),
    ).toEqual([]);
  });

  it('name one store for all the slow links it explains, whichever side reports them, and one store of a pair', () => {
    const complain = (...pairs: readonly (readonly [string, string])[]) =>
      listFailures(watching({ rises: fact(pairs.map(([reporter, about]) => buildScoreRise({ reporter, about }))) }));
    // After a full partition heals, the store and its peers report each other as slow.
    expect(
      complain(['tikv-0', 'tikv-2'], ['tikv-1', 'tikv-2'], ['tikv-2', 'tikv-0'], ['tikv-2', 'tikv-1']),
    ).toHaveLength(1);
    const pair =
      'the network between tikv-1 and tikv-2 is slow (TiKV slow score 99 of 100), but the other links of tikv-1 are not slow';
    expect(complain(['tikv-1', 'tikv-2'], ['tikv-2', 'tikv-1'])).toEqual([`peers-fast tikv-1: ${pair}`]);
  });

  it('name the store of a pair that was reported first', () => {
    const pair = [
      buildScoreRise({ since: secondsAgo(6) }),
      buildScoreRise({ reporter: 'tikv-2', about: 'tikv-0', since: secondsAgo(8) }),
    ];
    expect(listFailures(watching({ rises: fact(pair) }))).toEqual([
      'peers-fast tikv-0: the network between tikv-0 and tikv-2 is slow (TiKV slow score 99 of 100), but the other links of tikv-0 are not slow',
    ]);
  });

  it('name no store when a score that was already high rises to the maximum', () => {
    expect(listFailures(watching({ rises: fact([buildScoreRise({ from: 76, to: 99 })]) }))).toEqual([]);
  });

  it('name a store that responds more slowly than usual, but not a distant store or a slow route from Medic', () => {
    const answering = (...times: readonly (readonly [number, number])[]) =>
      listFailures(
        watching({
          answers: Object.fromEntries(
            times.map(([usualMs, quickestMs], index) => [`tikv-${index}`, { usualMs, quickestMs }]),
          ),
        }),
      );
    expect(answering([2, 3], [2, 204], [3, 2])).toEqual([
      'answers-quick tikv-1: tikv-1 takes at least 204 ms to respond, up from 2 ms',
    ]);
    expect(answering([2, 3], [11, 101], [3, 2])).toHaveLength(1);
    expect(answering([2, 3], [2, 60], [3, 2])).toEqual([]);
    expect(answering([2, 3], [200, 204], [3, 2])).toEqual([]);
    expect(answering([2, 203], [2, 204], [3, 202])).toEqual([]);
  });

  it('name a store that reports itself as slow', () => {
    const slow = buildScoreRise({ kind: 'store', reporter: 'tikv-2', to: 100 });
    expect(listFailures(watching({ rises: fact([slow]) }))).toEqual([
      'store-not-slow tikv-2: slow_score of tikv-2 rose from 1 to 100',
    ]);
  });

  it('name no store when most stores are slow at once, which is a single event', () => {
    const slow = (name: string, to: number) => buildScoreRise({ kind: 'store', reporter: name, about: name, to });
    const all = watching({ rises: fact([slow('tikv-0', 16), slow('tikv-1', 100), slow('tikv-2', 100)]) });
    expect(listFailures(all)).toEqual([
      'store-not-slow cluster: 3 of 4 stores have an elevated slow_score at the same time',
    ]);
  });

  it('name a store that serves much more slowly than the others, and none when all are slow', () => {
    const serving = (byStore: Record<string, number>) =>
      healthy({ probe: fact({ regionsOk: 24, regionsFailed: 0, errors: {}, p50Ms: 2, p99Ms: 9, byStore }) });
    expect(listFailures(serving({ 'tikv-0': 4, 'tikv-1': 20, 'tikv-2': 220 }))).toEqual([
      'leaders-fast tikv-2: tikv-2 serves requests in 220 ms, the other stores in 4 ms',
    ]);
    expect(listFailures(serving({ 'tikv-0': 150, 'tikv-1': 120, 'tikv-2': 220 }))).toEqual([]);
    expect(listFailures(serving({ 'tikv-0': 1, 'tikv-1': 1, 'tikv-2': 60 }))).toEqual([]);
  });

  it('name a running store that lost its leaders, unless it restarted or exited', () => {
    const drained = withStore(watching({ mostLeaders: fact({ 'tikv-2': 9 }) }), 'tikv-2', {
      pd: pdStore('3', { leaders: 2 }),
    });
    expect(listFailures(drained)).toEqual([
      'leaders-stay tikv-2: tikv-2 is running, but its region leader count fell from 9 to 2',
    ]);
    const restarted = withStore(drained, 'tikv-2', { witness: buildProcessStatus({ startedAt: secondsAgo(5) }) });
    expect(listFailures(restarted)).toEqual([]);
    const few = withStore(drained, 'tikv-2', { pd: pdStore('3', { leaders: 7 }) });
    expect(listFailures(few)).toEqual([]);
  });

  it('list non-default PD scheduler configuration', () => {
    const scheduling = {
      schedulers: fact(['balance-leader-scheduler', 'evict-leader-scheduler']),
      paused: fact(['balance-leader-scheduler']),
      limits: limits({ leaders: 0, halted: true, stores: { '2': { 'add-peer': 0.1, 'remove-peer': 15 } } }),
      held: fact({ 'evict-leader-scheduler': ['1'] }),
    };
    expect(listFailures(healthy({ scheduling }))).toEqual([
      'orders-as-shipped cluster: PD has non-default scheduling settings: evict-leader-scheduler was added, balance-leader-scheduler is paused, ' +
        'leader-schedule-limit is 0, halt-scheduling is on, the add-peer limit of tikv-1 is 0.1 per minute',
    ]);
  });

  it('leave the scheduler configuration check unknown when one reading is missing and the rest are default', () => {
    const scheduling = { ...healthy().health.scheduling, paused: NO_RESPONSE };
    expect(listUnknownChecks(healthy({ scheduling }))).toEqual(['orders-as-shipped']);
  });

  it('appear in the summary', () => {
    const lines = summarizeTikvState(watching({ rises: fact([buildScoreRise({})]) }));
    expect(lines.at(-1)).toBe("notes: rising slow scores: tikv-0's network slow score for tikv-2 from 1 to 99");
    expect(summarizeTikvState(healthy()).some((line) => line.startsWith('signs'))).toBe(false);
  });

  it('are unknown when monitoring has just started', () => {
    const first = watching({ rises: NO_RESPONSE, mostLeaders: NO_RESPONSE });
    expect(listUnknownChecks(first)).toEqual(['peers-fast', 'store-not-slow', 'leaders-stay']);
  });
});

describe('leaders', () => {
  const led = (...counts: readonly number[]) =>
    counts.reduce(
      (state, leaders, index) =>
        withStore(state, `tikv-${index}`, { pd: pdStore(String(index + 1), { leaders, leaderScore: leaders }) }),
      healthy(),
    );
  const spread = (state: TikvState) => listFailures(state).filter((line) => line.startsWith('leaders-spread'));

  it('are concentrated when a store leads all its regions, which is a cluster-wide violation', () => {
    expect(spread(led(18, 2, 2, 2))).toEqual([
      'leaders-spread cluster: tikv-0 leads 18 of its 18 regions (24 leaders in the cluster), although 3 other stores are Up',
    ]);
    expect(spread(led(0, 17, 4, 3))).toHaveLength(1);
  });

  it('are not concentrated when they are merely uneven, few in number, or balanced by score', () => {
    expect(spread(led(15, 3, 3, 3))).toEqual([]);
    expect(spread(led(7, 0, 0, 0))).toEqual([]);
    const weighted = withStore(led(18, 2, 2, 2), 'tikv-0', { pd: pdStore('1', { leaders: 18, leaderScore: 2 }) });
    expect(spread(weighted)).toEqual([]);
  });

  it('may be concentrated when other stores are not Up, and are unknown right after a PD leader change', () => {
    const others = ['tikv-2', 'tikv-3'].reduce(
      (state, name, index) =>
        withStore(state, name, { pd: pdStore(String(index + 3), { state: 'Down', leaders: 0, leaderScore: 0 }) }),
      led(18, 6, 0, 0),
    );
    expect(spread(others)).toEqual([]);
    const state = led(18, 2, 2, 2);
    const newLeadership = leadership({ seenBy: 'change', seenSince: secondsAgo(5) });
    expect(listUnknownChecks({ ...state, health: { ...state.health, leadership: newLeadership } })).toContain(
      'leaders-spread',
    );
  });
});

describe('regions without a leader', () => {
  it('are not trusted when reported by a PD leader that has just started or whose start time is not yet known', () => {
    const counts = { ...healthy().health.regions, withLeader: fact(20) };
    const state = healthy({ regions: counts });
    expect(listFailures(state)).toEqual(['regions-have-leader -: 4 regions have no leader']);
    const restartedPdState = withPd(state, 'pd-1', { startedAt: fact(secondsAgo(8)) });
    expect(check(restartedPdState, 'regions-have-leader').known).toBe(false);
    const seen = (seconds: number) =>
      withPd(healthy({ regions: counts, leadership: leadership({ seenSince: secondsAgo(seconds) }) }), 'pd-1', {
        startedAt: NO_RESPONSE,
      });
    expect(check(seen(8), 'regions-have-leader').known).toBe(false);
    expect(check(seen(20), 'regions-have-leader').known).toBe(true);
  });
});

describe('free disk space', () => {
  const checkDisk = (available: string, lowSpaceRatio?: number) => {
    const state = healthy({ scheduling: { ...healthy().health.scheduling, limits: limits({ lowSpaceRatio }) } });
    const pd = pdStore('3', { available, capacity: '100GiB' });
    return check(withStore(state, 'tikv-2', { pd }), 'store-has-space').broken.map(({ severity }) => severity);
  };

  it("follows PD's low-space-ratio", () => {
    expect([checkDisk('18GiB'), checkDisk('18GiB', 0.9), checkDisk('25GiB', 0.7)]).toEqual([
      ['medium'],
      [],
      ['medium'],
    ]);
  });

  it('is more severe close to the space that TiKV reserves', () => {
    expect(checkDisk('6GiB')).toEqual(['high']);
  });
});

describe('pending peers on stores that are not lost', () => {
  const checkPending = (count: number, seconds: number) => {
    const { regions, trends } = healthy().health;
    const state = healthy({
      regions: { ...regions, total: fact(60_000), pendingPeer: fact(count), pendingOn: undefined },
      trends: { ...trends, pendingSince: secondsAgo(seconds) },
    });
    const { known, broken } = check(state, 'regions-no-pending-peer');
    return { known, failures: broken.length };
  };

  it('are normal in a few regions of many', () => {
    expect(checkPending(4, 3_600)).toEqual({ known: true, failures: 0 });
  });

  it('are a fault in many regions, but only if they last', () => {
    expect(checkPending(400, 5)).toEqual({ known: false, failures: 0 });
    expect(checkPending(400, 300)).toEqual({ known: true, failures: 1 });
  });
});
