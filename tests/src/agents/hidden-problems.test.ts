import { describe, expect, it } from '@jest/globals';
import { runAgent } from '../../support/agent-input.js';
import { bill, deployFile, junit, LOGS, noisy, npmAudit, packageLock, rangeQuery } from './inputs.js';

describe('a rollback', () => {
  const verify = (name: string, below: number, curve: (step: number) => number) =>
    runAgent('deploy-verification', {
      'deploy.yaml': deployFile(`{ series: ${name}, below: ${below} }`),
      'metrics.json': rangeQuery({ __name__: name }, curve),
    });

  it('may be automatic if the median misses the objective', () => {
    expect(verify('latency', 0.3, (step) => (step > 0 ? 0.9 : 0.1)).remedy).toBeDefined();
  });

  it.each([
    ['only the last values miss it', () => verify('latency', 0.3, (step) => (step > 26 ? 0.31 : noisy(0.1, step)))],
    ['the series may be a quiet counter', () => verify('shop_errors_count', 5, (step) => (step > 0 ? 5 : 4))],
  ])('is only advised if %s', (_, run) => {
    expect(run().verdict).toBe('roll back');
    expect(run().remedy).toBeUndefined();
  });

  it('is not advised for a rise that began before the deploy', () => {
    expect(verify('latency', 0.3, (step) => 0.175 + step * 0.005).verdict).toBe('cannot tell');
  });
});

describe('a cost rise', () => {
  const examine = (files: Record<string, string>) => runAgent('cost-monitoring', files);
  const withLambda = (getCost: (day: number) => number | string, head = 'Lambda') =>
    bill(`Date,Compute,${head}`, (date, day) => `${date},100,${getCost(day)}`, [1, 26]);

  it.each([
    ['at the end of a small one', (day: number) => (day === 26 ? 500 : day > 20 ? 1.5 : 1)],
    ['before a small one', (day: number) => (day === 20 ? 500 : day === 25 ? 1.5 : 1)],
  ])('is found %s', (_, getCost) => {
    expect(examine({ 'a.csv': withLambda(getCost) }).summary).toContain('Lambda cost 500.0 times as much');
  });

  it('is found in a product whose name does not look like a cost column', () => {
    expect(examine({ 'a.csv': withLambda((day) => (day > 20 ? 500 : 5), 'Amazon Forecast') }).verdict).toBe('risen');
  });

  it('is not hidden by an earlier download of the same days', () => {
    const download = (last: number) => withLambda((day) => (day === 26 ? last : 90));
    expect(examine({ 'costs (1).csv': download(900), 'costs.csv': download(80) }).verdict).toBe('risen');
  });

  it('is not hidden by an abbreviated amount', () => {
    const text = bill('Date,Cost', (date, day) => `${date},${day > 18 ? '$2.40K' : '$950'}`);
    expect(examine({ 'a.csv': text })).toMatchObject({
      verdict: 'cannot tell',
      gaps: [expect.stringContaining('2.40K')],
    });
  });

  it('is not ruled out if no file has the configured cost column', () => {
    const files = { 'a.csv': withLambda(() => 1), 'budget.yaml': 'columns: { cost: Effective Cost }\n' };
    expect(examine(files).summary).toContain('no file has the column `Effective Cost`');
  });
});

describe('a failed test', () => {
  it('is not cleared by a later report of another platform', () => {
    const { needs } = runAgent('ci-health', {
      'py39.xml': junit(['Cart.sums!'], 'timestamp="2026-12-24T10:00:00"'),
      'py312.xml': junit(['Cart.sums'], 'timestamp="2026-12-24T11:05:00"'),
    });
    expect(needs).toBe('person');
  });

  it('is not cleared by a later log of another suite', () => {
    const stamp = (log: string, time: string) => log.replaceAll(/^(?=.)/gm, `2026-12-24T${time}:00.0000000Z `);
    const files = { 'unit.log': stamp(LOGS.pytest.red, '10:00'), 'e2e.log': stamp(LOGS.pytest.green, '11:05') };
    expect(runAgent('ci-health', files).needs).toBe('person');
  });
});

describe('a lock file', () => {
  it('is not covered by a scan of an operating system', () => {
    const scan = { SchemaVersion: 2, Results: [{ Target: 'alpine', Class: 'os-pkgs', Type: 'alpine' }] };
    const files = { 'trivy.json': JSON.stringify(scan), 'package-lock.json': packageLock({ unzip: '2.0.0' }) };
    expect(runAgent('dependency-triage', files).summary).toContain('package-lock.json: there is no report');
  });

  it('has its `devOptional` packages treated as production dependencies', () => {
    const lock = JSON.parse(packageLock({ unzip: '2.0.0' }));
    lock.packages['node_modules/unzip'].devOptional = true;
    const files = { 'audit.json': npmAudit('unzip'), 'package-lock.json': JSON.stringify(lock) };
    expect(runAgent('dependency-triage', files).verdict).toBe('vulnerable');
  });
});
