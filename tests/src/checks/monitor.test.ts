import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import { contributeChecks } from '../../../src/checks/contribution.js';
import { recordPasses } from '../../../src/checks/known-targets.js';
import { openChecks } from '../../../src/checks/open.js';
import { buildCheckQuery, parseCheckResponse } from '../../../src/checks/query.js';
import type { Evidence } from '../../../src/domain/diagnosis/evidence.js';
import { evidenceId, instant } from '../../../src/domain/ids.js';
import { groupByCause } from '../../../src/domain/monitor/consequences.js';
import { type CheckHistories, trackUnknownChecks } from '../../../src/domain/monitor/unknown-checks.js';
import { allowsRecovery, type Violation } from '../../../src/domain/monitor/violation.js';
import {
  advanceWatchState,
  INITIAL_WATCH_STATE,
  listCurrentViolations,
} from '../../../src/domain/monitor/watch-state.js';
import { evaluateQueryPolicy } from '../../../src/policy/evaluate.js';
import { getCheckOutcomes, getChecksState } from '../../../src/subject/check-outcome.js';
import type { ServiceDefinition } from '../../../src/subject/definition.js';
import { extendService } from '../../../src/subject/definition.js';
import { listCandidates } from '../../../src/subject/diagnosis.js';
import type { OpenSubject } from '../../../src/subject/type.js';
import { definePlugin } from '../../support/diagnosis.js';
import { readHealth } from '../../support/health.js';
import { APP_CLASSIFIERS, loadChecks, NO_SELF } from './fixtures.js';

interface AppState {
  readonly dead: readonly string[];
}

const WATCH = { sampleMs: 5_000, requestMs: 3_000, graceSamples: 3, clearSamples: 6 };

const APP = definePlugin<AppState>({
  name: 'app',
  checks: [
    {
      name: 'responds',
      title: 'every node responds',
      use: 'files',
      check: ({ dead }) => ({
        invariant: 'responds',
        known: true,
        broken: dead.map((target) => ({ target, severity: 'high', message: `${target} is dead` })),
      }),
    },
  ],
  causes: [],
  actions: [],
  commandClassifiers: [],
  httpClassifiers: APP_CLASSIFIERS,
  rules: [
    {
      name: 'dead',
      matches: (violations) => violations.find(({ invariant }) => invariant === 'responds')?.target ?? null,
      candidates: (target) => [
        {
          cause: { class: 'process-dead', target },
          claim: 'it died',
          queries: [],
          assess: () => ({ status: 'supported', confidence: 0.9, for: [], against: [], because: 'it died' }),
        },
      ],
    },
  ],
  rulesVersion: '1',
  quorum: () => ({ observedAt: instant(0), groups: [], members: [], gap: null }),
  identity: () => [],
  summary: () => [],
  promptContext: '',
  nodes: () => ['a', 'b'].map((name) => ({ name, role: 'primary', parameters: {} })),
});

/**
 * Creates a mock service with two nodes. Its data source `data` returns a node's entry in `values`, and fails if the
 * node has no entry. Setting `hangs` makes the source hang.
 */
function createWorld(values: Record<string, unknown>) {
  const world = { values, dead: [] as string[], hangs: false, reads: 0, nowMs: 1_000_000, stored: null as unknown };
  const inner: OpenSubject<AppState> = {
    subject: APP,
    hosts: new Map(),
    endpoints: () => ({}),
    observer: {
      observe: async () => ({ dead: [...world.dead] }),
      close: async () => {},
      async http({ node = '' }, signal) {
        world.reads += 1;
        if (world.hangs) await new Promise((resolve) => signal?.addEventListener('abort', resolve));
        const value = world.values[node];
        return value === undefined
          ? { status: null, body: '', failure: 'connection refused', node }
          : { status: 200, body: JSON.stringify(value), node };
      },
    },
  };
  return Object.assign(world, { inner: inner as OpenSubject });
}

type World = ReturnType<typeof createWorld>;

