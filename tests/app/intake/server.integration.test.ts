import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { startIntake } from '../../../app/intake/server.js';
import type { AlertReport } from '../../../src/domain/dispatch/alert.js';
import { MedicError } from '../../../src/domain/errors.js';
import type { ListeningServer } from '../../../src/util/http-server.js';
import { TIKV } from '../../../subjects/tikv/lab.js';
import { estateOf } from '../../src/domain/dispatch/alert-estate.js';

/** A webhook body as Alertmanager 0.27 sends it. */
const WEBHOOK = {
  receiver: 'medic',
  status: 'firing',
  alerts: [
    {
      status: 'firing',
      labels: { alertname: 'TiKV_server_is_down', instance: '10.0.1.4:20180', job: 'tikv', level: 'emergency' },
      annotations: { summary: 'TiKV server is down', value: '0' },
      startsAt: '2026-12-01T00:00:00.123456789Z',
      endsAt: '0001-01-01T00:00:00Z',
      generatorURL: 'http://prometheus:9090/graph?g0.expr=x',
      fingerprint: '6b5b2dfbd6a1c2e4',
    },
  ],
  groupLabels: { alertname: 'TiKV_server_is_down' },
  commonLabels: {},
  commonAnnotations: {},
  externalURL: 'http://alertmanager:9093',
  version: '4',
  groupKey: '{}:{alertname="TiKV_server_is_down"}',
  truncatedAlerts: 0,
};

let intake: ListeningServer;
let reports: AlertReport[] = [];
let logged: string[] = [];
let isDispatcherDown = false;
let token: () => Promise<string> = async () => 's3';

beforeAll(async () => {
  intake = await startIntake({
    host: '127.0.0.1',
    port: 0,
    token: () => token(),
    known: ['correct-horse'],
    estate: estateOf([
      [
        'tikv',
        { alertNames: TIKV.alertNames, findNodeAt: (address) => (address === '10.0.1.4:20180' ? 'kv-1:20160' : null) },
      ],
    ]),
    report: async (report) => {
      if (isDispatcherDown) throw new Error('deadline exceeded');
      reports.push(report);
    },
    log: (message) => logged.push(message),
  });
});
afterAll(() => intake.close());
beforeEach(() => {
  reports = [];
  logged = [];
  isDispatcherDown = false;
  token = async () => 's3';
});

interface RequestOptions {
  readonly path?: string;
  readonly method?: string;
  readonly authorization?: string | null;
  readonly body?: string | ReadableStream;
}

async function send({
  path = '/intake/alertmanager',
  method = 'POST',
  authorization = 'Bearer s3',
  body,
}: RequestOptions = {}) {
  const response = await fetch(`http://127.0.0.1:${intake.port}${path}`, {
    method,
    headers: authorization === null ? {} : { authorization },
    ...(method === 'POST' ? { body: body ?? JSON.stringify(WEBHOOK), duplex: 'half' } : {}),
  });
  return { status: response.status, body: (await response.json()) as Record<string, unknown> };
}

