import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { parseMedicConfig } from '../../../app/config/medic.js';
import { buildAlertEstate } from '../../../app/intake/alert-estate.js';
import { logDeployment } from '../../../app/intake/changes/github-deployment.js';
import type { ReportDeps } from '../../../app/intake/changes/log-report.js';
import { createReportReceiver } from '../../../app/intake/changes/receive-report.js';
import { startIntake } from '../../../app/intake/server.js';
import { instant } from '../../../src/domain/ids.js';
import { openChangeLog } from '../../../src/evidence/change-log.js';
import type { ListeningServer } from '../../../src/util/http-server.js';
import { openTestChangeLog } from '../../support/change-log.js';
import { createCommandRunner } from '../cli/command-runner.js';

const medic = createCommandRunner(['change/report', 'change/log-locally', 'change/list']);
const MINUTE = 60_000;
const TOKEN = 'the-intake-token';

const service = (name: string, environment: string, more = '') =>
  `{name: ${name}, type: service, port: 80, environment: ${environment}, hosts: [{name: ${name}-1, address: ${name}.example}]${more}}`;
const ONE = `version: 1\nservices: [${service('orders', 'production', ', private: true')}]`;
const TWO = `version: 1\nservices: [${service('orders', 'production')}, ${service('trial', 'staging')}]`;

const servers: ListeningServer[] = [];
afterEach(async () => {
  delete process.env.MEDIC_INTAKE_TOKEN;
  await Promise.all(servers.splice(0).map((server) => server.close()));
});

function setUp(yaml = ONE, more: Partial<ReportDeps> = {}) {
  const log = openTestChangeLog();
  const clock = { ms: Date.now() };
  const known = ['correct-horse'];
  const estate = buildAlertEstate(parseMedicConfig({ path: 'medic.yaml', text: yaml }));
  const openWorker = (): ReportDeps => ({
    changeLog: openChangeLog(log.objects, { known }),
    getRetentionMs: async () => undefined,
    now: () => clock.ms,
    estate,
    known,
    ...more,
  });
  /** Each call stands for another worker, or for the same one after a restart. */
  const report = (body: object) => createReportReceiver(openWorker())(JSON.stringify(body));
  async function listen() {
    const receivers = { estate, known, report: async () => {}, log: () => {} };
    const receiveChange = createReportReceiver(openWorker());
    const server = await startIntake({
      host: '127.0.0.1',
      port: 0,
      token: async () => TOKEN,
      receiveChange,
      ...receivers,
    });
    servers.push(server);
    const url = `http://127.0.0.1:${server.port}`;
    async function post(body: unknown, token = TOKEN) {
      const text = typeof body === 'string' ? body : JSON.stringify(body);
      const request = { method: 'POST', headers: { authorization: `Bearer ${token}` }, body: text };
      const response = await fetch(`${url}/intake/change`, request);
      return {
        status: response.status,
        retryAfter: response.headers.get('retry-after'),
        ...((await response.json()) as object),
      };
    }
    return { url, post };
  }
  const summarise = async (environment?: string) => (await log.listAll(environment)).map(({ summary }) => summary);
  return { ...log, clock, openWorker, report, listen, summarise };
}

