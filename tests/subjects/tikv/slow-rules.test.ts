import { describe, expect, it } from '@jest/globals';
import { TIKV } from '../../../subjects/tikv/lab.js';
import { buildStatusPortQuery } from '../../../subjects/tikv/services.js';
import type { ClusterHealth, ScoreRise, TikvState } from '../../../subjects/tikv/state.js';
import { listHypotheses } from '../../support/diagnosis.js';
import { assessCandidates, hostReply, PORT_OK_REPLY, type Reply } from './rule-hypotheses.js';
import { fact, healthy, limits, NO_RESPONSE, pdStore, secondsAgo, withStore } from './states.js';

const buildScoreRise = (reporter: string, about: string, changes: Partial<ScoreRise> = {}): ScoreRise => ({
  kind: reporter === about ? 'store' : 'network',
  reporter,
  about,
  from: 1,
  to: 99,
  since: secondsAgo(8),
  fellAt: null,
  ...changes,
});

const withTrends = (changes: Partial<ClusterHealth['trends']>) =>
  healthy({ trends: { ...healthy().health.trends, ...changes } });
const withScoreRises = (...scoreRises: ScoreRise[]) => withTrends({ rises: fact(scoreRises) });

const timedOutReply: Reply = {
  call: buildStatusPortQuery('tikv-2'),
  exit: null,
  failure: 'connected, but no answer within 900 ms',
};

const statuses = (state: TikvState, replies: readonly Reply[] = [hostReply(), PORT_OK_REPLY]) =>
  Object.fromEntries(Object.entries(assessCandidates(state, replies)).map(([name, { status }]) => [name, status]));

const listSupportedCauses = (state: TikvState, replies?: readonly Reply[]) =>
  Object.entries(statuses(state, replies)).flatMap(([name, status]) => (status === 'supported' ? [name] : []));

describe('rising network scores', () => {
  it('indicate slow links when two stores report a third that has since sent a heartbeat', () => {
    const state = withScoreRises(buildScoreRise('tikv-0', 'tikv-2'), buildScoreRise('tikv-1', 'tikv-2', { to: 12 }));
    expect(listSupportedCauses(state)).toEqual(['link-slow/tikv-2']);
    const before = withStore(state, 'tikv-2', { pd: pdStore('3', { lastHeartbeat: secondsAgo(9) }) });
    expect(assessCandidates(before, [hostReply(), PORT_OK_REPLY])['link-slow/tikv-2']).toMatchObject({
      status: 'refuted',
    });
    const due = withScoreRises(
      buildScoreRise('tikv-0', 'tikv-2', { since: secondsAgo(0.5) }),
      buildScoreRise('tikv-1', 'tikv-2', { since: secondsAgo(0.5) }),
    );
    expect(assessCandidates(due, [hostReply(), PORT_OK_REPLY])['link-slow/tikv-2']).toMatchObject({
      status: 'open',
      tooEarly: true,
    });
  });

  it('indicate a single link when they involve one pair and no third store, now or earlier', () => {
    const pair = [buildScoreRise('tikv-0', 'tikv-2'), buildScoreRise('tikv-2', 'tikv-0')];
    expect(listSupportedCauses(withScoreRises(...pair))).toEqual(['peer-link-loss/tikv-2']);
    const fallen = buildScoreRise('tikv-1', 'tikv-2', { fellAt: secondsAgo(2) });
    expect(statuses(withScoreRises(...pair, fallen))).toMatchObject({ 'peer-link-loss/tikv-2': 'refuted' });
    const elsewhere = buildScoreRise('tikv-3', 'tikv-0');
    expect(statuses(withScoreRises(...pair, elsewhere))).toMatchObject({ 'peer-link-loss/tikv-2': 'refuted' });
  });

  it('are inconclusive just after they rise in one pair, because other stores report with their next heartbeats', () => {
    const state = withScoreRises(buildScoreRise('tikv-0', 'tikv-2', { since: secondsAgo(1) }));
    expect(assessCandidates(state, [hostReply(), PORT_OK_REPLY])['peer-link-loss/tikv-2']).toMatchObject({
      status: 'open',
      tooEarly: true,
    });
  });

  it('do not indicate a slow link when the store has lost its leaders', () => {
    const { trends } = withScoreRises(buildScoreRise('tikv-0', 'tikv-2'), buildScoreRise('tikv-1', 'tikv-2')).health;
    const state = withStore(healthy({ trends: { ...trends, mostLeaders: fact({ 'tikv-2': 9 }) } }), 'tikv-2', {
      pd: pdStore('3', { leaders: 0 }),
    });
    expect(statuses(state)).toMatchObject({ 'link-slow/tikv-2': 'refuted', 'link-loss/tikv-2': 'open' });
  });
});

describe('a rising slow_score', () => {
  const starved = withScoreRises(buildScoreRise('tikv-2', 'tikv-2', { to: 16 }));

  it('indicates CPU starvation when the status port is also slow, because that port uses no disk', () => {
    expect(listSupportedCauses(starved, [hostReply(), timedOutReply])).toEqual(['cpu-starved/tikv-2']);
    expect(statuses(starved, [hostReply(), timedOutReply])).toMatchObject({
      'disk-slow/tikv-2': 'refuted',
      'link-slow/tikv-2': 'refuted',
    });
  });

  it('leaves disk and CPU undecided when the status port is fast, and names the deciding evidence', () => {
    const found = assessCandidates(starved, [hostReply(), PORT_OK_REPLY]);
    expect(found['disk-slow/tikv-2']).toMatchObject({ status: 'open', decidedBy: expect.stringContaining('iostat') });
    expect(found['cpu-starved/tikv-2']).toMatchObject({
      status: 'open',
      decidedBy: expect.stringContaining('cpu.stat'),
    });
    expect(found['link-slow/tikv-2']!.status).toBe('refuted');
  });

  it('is treated as noise in an old score when it less than doubles', () => {
    const wobble = withScoreRises(buildScoreRise('tikv-2', 'tikv-2', { from: 55, to: 69 }));
    expect(statuses(wobble)).toMatchObject({ 'cpu-starved/tikv-2': 'refuted', 'disk-slow/tikv-2': 'refuted' });
  });
});