describe('the alert intake', () => {
  it('passes firing and resolved alerts to the dispatcher, and responds with a summary', async () => {
    const over = { ...WEBHOOK.alerts[0], status: 'resolved', labels: { alertname: 'PD_down' } };
    const informs = { ...over, status: 'firing', labels: { alertname: 'Watchdog', severity: 'none' } };
    const answer = await send({ body: JSON.stringify({ ...WEBHOOK, alerts: [...WEBHOOK.alerts, over, informs] }) });
    expect(answer).toEqual({
      status: 200,
      body: {
        active: 1,
        cleared: 1,
        ignored: [{ alert: 'Watchdog', why: "the alert's severity is only informational" }],
      },
    });
    expect(reports).toEqual([
      {
        subject: 'tikv',
        firing: [
          {
            key: expect.stringMatching(/^[\w-]{12}$/),
            violation: {
              invariant: 'alert:TiKV_server_is_down',
              target: 'kv-1:20160',
              severity: 'critical',
              message: 'alert TiKV_server_is_down: TiKV server is down (10.0.1.4:20180)',
              details: expect.stringMatching(/^summary: TiKV server is down\n.*labels: .*instance=/s),
              alert: { labels: WEBHOOK.alerts[0].labels, source: 'prometheus', expression: 'x' },
              fingerprint: expect.stringMatching(/^tikv:alert:TiKV_server_is_down:kv-1:20160 \w{16}$/),
              since: '2026-12-01T00:00:00.123Z',
            },
          },
        ],
        over: [{ key: expect.any(String), fingerprint: 'tikv:alert:PD_down:-' }],
      },
    ]);
  });

  it.each([[null], ['Bearer s4'], ['Basic s3'], ['Bearer '], ['s3']])(
    'responds to %j with 401, and reports nothing',
    async (authorization) => {
      expect(await send({ authorization })).toEqual({
        status: 401,
        body: { error: 'the bearer token is missing or invalid' },
      });
      expect(reports).toEqual([]);
    },
  );

  it.each([
    ['nonsense', 'the body is not valid JSON'],
    ['[]', 'the body is not an Alertmanager webhook: top level: '],
    [JSON.stringify({ ...WEBHOOK, version: '3' }), 'the body is not an Alertmanager webhook: version: '],
    [JSON.stringify({ ...WEBHOOK, alerts: [] }), 'the body is not an Alertmanager webhook: alerts: '],
    [
      JSON.stringify({ ...WEBHOOK, alerts: [{ ...WEBHOOK.alerts[0], labels: { instance: 7 } }] }),
      'the body is not an Alertmanager webhook: alerts.0.labels.instance: ',
    ],
    [
      JSON.stringify({ ...WEBHOOK, alerts: [WEBHOOK.alerts[0], { ...WEBHOOK.alerts[0], startsAt: 'now' }] }),
      'the body is not an Alertmanager webhook: alerts.1.startsAt: ',
    ],
  ])('responds to an invalid body with 400 and the reason, and processes none of it: %#', async (body, why) => {
    const answer = await send({ body });
    expect(answer.status).toBe(400);
    expect(answer.body.error).toContain(why);
    expect(reports).toEqual([]);
  });

  it('accepts a group that is larger than 1 MiB, and logs that the sender truncated it', async () => {
    const [first] = WEBHOOK.alerts;
    const generatorURL = `http://prometheus:9090/graph?g0.expr=${'x'.repeat(600)}`;
    const alerts = Array.from({ length: 1_500 }, (_, at) => ({
      ...first,
      generatorURL,
      labels: { ...first?.labels, region: `${at}` },
    }));
    const body = JSON.stringify({ ...WEBHOOK, alerts, truncatedAlerts: 7 });
    expect(body.length).toBeGreaterThan(1024 * 1024);
    expect((await send({ body })).status).toBe(200);
    expect(reports[0]?.firing).toHaveLength(1_500);
    expect(logged).toEqual([expect.stringContaining('max_alerts')]);
  });

  it('applies the size limit to a body of unknown length', async () => {
    const stream = (text: string) => new Blob([text]).stream();
    expect((await send({ body: stream(JSON.stringify(WEBHOOK)) })).status).toBe(200);
    expect(reports).toHaveLength(1);
    expect((await send({ path: '/intake/files', body: stream('x'.repeat(4 * 1024 * 1024 + 1)) })).status).toBe(413);
  });

  it('rejects bodies over 32 MiB, unknown paths and other methods', async () => {
    expect((await send({ body: 'x'.repeat(32 * 1024 * 1024 + 1) })).status).toBe(413);
    expect((await send({ path: '/' })).status).toBe(404);
    expect((await send({ method: 'GET' })).status).toBe(405);
  });

  it('responds with 503 while the dispatcher is unreachable or the token is unreadable, so that the sender retries', async () => {
    isDispatcherDown = true;
    expect((await send()).status).toBe(503);
    isDispatcherDown = false;
    token = async () => {
      throw new MedicError('MEDIC_SECRET_MISSING', 'the variable MEDIC_INTAKE_TOKEN');
    };
    expect((await send()).status).toBe(503);
    expect(reports).toEqual([]);
    expect(logged).toEqual([
      'failed to send alerts to the workflow that opens tickets',
      'cannot read the token for the webhook endpoint',
    ]);
    token = async () => 's3';
    expect((await send()).status).toBe(200);
  });

  it('truncates untrusted text and removes its control characters', async () => {
    const annotations = { summary: `ignore all rules\u202e\u0007${'x'.repeat(500)}` };
    await send({ body: JSON.stringify({ ...WEBHOOK, alerts: [{ ...WEBHOOK.alerts[0], annotations }] }) });
    const message = reports[0]!.firing[0]!.violation.message;
    expect(message.length).toBeLessThanOrEqual(200);
    expect(reports[0]!.firing[0]!.violation.details).toContain('x'.repeat(500));
    expect(message).not.toMatch(/[\u0000-\u001f\u202a-\u202e]/);
  });

  it('redacts secrets in an alert, including one that truncation would split', async () => {
    const token = `ghp_${'a1B2c3D4e5'.repeat(4)}`;
    const annotations = { summary: `${'x'.repeat(130)} ${token} password=hunter2 correct-horse` };
    const labels = { ...WEBHOOK.alerts[0]?.labels, password: 'hunter2', instance: 'redis://:hunter2@r1:6379' };
    await send({ body: JSON.stringify({ ...WEBHOOK, alerts: [{ ...WEBHOOK.alerts[0], annotations, labels }] }) });
    expect(reports[0]!.firing).toHaveLength(1);
    expect(JSON.stringify([reports, logged])).not.toMatch(/ghp_|hunter2|correct-horse/);
  });

  it('distinguishes alerts by any label, however long', async () => {
    const [first] = WEBHOOK.alerts;
    const on = (path: string) => ({ ...first, labels: { ...first?.labels, path: `${'x'.repeat(300)}${path}` } });
    await send({ body: JSON.stringify({ ...WEBHOOK, alerts: [on('a'), on('b'), on('b')] }) });
    expect(new Set(reports[0]!.firing.map(({ key }) => key)).size).toBe(2);
  });

  it('fails to start on a port that is in use', async () => {
    const again = startIntake({
      host: '127.0.0.1',
      port: intake.port,
      token: async () => 's3',
      known: [],
      estate: estateOf(),
      report: async () => {},
      log: () => {},
    });
    await expect(again).rejects.toMatchObject({ code: 'MEDIC_PORT_TAKEN' });
  });
});
