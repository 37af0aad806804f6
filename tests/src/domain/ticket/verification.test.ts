import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { instant } from '../../../../src/domain/ids.js';
import {
  evaluateVerification,
  listNewViolations,
  planNextSample,
  type VerificationSample,
} from '../../../../src/domain/ticket/verification.js';

const RULE = { samples: 6, windowMs: 6_000, sampleMs: 1_000, deadlineMs: 45_000 };
const T0 = Date.parse('2026-01-01T00:00:00Z');

const sample = (second: number, part: Partial<VerificationSample> = {}): VerificationSample => ({
  at: instant(T0 + second * 1000),
  healthy: 'yes',
  broken: [],
  causeGone: 'yes',
  reason: 'fine',
  ...part,
});
const buildHealthySamples = (count: number) => Array.from({ length: count }, (_, i) => sample(i));

describe('the verification result', () => {
  it('is healthy only after enough consecutive healthy samples spanning the window', () => {
    expect(evaluateVerification(buildHealthySamples(5), RULE, 5_000).result).toBe('open');
    expect(evaluateVerification(buildHealthySamples(6), RULE, 6_000)).toEqual({
      result: 'healthy',
      inRow: 6,
      needed: 6,
      reason: '6 of 6 samples healthy; cause is gone',
    });
  });

  it('does not accept six samples taken too close together', () => {
    const hurried = Array.from({ length: 6 }, (_, i) => sample(i / 10));
    expect(evaluateVerification(hurried, RULE, 1_000).result).toBe('open');
  });

  it('restarts the count after an unhealthy sample', () => {
    const samples = [
      ...buildHealthySamples(5),
      sample(5, { healthy: 'no', broken: ['x'] }),
      ...[6, 7, 8].map((s) => sample(s)),
    ];
    expect(evaluateVerification(samples, RULE, 9_000)).toMatchObject({ result: 'open', inRow: 3 });
  });

  it.each([
    [{ causeGone: 'unknown' }, {}],
    [{ healthy: 'unknown' }, {}],
    [{ healthy: 'unknown' }, { isCauseOptional: true }],
  ] as const)('never counts samples with %j as healthy, under the rule %j', (part, options) => {
    const unsure = Array.from({ length: 40 }, (_, i) => sample(i, { ...part, reason: 'no witness' }));
    const rule = { ...RULE, ...options };
    expect(evaluateVerification(unsure, rule, 44_999)).toMatchObject({ result: 'open', inRow: 0 });
    expect(evaluateVerification(unsure, rule, 45_000)).toEqual({
      result: 'unknown',
      inRow: 0,
      needed: 6,
      reason: 'no witness',
    });
  });

  it('lets a healthy streak that began before the deadline run until it passes or fails', () => {
    expect(evaluateVerification(buildHealthySamples(5), RULE, 46_000).result).toBe('open');
    expect(evaluateVerification(buildHealthySamples(6), RULE, 47_000).result).toBe('healthy');
    const broken = [...buildHealthySamples(5), sample(5, { healthy: 'no', reason: 'tikv-2 is Down' })];
    expect(evaluateVerification(broken, RULE, 47_000).result).toBe('unhealthy');
  });

  it('skips samples delayed by a busy machine, but does not wait forever', () => {
    const late = { healthy: 'unknown', late: true, reason: 'answers-quick is unknown' } as const;
    const everySecond = Array.from({ length: 11 }, (_, i) => sample(i, i % 2 === 1 ? late : {}));
    expect(evaluateVerification(everySecond.slice(0, 10), RULE, 10_000)).toMatchObject({ result: 'open', inRow: 5 });
    expect(evaluateVerification(everySecond, RULE, 11_000).result).toBe('healthy');
    const only = [sample(0), ...Array.from({ length: 90 }, (_, i) => sample(i + 1, late))];
    expect(evaluateVerification(only, RULE, 89_999)).toMatchObject({ result: 'open', inRow: 1 });
    expect(evaluateVerification(only, RULE, 90_000).result).toBe('unknown');
  });

  it('is unhealthy at the deadline when a check is known to be failing', () => {
    expect(evaluateVerification([sample(0, { healthy: 'no', reason: 'tikv-2 is Down' })], RULE, 45_000)).toMatchObject({
      result: 'unhealthy',
      reason: 'tikv-2 is Down',
    });
    expect(evaluateVerification([sample(0, { causeGone: 'no' })], RULE, 45_000).result).toBe('unhealthy');
  });

  it('is unknown when no sample could be taken at all', () => {
    expect(evaluateVerification([], RULE, 45_000).result).toBe('unknown');
  });

  it('is never healthy unless all of its last six samples were healthy (property)', () => {
    const verdict = fc.constantFrom('yes' as const, 'no' as const, 'unknown' as const);
    const series = fc.array(fc.record({ healthy: verdict, causeGone: verdict }), { maxLength: 30 });
    fc.assert(
      fc.property(series, (parts) => {
        const samples = parts.map((part, i) => sample(i, part));
        const { result } = evaluateVerification(samples, RULE, 1_000);
        const tail = samples.slice(-6);
        const allGood = tail.length === 6 && tail.every((s) => s.healthy === 'yes' && s.causeGone === 'yes');
        expect(result === 'healthy').toBe(allGood);
      }),
    );
  });
});

