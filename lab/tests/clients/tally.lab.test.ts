import { describe, expect, it } from '@jest/globals';
import { createTally } from '../../clients/tally.js';

describe('the client request statistics', () => {
  it('report the current window of a store alongside the median window of the last few minutes', () => {
    let now = 0;
    const tally = createTally(() => now);
    /** Records 5 seconds of traffic: 50 requests, each with a latency of `ms`. */
    const serve = (ms: number, failure: string | null = null) => {
      for (let i = 0; i < 50; i += 1, now += 100) tally.add({ store: 'kv-1', region: '2', ms, failure });
    };
    for (let window = 0; window < 6; window += 1) serve(10);
    serve(400);
    expect(tally.report().stores['kv-1']).toMatchObject({ now: { failed: 0, p99Ms: 400 }, usual: { p99Ms: 10 } });
    serve(1, 'refused');
    const tallyReport = tally.report();
    expect(tallyReport.stores['kv-1']).toMatchObject({
      now: { served: 0, p99Ms: null },
      usual: { failed: 0, p99Ms: 10 },
    });
    expect(tallyReport.regions).toEqual({ served: 0, failed: 1 });
    expect(tallyReport.errors).toEqual({ refused: tallyReport.stores['kv-1']?.now.failed });
  });

  it('forget targets that have had no recent requests', () => {
    let now = 0;
    const tally = createTally(() => now);
    tally.add({ store: 'kv-1', region: '2', ms: 1, failure: 'timeout' });
    now = 60_000;
    expect(tally.report()).toMatchObject({ regions: { served: 0, failed: 0 }, errors: {} });
  });
});