/** Starts monitoring, as a new worker does. */
async function startMonitor(world: World, checks: string, source = '', origin?: 'shipped', isBasic?: true) {
  const own = await loadChecks(`sources: { data: { api: "app {{node}} GET /data"${source} } }\nchecks: [${checks}]`);
  const set = { ...own, checks: own.checks.map((check) => ({ ...check, origin: origin ?? check.origin, isBasic })) };
  const open = await openChecks(world.inner, set, {
    watch: WATCH,
    memory: { read: async () => world.stored, write: async (stored) => void Object.assign(world, { stored }) },
    self: NO_SELF,
    env: {},
    now: () => world.nowMs,
    warn: () => {},
  });
  let watched = INITIAL_WATCH_STATE;
  let histories: CheckHistories = {};
  async function sample() {
    world.nowMs += WATCH.sampleMs;
    const state = await open.observer.observe('vitals');
    await nextTurn();
    const definitions = open.subject.checks.filter(({ use }) => use === 'files');
    const results = definitions.map((check) => check.check(state));
    const common = { subject: 'app', at: instant(world.nowMs) };
    const next = advanceWatchState(watched, results, { ...common, ...WATCH });
    const broken = listCurrentViolations(next.state);
    const unknown = trackUnknownChecks(histories, { ...common, definitions, checks: results, broken, reason: null });
    [watched, histories] = [next.state, unknown.histories];
    const grouped = groupByCause(next.findings, { ...common, ...WATCH, definitions, checks: results });
    const active = [...grouped.active, ...unknown.violations];
    return {
      state,
      results,
      active,
      judged: next.findings.judged,
      names: active.map(({ fingerprint }) => fingerprint),
    };
  }
  async function run(samples: number) {
    for (let left = samples; left > 1; left--) await sample();
    return sample();
  }
  return { open, run };
}

const HIGH =
  '{ id: high, title: "{{node}} is high", severity: critical, when: data > 5, advice: Lower it., runbook: high.md }';
const MEDIUM = '{ id: high, when: data > 5 }';

const withChecks = (service: ServiceDefinition<unknown>, checks: Parameters<typeof contributeChecks>[0]) =>
  extendService(service, contributeChecks(checks, service));

