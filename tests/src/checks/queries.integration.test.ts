import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { describe, expect, it } from '@jest/globals';
import type { RequestVariant } from '../../../src/checks/definition.js';
import { EVERYTHING } from '../../../src/checks/sources/parse-body.js';
import { readSource } from '../../../src/checks/sources/read.js';
import { MAX_QUERY_OUTPUT_BYTES, showsFault } from '../../../src/domain/diagnosis/probe-verdict.js';
import { CONFIG_READ, describeCall } from '../../../src/domain/diagnosis/query.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import { EMPTY_OUTCOME, type Host } from '../../../src/host/host.js';
import { loadChecks } from './fixtures.js';
import { openService } from './query-helpers.js';

const SETTINGS = {
  // Stands in for a database client. Its one row is the statement.
  sql: { command: `echo warning >&2; printf '{"ran":"%s"}\\n' "$MEDIC_SQL"` },
  queries: {
    sum: { description: 'Adds one.', command: 'expr {{n}} + 1', parameters: { n: 'integer' } },
    slot: { description: 'One slot.', sql: 'select {{slot}}, {{k}};', parameters: { slot: 'name', k: ['x', 'y'] } },
    broken: { description: 'Fails.', command: 'ls /no/such/file' },
    login: { description: 'Has a secret.', command: 'echo password=hunter2hunter2' },
    lag: { description: 'For replicas.', command: 'echo 1', roles: ['replica'] },
  },
  sources: { s: { query: 'slot', with: { slot: 'a_1', k: 'x' } } },
};

describe('a declared query', () => {
  it('is listed for the model, and runs by name with its parameters', async () => {
    const { ask, prompt } = await openService(SETTINGS);
    expect(prompt).toContain('/slot?slot=NAME&k=x|y: One slot.');
    expect(prompt).not.toContain('/sql');
    expect(await ask('queries a GET /sum?n=41')).toMatchObject({ exit: 200, host: 'a', body: '42\n' });
    expect((await ask('queries GET /slot?slot=b&k=y')).body).toBe(`1 row\n{"ran":"select 'b', 'y'"}`);
    expect(await ask('queries a GET /broken')).toMatchObject({ exit: 500, body: expect.stringContaining('/no/such') });
    expect((await ask('queries a GET /login')).body).not.toContain('hunter2');
  });

  it.each([
    ['alert:DbLoginsRejected', ['queries a GET /login']],
    ['secrets-expire', ['queries a GET /login']],
    ['slot-full', []],
    ['replica-lag', []],
    ['queries-fail', []],
  ])('is among the first queries for %s only if it is related and can run as it is', async (invariant, expected) => {
    const { subject } = (await openService(SETTINGS)).deps.open;
    const calls = subject.initialQueries([{ invariant, target: 'a' } as Violation], { nodes: [] });
    expect(calls.map(describeCall)).toEqual(expected);
  });

  it('gives a source a list of rows', async () => {
    const { set, deps } = await openService(SETTINGS);
    const variant = set.sources.get('s')?.variants[0] as RequestVariant;
    const node = { name: 'a', role: 'primary', parameters: { host: 'here' } };
    const request = { variant, node, needs: EVERYTHING, timeoutMs: 30_000, signal: new AbortController().signal };
    expect(await readSource(request, deps)).toMatchObject({ value: [{ ran: "select 'a_1', 'x'" }] });
  });

  it.each([
    '/sum',
    '/sum?n=1; id',
    '/sum?n=-1',
    '/sum?n=1&host=elsewhere',
    "/slot?k=x&slot=a' or 'b",
    '/slot?k=x&slot=a--',
    '/slot?k=z&slot=a',
    '/lag',
    '/unknown',
    '/sql?statement=select 1',
  ])('does not run for %s', async (path) => {
    const { ask } = await openService(SETTINGS);
    expect(await ask(`queries a GET ${path}`)).toMatchObject({ exit: null, body: '', failure: expect.any(String) });
  });

  it.each([
    { command: 'medic down' },
    { command: 'true; {{p}} status', parameters: { p: 'name' } },
    { http: 'http://{{p}}/health', parameters: { p: 'name' } },
    { command: 'echo {{host}}', parameters: { host: 'name' } },
    { sql: 'select 1' },
  ])('cannot be %j', async (query) => {
    const { queries, mistakes } = await loadChecks(JSON.stringify({ queries: { q: { description: 'd', ...query } } }));
    expect([queries.size, mistakes.length]).toEqual([0, 1]);
  });
});

it('runs the allowed commands of a line whose other commands are refused, and reports no exit code', async () => {
  const { ask } = await openService({});
  const found = await ask("here$ echo 'a;b'; no-such-tool; echo c");
  expect(found).toMatchObject({ exit: null, body: 'a;b\nc\n', failure: expect.stringContaining('no-such-tool') });
});

it('says so if the allowed part of a line did not finish', async () => {
  const { ask, deps } = await openService({});
  deps.open.hosts.get('here')!.run = async () => ({ ...EMPTY_OUTCOME, timedOut: true });
  expect((await ask('here$ uptime; no-such-tool')).failure).toContain('timed out');
});

it.each([
  ['a secret', `password=${'hunter2'.repeat(5)}\n`],
  ["Medic's own lines", 'Dec 31 20:08:20 web sudo[2]: medic : PWD=/ ; USER=root ; COMMAND=/bin/bash -s medic-read\n'],
])('proves no absence with an output that was cut off, and then shrank by %s', async (_, line) => {
  const { ask, deps } = await openService({});
  Object.assign(deps.open.hosts.get('here')!, {
    listOwnLogins: () => [{ user: 'medic', address: '192.0.2.1', port: '1', pids: [], session: '' }],
    async run({ sink }) {
      sink?.(Buffer.from(line.repeat(20).padEnd(MAX_QUERY_OUTPUT_BYTES, 'all is well\n')));
      return { ...EMPTY_OUTCOME, exitCode: 0, bytes: 2 * MAX_QUERY_OUTPUT_BYTES };
    },
  } satisfies Partial<Host>);
  const { body, ...evidence } = await ask('here$ journalctl -n 9000');
  expect(evidence.bytes).toBeLessThan(MAX_QUERY_OUTPUT_BYTES);
  const verdicts = ['well', 'panic'].map((text) => showsFault({ result: 'contains', text }, { evidence, body }));
  expect(verdicts).toEqual(['yes', 'unknown']);
});

it.each(['!includedir DIR/d/', "include_dir = 'd' # more", '  include DIR/d/*.conf;', 'Include "d/a.conf"'])(
  'reads what a configuration file includes with `%s`, without its secrets',
  async (line) => {
    const dir = mkdtempSync(`${tmpdir()}/includes-`);
    try {
      mkdirSync(`${dir}/d`);
      for (const name of ['a.cnf', 'a.conf'])
        writeFileSync(`${dir}/d/${name}`, '# x\nlimit=1\npassword=hunter2hunter2\n');
      writeFileSync(`${dir}/.env`, 'hunter2');
      writeFileSync(`${dir}/main.conf`, `${line.replace('DIR', dir)}\ninclude .env\ninclude gone\ninclude $(id)\n`);
      const { exit, body } = await (await openService({})).ask(`here$ ${CONFIG_READ} ${dir}/main.conf`);
      expect([exit, body.match(/\/d\/a\.co?nf:2:limit=1/g)?.length]).toEqual([0, 1]);
      expect(body).not.toMatch(/hunter2|uid=/);
      expect(body).toContain(`not read: ${dir}/.env]`);
    } finally {
      rmSync(dir, { recursive: true });
    }
  },
);
