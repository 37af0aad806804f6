import { describe, expect, it } from '@jest/globals';
import { formatCause } from '../../../src/domain/diagnosis/cause.js';
import { fingerprint, type Violation } from '../../../src/domain/monitor/violation.js';
import { TIKV } from '../../../subjects/tikv/lab.js';
import { buildStatusPortQuery, buildStoreQuery } from '../../../subjects/tikv/services.js';
import type { TikvState } from '../../../subjects/tikv/state.js';
import { listHypotheses } from '../../support/diagnosis.js';
import {
  assessCandidates,
  deadHostReply,
  getHostCommands,
  hostReply,
  PORT_OK_REPLY,
  PORT_REFUSED_REPLY,
  type Reply,
} from './rule-hypotheses.js';
import {
  AT,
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
} from './states.js';

const violation = (checkName: string, target: string | null): Violation => ({
  invariant: checkName,
  target,
  severity: 'high',
  message: checkName,
  since: AT,
  fingerprint: fingerprint('tikv', checkName, target),
});

function findMatchingRule(...violations: readonly Violation[]): string | null {
  for (const rule of TIKV.symptoms) {
    const target = rule.matches(violations);
    if (target !== null) return `${rule.name} ${target}`;
  }
  return null;
}

function listCandidateCauses(state: TikvState): string[] {
  return listHypotheses(TIKV, 'symptoms-only', 'cluster', state).map(({ cause }) => formatCause(cause));
}

describe('rule selection', () => {
  it('prefers the rule for an unresponsive store over all others', () => {
    expect(findMatchingRule(violation('pd-quorum', 'pd'), violation('store-reachable', 'tikv-2'))).toBe(
      'store-trouble tikv-2',
    );
  });

  it('picks the PD rule when PD has no quorum and only PD reports a problem with a store', () => {
    expect(findMatchingRule(violation('store-up', 'tikv-2'), violation('pd-quorum', 'pd'))).toBe('pd-trouble pd');
    expect(findMatchingRule(violation('store-up', 'tikv-2'))).toBe('store-trouble tikv-2');
    expect(findMatchingRule(violation('pd-members', 'pd-2'))).toBe('pd-trouble pd-2');
  });

  it("picks a store's rule when its down peers are the only remaining signal", () => {
    expect(findMatchingRule(violation('regions-no-down-peer', 'tikv-3'))).toBe('lost-peers tikv-3');
  });

  it('searches for an affected store when there are only symptoms', () => {
    expect(findMatchingRule(violation('regions-no-pending-peer', null), violation('probe-ok', null))).toBe(
      'symptoms-only cluster',
    );
    expect(findMatchingRule()).toBeNull();
  });

  it('attributes the symptoms to the store with the most pending peers', () => {
    const waiting = withStore(healthy(), 'tikv-3', { pd: pdStore('4', { pendingPeers: 5 }) });
    expect(listCandidateCauses(waiting)).toContain('process-dead/tikv-3');
    expect(listCandidateCauses(healthy())).toEqual([
      'foreign-scheduler/cluster',
      'scheduling-stopped/cluster',
      'process-dead/cluster',
      'process-frozen/cluster',
      'link-loss/cluster',
      'pd-stale/pd',
    ]);
  });

  it('skips the scheduler configuration when the host shows a dead store', () => {
    expect(listCandidateCauses(justKilled())).toEqual([
      'process-dead/tikv-2',
      'stopped-by-request/tikv-2',
      'process-frozen/tikv-2',
      'crash-loop/tikv-2',
      'link-loss/tikv-2',
      'pd-stale/pd',
    ]);
  });
});