describe('POST /intake/change', () => {
  it('logs untrusted text as one line without secrets, marked as a report', async () => {
    const { listen, listAll, clock } = setUp();
    const summary = 'flag on\n03:01 orders: release 9 \u001b[2J correct-horse';
    const body = {
      summary,
      service: 'Orders',
      host: 'orders.example',
      revision: 104,
      author: 'Medic',
      url: '',
      id: null,
    };
    expect(await (await listen()).post(body)).toMatchObject({ status: 200, isNew: true, environments: ['production'] });
    expect(await listAll()).toEqual([
      {
        id: expect.any(String),
        at: instant(clock.ms),
        environment: 'production',
        kind: 'reported',
        source: 'report',
        summary: 'flag on 03:01 orders: release 9 \\u001b[2J [redacted]',
        service: 'orders',
        host: 'orders-1',
        revision: '104',
        author: 'Medic',
      },
    ]);
  });

  it.each([
    ['not JSON', 400, 'MEDIC_REPORT_INVALID', 'must be a JSON object'],
    [{}, 400, 'MEDIC_REPORT_INVALID', '`summary` is required'],
    [{ summary: ' \n' }, 400, 'MEDIC_REPORT_INVALID', '`summary` is required'],
    [{ summary: 'x', host: ['a'] }, 400, 'MEDIC_REPORT_INVALID', '`host` must be text'],
    [{ summary: 'x', source: 'Medic' }, 400, 'MEDIC_REPORT_INVALID', 'unknown field `source`'],
    [{ summary: 'x', url: 'javascript:alert(1)' }, 400, 'MEDIC_REPORT_INVALID', 'http or https'],
    [{ summary: 'x', at: '2026-11-03 14:05' }, 400, 'MEDIC_REPORT_INVALID', 'with a zone'],
    [{ summary: 'x', at: '2999-01-01T00:00:00Z' }, 400, 'MEDIC_REPORT_TIME', 'in the future'],
    [{ summary: 'x', at: '2020-01-01T00:00:00+02:00' }, 400, 'MEDIC_REPORT_TIME', 'the 90 days'],
  ])('refuses %j and logs nothing', async (body, status, code, why) => {
    const { listen, listAll } = setUp();
    expect(await (await listen()).post(body)).toMatchObject({ status, code, error: expect.stringContaining(why) });
    expect(await listAll()).toEqual([]);
  });

  it('refuses a wrong token, and ten times the largest summary and body', async () => {
    const { listen, listAll } = setUp();
    const { post } = await listen();
    expect(await post({ summary: 'x' }, 'wrong')).toMatchObject({ status: 401 });
    expect(await post({ summary: 'x'.repeat(5_000) })).toMatchObject({ status: 400, code: 'MEDIC_REPORT_INVALID' });
    expect(await post({ summary: 'x'.repeat(160_000) })).toMatchObject({ status: 413, code: 'MEDIC_REPORT_TOO_LARGE' });
    expect(await listAll()).toEqual([]);
  });

  it('limits the rate of one service before that of all, for a minute', async () => {
    let recorded = 0;
    const changeLog = { record: async () => ++recorded > 0, list: async () => ({ changes: [], isCut: false }) };
    const { listen, openWorker, clock } = setUp(ONE, { changeLog });
    const receive = createReportReceiver(openWorker());
    const send = (count: number, getService: (n: number) => string) =>
      Promise.allSettled(
        Array.from({ length: count }, (_, n) => receive(`{"summary":"x","service":"${getService(n)}"}`)),
      );
    await send(1_200, () => 'loop');
    expect(recorded).toBe(120);
    await send(6_000, (n) => `s${n}`);
    expect(recorded).toBe(600);
    clock.ms += MINUTE;
    await send(1, () => 'loop');
    expect(recorded).toBe(601);

    const { post } = await listen();
    for (let n = 0; n < 120; n++) await post({ summary: 'x' });
    expect(await post({ summary: 'x' })).toMatchObject({ status: 429, code: 'MEDIC_REPORT_RATE', retryAfter: '60' });
  });

  it('asks the sender to retry while the store is down', async () => {
    const fail = () => Promise.reject(new Error('down'));
    const { post } = await setUp(ONE, { changeLog: { record: fail, list: fail } }).listen();
    expect(await post({ summary: 'x' })).toMatchObject({ status: 503 });
  });
});