describe('regression detection', () => {
  it('lists only checks that were not failing just before the first action', () => {
    const samples = [sample(0, { broken: ['old', 'flash'] }), sample(1, { broken: ['old', 'new'] })];
    expect(listNewViolations(['old'], samples)).toEqual(['new']);
    expect(listNewViolations([], [])).toEqual([]);
  });
});

describe('verification by evidence', () => {
  const rule = { ...RULE, byEvidence: { samples: 3, sampleMs: 400, windowMs: 1_000 } };
  const good = (evidence: VerificationSample['evidence'], ...seconds: number[]) =>
    seconds.map((second) => sample(second, { evidence }));
  const down = sample(0, { healthy: 'no', broken: ['x'], evidence: 'incomplete' });

  it('ends after three healthy samples, if the last has complete evidence', () => {
    const samples = [down, ...good('incomplete', 1, 1.4), ...good('complete', 1.8)];
    expect(evaluateVerification(samples, rule, 2_000)).toMatchObject({ result: 'healthy', needed: 3, isEarly: true });
  });

  it.each([
    ['the evidence stays incomplete', good('incomplete', 0, 1, 2), rule],
    ['the cause cannot be observed directly', good('none', 0, 1, 2), rule],
    ['the service has failed again', [...good('complete', -1), down, ...good('complete', 1, 2, 3)], rule],
    ['the service type has its own timings', good('complete', 0, 1, 2), RULE],
  ])('takes the full window if %s', (_, samples, given) => {
    expect(evaluateVerification(samples, given, 3_000).result).toBe('open');
    const later = [4, 5, 6, 7].map((second) => sample(second, { evidence: samples.at(-1)?.evidence }));
    const end = evaluateVerification([...samples, ...later], given, 7_000);
    expect([end.result, end.isEarly]).toEqual(['healthy', undefined]);
  });

  it.each([
    ['for failing checks to pass', [down], 0, { fingerprints: ['x'], withinMs: 1_000 }],
    ['briefly between healthy samples', good('complete', 0), 0, 400],
    ['less after a slow healthy sample', [sample(0, { evidence: 'complete', tookMs: 300 })], 0, 100],
    ['a moment after a sample that took longer than the interval', [sample(0, { tookMs: 3_000 })], 0, 100],
    ['a full interval after a slow sample that failed', [{ ...down, tookMs: 300 }], 6_000, 1_000],
    ['a full interval after an exit', [{ ...down, exit: { isNewStart: true } }], 0, 1_000],
    ['a full interval once recovery is slow', [down], 6_000, 1_000],
    ['a full interval without evidence', good('none', 0), 0, 1_000],
  ])('waits %s', (_, samples, elapsedMs, wait) => {
    expect(planNextSample(samples, rule, elapsedMs)).toEqual(wait);
  });
});
