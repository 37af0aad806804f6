import { describe, expect, it } from '@jest/globals';
import { MockActivityEnvironment } from '@temporalio/testing';
import { createQueryActivities } from '../../activities/query.js';
import { createSampleActivities } from '../../activities/sample.js';
import { createWatchActivities, type WatchDeps } from '../../activities/watch.js';
import { evidenceId, ticketId } from '../../src/domain/ids.js';
import type { Report } from '../../src/domain/monitor/violation.js';
import type { DispatcherPort } from '../../workflows/contract.js';
import { until } from '../support/until.js';
import { createLampContext, type Lamp } from './lamp-subject.js';

const createSubjectContexts = (lamp: Lamp) => new Map([['lamp', createLampContext(lamp, '/nowhere')]]);

describe('the watch activity', () => {
  /**
   * Monitors a mock service (`lamp`) while the test changes its state. Set `dispatcher.deaf` to make report delivery
   * fail.
   */
  async function watching(
    lamp: Lamp,
    work: (reports: Report[], dispatcher: { deaf: boolean; samples: number; aheadMs: number }) => Promise<void>,
    overrides: Partial<WatchDeps> = {},
  ): Promise<void> {
    const reports: Report[] = [];
    const dispatcher = { deaf: false, samples: 0, aheadMs: 0 };
    const port: Pick<DispatcherPort, 'report'> = {
      report: async (report) => {
        if (dispatcher.deaf) throw new Error('the server is down');
        reports.push(report);
      },
    };
    const env = new MockActivityEnvironment();
    const watch = createWatchActivities({
      subjectContexts: createSubjectContexts(lamp),
      dispatcher: port as DispatcherPort,
      now: () => Date.now() + dispatcher.aheadMs,
      onSample: () => {
        dispatcher.samples += 1;
      },
      warn: () => {},
      ...overrides,
    });
    const ended = env
      .run(() => watch.watch({ subject: 'lamp' }))
      .then(
        () => 'done',
        (error: Error) => error.name,
      );
    await work(reports, dispatcher);
    env.cancel('CANCELLED');
    expect(await ended).toBe('CancelledFailure');
  }
  const report = (reports: Report[], what: string, is: (r: Report) => boolean) => until(what, () => reports.find(is));

  /** Waits long enough for any change to be reported. */
  const moreSamples = (dispatcher: { samples: number }) => {
    const from = dispatcher.samples;
    return until('ten more samples', () => (dispatcher.samples >= from + 10 ? true : undefined));
  };

  it('reports the full state on each change and is silent in between', async () => {
    const lamp: Lamp = { on: true, serial: 's' };
    await watching(lamp, async (reports, dispatcher) => {
      await report(reports, 'the judged invariant', (r) => r.judged.length === 1);
      const before = reports.length;
      await moreSamples(dispatcher);
      expect(reports.length).toBe(before);
      lamp.on = false;
      const bad = await report(reports, 'the violation', (r) => r.active.length === 1);
      expect(bad.active[0]).toMatchObject({ invariant: 'lamp-on', target: 'lamp', fingerprint: 'lamp:lamp-on:lamp' });
      lamp.on = true;
      await report(reports, 'the clear', (r) => r.seq > bad.seq && r.active.length === 0 && r.suspect.length === 0);
      expect(reports.map((r) => r.seq)).toEqual(reports.map((_, i) => i + 1));
      expect(new Set(reports.map((r) => r.watch)).size).toBe(1);
    });
  });

  it.each([
    ['every minute while a check fails', false, 60_000],
    ['every five minutes while the subject is healthy', true, 300_000],
  ])('repeats an unchanged report %s', async (_, on, intervalMs) => {
    await watching({ on, serial: 's' }, async (reports, dispatcher) => {
      const before = await report(reports, 'the judged invariant', (r) => r.judged.length === 1);
      dispatcher.aheadMs = intervalMs - 10_000;
      await moreSamples(dispatcher);
      expect(reports.at(-1)?.seq).toBe(before.seq);
      dispatcher.aheadMs = intervalMs + 1_000;
      const again = await report(reports, 'the keep-alive', (r) => r.seq > before.seq);
      expect(again).toMatchObject({ active: before.active, suspect: before.suspect, judged: before.judged });
    });
  });

  it('confirms only definite failures without waiting for the next sample', async () => {
    const context = createLampContext({ on: false, serial: 's' }, '/nowhere');
    const [check] = context.subject.checks;
    const checks = [
      { ...check, isDefinite: () => true },
      { ...check, name: 'slow', check: (lamp) => ({ ...check.check(lamp), invariant: 'slow' }) },
    ];
    const watch = { ...context.watch, sampleMs: 3_600_000, graceSamples: 3, confirmMs: 1 };
    const subjectContexts = new Map([['lamp', { ...context, watch, subject: { ...context.subject, checks } }]]);
    await watching(
      { on: false, serial: 's' },
      async (reports, dispatcher) => {
        const { active, suspect } = await report(reports, 'the violation', (r) => r.active.length > 0);
        expect([active.map(({ invariant }) => invariant), suspect]).toEqual([['lamp-on'], ['lamp:slow:lamp']]);
        await until('the third sample', () => dispatcher.samples === 3 || undefined);
      },
      { subjectContexts },
    );
  });

  it('samples only when scheduled, prioritizes suspected failures, and is cancellable while waiting', async () => {
    const turns: { priority: string; start: () => void }[] = [];
    const pacer = { schedule: (priority, start) => void turns.push({ priority, start }), getDelayMs: () => 0 };
    await watching(
      { on: false, serial: 's' },
      async (_, dispatcher) => {
        const first = await until('the first turn', () => turns[0]);
        expect(dispatcher.samples).toBe(0);
        first.start();
        await until('the second turn', () => turns[1]);
        expect([dispatcher.samples, ...turns.map(({ priority }) => priority)]).toEqual([1, 'sample', 'confirmation']);
      },
      { pacer },
    );
  });

  it('raises and clears a violation at once in a large fleet, where other changes are reported later', async () => {
    const lamp: Lamp = { on: false, serial: 's' };
    const context = createLampContext(lamp, '/nowhere');
    const subjectContexts = new Map(['lamp', ...Array(999).keys()].map((name) => [String(name), context]));
    await watching(
      lamp,
      async (reports) => {
        await report(reports, 'the violation', (r) => r.active.length === 1);
        lamp.on = true;
        await report(reports, 'the clear', (r) => r.active.length + r.suspect.length === 0 && r.judged.length === 1);
        expect(reports.map(({ active, suspect }) => `${active.length} ${suspect.length}`)).toEqual([
          '0 1',
          '1 0',
          '0 1',
          '0 0',
        ]);
      },
      { subjectContexts },
    );
  });

  it('tells only the deadline of what a stand-in finds, until the monitor arrives and reports it', async () => {
    const [reports, found, tenures] = [[], [], { open: 0 }];
    const { watch, standIns } = createWatchActivities({
      subjectContexts: createSubjectContexts({ on: false, serial: 's' }),
      dispatcher: { report: async (one) => void reports.push(one) } as unknown as DispatcherPort,
      now: Date.now,
      share: {
        findOtherQueue: () => undefined,
        async begin() {
          tenures.open += 1;
          return { isOver: () => false, end: async () => void tenures.open-- };
        },
      },
      onFindings: (_, { active }) => found.push(...active),
      onSample() {},
      warn() {},
    });
    const { failed, ended } = standIns.start('lamp', new AbortController().signal);
    await failed;
    await until('the violation', () => found[0]);
    expect(reports).toEqual([]);

    const env = new MockActivityEnvironment();
    const running = env.run(() => watch({ subject: 'lamp' })).catch((error: Error) => error.name);
    await ended;
    await report(reports, 'the violation', (r) => r.active.length === 1);
    await until("the stand-in's end", () => tenures.open === 1 || undefined);
    env.cancel('CANCELLED');
    expect([await running, tenures.open, standIns.has('lamp')]).toEqual(['CancelledFailure', 0, false]);
  });

  it('passes the monitor on once its service has another owner, after it has ended its own part', async () => {
    const calls: string[] = [];
    const isLost = () => calls.includes('sample');
    const { watch } = createWatchActivities({
      subjectContexts: createSubjectContexts({ on: true, serial: 's' }),
      dispatcher: { report: async () => {} } as unknown as DispatcherPort,
      now: Date.now,
      share: {
        findOtherQueue: () => (isLost() ? 'other' : undefined),
        begin: async () => ({ isOver: isLost, end: async () => void calls.push('end') }),
      },
      onSample: () => calls.push('sample'),
      warn: () => {},
    });
    expect(await new MockActivityEnvironment().run(() => watch({ subject: 'lamp' }))).toEqual({ watchQueue: 'other' });
    expect(calls).toEqual(['sample', 'end']);
  });

  it('resends a report that the dispatcher did not receive', async () => {
    const lamp: Lamp = { on: true, serial: 's' };
    await watching(lamp, async (reports, dispatcher) => {
      await report(reports, 'the judged invariant', (r) => r.judged.length === 1);
      dispatcher.deaf = true;
      lamp.on = false;
      await moreSamples(dispatcher);
      dispatcher.deaf = false;
      await report(reports, 'the violation', (r) => r.active.length === 1);
    });
  });

  it('neither raises nor clears a violation while the state is unknown', async () => {
    const lamp: Lamp = { on: false, serial: 's' };
    await watching(lamp, async (reports) => {
      const bad = await report(reports, 'the judged violation', (r) => r.active.length === 1 && r.judged.length === 1);
      lamp.on = null;
      const unknownReport = await report(reports, 'the blind report', (r) => r.seq > bad.seq && r.judged.length === 0);
      expect(unknownReport.active).toHaveLength(1);
    });
  });
});

