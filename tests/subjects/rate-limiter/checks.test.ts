import { describe, expect, it } from '@jest/globals';
import type { LimiterState } from '../../../subjects/rate-limiter/state.js';
import { RATE_LIMITER } from '../../../subjects/rate-limiter/subject.js';
import { buildClientStats, buildLimiterState, DIED, node, redis, server, tenant, unresponsiveNode } from './states.js';

const runChecks = (seen: LimiterState) => RATE_LIMITER.checks.map((healthCheck) => healthCheck.check(seen));
const listFailures = (seen: LimiterState) =>
  runChecks(seen).flatMap(({ invariant, broken }) =>
    broken.map(({ target, message }) => `${invariant} ${target}: ${message}`),
  );

describe('rate limiter health checks', () => {
  it('all pass with a known result when the limiter is healthy and a spare is not running', () => {
    expect(listFailures(buildLimiterState())).toEqual([]);
    expect(runChecks(buildLimiterState()).filter(({ known }) => !known)).toEqual([]);
  });

  it.each([
    ['allowed above its limit', { over: 3 }, 'limits-kept null: calls allowed above the limit: acme (3 calls)'],
    ['refused', { wronglyRefused: 2 }, 'calls-admitted null: calls rejected below the limit: acme (2 calls)'],
    [
      'left without a decision',
      { failed: 1 },
      'calls-decided null: calls that failed without being allowed or rejected: acme (1 call)',
    ],
  ])('fail and name the client when it was wrongly %s', (_, troubles, expectedText) => {
    expect(listFailures(buildLimiterState(buildClientStats([tenant('acme', troubles), tenant('birch')])))).toEqual([
      expectedText,
    ]);
  });

  it('fail for an unresponsive node, but not for a spare', () => {
    const nodes = [
      node('limiter-0'),
      unresponsiveNode('limiter-1', DIED),
      { ...unresponsiveNode('limiter-3', DIED), isSpare: true },
    ];
    expect(listFailures(buildLimiterState({ nodes }))).toEqual([
      'node-answers limiter-1: limiter-1 is not responding (connection refused)',
    ]);
  });

  it('fail on slow decisions, but are unknown when the machine is too busy to measure latency', () => {
    const slow = buildClientStats([tenant('acme')], 480);
    expect(listFailures(buildLimiterState(slow))).toEqual([
      'decides-quickly null: p95 decision latency is 480 ms, above the 200 ms threshold',
    ]);
    const unknown = runChecks(buildLimiterState({ ...slow, redis: redis({ busy: 'this machine is too busy' }) }));
    expect(unknown.filter(({ known }) => !known).map(({ invariant }) => invariant)).toEqual(['decides-quickly']);
  });

  it('fail on keys that never expire and on any violation in the underlying Redis', () => {
    const full = server('redis-0', { keys: 1_009, expiring: 9 });
    const refuses = { ...full, recent: { ...full.recent!, rejectedClients: 4 } };
    expect(listFailures(buildLimiterState({ redis: redis({ servers: [refuses] }) }))).toEqual([
      'takes-clients redis-0: redis-0 rejected 4 clients: 9 connected, limit 200',
      'keys-expire redis-0: 1000 keys on redis-0 never expire',
    ]);
  });
});