describe('monitoring with YAML checks', () => {
  it.each([
    ['a', 'Lower 9 on a to 5.'],
    ['b', 'Lower the level on the node to the max.'],
  ])('fills the advice in the response to a query about %s', async (node, advice) => {
    const check = `{ id: high, when: data > params.max, params: { max: 5 }, evidence: { level: data },
      advice: "Lower {{level}} on {{node}} to {{params.max}}." }`;
    const { run, open } = await startMonitor(createWorld({ a: 9, b: 1 }), check);
    await run(3);
    expect(JSON.parse((await open.observer.http(buildCheckQuery('high', node))).body).advice).toBe(advice);
  });

  it('does not start a basic check failing on a node that is already down, but keeps one that was failing', async () => {
    const world = createWorld({ a: 9, b: 1 });
    const { run } = await startMonitor(world, HIGH, '', 'shipped', true);
    await run(5);
    Object.assign(world, { dead: ['a', 'b'], values: { a: 9, b: 9 } });
    expect((await run(5)).names.sort()).toEqual(['app:high:a', 'app:responds:a', 'app:responds:b']);
  });

  it('gives the error of a failed read with a check that tests for it', async () => {
    const { open, run } = await startMonitor(createWorld({}), '{ id: down, when: "!up(data)" }');
    await run(2);
    const { body } = await open.observer.http(buildCheckQuery('down', 'a'));
    expect(parseCheckResponse(body)).toMatchObject({ verdict: 'failing', error: 'data: connection refused' });
  });

  it('gives no advice with an unknown result', async () => {
    const { open, run } = await startMonitor(createWorld({}), HIGH);
    await run(2);
    const { results, advice } = JSON.parse((await open.observer.http(buildCheckQuery('high', 'a'))).body);
    expect([results[0].verdict, advice]).toEqual(['unknown', undefined]);
  });

  it('leaves a service unchanged if it has no YAML checks', async () => {
    const world = createWorld({});
    expect((await startMonitor(world, '')).open).toBe(world.inner);
  });

  it('reports a failing node under its own title, and clears it after it recovers', async () => {
    const world = createWorld({ a: 9, b: 1 });
    const { run } = await startMonitor(world, `${HIGH}, { id: broken, when: nope > 1 }`);
    const { active, state } = await run(5);
    expect(active).toMatchObject([
      {
        invariant: 'high',
        target: 'a',
        severity: 'critical',
        message: 'a is high',
        isOwnAdvice: true,
        runbook: 'high.md',
      },
    ]);
    expect(getCheckOutcomes(state, 'b')).toEqual([{ id: 'high', severity: 'critical', verdict: 'passing' }]);
    expect(getChecksState(state)?.mistakes).toHaveLength(1);
    world.values.a = 1;
    expect(await run(8)).toMatchObject({ active: [], judged: expect.arrayContaining(['high']) });
  });

  it('reads a check that a policy decision depends on again, however recently it was polled', async () => {
    const world = createWorld({ a: 1, b: 1 });
    world.inner.listDecisiveChecks = () => [{ id: 'high', target: 'b' }];
    const { run, open } = await startMonitor(world, MEDIUM, ', every: 1h');
    await run(2);
    Object.assign(world, { values: { a: 9, b: 9 }, nowMs: world.nowMs + 1 });
    const state = await open.observer.observe('placement');
    expect(['a', 'b'].map((node) => getCheckOutcomes(state, node)[0]?.verdict)).toEqual(['passing', 'failing']);
  });

  it('shows a value under its label, and rejects an entry with two labels', async () => {
    const labelled = '{ id: high, title: high, when: data > 5, show: [{ per cent: data * 10 }, data] }';
    const { run } = await startMonitor(
      createWorld({ a: 9, b: 1 }),
      `${labelled}, { id: two, when: data > 5, show: [{ x: data, y: data }] }`,
    );
    const { active, state } = await run(5);
    expect(active).toMatchObject([{ message: 'a: high' }]);
    expect(getChecksState(state)?.results[0]?.failing?.[0]?.reason).toMatch(/^per cent = 90, data = 9;/);
    expect(getChecksState(state)?.mistakes).toEqual([expect.stringContaining('`label: expression`')]);
  });

  it('keeps running the coded checks while a source hangs, and does not pile up reads', async () => {
    const world = Object.assign(createWorld({}), { hangs: true, dead: ['b'] });
    const { run, open } = await startMonitor(world, HIGH, ', timeout: 60s');
    expect((await run(10)).names).toEqual(['app:responds:b']);
    expect(world.reads).toBe(2);
    await open.observer.close();
  });

  it('opens a ticket when a previously working source becomes unreadable', async () => {
    const world = createWorld({ a: 1, b: 1 });
    const { run } = await startMonitor(world, MEDIUM);
    await run(3);
    world.values.b = undefined;
    expect((await run(40)).active).toMatchObject([{ invariant: 'high', unknown: true }]);
  });

  it('adds nothing to the ticket of a dead node, even for a check that compares with that node', async () => {
    const world = createWorld({ a: 1, b: 1 });
    const { run } = await startMonitor(world, `${MEDIUM}, { id: odd, when: data > 2 * peerMedian(data) }`);
    await run(3);
    Object.assign(world, { values: { a: 1 }, dead: ['b'] });
    expect((await run(50)).names).toEqual(['app:responds:b']);
  });

  it('shows a source that never worked as a coverage gap, which does not block any ticket', async () => {
    const world = createWorld({ a: 1 });
    const { run, open } = await startMonitor(world, `${MEDIUM}, { id: absent, when: data.x.y > 1 }`);
    const { active, state, judged, results } = await run(50);
    expect(active).toEqual([]);
    expect(judged).toContain('high');
    expect(judged).not.toContain('absent');
    expect(results.every(allowsRecovery)).toBe(true);
    expect(getCheckOutcomes(state, 'b')[0]?.verdict).toBe('unknown');
    expect(open.subject.missingSources?.(state)).toContainEqual({
      name: 'the source data on b',
      reason: 'connection refused',
      unavailable: true,
    });
  });

  it.each([
    ['its source is down', { b: 1 }],
    ['the `for` duration is counted again', { a: 9, b: 1 }],
  ])('does not clear a ticket after a restart while %s', async (_, values) => {
    const world = createWorld({ a: 9, b: 1 });
    const check = '{ id: high, for: 2m, when: data > 5 }';
    expect((await (await startMonitor(world, check)).run(30)).names).toEqual(['app:high:a']);
    world.values = values;
    expect((await (await startMonitor(world, check)).run(15)).judged).not.toContain('high');
  });

  it('applies the tuning of a coded check, also in a recorded state', async () => {
    const world = createWorld({});
    const { run } = await startMonitor(world, '{ id: responds, severity: medium, for: 1m }');
    await run(1);
    world.dead = ['a'];
    expect((await run(12)).active).toEqual([]);
    const { active, state } = await run(3);
    expect(active).toMatchObject([{ target: 'a', severity: 'medium' }]);
    const recorded = withChecks(world.inner.subject, getChecksState(state) ?? { results: [] });
    expect(recorded.checks[0]?.check(state).broken).toMatchObject([{ severity: 'medium' }]);
    expect((await startMonitor(world, '{ id: responds, enabled: false }')).open.subject.checks).toEqual([]);
  });

  it('does not let a model run a command just because medic.yaml declares it read-only', async () => {
    const command = "psql -c 'select 1'";
    const set = await loadChecks(
      `sources: { q: { command: "${command}", readOnly: true } }\nchecks: [{ id: a, when: q > 1 }]`,
    );
    const subject = withChecks(APP as ServiceDefinition<unknown>, { results: set.checks });
    const rules = { ...subject, endpoints: {}, self: NO_SELF };
    expect(evaluateQueryPolicy({ kind: 'shell', host: 'here', command }, rules).kind).not.toBe('read');
    expect(evaluateQueryPolicy(buildCheckQuery('a', 'b'), rules).kind).toBe('read');
  });
});

