import { describe, expect, it } from '@jest/globals';
import { parseMedicConfig } from '../../../app/config/medic.js';

const read = (text: string) => parseMedicConfig({ path: 'medic.yaml', text: `version: 1\n${text}` });
const PROMETHEUS = 'tools: { prometheus: { url: http://a:9090 } }';
const UP = '{ series: up, above: 0.9 }';

describe('`deploys` in medic.yaml', () => {
  it('defines the objectives for a deploy, checked after 30 minutes by default', () => {
    const { deploys, warnings } = read(`${PROMETHEUS}
deploys:
  - { repository: acme/shop, environment: production, after: 10m, objectives: [${UP}] }
  - objectives: [{ series: errors, query: 'sum(rate(errors_total[1m]))', below: 1 }]`);
    expect(warnings).toBeUndefined();
    expect(deploys).toEqual([
      {
        repository: 'acme/shop',
        environment: 'production',
        afterMs: 600_000,
        objectives: [{ series: 'up', above: 0.9 }],
      },
      { afterMs: 1_800_000, objectives: [{ series: 'errors', query: 'sum(rate(errors_total[1m]))', below: 1 }] },
    ]);
  });

  it('warns at startup when Prometheus is not configured', () => {
    expect(read(`deploys: [{ objectives: [${UP}] }]`).warnings).toEqual([
      'medic.yaml: `deploys` requires `tools.prometheus`, which is not set',
    ]);
  });

  it.each([
    ['{ objectives: [{ series: up }] }', 'must set a threshold: `below` or `above`'],
    ['{ objectives: [{ series: error rate, below: 1 }] }', 'must be a metric name unless `query` is set'],
    [`{ after: 2h, objectives: [${UP}] }`, '`deploys[0].after` must be between `5m` and `1h`'],
    [`{ repo: acme/shop, objectives: [${UP}] }`, '`repo` is not a setting of a deploy rule'],
    ['{ objectives: [] }', '`deploys[0].objectives` must be at least 1 entry long'],
  ])('rejects %s and gives the reason', (rule, expectedText) => {
    expect(() => read(`deploys: [${rule}]`)).toThrow(
      expect.objectContaining({ message: expect.stringContaining(expectedText) }),
    );
  });
});