describe('a query', () => {
  const createQueries = (lamp: Lamp, refused: string | null = null) =>
    createQueryActivities({
      subjectContexts: createSubjectContexts(lamp),
      evidence: {
        put: async (body) => ({ sha256: 'x', bytes: body.length }),
        get: async () => '',
        has: async () => true,
      },
      secrets: [],
      now: Date.now,
      getRefusalReason: () => refused,
      onQuery: () => {},
    });
  const inActivity = <T>(work: () => Promise<T>): Promise<T> => new MockActivityEnvironment().run(work);
  const queryInput = { ticket: ticketId('lamp', 1), id: evidenceId(3) };

  it('records exit codes, missing responses and unknown hosts as evidence', async () => {
    const lamp: Lamp = { on: true, serial: 's' };
    const failing = await inActivity(() =>
      createQueries(lamp).look({ ...queryInput, call: { kind: 'shell', host: 'house', command: 'exit 4' } }),
    );
    expect(failing).toMatchObject({ id: 'e3', exit: 4, host: 'house', tainted: true });
    const missing = await inActivity(() =>
      createQueries(lamp).look({ ...queryInput, call: { kind: 'shell', host: 'moon', command: 'true' } }),
    );
    expect(missing).toMatchObject({ exit: null, failure: 'no host named moon' });
  });

  it('runs nothing and gives the reason when policy refuses it', async () => {
    const seen = await inActivity(() =>
      createQueries({ on: true, serial: 's' }, 'MEDIC_POLICY_PHASE: it is no read').look({
        ...queryInput,
        call: { kind: 'shell', host: 'house', command: 'touch /tmp/never' },
      }),
    );
    expect(seen).toMatchObject({ exit: null, failure: 'MEDIC_POLICY_PHASE: it is no read' });
  });

  it('reports failing and unknown checks when it reads the cluster state', async () => {
    const off = await inActivity(() => createQueries({ on: false, serial: 's' }).lookAtPicture(queryInput));
    expect(off.broken.map((v) => v.fingerprint)).toEqual(['lamp:lamp-on:lamp']);
    const unknownResult = await inActivity(() => createQueries({ on: null, serial: 's' }).lookAtPicture(queryInput));
    expect(unknownResult).toMatchObject({ broken: [], unknown: ['lamp-on'], lines: ['the lamp is unknown'] });
  });
});

