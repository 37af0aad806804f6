import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { createTenantTally, TENANT_COUNTERS } from '../../limiter/clients/tally.js';
import { createRecentCounters } from '../../limiter/recent-counters.js';

const TENANT = { key: 'acme', limit: 3, windowMs: 1_000, perSecond: 4 };

/**
 * Simulates Redis allowing or refusing each call under the given rate limit. Each call has a network delay on the way
 * to Redis and on the way back.
 */
function simulateCalls(
  limit: number,
  calls: readonly { readonly afterMs: number; readonly wayMs: number; readonly backMs: number }[],
) {
  const counts = createRecentCounters(TENANT_COUNTERS, () => 0);
  const tally = createTenantTally(TENANT, { counts, startedAt: -2_000 });
  let passed: readonly number[] = [];
  let sentAt = 0;
  for (const { afterMs, wayMs, backMs } of calls) {
    sentAt += afterMs;
    const at = sentAt + wayMs;
    passed = passed.filter((one) => one > at - TENANT.windowMs);
    const mayPass = passed.length < limit;
    if (mayPass) passed = [...passed, at];
    tally.recordRequest();
    tally.recordResponse({ sentAt, answeredAt: at + backMs, end: mayPass ? 'allowed' : 'refused' });
    sentAt = at + backMs;
  }
  return counts.sums();
}

const buildCalls = (count: number) => Array.from({ length: count }, () => ({ afterMs: 20, wayMs: 5, backMs: 5 }));
const arbitraryMs = (max: number) => fc.integer({ min: 0, max });

describe('the client-side check of a limiter', () => {
  it('never blames a correct limiter, however long each response takes', () => {
    const call = fc.record({ afterMs: arbitraryMs(600), wayMs: arbitraryMs(400), backMs: arbitraryMs(400) });
    fc.assert(
      fc.property(fc.array(call, { maxLength: 60 }), (calls) => {
        expect(simulateCalls(TENANT.limit, calls)).toMatchObject({ over: 0, wronglyRefused: 0 });
      }),
    );
  });

  it('reports calls that were allowed above the limit', () => {
    expect(simulateCalls(TENANT.limit + 1, buildCalls(10)).over).toBeGreaterThan(0);
  });

  it('reports calls that were refused below the limit', () => {
    expect(simulateCalls(TENANT.limit - 1, buildCalls(10)).wronglyRefused).toBeGreaterThan(0);
  });
});
