import { describe, expect, it } from '@jest/globals';
import { type Demand, getCallRate } from '../../limiter/clients/demand.js';
import { createServedCounter } from '../../limiter/clients/served.js';
import { TENANTS, type Tenant } from '../../limiter/tenants.js';

describe('the client service statistics', () => {
  it('cover the time since the last read, and list wrong responses by client', () => {
    const served = createServedCounter();
    const ended = (end: 'allowed' | 'failed', ms: number) =>
      served.recordResponse({ end, sentAt: 100, answeredAt: 100 + ms });
    for (let ms = 1; ms <= 99; ms += 1) ended('allowed', ms);
    ended('failed', 700);
    served.recordWrongAnswer('acme', 'over');
    served.recordWrongAnswer('acme', 'over');
    expect(served.takeReport()).toEqual({
      asked: 100,
      failed: 1,
      p99Ms: 99,
      wrong: [{ key: 'acme', trouble: 'over', times: 2 }],
    });
    expect(served.takeReport()).toEqual({ asked: 0, failed: 0, p99Ms: null, wrong: [] });
  });
});

describe('the client call rate', () => {
  const named = (key: string) => TENANTS.find((tenant) => tenant.key === key) as Tenant;
  const rates = (is: Demand, key: string) => [0, 30, 600].map((forS) => getCallRate(named(key), { is, forS }));

  it('grows tenfold or concentrates on one client, but never exceeds the agreed limit', () => {
    expect(rates('growing', 'acme')).toEqual([0.4, 2.2, 4]);
    expect([rates('hot-key', 'acme')[0], rates('hot-key', 'birch')[0]]).toEqual([8, 3]);
    expect(rates('growing', 'scraper')).toEqual([150, 150, 150]);
  });
});