describe('a diagnosis without scores', () => {
  it('waits on an unresponsive port until every peer must have reported, then stays undecided', () => {
    const unresponsiveFor = (seconds: number) => withTrends({ deafSince: { 'tikv-2': secondsAgo(seconds) } });
    expect(assessCandidates(unresponsiveFor(3), [hostReply(), timedOutReply])['link-slow/tikv-2']).toMatchObject({
      tooEarly: true,
    });
    expect(assessCandidates(unresponsiveFor(9), [hostReply(), timedOutReply])['link-slow/tikv-2']).toMatchObject({
      status: 'open',
      decidedBy: expect.stringContaining('ss -ti'),
    });
  });

  it('rules out a frozen process if it sent a heartbeat while its port was unresponsive', () => {
    const unresponsiveState = withTrends({ deafSince: { 'tikv-2': secondsAgo(3) } });
    expect(statuses(unresponsiveState, [hostReply(), timedOutReply])).toMatchObject({
      'process-frozen/tikv-2': 'refuted',
    });
    const older = withTrends({ deafSince: { 'tikv-2': secondsAgo(0.5) } });
    expect(statuses(older, [hostReply(), timedOutReply])).toMatchObject({ 'process-frozen/tikv-2': 'open' });
  });

  it('draws no conclusion about slowness when monitoring has just started', () => {
    const found = statuses(withTrends({ rises: NO_RESPONSE, mostLeaders: NO_RESPONSE }));
    for (const name of ['cpu-starved', 'disk-slow', 'link-slow', 'peer-link-loss', 'link-loss'])
      expect(found[`${name}/tikv-2`]).toBe('open');
  });
});

describe('the client port', () => {
  const refused = (since: number) =>
    withStore(withTrends({ shutSince: { 'tikv-2': secondsAgo(since) } }), 'tikv-2', {
      clientPort: fact({ kind: 'refused' }),
    });

  it('indicates a paused gRPC server when it keeps refusing connections while the status port responds', () => {
    expect(listSupportedCauses(refused(5))).toEqual(['grpc-paused/tikv-2']);
    expect(assessCandidates(refused(0.5), [hostReply(), PORT_OK_REPLY])['grpc-paused/tikv-2']).toMatchObject({
      tooEarly: true,
    });
    const justStarted = hostReply({ startedAt: secondsAgo(2) });
    expect(assessCandidates(refused(5), [justStarted, PORT_OK_REPLY])['grpc-paused/tikv-2']).toMatchObject({
      tooEarly: true,
    });
  });
});

describe('a store that is being removed', () => {
  it('is named and left to an operator, because no signal shows whether the removal was a mistake', () => {
    for (const pd of [pdStore('3', { state: 'Offline' }), fact(null)]) {
      const state = withStore(healthy(), 'tikv-2', { pd });
      expect(listSupportedCauses(state)).toEqual(['store-offline/tikv-2']);
    }
    const candidate = listHypotheses(TIKV, 'store-trouble', 'tikv-2', healthy()).find(
      ({ cause }) => cause.class === 'store-offline',
    )!;
    expect(candidate.repair).toBeUndefined();
  });
});

describe('scheduler configuration causes', () => {
  const withScheduling = (scheduling: Partial<ClusterHealth['scheduling']>) =>
    healthy({ scheduling: { ...healthy().health.scheduling, ...scheduling } });
  const orders = (state: TikvState) => assessCandidates(state, [], ['moved-leaders', 'cluster']);

  it.each([
    ['a manually added scheduler', { schedulers: fact(['evict-leader-scheduler']) }, 'foreign-scheduler/cluster'],
    ['a paused scheduler', { paused: fact(['balance-leader-scheduler']) }, 'scheduling-stopped/cluster'],
    ['a limit of 0', { limits: limits({ leaders: 0 }) }, 'scheduling-stopped/cluster'],
    ['that scheduling is halted', { limits: limits({ halted: true }) }, 'scheduling-stopped/cluster'],
  ])('are supported when PD shows %s', (_, scheduling, cause) => {
    const found = orders(withScheduling(scheduling));
    expect(found[cause]).toMatchObject({ status: 'supported' });
    expect(Object.values(found).filter(({ status }) => status === 'supported')).toHaveLength(1);
  });

  it('are refuted when PD has the default configuration', () => {
    const found = orders(healthy());
    expect(found['foreign-scheduler/cluster']!.status).toBe('refuted');
    expect(found['scheduling-stopped/cluster']!.status).toBe('refuted');
  });

  it("are suspected without PD's data only if leaders moved away", () => {
    const silent = withScheduling({ schedulers: NO_RESPONSE, limits: NO_RESPONSE });
    expect(orders(silent)['foreign-scheduler/cluster']!.decidedBy).toBeUndefined();
    const moved = withStore(
      {
        ...silent,
        health: { ...silent.health, trends: { ...silent.health.trends, mostLeaders: fact({ 'tikv-1': 9 }) } },
      },
      'tikv-1',
      { pd: pdStore('2', { leaders: 0 }) },
    );
    expect(orders(moved)['foreign-scheduler/cluster']!.decidedBy).toContain('/schedulers');
    expect(orders(moved)['scheduling-stopped/cluster']!.decidedBy).toContain('/config/schedule');
  });
});