async function verify(world: World, open: OpenSubject, id: string) {
  world.nowMs += WATCH.sampleMs;
  const state = await open.observer.observe('placement', undefined, { class: id, target: 'a', since: instant(0) });
  return open.subject.modes.find((cause) => cause.id === id)?.isGone(state, 'a').verdict;
}

describe('verification', () => {
  it('reads a rarely polled source again, instead of trusting the last reading', async () => {
    const world = createWorld({ a: 1, b: 1 });
    const { run, open } = await startMonitor(world, MEDIUM, ', every: 1h');
    await run(2);
    world.values.a = 9;
    expect(await verify(world, open, 'high')).toBe('no');
    world.values.a = undefined;
    expect(await verify(world, open, 'high')).toBe('unknown');
    world.values.a = 1;
    expect(await verify(world, open, 'high')).toBe('yes');
  });

  it("does not add a repair's own restart to those of the fault, but counts the ones that follow", async () => {
    const world = createWorld({ a: 0 });
    const { run, open } = await startMonitor(world, `{ id: restarts, when: "changes(data, '30m') >= 3" }`);
    for (const start of [0, 1, 2]) {
      world.values.a = start;
      await run(3);
    }
    const verdicts: string[] = [];
    for (const start of [2, 3, 3, 3, 4, 5, 6, 6]) {
      world.values.a = start;
      verdicts.push(await verify(world, open, 'restarts'));
    }
    expect([verdicts[3], verdicts[7]]).toEqual(['yes', 'no']);
  });

  it('restarts a window, so that only events after the repair count', async () => {
    const world = createWorld({ a: 0, b: 0 });
    const { run, open } = await startMonitor(world, `{ id: errors, when: "increase(data, '1h') > 0" }`);
    await run(3);
    world.values = { a: 5, b: 5 };
    expect((await run(5)).names).toEqual(['app:errors:a', 'app:errors:b']);
    expect([await verify(world, open, 'errors'), await verify(world, open, 'errors')]).toEqual(['unknown', 'yes']);
    expect((await run(1)).names).toEqual(['app:errors:b']);
    world.values.a = 6;
    expect(await verify(world, open, 'errors')).toBe('no');
  });
});

