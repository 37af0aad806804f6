import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { EXIT } from '../../../app/cli/exit-codes.js';
import type { InvestigationReport } from '../../../app/cli/investigate-report.js';
import { refusingServer, serveHttp, type TestServer } from '../../support/http-server.js';
import { runCli } from '../cli/command-runner.js';

const folder = mkdtempSync(join(tmpdir(), 'medic-survey-'));
const config = join(folder, 'medic.yaml');

const alert = (alertname: string, labels: object, { minutes = 5, status = {} } = {}) => ({
  labels: { alertname, ...labels },
  startsAt: new Date(Date.now() - minutes * 60_000).toISOString(),
  status,
});

const USUAL = [
  alert('ClockSkew', { instance: 'db-1:9100' }, { minutes: 9_000 }),
  alert('Consumer lag', { instance: 'kafka-2.example.com:9308', team: 'data' }, { minutes: 1 }),
  alert('WritesWaiting', { instance: 'db-1:9104', team: 'db' }),
  alert('DiskFull', { instance: '127.0.0.2:9100', severity: 'critical', team: 'db' }),
  alert('Rebooting', { instance: 'web-7:9100' }, { status: { silencedBy: ['a'] } }),
  alert('Watchdog', { severity: 'none' }),
];

let firing: readonly object[] = USUAL;
let server: TestServer;
let authorization: string | undefined;

beforeAll(async () => {
  server = await serveHttp((request, response) => {
    ({ authorization } = request.headers);
    response.end(JSON.stringify(firing));
  });
  const hosts = ['db-1', 'web-1'].map((name, at) => ({ name, address: `127.0.0.${at + 2}`, transport: 'none' }));
  const alertmanager = { url: server.origin, token: { file: 'token' } };
  writeFileSync(join(folder, 'token'), 'a-secret-token', { mode: 0o600 });
  writeFileSync(
    config,
    JSON.stringify({
      version: 1,
      hosts,
      alerts: { severities: { red: 'critical', debug: 'high', p5: 'info' } },
      tools: { alertmanager },
    }),
  );
});

afterAll(() => server.close().then(() => rmSync(folder, { recursive: true })));

async function list(args: readonly string[], alerts: readonly object[] = USUAL) {
  firing = alerts;
  const flags = ['--home', folder, '--config', config, '--reasoner', 'rules', '--limit', '0', '--json'];
  const { code, out } = await runCli('investigate', ...flags, ...args);
  const report: Partial<InvestigationReport> = JSON.parse(out.join('') || '{}').value ?? {};
  return { ...report, code, names: report.incidents?.map((one) => one.alerts.map(({ name }) => name).sort()) };
}

describe('what `medic investigate` selects', () => {
  it('groups alerts by place and start, the most severe first, and counts those that it leaves out', async () => {
    expect(await list([])).toMatchObject({
      code: EXIT.findings,
      names: [['DiskFull', 'WritesWaiting'], ['Consumer lag'], ['ClockSkew']],
      skipped: { silenced: 1, informational: 1 },
      investigations: 0,
    });
  });

  it.each([
    [['team=db', 'severity!=critical'], [['WritesWaiting']]],
    [['{team=~"da.*|web", instance!~"db.*"}'], [['Consumer lag']]],
    [['DiskFull{team="db"}'], [['DiskFull']]],
    [['diskfull'], [['DiskFull']]],
    [['Consumer lag'], [['Consumer lag']]],
    [['kafka-2'], [['Consumer lag']]],
    [['db-1'], [['DiskFull', 'WritesWaiting'], ['ClockSkew']]],
    [['ClockSkew', 'db-1'], [['ClockSkew']]],
    [['why is kafka-2 behind?'], [['Consumer lag']]],
    [['team=~d'], []],
    [['NoSuchAlert'], []],
    [['web-7'], []],
  ])('narrows them to %j', async (args, names) => {
    expect(await list(args)).toMatchObject({ names, code: names.length > 0 ? EXIT.findings : EXIT.ok });
  });

  it.each([
    ['web-1', 'host.web-1'],
    ['uploads to web-1 time out', 'host.web-1'],
    ['checkout is slow', 'alerts.other'],
  ])('investigates `%s` although no alert fires for it', async (text, subject) => {
    expect((await list([text])).incidents).toMatchObject([{ subject, alerts: [] }]);
  });

  it('starts from the dependency of two failing services, or from the service that a complaint names', async () => {
    const subjects = [{ name: 'orders' }, { name: 'shop', dependsOn: ['orders'] }].map((service) => ({
      ...service,
      type: 'service',
      port: Number(new URL(server.origin).port),
      hosts: [{ name: `${service.name}-1`, address: '127.0.0.1', transport: 'none' }],
    }));
    const flags = ['--config', join(folder, 'services.yaml'), '--alertmanager', server.origin];
    writeFileSync(join(folder, 'services.yaml'), JSON.stringify({ version: 1, subjects }));
    const alerts = [alert('Errors', { service: 'shop', severity: 'critical' }), alert('Locks', { service: 'orders' })];
    expect((await list(flags, alerts)).incidents).toMatchObject([{ subject: 'orders', severity: 'critical' }]);
    expect((await list([...flags, 'why is shop slow?'], [])).incidents).toMatchObject([{ subject: 'shop' }]);
  });

  it("ranks by the team's own severities", async () => {
    const alerts = ['P5', 's4', 'debug', 'RED'].map((severity) => alert(severity, { severity }));
    expect((await list([], alerts)).names).toEqual([['RED'], ['debug'], ['s4']]);
  });

  it.each(['cluster', 'env'])('keeps a widespread alert apart by %s, and names each', async (label) => {
    const alerts = ['east', 'west'].flatMap((scope) =>
      [...'abcde'].map((deployment) => alert('Stuck', { namespace: 'shop', deployment, [label]: scope })),
    );
    expect((await list([], alerts)).incidents?.map(({ headline }) => /\w+=\w+/.exec(headline)?.[0]).sort()).toEqual([
      `${label}=east`,
      `${label}=west`,
    ]);
  });

  it('makes one incident of 2,000 alerts from one host', async () => {
    const storm = Array.from({ length: 2_000 }, (_, at) => alert(`Rule${at}`, { instance: 'db-1:9100' }));
    expect((await list([], storm)).names?.map(({ length }) => length)).toEqual([2_000]);
  });

  it('tells a quiet Alertmanager from one that cannot be read', async () => {
    expect(await list([], [])).toMatchObject({ code: EXIT.ok, incidents: [] });
    expect((await list(['--alertmanager', (await refusingServer()).origin])).code).toBe(EXIT.connection);
    expect((await list(['--prometheus', server.origin])).code).toBe(EXIT.connection);
  });

  it("sends the file's token only to the file's address", async () => {
    await list(['--alertmanager', server.origin]);
    expect(authorization).toBe('Bearer a-secret-token');
    await list(['--alertmanager', `${server.origin}/other`]);
    expect(authorization).toBeUndefined();
  });

  it.each([['team=~('], ['{team="db'], ['--prometheus=ftp://127.0.0.1'], ['--inventory=missing.ini']])(
    'rejects %s',
    async (arg) => {
      expect((await list([arg])).code).toBe(EXIT.usage);
    },
  );
});