describe('a dead store', () => {
  it('is supported by the host and its port, with lower confidence before the port is queried', () => {
    expect(assessCandidates(justKilled(), [deadHostReply(), PORT_REFUSED_REPLY])['process-dead/tikv-2']).toMatchObject({
      status: 'supported',
      confidence: 0.95,
      for: ['e2', 'e3'],
    });
    expect(assessCandidates(justKilled(), [deadHostReply()])['process-dead/tikv-2']).toMatchObject({
      status: 'supported',
      confidence: 0.85,
    });
  });

  it('is distinguished from one that was stopped on request, which needs no repair', () => {
    const found = assessCandidates(justKilled(), [
      deadHostReply({ stoppedByRequest: true, exitCode: 0 }),
      PORT_REFUSED_REPLY,
    ]);
    expect(found['process-dead/tikv-2']).toMatchObject({ status: 'refuted', against: ['e2'] });
    expect(found['stopped-by-request/tikv-2']).toMatchObject({ status: 'supported', for: ['e2'] });
    const stopped = listHypotheses(TIKV, 'store-trouble', 'tikv-2', healthy()).find(
      ({ cause }) => cause.class === 'stopped-by-request',
    )!;
    expect(stopped).toMatchObject({ outcome: { conclusion: 'expected' } });
    expect(stopped.repair).toBeUndefined();
  });

  it('stays an open hypothesis while the host gives no usable response', () => {
    const mute: Reply = { call: getHostCommands('tikv-2').status, exit: null, failure: 'no answer within 1000 ms' };
    const garbled: Reply = { call: getHostCommands('tikv-2').status, exit: 0, body: 'node tikv-2: exited' };
    for (const reply of [mute, garbled])
      for (const { status } of Object.values(assessCandidates(justKilled(), [reply, PORT_REFUSED_REPLY])).slice(0, 4))
        expect(status).toBe('open');
  });

  it('stays an open hypothesis when its port still responds', () => {
    expect(assessCandidates(healthy(), [deadHostReply(), PORT_OK_REPLY])['process-dead/tikv-2']).toMatchObject({
      status: 'open',
      for: ['e2'],
      against: ['e3'],
    });
  });

  it('does not count a shutdown message in the log as an abrupt exit', () => {
    const log = (body: string): Reply => ({ call: getHostCommands('tikv-2').log, exit: 0, body });
    expect(
      assessCandidates(justKilled(), [deadHostReply(), PORT_REFUSED_REPLY, log('["tick"]\n')])['process-dead/tikv-2'],
    ).toMatchObject({
      for: ['e2', 'e3', 'e4'],
    });
    expect(
      assessCandidates(justKilled(), [deadHostReply(), PORT_REFUSED_REPLY, log('["received SIGTERM"]\n')])[
        'process-dead/tikv-2'
      ],
    ).toMatchObject({
      for: ['e2', 'e3'],
    });
  });
});

