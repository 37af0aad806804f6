import { describe, expect, it } from '@jest/globals';
import { runAgent } from '../../support/agent-input.js';
import { deployFile, noisy, panel, rangeQuery } from './inputs.js';

const examine = (files: Readonly<Record<string, string>>, ...objectives: string[]) =>
  runAgent('deploy-verification', { 'deploy.yaml': deployFile(...objectives), ...files });
const change = (before: number, after: number) => (step: number) => (step > 0 ? after : before);
const LATENCY_OBJECTIVE = '{ series: latency, below: 0.3 }';

describe('a series without an objective', () => {
  it.each<[string, string, Parameters<typeof rangeQuery>[1], string]>([
    ['replicas_unavailable', 'rises', change(0, 4), 'roll back'],
    ['nodes_not_ready', 'rises', change(0, 2), 'roll back'],
    ['healthy_host_count', 'falls', change(4, 1), 'roll back'],
    ['availability', 'falls a little', change(0.999, 0.97), 'roll back'],
    ['availability', 'stays', change(0.999, 0.999), 'keep'],
    ['error_budget_remaining', 'falls', change(0.9, 0.1), 'cannot tell'],
    ['time_to_ready_seconds', 'rises', change(10, 90), 'cannot tell'],
    ['latency', 'falls to zero', change(0.2, 0), 'cannot tell'],
    ['crash_free_users', 'falls a little', change(99.9, 95), 'cannot tell'],
    ['latency_sli', 'falls', change(0.99, 0.6), 'cannot tell'],
    ['queue_acks', 'falls', change(200, 20), 'cannot tell'],
    ['queue_depth', 'rises', change(20, 200), 'roll back'],
    ['jobs_ready', 'rises', change(20, 200), 'roll back'],
    ['feature_flags', 'falls', change(9, 1), 'cannot tell'],
    ['restarts_total', 'rises now and then', (step) => Math.max(0, Math.floor(step / 5)), 'roll back'],
    ['restarts_total', 'stays', () => 3, 'keep'],
    ['errors_total', 'keeps its rate', (step) => 100 + Math.floor(step / 4), 'keep'],
    ['latency', 'spikes and recovers', (step) => (step === 9 ? 8 : noisy(0.1, step)), 'cannot tell'],
    ['latency', 'rises at the end', (step) => noisy(step > 26 ? 8 : 0.1, step), 'roll back'],
    ['latency', 'becomes infinite', (step) => (step > 10 ? '+Inf' : noisy(0.1, step)), 'roll back'],
    ['latency', 'stops having values', (step) => (step > 15 ? 'NaN' : noisy(0.1, step)), 'cannot tell'],
    ['latency', 'falls', change(0.4, 0.1), 'keep'],
  ])('gets the expected verdict if it is named %s and %s', (name, _what, curve, verdict) => {
    expect(examine({ 'a.json': rangeQuery({ __name__: name }, curve) }).verdict).toBe(verdict);
  });

  it('does not infer whether higher is better from an unrelated label, or if a label negates the name', () => {
    const verdicts = [
      { __name__: 'requests', job: 'error-pages' },
      { __name__: 'pod_ready', condition: 'false' },
    ].map((metric) => examine({ 'a.json': rangeQuery(metric as never, change(9, 1)) }).verdict);
    expect(verdicts).toEqual(['cannot tell', 'cannot tell']);
  });
});

describe('an objective', () => {
  it.each<[string, Parameters<typeof panel>[1], string]>([
    ['is missed up to the last value', (step) => (step > 22 ? 2 : 0.1), 'roll back'],
    ['is missed for a while', (step) => (step > 5 && step < 12 ? 2 : 0.1), 'cannot tell'],
    ['is missed as rarely as before', (step) => (step % 20 === 0 ? 0.31 : 0.1), 'keep'],
    ['is missed between empty cells', (step) => (step % 3 === 0 ? change(0.1, 0.8)(step) : ''), 'roll back'],
    ['is missed in other units', (step) => (step > 0 ? '1.2 s' : '110 ms'), 'roll back'],
    ['is met only because the latency is zero', change(0.1, 0), 'cannot tell'],
    ['is met in other units', () => '110 ms', 'keep'],
  ])('gives the expected verdict if it %s', (_what, curve, verdict) => {
    expect(examine({ 'a.csv': panel('p99 latency', curve) }, LATENCY_OBJECTIVE).verdict).toBe(verdict);
  });

  it.each([
    ['availability', 'above: 0.999', 99.99, 80],
    ['latency', 'below: 300', 0.12, 2.5],
    ['error_ratio', 'below: 1', 0.002, 0.4],
  ])('for %s is not met because `%s` is on another scale', (name, bound, before, after) => {
    const verdicts = [before, after].map(
      (value) => examine({ 'a.csv': panel(name, change(before, value)) }, `{ series: ${name}, ${bound} }`).verdict,
    );
    expect(verdicts).toEqual(['keep', 'cannot tell']);
  });

  it('applies to a series without a name through the name of its file', () => {
    expect(examine({ 'latency.json': rangeQuery({}, change(0.29, 0.31)) }, LATENCY_OBJECTIVE).verdict).toBe(
      'roll back',
    );
  });

  it('is inconclusive for a counter that stays below the limit per step, but not in total', () => {
    const restarts = rangeQuery({ __name__: 'restarts_total' }, (step) => Math.max(0, Math.floor(step / 4)));
    expect(examine({ 'a.json': restarts }, '{ series: restarts, below: 3 }').verdict).toBe('cannot tell');
  });

  it('requires complete data for its own series', () => {
    const errors = { 'a.json': rangeQuery({ __name__: 'errors' }, () => 0) };
    expect(examine(errors, LATENCY_OBJECTIVE).summary).toMatch(/^cannot tell: .*no data for the objective `latency`/);
    const partial = { 'latency.json': rangeQuery({}, () => 0.1, { warnings: ['a store timed out'] }) };
    expect(examine(partial, LATENCY_OBJECTIVE).summary).toMatch(/^cannot tell: .*a store timed out/);
  });

  it('is reported instead of ignored if its key is misspelled', () => {
    const files = {
      'deploy.yaml': deployFile(LATENCY_OBJECTIVE).replace('objectives', 'slos'),
      'a.json': rangeQuery({}, () => 1),
    };
    expect(examine(files).summary).toMatch(/^cannot tell: .*`slos`/);
  });
});