describe('diagnosis', () => {
  /** Assesses the candidate causes from a JSON copy of the cluster state, without the monitor's in-memory data. */
  async function diagnose(world: World, open: OpenSubject, active: readonly Violation[]) {
    const state: unknown = JSON.parse(JSON.stringify(await open.observer.observe('placement')));
    const service = withChecks(world.inner.subject, getChecksState(state) ?? { results: [] });
    const candidates = listCandidates({ service, state, violations: active });
    const bodies = new Map<string, string>();
    for (const call of candidates.flatMap(({ queries }) => queries))
      if (call.kind === 'http') bodies.set(JSON.stringify(call), (await open.observer.http(call)).body);
    const evidence = { id: evidenceId(2), exit: 200 } as Evidence;
    const getResponse = (call: object) => ({ evidence, body: bodies.get(JSON.stringify(call)) ?? '' });
    return candidates.map(({ cause, advice, assess }) => ({
      cause: cause.class,
      advice,
      ...assess({ state, stateId: evidenceId(1), getResponse }),
    }));
  }

  it('ranks the check that a playbook repairs first, and includes advice from the other check', async () => {
    const world = createWorld({ a: 9, b: 1 });
    const { run, open } = await startMonitor(world, `${HIGH}, { id: repairable, when: data > 6 }`);
    expect(await diagnose(world, open, (await run(5)).active)).toMatchObject([
      { cause: 'repairable', status: 'supported', confidence: 0.85 },
      {
        cause: 'high',
        status: 'supported',
        confidence: 0.3,
        because: 'data = 9; the check fails when data > 5',
        advice: 'Lower it.',
      },
      { cause: 'brief-failure', status: 'refuted' },
    ]);
  });

  it('diagnoses a check as the cause if it explains another check, even a built-in one', async () => {
    const world = Object.assign(createWorld({ a: 9, b: 1 }), { dead: ['a'] });
    const { run, open } = await startMonitor(world, '{ id: high, when: data > 5, explains: [responds] }');
    expect(await diagnose(world, open, (await run(6)).active)).toMatchObject([
      { cause: 'high', status: 'supported' },
      { cause: 'brief-failure' },
    ]);
  });

  it('treats a risk as the cause only on the ticket for that risk', async () => {
    const world = createWorld({ a: 9, b: 1 });
    const risks = ['one', 'two'].map((id) => `{ id: ${id}, risk: deadline, when: data > 5 }`).join(', ');
    const { run, open } = await startMonitor(world, `${risks}, ${MEDIUM}`);
    const { active } = await run(6);
    for (const violation of active)
      expect((await diagnose(world, open, [violation])).map(({ cause }) => cause)).toEqual([
        violation.invariant,
        'brief-failure',
      ]);
    expect(active).toHaveLength(3);
  });

  it('reads the response to a query that version 0.2 stored', () => {
    expect(parseCheckResponse('pending on a:1: data = 9\nfails when: data > 5')).toEqual({
      verdict: 'pending',
      target: 'a:1',
      details: 'data = 9',
    });
    expect(parseCheckResponse('there is no YAML check with this ID')).toBeUndefined();
  });

  describe('a failure mode with a symptom', () => {
    const source = ' }, why: { api: "app {{node}} GET /why"';
    const mode = (symptom: string, when = 'why > 8') =>
      `{ id: stuck, title: "{{node}} is stuck", symptom: ${symptom}, when: "${when}", advice: "Free {{node}}." }`;

    it('opens no ticket, and does not read its sources until the symptom is investigated', async () => {
      const world = createWorld({ a: 9, b: 9 });
      const { run, open } = await startMonitor(world, mode('responds'), source);
      expect((await run(10)).active).toEqual([]);
      await open.observer.observe('placement');
      expect(world.reads).toBe(0);
      world.dead = ['b'];
      await open.observer.observe('placement');
      expect(world.reads).toBe(1);
    });

    it.each([
      [9, { status: 'supported', advice: 'Free a.' }, 'open'],
      [7, { status: 'refuted' }, 'supported'],
    ])('outranks the failing check only if its condition is true (%d)', async (a, expected, status) => {
      const world = createWorld({ a, b: 1 });
      const { run, open } = await startMonitor(world, `${MEDIUM}, ${mode('high')}`, source);
      expect(await diagnose(world, open, (await run(5)).active)).toMatchObject([
        { cause: 'stuck', ...expected },
        { cause: 'high', status },
        { cause: 'brief-failure', status: 'refuted' },
      ]);
    });

    it.each([
      [{ a: 9 }, { status: 'supported', confidence: 0.98 }],
      [{ b: 9 }, { status: 'open' }],
    ])('competes with the causes of a built-in check, and stays open without data (%j)', async (values, expected) => {
      const world = Object.assign(createWorld(values), { dead: ['a'] });
      const { run, open } = await startMonitor(world, mode('[responds]'), source);
      const hypotheses = await diagnose(world, open, (await run(5)).active);
      expect(hypotheses.slice(0, 2)).toMatchObject([{ cause: 'process-dead' }, { cause: 'stuck', ...expected }]);
    });

    it('is queried however many others there are, if it passed only on old data', async () => {
      const world = createWorld({ a: 1, b: 1 });
      const others = [1, 2, 3, 4].map((n) => `{ id: other-${n}, symptom: high, when: data > 99 }`);
      const { run, open } = await startMonitor(world, [MEDIUM, ...others, mode('high')].join(', '), source);
      const { http } = world.inner.observer;
      world.inner.observer.http = async (call, signal) => {
        if (call.path !== '/why') return http(call, signal);
        // The read is so slow that later samples do not wait for it.
        await nextTurn();
        world.nowMs += 2 * WATCH.requestMs;
        return { status: 200, body: '1', node: 'a' };
      };
      world.values.a = 7;
      const { active } = await run(5);
      await open.observer.observe('placement');
      const causes = (await diagnose(world, open, active)).map(({ cause }) => cause);
      expect(causes).toEqual(['stuck', 'other-1', 'other-2', 'other-3', 'high', 'brief-failure']);
    });

    it('finds the node behind a symptom of the whole cluster, using earlier samples', async () => {
      const world = createWorld({ a: 6, b: 1 });
      const checks = `{ id: high, when: "max(nodes(data)) > 5" }, ${mode('high', "delta(why, '1m') > 0")}`;
      const { run, open } = await startMonitor(world, checks, source);
      await run(3);
      world.values.b = 2;
      const [first] = await diagnose(world, open, (await run(3)).active);
      expect(first).toMatchObject({ cause: 'stuck', status: 'supported', advice: 'Free b.' });
    });

    it('is gone only once a reading from after the repair shows its condition to be false', async () => {
      const world = createWorld({ a: 9 });
      const { run, open } = await startMonitor(world, mode('responds'), source);
      expect(open.subject.modes[0]?.isGone((await run(1)).state, 'a').verdict).toBe('unknown');
      expect(await verify(world, open, 'stuck')).toBe('no');
      world.values = {};
      expect(await verify(world, open, 'stuck')).toBe('unknown');
      world.values = { a: 1 };
      expect(await verify(world, open, 'stuck')).toBe('yes');
    });
  });

  it("prefers the service's built-in cause, even before the ticket has that symptom", async () => {
    const world = createWorld({ a: 9, b: 1 });
    const { run, open } = await startMonitor(world, HIGH);
    const { active } = await run(5);
    world.dead = ['a'];
    expect((await diagnose(world, open, active)).slice(0, 2)).toMatchObject([
      { cause: 'process-dead', status: 'supported' },
      { cause: 'high', status: 'open' },
    ]);
  });
});