describe('a verification sample', () => {
  const sample = (
    on: boolean | null,
    cause = { class: 'lamp-dark', target: 'lamp' },
    subjectContexts = createSubjectContexts({ on, serial: 's' }),
  ) =>
    new MockActivityEnvironment().run(() =>
      createSampleActivities({ subjectContexts, now: Date.now }).sample({
        ticket: ticketId('lamp', 1),
        cause,
        since: 'now',
      }),
    );

  it('reports yes, no or unknown for both health and the cause', async () => {
    expect(await sample(true)).toMatchObject({ healthy: 'yes', causeGone: 'yes', broken: [] });
    expect(await sample(false)).toMatchObject({ healthy: 'no', causeGone: 'no', broken: ['lamp:lamp-on:lamp'] });
    expect(await sample(null)).toMatchObject({ healthy: 'unknown', causeGone: 'unknown' });
    expect(await sample(true, { class: 'other', target: 'lamp' })).toMatchObject({
      healthy: 'yes',
      causeGone: 'unknown',
    });
  });

  it('is marked late when it is unknown only because the machine is busy', async () => {
    const takeSample = (late?: true) => {
      const lampContext = createLampContext({ on: true, serial: 's' }, '/nowhere');
      const checks = lampContext.subject.checks.map((each) => ({
        ...each,
        check: () => ({ invariant: each.name, known: false, broken: [], ...(late && { late }) }),
      }));
      return sample(
        true,
        undefined,
        new Map([['lamp', { ...lampContext, subject: { ...lampContext.subject, checks } }]]),
      );
    };
    expect(await takeSample(true)).toMatchObject({ healthy: 'unknown', late: true });
    expect(await takeSample()).not.toHaveProperty('late');
  });

  it("counts the ticket's targets and possible side effects, but not earlier failures elsewhere or configuration-only checks", async () => {
    const takeSample = async (target: string, before: readonly string[], configOnly?: true) => {
      const lampContext = createLampContext({ on: true, serial: 's' }, '/nowhere');
      const broken = [{ target, severity: 'high' as const, message: 'dark' }];
      const checks = lampContext.subject.checks.map((each) => ({
        ...each,
        ...(configOnly && { configOnly }),
        check: () => ({ invariant: each.name, known: true, broken }),
      }));
      const subjectContexts = new Map([['lamp', { ...lampContext, subject: { ...lampContext.subject, checks } }]]);
      const cause = { class: 'lamp-dark', target: 'lamp' };
      const sampleInput = { ticket: ticketId('lamp', 1), cause, since: 'now', concern: { targets: ['lamp'], before } };
      const { healthy } = await new MockActivityEnvironment().run(() =>
        createSampleActivities({ subjectContexts, now: Date.now }).sample(sampleInput),
      );
      return healthy;
    };
    expect(await takeSample('lamp', ['lamp:lamp-on:lamp'])).toBe('no');
    expect(await takeSample('hall', [])).toBe('no');
    expect(await takeSample('hall', ['lamp:lamp-on:hall'])).toBe('yes');
    expect(await takeSample('hall', [], true)).toBe('yes');
  });

  it('ignores a planned stop unless it is critical, but still checks the cause', async () => {
    const off = { on: false, serial: 's' };
    const expectations = () => [{ kind: 'planned-stop', target: 'lamp', reason: 'ana switched it off' }] as const;
    const house = (severity: 'high' | 'critical') => {
      const lampContext = createLampContext(off, '/nowhere');
      const broken = [{ target: 'lamp', severity, message: 'the lamp is off' }];
      const checks = lampContext.subject.checks.map((each) => ({
        ...each,
        check: () => ({ invariant: each.name, known: true, broken }),
      }));
      return new Map([['lamp', { ...lampContext, subject: { ...lampContext.subject, expectations, checks } }]]);
    };
    expect(await sample(false, undefined, house('high'))).toEqual({
      at: expect.any(String),
      tookMs: expect.any(Number),
      healthy: 'yes',
      impact: { clients: expect.objectContaining({ tone: 'unknown' }), quorum: expect.any(Object) },
      broken: [],
      causeGone: 'no',
      evidence: 'none',
      reason: 'the lamp is off; ana switched it off, which is intentional',
    });
    expect(await sample(false, undefined, house('critical'))).toMatchObject({ healthy: 'no' });
  });
});