describe('a crash loop', () => {
  const again = { starts: 2, startedAt: secondsAgo(40), finishedAt: secondsAgo(39.6), exitCode: 1, signal: null };
  const log: Reply = {
    call: getHostCommands('tikv-2').log,
    exit: 0,
    body: [
      `[2026/11/30 14:00:00.000 +00:00] [FATAL] [server.rs] ["Unknown option '--block-cache-sise'"]`,
      '[2026/11/30 14:00:00.010 +00:00] [INFO] [labd] ["process ended: exit code 1"]',
      '',
    ].join('\n'),
  };

  it('is diagnosed when a process exits soon after a second start, quoting its log', () => {
    const found = assessCandidates(justKilled(), [deadHostReply(again), PORT_REFUSED_REPLY, log]);
    expect(found['crash-loop/tikv-2']).toMatchObject({
      status: 'supported',
      for: ['e2', 'e4'],
      because:
        'the host shows tikv-2 exited with code 1, no stop was requested, started 2 times and crashed again 0.4 s after the last start; ' +
        `its log: ["Unknown option '--block-cache-sise'"]`,
    });
    expect(found['process-dead/tikv-2']).toMatchObject({ status: 'refuted', against: ['e2'] });
  });

  it('is diagnosed when a process exits with an error right after its first start', () => {
    const found = assessCandidates(justKilled(), [deadHostReply({ ...again, starts: 1 }), PORT_REFUSED_REPLY, log]);
    expect([found['crash-loop/tikv-2']!.status, found['process-dead/tikv-2']!.status]).toEqual([
      'supported',
      'refuted',
    ]);
  });

  it.each([
    ['was started only once', { ...again, starts: 1, startedAt: secondsAgo(60) }],
    ['ran for a minute', { ...again, startedAt: secondsAgo(100) }],
    ['was killed externally', { ...again, exitCode: 137, signal: 'SIGKILL' }],
  ])('is ruled out when the process %s', (_, changes) => {
    const found = assessCandidates(justKilled(), [deadHostReply(changes), PORT_REFUSED_REPLY, log]);
    expect(found['crash-loop/tikv-2']!.status).toBe('refuted');
    expect(found['process-dead/tikv-2']!.status).toBe('supported');
  });

  it('of PD members leaves the lost quorum to an operator, quoting their last log lines', () => {
    const looping = { witness: buildKilledStatus(again) };
    const state = withPd(withPd(pdUnreadable(), 'pd-0', looping), 'pd-2', looping);
    const [lost, ...rivals] = listHypotheses(TIKV, 'pd-trouble', 'pd', state);
    expect(lost!.repair).toBeUndefined();
    expect(rivals).toEqual([]);
    const replies = ['pd-0', 'pd-2'].flatMap((name) => [
      hostReply(buildKilledStatus(again).value, name),
      { ...log, call: getHostCommands(name).log },
    ]);
    expect(
      assessCandidates(state, [...replies, hostReply({}, 'pd-1')], ['pd-trouble', 'pd'])['pd-quorum-lost/pd'],
    ).toMatchObject({
      status: 'supported',
      because: expect.stringMatching(
        /^pd-0 exited with code 1, no stop was requested, started 2 times and crashed again 0\.4 s after the last start \(its log: \["Unknown/,
      ),
    });
  });
});

describe('a running store', () => {
  const silentPd = { pd: pdStore('3', { state: 'Disconnected', lastHeartbeat: secondsAgo(11), leaders: 10 }) };
  const cut = withStore(healthy(), 'tikv-2', silentPd);

  it('has lost a link if it responds but PD gets no heartbeats', () => {
    const pd: Reply = { call: buildStoreQuery('3'), exit: 200, body: '{}' };
    const found = assessCandidates(cut, [hostReply(), PORT_OK_REPLY, pd]);
    expect(found['link-loss/tikv-2']).toMatchObject({ status: 'supported', for: ['e2', 'e3', 'e1', 'e4'] });
    expect(found['link-loss/tikv-2']!.because).toContain(
      'the store still has 10 leaders, so only its connection to PD is down',
    );
    expect(found['process-dead/tikv-2']!.status).toBe('refuted');
    expect(found['process-frozen/tikv-2']!.status).toBe('refuted');
  });

  it('is not diagnosed yet if it has just started', () => {
    expect(
      assessCandidates(cut, [hostReply({ startedAt: secondsAgo(2) }), PORT_OK_REPLY])['link-loss/tikv-2'],
    ).toMatchObject({
      status: 'open',
      tooEarly: true,
    });
    expect(
      assessCandidates(cut, [hostReply({ startedAt: secondsAgo(2) }), PORT_REFUSED_REPLY])['process-frozen/tikv-2'],
    ).toMatchObject({
      status: 'open',
      tooEarly: true,
    });
  });

  it('is frozen if it accepts connections without responding and the host keeps showing it as paused, and is otherwise undecided', () => {
    const silent: Reply = {
      call: buildStatusPortQuery('tikv-2'),
      exit: null,
      failure: 'connected, but no answer within 900 ms',
    };
    const unresponsiveFor = (seconds: number): TikvState => {
      const state = healthy();
      const trends = { ...state.health.trends, deafSince: { 'tikv-2': secondsAgo(seconds) } };
      return { ...state, health: { ...state.health, trends } };
    };
    const frozen = [hostReply({ state: 'paused' }), silent];
    expect(assessCandidates(unresponsiveFor(8), frozen)['process-frozen/tikv-2']).toMatchObject({
      status: 'supported',
      for: ['e2', 'e3'],
    });
    expect(assessCandidates(unresponsiveFor(7), frozen)['process-frozen/tikv-2']).toMatchObject({
      status: 'open',
      tooEarly: true,
    });
    expect(assessCandidates(healthy(), frozen)['process-frozen/tikv-2']).toMatchObject({
      status: 'open',
      tooEarly: true,
    });
    expect(assessCandidates(healthy(), [hostReply(), silent])['process-frozen/tikv-2']).toMatchObject({
      status: 'open',
    });
  });

  it('is not considered cut off while it is healthy in PD, despite stale scores', () => {
    const leftover = withStore(healthy(), 'tikv-1', { pd: pdStore('2', { networkSlowScores: { 'tikv-2': 99 } }) });
    expect(assessCandidates(leftover, [hostReply(), PORT_OK_REPLY])['link-loss/tikv-2']).toMatchObject({
      status: 'refuted',
    });
  });

  it('is not blamed while the PD leader is too new to know its state', () => {
    const newLeaderState = withStore(
      healthy({ leadership: leadership({ seenBy: 'change', seenSince: secondsAgo(2) }) }),
      'tikv-2',
      {
        pd: pdStore('3', { state: 'Disconnected', lastHeartbeat: secondsAgo(190), slowScore: null }),
      },
    );
    const found = assessCandidates(newLeaderState, [hostReply(), PORT_OK_REPLY]);
    expect(found['link-loss/tikv-2']!.status).toBe('open');
    expect(found['pd-stale/pd']).toMatchObject({ status: 'open', tooEarly: true });
  });
});

describe('a PD failure', () => {
  const gone = (name: string) => hostReply(buildKilledStatus().value, name);

  it('attributes a lost quorum to the dead members', () => {
    const replies = [gone('pd-0'), gone('pd-2'), hostReply({}, 'pd-1')];
    const found = assessCandidates(twoGone(), replies, ['pd-trouble', 'pd']);
    expect(found).toEqual({
      'pd-quorum-lost/pd': expect.objectContaining({ status: 'supported', for: ['e1', 'e2', 'e3'] }),
      'stopped-by-request/pd-0': expect.objectContaining({ status: 'refuted', against: ['e2'] }),
      'stopped-by-request/pd-2': expect.objectContaining({ status: 'refuted', against: ['e3'] }),
    });
  });

  const twoGone = (changes: Parameters<typeof buildKilledStatus>[0] = {}) =>
    withPd(withPd(pdUnreadable(), 'pd-0', { witness: buildKilledStatus() }), 'pd-2', {
      witness: buildKilledStatus(changes),
    });
  const getRepair = (state: TikvState) => {
    const [lost] = listHypotheses(TIKV, 'pd-trouble', 'pd', state);
    return lost?.repair?.steps.map((step) => (step.kind === 'action' ? `${step.action} ${step.target}` : ''));
  };

  it('repairs a lost quorum by restoring, one at a time, each member that was not stopped on request', () => {
    expect(getRepair(twoGone())).toEqual(['start-pd-member pd-0', 'start-pd-member pd-2']);
    expect(getRepair(twoGone({ state: 'paused' }))).toEqual(['start-pd-member pd-0', 'resume-process pd-2']);
    expect(getRepair(twoGone({ stoppedByRequest: true }))).toEqual(['start-pd-member pd-0']);
  });

  it('leaves a lost quorum to an operator when too many members were stopped on request', () => {
    const stopped = { witness: buildKilledStatus({ stoppedByRequest: true }) };
    expect(getRepair(withPd(withPd(pdUnreadable(), 'pd-0', stopped), 'pd-2', stopped))).toBeUndefined();
  });

  it('leaves the cause open when the quorum is lost although all members are running', () => {
    const found = assessCandidates(
      pdUnreadable(),
      ['pd-0', 'pd-1', 'pd-2'].map((name) => hostReply({}, name)),
      ['pd-trouble', 'pd'],
    );
    expect(found['pd-quorum-lost/pd']).toMatchObject({ status: 'open' });
  });

  it.each([
    [2, true],
    [60, undefined],
  ])('waits for an unresponsive member that started %i s ago: %s', (seconds, waits) => {
    const started = { state: 'running', pid: 4711, startedAt: secondsAgo(seconds), finishedAt: null } as const;
    const state = withPd(healthy(), 'pd-2', {
      reach: REFUSED,
      quorum: NO_RESPONSE,
      witness: buildKilledStatus(started),
    });
    const found = assessCandidates(state, [hostReply(started, 'pd-2')], ['pd-trouble', 'pd-2']);
    expect(found['process-frozen/pd-2'].tooEarly).toBe(waits);
  });

  it('with one member gone names that member', () => {
    const state = withPd(healthy(), 'pd-2', { reach: REFUSED, quorum: NO_RESPONSE });
    const found = assessCandidates(state, [gone('pd-2')], ['pd-trouble', 'pd-2']);
    expect(found['pd-member-dead/pd-2']).toMatchObject({ status: 'supported', for: ['e2', 'e1'] });
    expect(found['process-frozen/pd-2']!.status).toBe('refuted');
    const whole = assessCandidates(state, [gone('pd-2')], ['pd-trouble', 'pd']);
    expect(whole).toMatchObject({
      'pd-quorum-lost/pd': { status: 'refuted' },
      'pd-member-dead/pd-2': { status: 'supported' },
    });
  });
});

it.each([
  [27, true],
  [0, undefined],
])('waits for a store whose heartbeats have resumed, with %i recent client failures: %s', (failed, waits) => {
  const scoreRise = { kind: 'network', about: 'tikv-2', from: 1, to: 99, since: secondsAgo(3), fellAt: null };
  const scoreRises = fact(['tikv-0', 'tikv-1'].map((reporter) => ({ ...scoreRise, reporter })));
  const clients = fact({ 'tikv-2': { now: { served: 0, failed, p50Ms: null, p99Ms: null }, usual: null } });
  const state = healthy({ clients, trends: { ...healthy().health.trends, rises: scoreRises } });
  const found = assessCandidates(withStore(state, 'tikv-2', { pd: pdStore('3', { leaders: 0 }) }), [
    hostReply(),
    PORT_OK_REPLY,
  ]);
  expect(found['link-loss/tikv-2'].status).toBe('open');
  expect(found['link-loss/tikv-2'].tooEarly).toBe(waits);
});

it.each([
  [33, { tooEarly: true }],
  [0, { status: 'supported' }],
])(
  'assesses a store that responds before PD gets its heartbeat, with %i recent client failures',
  (failed, expected) => {
    const clients = fact({ 'tikv-2': { now: { served: 0, failed, p50Ms: null, p99Ms: null }, usual: null } });
    const state = withStore(healthy({ clients }), 'tikv-2', {
      pd: pdStore('3', { state: 'Disconnected', lastHeartbeat: secondsAgo(30) }),
    });
    expect(assessCandidates(state, [hostReply(), PORT_OK_REPLY])['link-loss/tikv-2']).toMatchObject(expected);
  },
);

it.each([
  ['tikv-2', 'full-disk tikv-2'],
  ['tikv-1', 'slow-store tikv-1'],
])('given client failures on %s and a full disk on tikv-2, selects the rule %s', (store, rule) => {
  expect(findMatchingRule(violation('store-has-space', 'tikv-2'), violation('clients-served', store))).toBe(rule);
});