describe('shipped checks', () => {
  const CHECKS = '{ id: high, when: data.n > 5 }, { id: second, when: data.m > 5 }, { id: third, when: data.k > 5 }';

  it('report missing values as one coverage gap, and never open a ticket for them', async () => {
    const world = createWorld({ a: { n: 1 }, b: { n: 1 } });
    const { open, run } = await startMonitor(world, CHECKS, '', 'shipped');
    await run(5);
    world.values = { a: {} };
    const { state, active, results } = await run(60);
    expect(active).toEqual([]);
    expect(results.every(allowsRecovery)).toBe(true);
    expect(open.subject.missingSources?.(state)).toEqual([
      { name: 'the values of 3 shipped checks', reason: expect.any(String), unavailable: true },
    ]);
    expect(open.subject.modes.find((one) => one.id === 'high')?.isGone(state, 'a').verdict).toBe('unknown');
  });

  it('keep a failure open while its data is missing, also after a restart, and clear it despite a gap elsewhere', async () => {
    const world = createWorld({ a: { n: 9 }, b: { n: 1 } });
    expect((await (await startMonitor(world, CHECKS, '', 'shipped')).run(6)).names).toEqual(['app:high:a']);
    world.values = {};
    const { run } = await startMonitor(world, CHECKS, '', 'shipped');
    const lost = await run(60);
    expect(lost.judged).not.toContain('high');
    expect(lost.active).toEqual([]);
    world.values = { a: { n: 1 } };
    expect((await run(20)).judged).toContain('high');
  });
});

