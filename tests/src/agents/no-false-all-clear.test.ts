import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { runAgent } from '../../support/agent-input.js';
import { bill, deployFile, junit, LOGS, noisy, npmAudit, packageLock, panel, rangeQuery, SCANS } from './inputs.js';

type Files = Readonly<Record<string, string>>;

const steady = rangeQuery({ __name__: 'error_ratio' }, (step) => noisy(0.002, step));
const slower = (step: number) => noisy(step > 0 ? 0.9 : 0.1, step);

/**
 * Healthy input for each agent. It is passed along with the damaged file, so an agent that silently skipped the damaged
 * file would give a false all-clear.
 */
const GOOD: Readonly<Record<string, Files>> = {
  'ci-health': { 'unit.xml': junit(['Price.rounds']) },
  'dependency-triage': { 'api/audit.json': npmAudit() },
  'deploy-verification': { 'deploy.yaml': deployFile(), 'errors.json': steady },
  'cost-monitoring': { 'storage.csv': bill('Date,Storage', (date) => `${date},5.00`) },
};

/** Each entry is an agent, the kind of input, and files that show a problem. */
const BAD: readonly (readonly [string, string, Files])[] = [
  ['ci-health', 'JUnit', { 'cart.xml': junit(['Cart.adds', 'Cart.sums!', 'Cart.empties']) }],
  ...Object.entries(LOGS).map(([runner, { red }]) => ['ci-health', runner, { 'cart.log': red }] as const),
  ...Object.entries(SCANS).map(
    ([tool, { vulnerable }]) => ['dependency-triage', tool, { 'web/audit.json': vulnerable }] as const,
  ),
  [
    'dependency-triage',
    'a lock file',
    { 'web/audit.json': npmAudit('unzip'), 'web/package-lock.json': packageLock({ unzip: '2.0.0' }) },
  ],
  ['deploy-verification', 'Prometheus', { 'p99.json': rangeQuery({ __name__: 'latency' }, slower) }],
  ['deploy-verification', 'Grafana', { 'p99.csv': panel('latency', slower) }],
  [
    'cost-monitoring',
    'a bill',
    { 'compute.csv': bill('Date,Compute', (date, day) => `${date},${day > 15 ? 300 : 100}.00`) },
  ],
];

const truncate = (text: string, at: number) => text.slice(0, at % text.length);
const overwrite = (text: string, at: number, junk: string) =>
  `${text.slice(0, at % text.length)}${junk}${text.slice((at % text.length) + junk.length)}`;

/**
 * Junk characters that simulate corruption by a bad disk, transfer or encoding. Digits are excluded, because inserting
 * one could leave the file valid.
 */
const JUNK = fc.string({ unit: fc.constantFrom('\ufffd', '#', '?', '~'), minLength: 1, maxLength: 12 });

describe('an agent', () => {
  it.each(BAD)('%s never gives a good verdict after %s is truncated or corrupted', (agent, _kind, files) => {
    expect(runAgent(agent, { ...GOOD[agent], ...files }).needs).toBe('person');
    const damage = fc.record({
      file: fc.constantFrom(...Object.entries(files)),
      at: fc.noBias(fc.nat(100_000)),
      junk: fc.option(JUNK, { freq: 2 }),
    });
    fc.assert(
      fc.property(damage, ({ file: [name, text], at, junk }) => {
        const damaged = junk === null ? truncate(text, at) : overwrite(text, at, junk);
        // Skip a bill that is truncated between two rows, because it is identical to a valid bill from an earlier day.
        fc.pre(!(agent === 'cost-monitoring' && junk === null && /(?:\.00|\n)$/.test(damaged)));
        const { needs, verdict } = runAgent(agent, { ...GOOD[agent], ...files, [name]: damaged });
        expect(needs).toBe('person');
        expect(['healthy', 'clean', 'only in development', 'keep', 'as usual']).not.toContain(verdict);
      }),
      { seed: 20_261_224, numRuns: 80 },
    );
  });

  it.each(Object.entries(GOOD))('%s is inconclusive if any file is unread, empty or unknown', (agent, files) => {
    const good = Object.entries(files).map(([name, text]) => ({ name, text }));
    expect(runAgent(agent, good).needs).toBe('nobody');
    for (const other of [{ text: '', unread: 'too large' }, { text: '\n' }, { text: 'Dear team' }])
      expect(runAgent(agent, [...good, { name: 'other', ...other }])).toMatchObject({
        verdict: 'cannot tell',
        needs: 'person',
        summary: expect.stringContaining('other: '),
      });
  });

  it.each(Object.keys(GOOD))('%s is inconclusive without input', (agent) => {
    expect(runAgent(agent, []).verdict).toBe('cannot tell');
  });

  it('still reports a problem that it found beside an unknown file', () => {
    expect(runAgent('dependency-triage', { 'audit.json': npmAudit('unzip'), other: 'Dear team' }).verdict).toBe(
      'vulnerable',
    );
  });
});