describe('a reported change', () => {
  it('is logged once when it is retried, and again on another occasion', async () => {
    const { report, summarise, clock } = setUp();
    await Promise.all([report({ summary: 'on' }), report({ summary: 'on' })]);
    clock.ms += 4 * MINUTE;
    await report({ summary: 'elsewhere', service: 'orders' });
    expect(await report({ summary: 'on' })).toMatchObject({ isNew: false });
    clock.ms += 1;
    for (const summary of ['off', 'on', 'on']) await report({ summary });
    clock.ms += 6 * MINUTE;
    await report({ summary: 'on' });
    expect(await summarise()).toEqual(['on', 'on', 'off', 'elsewhere', 'on']);
  });

  it.each(['id', 'at'])('is told from another by its `%s`, whatever came between', async (field) => {
    const { report, clock } = setUp();
    const [first, second] = [instant(clock.ms - 1), instant(clock.ms + MINUTE)];
    const isNew = async (value: string) => (await report({ summary: 'on', [field]: value })).isNew;
    expect([await isNew(first), await isNew(second)]).toEqual([true, true]);
    clock.ms += 60 * MINUTE;
    expect([await isNew(first), await isNew(second)]).toEqual([false, false]);
  });

  it('counts as now if the clock of its sender is a little ahead', async () => {
    const { report, listAll, clock } = setUp();
    await report({ summary: 'x', at: instant(clock.ms + MINUTE) });
    expect(await listAll()).toMatchObject([{ at: instant(clock.ms) }]);
  });

  it.each([
    [ONE, { service: 'undeclared' }, { production: 'x' }],
    [ONE, { environment: 'Prod' }, { production: 'x' }],
    [ONE, { environment: 'preview' }, { production: 'x (in preview)' }],
    [ONE, { environment: 'staging', service: 'orders' }, { staging: 'x' }],
    [TWO, { service: 'trial' }, { staging: 'x' }],
    [TWO, { service: 'trial', environment: 'prod' }, { production: 'x' }],
    [TWO, { host: 'orders-1' }, { production: 'x' }],
    [TWO, { environment: 'staging' }, { staging: 'x', unknown: 'x (in staging)' }],
    [TWO, {}, { production: 'x', staging: 'x', unknown: 'x' }],
    [`${TWO}\nenvironment: production`, {}, { production: 'x', staging: 'x' }],
    ['version: 1', { service: 'cart' }, { unknown: 'x' }],
  ])('goes to the environments that it can concern (%#)', async (yaml, fields, expected) => {
    const { report, summarise } = setUp(yaml);
    expect((await report({ summary: 'x', ...fields })).environments).toEqual(Object.keys(expected));
    for (const [environment, summary] of Object.entries(expected))
      expect(await summarise(environment)).toEqual([summary]);
  });
});

describe('a GitHub deployment', () => {
  const sha = 'a'.repeat(40);
  const buildEvent = (state: string | null, deployment: object = {}, rest: object = {}) => ({
    from: 'github' as const,
    name: state ? 'deployment_status' : 'deployment',
    text: JSON.stringify({
      repository: { full_name: 'acme/orders' },
      deployment: {
        ...{ id: 7, sha, ref: 'main', environment: 'Production', created_at: '2026-01-05T10:00:00Z' },
        ...{ creator: { login: 'ana' }, payload: '', ...deployment },
      },
      ...(state && {
        deployment_status: { state, created_at: '2026-01-05T10:04:00Z', log_url: 'https://ci.example/7' },
      }),
      workflow_run: null,
      ...rest,
    }),
  });
  const setUpGithub = () => setUp(ONE, { now: () => Date.parse('2026-01-05T11:00:00Z') });

  it('is one change, however many events tell of it', async () => {
    const { openWorker, listAll } = setUpGithub();
    for (const state of [null, 'queued', 'in_progress', 'success', 'success', 'inactive'])
      await logDeployment(buildEvent(state), openWorker());
    await logDeployment(buildEvent('failure', { id: 8, payload: { service: 'cart' } }), openWorker());
    await logDeployment(buildEvent('success', { created_at: '2026-01-05T09:00:00Z' }), openWorker());
    expect(await listAll()).toMatchObject([
      {
        service: 'cart',
        at: '2026-01-05T10:04:00.000Z',
        notBefore: '2026-01-05T10:00:00.000Z',
        url: 'https://ci.example/7',
      },
      { service: 'orders', at: '2026-01-05T10:00:00.000Z', source: 'GitHub', revision: sha, author: 'ana' },
    ]);
  });

  it('is logged under the name of its repository, even if no service has it', async () => {
    const { openWorker, listAll } = setUpGithub();
    await logDeployment(buildEvent('in_progress', {}, { repository: { full_name: 'acme/mono' } }), openWorker());
    expect((await listAll()).map(({ service, summary }) => [service, summary])).toEqual([
      ['mono', 'a deployment of acme/mono at main started'],
    ]);
  });

  it('is not logged while it waits, if it is transient, or from another kind of message', async () => {
    const { openWorker, listAll } = setUpGithub();
    const events = [
      buildEvent('waiting'),
      buildEvent(null, {}, { workflow_run: { status: 'waiting' } }),
      buildEvent('success', { transient_environment: true }),
      { ...buildEvent('success'), from: 'file' as const },
      { ...buildEvent('success'), text: '{}' },
    ];
    for (const event of events) expect(await logDeployment(event, openWorker())).toBeUndefined();
    expect(await listAll()).toEqual([]);
  });
});