describe('a risk', () => {
  const LATENT = '{ id: unsafe, risk: latent, when: data > 5 }';

  it('opens no ticket if it is latent and pre-existing, even after a restart', async () => {
    const world = createWorld({ a: 9, b: 1 });
    expect((await (await startMonitor(world, LATENT)).run(10)).active).toEqual([]);
    const { active, state, results } = await (await startMonitor(world, LATENT)).run(10);
    expect(active).toEqual([]);
    expect(results.every(allowsRecovery)).toBe(true);
    expect(getChecksState(state)?.results).toMatchObject([{ preexisting: [{ target: 'a' }] }]);
  });

  it('opens a ticket if it is latent and the check passed before Medic restarted', async () => {
    const world = createWorld({ a: 1, b: 1 });
    await (await startMonitor(world, LATENT)).run(3);
    world.values.a = 9;
    expect((await (await startMonitor(world, LATENT)).run(6)).active).toMatchObject([{ target: 'a', risk: 'latent' }]);
  });

  it('on a new node counts as new only if all earlier nodes have passed', () => {
    const joined = [{ target: 'c', verdict: 'failing' }] as const;
    expect(recordPasses(new Map(Object.entries({ a: true, b: true })), joined).get('c')).toBe(true);
    expect(recordPasses(new Map(Object.entries({ a: true, b: false })), joined).get('c')).toBe(false);
    expect(recordPasses(new Map(), joined).get('c')).toBe(false);
  });

  it('with a deadline always opens a ticket', async () => {
    const { run } = await startMonitor(createWorld({ a: 9, b: 1 }), '{ id: expires, risk: deadline, when: data > 5 }');
    expect((await run(6)).active).toMatchObject([{ target: 'a', risk: 'deadline' }]);
  });
});

