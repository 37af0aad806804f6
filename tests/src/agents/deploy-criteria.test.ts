import { describe, expect, it } from '@jest/globals';
import { getDeployCriteria } from '../../../src/agents/deploy-verification/deploy-criteria.js';
import type { DeployRule } from '../../../src/domain/agents/deploy-rule.js';
import { runAgent } from '../../support/agent-input.js';

const AT = Date.parse('2026-12-24T10:00:00Z');
const buildRule = (series: string, part: Partial<DeployRule> = {}): DeployRule => ({
  afterMs: 600_000,
  objectives: [{ series, below: 1 }],
  ...part,
});
const RULES = [
  buildRule('any'),
  buildRule('shop', { repository: 'acme/shop', subject: 'limiter' }),
  buildRule('staging', { repository: 'acme/shop', environment: 'staging' }),
];
const getCriteria = (...texts: string[]) =>
  getDeployCriteria(
    texts.map((text, at) => ({ name: `${at}`, text })),
    { rules: RULES, now: AT },
  );
const DEPLOY = 'at: 2026-12-24 10:00\nrevision: 1.20\n';
const listSeries = (...texts: string[]) => getCriteria(...texts)?.objectives.map(({ series }) => series);

describe('the objectives for a deploy', () => {
  it("come from the owner's rule for its repository and environment", () => {
    expect(getCriteria(`${DEPLOY}repository: Acme/Shop\n`)).toEqual({
      from: '2026-12-24T09:50:00.000Z',
      until: '2026-12-24T10:10:00.000Z',
      subject: 'limiter',
      objectives: [{ series: 'shop', below: 1 }],
    });
    expect(listSeries(`${DEPLOY}repository: acme/shop\nenvironment: staging\n`)).toEqual(['staging']);
    expect(listSeries(DEPLOY)).toEqual(['any']);
  });

  it('come from the file if it has its own, and then no service can be acted on', () => {
    const objectives = 'objectives:\n  - { series: latency, query: "histogram_quantile(0.9, x)", below: 0.3 }\n';
    const own = { series: 'latency', query: 'histogram_quantile(0.9, x)', below: 0.3 };
    expect(getCriteria(`${DEPLOY}repository: acme/shop\n${objectives}`)).toMatchObject({ objectives: [own] });
    expect(getCriteria(`${DEPLOY}repository: acme/shop\n`, objectives)).not.toHaveProperty('subject');
  });

  it('are absent if measurements were already provided or the deploy itself failed', () => {
    const series = 'time,latency\n2026-12-24 09:00,0.1\n2026-12-24 09:01,0.1\n2026-12-24 09:02,0.1\n';
    expect(getCriteria(DEPLOY, series)).toBeNull();
    const failed = {
      deployment_status: { state: 'failure', created_at: '2026-12-24T10:00:00Z' },
      deployment: { sha: 'a' },
    };
    expect(getCriteria(JSON.stringify(failed))).toBeNull();
  });

  it('are waited for at most an hour, whatever the file says', () => {
    expect(getCriteria(DEPLOY.replace('2026', '2062'))?.until).toBe('2026-12-24T11:00:00.000Z');
  });
});

it('reports the error in an invalid deploy file', () => {
  const listGaps = (text: string) => runAgent('deploy-verification', [{ name: 'deploy.yaml', text }]).gaps;
  expect(listGaps('at: this morning\nrevision: 1.20\n')).toEqual([
    'deploy.yaml: `at` must be a time like `2026-12-24T10:00:00Z`',
  ]);
  expect(listGaps(`${DEPLOY}objectives: [{ series: latency }]\n`)).toEqual([
    'deploy.yaml: `objectives.0` must set a threshold: `below` or `above`',
  ]);
});