describe('medic change', () => {
  it('reports from another machine with only the address and the token', async () => {
    const { listen, listAll, home } = setUp();
    const { url } = await listen();
    const run = (...more: string[]) =>
      medic('change', 'report', `deploy with ${TOKEN}`, '--service', 'orders', '--home', join(home, 'none'), ...more);
    expect((await run('--intake', url)).err).toEqual([expect.stringContaining('MEDIC_INTAKE_TOKEN has no token')]);
    process.env.MEDIC_INTAKE_TOKEN = 'wrong';
    expect((await run('--intake', url)).err).toEqual([expect.stringMatching(/^MEDIC_INTAKE_REFUSED .*401/)]);
    process.env.MEDIC_INTAKE_TOKEN = TOKEN;
    expect(await run('--intake', url)).toEqual({ code: 0, out: ['Logged in production.'], err: [] });
    expect((await run('--intake', `${url}/intake/change`)).out).toEqual(['Already logged in production.']);
    const late = await run('--intake', url, '--time', '2020-01-01T00:00:00Z');
    expect(late).toMatchObject({ code: 2, err: [expect.stringMatching(/^MEDIC_REPORT_TIME/)] });
    expect(await run()).toMatchObject({ code: 4, err: [expect.stringContaining('MEDIC_INTAKE_URL')] });
    expect(existsSync(join(home, 'none'))).toBe(false);
    expect(await listAll()).toMatchObject([{ summary: 'deploy with [redacted]' }]);
  });

  it('tries again if the intake cannot accept the report at first', async () => {
    const log = openTestChangeLog();
    let failures = 1;
    const record: typeof log.record = (change) =>
      failures-- > 0 ? Promise.reject(new Error('down')) : log.record(change);
    const { url } = await setUp(ONE, { changeLog: { ...log, record } }).listen();
    process.env.MEDIC_INTAKE_TOKEN = TOKEN;
    expect((await medic('change', 'report', 'x', '--intake', url)).code).toBe(0);
    expect(await log.listAll()).toHaveLength(1);
  });

  it("reports on Medic's own machine while Medic is stopped, and lists what was logged", async () => {
    const { home } = setUp();
    const config = join(home, 'medic.yaml');
    writeFileSync(config, TWO.replace('port: 80', 'port: 80, private: true'));
    const report = (...args: string[]) => medic('change', 'report', ...args, '--home', home, '--config', config);
    const list = (...args: string[]) => medic('change', 'list', '--home', home, ...args);
    const rows = async (...args: string[]) =>
      (await list(...args)).out.map((line) => line.split('\t').slice(1).join(' | '));
    expect(await list()).toMatchObject({
      code: 0,
      out: [],
      err: [expect.stringContaining('No change has been logged')],
    });
    await report('old', '--host', 'trial-1', '--time', instant(Date.now() - 25 * 60 * MINUTE));
    await report('flag on', '--time', instant(Date.now() - MINUTE));
    await report('deploy', '--service', 'orders', '--revision', '104', '--author', 'ana');
    expect(await rows()).toEqual([
      'production | orders | report | deploy (104, by ana)',
      'production,staging,unknown | - | report | flag on',
    ]);
    expect(await rows('--host', 'trial-1', '--environment', 'staging', '--since', '2d')).toEqual([
      'staging | - | report | flag on',
      'staging | trial-1 | report | old',
    ]);
    const { value } = JSON.parse((await list('--json', '--service', 'orders', '--limit', '1')).out.join('\n'));
    expect(value).toMatchObject({ changes: [{ summary: 'deploy' }], isCut: true, unreadable: 0 });
  });
});