describe('a check that explains another', () => {
  const withCause = (more = '') => `${MEDIUM}, { id: cause, when: "max(nodes(data)) > 8", explains: [high]${more} }`;

  it('is reported together with consequences that began one sample earlier', async () => {
    const world = createWorld({ a: 6, b: 6 });
    const { run } = await startMonitor(world, withCause());
    await run(2);
    world.values.a = 9;
    let sample = await run(1);
    for (let left = 10; left > 0 && sample.active.length === 0; left--) sample = await run(1);
    expect(sample.active.map(({ causedBy }) => causedBy)).toEqual([
      'app:cause:cluster',
      'app:cause:cluster',
      undefined,
    ]);
  });

  it('delays a possible consequence until its own data has been read again', async () => {
    const world = createWorld({ a: 1, b: 1 });
    const sources = ' }, whole: { api: "app a GET /data", scope: cluster, every: 1m';
    const { run } = await startMonitor(world, `${MEDIUM}, { id: cause, when: whole > 8, explains: [high] }`, sources);
    await run(3);
    world.values = { a: 9, b: 9 };
    let sample = await run(1);
    for (let left = 20; left > 0 && sample.active.length === 0; left--) sample = await run(1);
    expect(sample.names).toEqual(['app:high:a', 'app:high:b', 'app:cause:cluster']);
  });

  it('already groups its consequences while it waits for its `for` duration', async () => {
    const { run } = await startMonitor(createWorld({ a: 9, b: 6 }), withCause(', for: 1h'));
    expect((await run(6)).active.map(({ causedBy }) => causedBy)).toEqual(['app:cause:cluster', 'app:cause:cluster']);
  });

  it('still runs, and reports a configuration error, if it names a check that does not exist', async () => {
    const { run } = await startMonitor(
      createWorld({ a: 9, b: 1 }),
      '{ id: high, when: data > 5, explains: [respond] }',
    );
    const { names, state } = await run(6);
    expect(names).toEqual(['app:high:a']);
    expect(getChecksState(state)?.mistakes).toEqual([expect.stringContaining('Did you mean `responds`?')]);
  });
});

it('verifies a repair without reading the sources of shipped checks that had no part in the incident', async () => {
  const world = createWorld({ a: { n: 1 }, b: { n: 1 } });
  const { open, run } = await startMonitor(world, '{ id: high, when: data.n > 5 }', ', every: 1h', 'shipped');
  await run(3);
  const { reads } = world;
  await open.observer.observe('placement', undefined, {
    class: 'process-dead',
    target: 'a',
    since: instant(world.nowMs),
  });
  expect(world.reads).toBe(reads);
});

describe('the health that YAML checks report', () => {
  async function read(world: World, checks: string, origin?: 'shipped') {
    const { run, open } = await startMonitor(world, checks, '', origin);
    return async (samples = 4) => readHealth(open.subject, (await run(samples)).state);
  }

  it('states the impact of the most severe failing check, and marks the node', async () => {
    const world = createWorld({ a: 1, b: 1 });
    const sample = await read(
      world,
      `{ id: warm, when: data > 2, impact: Requests are slow },
       { id: hot, severity: high, when: data > 5, impact: "Requests to {{node}} are failing." }`,
    );
    expect((await sample()).clients.tone).toBe('unknown');
    world.values.a = 3;
    expect((await sample()).clients).toEqual({ tone: 'warning', text: 'Requests are slow.', check: 'warm' });
    world.values.a = 9;
    expect(await sample()).toMatchObject({
      clients: { tone: 'bad', text: 'Requests to a are failing.' },
      tiles: { a: 'warning Degraded', b: 'unknown Unknown' },
    });
  });

  it('graphs the values that a condition compares, but not constants, text or unknown values', async () => {
    const check = `{ id: full, when: "data.used > 0.9 * data.size || data.mode == 'off' || data.password == '1'",
      show: [{ Used: data.used }] }`;
    const sample = await read(createWorld({ a: { used: '5', size: 10, mode: 'on', password: '1234' } }), check);
    expect((await sample()).gauges).toEqual([
      { title: 'Used', unit: '', target: 'a', value: 5, checks: ['full'] },
      { title: '0.9 * data.size', unit: '', target: 'a', value: 9, checks: ['full'] },
    ]);
  });

  it('does not graph a number that is a secret', async () => {
    const sample = await read(createWorld({ a: { password: '1234' } }), `{ id: weak, when: "data.password == '1'" }`);
    expect((await sample()).gauges).toEqual([]);
  });

  it('graphs a built-in check from its failure until a while after its recovery', async () => {
    const world = createWorld({ a: 1, b: 1 });
    const sample = await read(world, MEDIUM, 'shipped');
    const listValues = async (samples?: number) => (await sample(samples)).gauges.map(({ value }) => value);
    expect(await listValues()).toEqual([]);
    world.values.a = 9;
    expect(await listValues()).toEqual([9]);
    world.values.a = 2;
    expect(await listValues()).toEqual([2]);
    expect(await listValues(200)).toEqual([]);
  });
});
