import { describe, expect, it } from '@jest/globals';
import { toolFindings } from '../../../app/cli/doctor/subjects.js';
import type { FleetSubject } from '../../../app/config/subject.js';
import { createAlertExpiry } from '../../../app/intake/alert-expiry.js';
import { listAlerts } from '../../../app/intake/alert-poller.js';
import { deliverAlerts } from '../../../app/intake/deliver-alerts.js';
import { startIntake } from '../../../app/intake/server.js';
import { parseQuery } from '../../../src/domain/diagnosis/query.js';
import type { AlertReport } from '../../../src/domain/dispatch/alert.js';
import { applyAlertReport, NO_ALERTS } from '../../../src/domain/dispatch/alert-tracker.js';
import { parsePromValues } from '../../../src/tools/prometheus-response.js';
import { assessCandidates, type Reply } from '../../subjects/tikv/rule-hypotheses.js';
import { healthy, pdStore, withStore } from '../../subjects/tikv/states.js';
import { listHypotheses } from '../../support/diagnosis.js';
import { serveHttp } from '../../support/http-server.js';
import { until } from '../../support/until.js';
import { estateOf } from '../domain/dispatch/alert-estate.js';
import { type Monitoring, withMonitoring } from './monitoring.js';
import { createQueryHelpers } from './query-helpers.js';

/** Metrics for ten writes per second, each taking 40 ms. */
const buildSlowDiskMetrics = (seconds: number) => `
node_disk_writes_completed_total{device="sda"} ${10 * seconds}
node_disk_write_time_seconds_total{device="sda"} ${0.4 * seconds}
node_cpu_seconds_total{cpu="0",mode="idle"} ${0.8 * seconds}
`;

const RULES = `
groups:
  - name: hosts
    rules:
      - alert: NODE_disk_write_latency_more_than_16ms
        expr: node_disk_writes_completed_total >= 0
        annotations: { summary: writes are slow }
`;

const buildToolSettings = ({ prometheus, alertmanager }: Monitoring) => ({
  prometheus: { url: prometheus },
  alertmanager: { url: alertmanager, see: 'https://alerts.example.com' },
});

describe("a team's Prometheus and Alertmanager", () => {
  it(
    'answer ticket queries, and resolve hypotheses that the service alone leaves open',
    () =>
      withMonitoring({ instance: '10.0.1.4:9100', metrics: buildSlowDiskMetrics, rules: RULES }, async (at) => {
        const { subjectContext, ask, tell, reply } = createQueryHelpers(buildToolSettings(at));
        const state = withStore(healthy(), 'tikv-2', { pd: pdStore('3', { address: '10.0.1.4:20160' }) });
        const service = subjectContext.subject;
        const candidateQueries = listHypotheses(service, 'store-trouble', 'tikv-2', state).flatMap(
          (one) => one.queries,
        );
        const monitoringQueries = candidateQueries.filter(
          (call) => call.kind === 'http' && ['prometheus', 'alertmanager'].includes(call.api),
        );
        const diskIn = (replies: readonly Reply[]) =>
          assessCandidates(state, replies, ['store-trouble', 'tikv-2'], service)['disk-slow/tikv-2'];
        expect(diskIn([])).toMatchObject({ status: 'open' });

        let replies: readonly Reply[] = [];
        const areThere = async () => {
          replies = await Promise.all(monitoringQueries.map(reply));
          return replies.every(({ body = '' }) => /"value":|"alertname"/.test(body)) || undefined;
        };
        const pollOptions = { deadlineMs: 30_000, everyMs: 500, seen: () => replies };
        await until('the slow disk and its alert', areThere, pollOptions);
        expect(diskIn(replies)).toMatchObject({
          status: 'supported',
          because: expect.stringMatching(/^disk write latency on the store's host, in ms: 40; /),
        });
        const alone = replies.filter(({ call }) => call.kind === 'http' && call.api === 'alertmanager');
        expect(diskIn(alone)).toMatchObject({
          status: 'supported',
          because: expect.stringMatching(/^the alert NODE_disk_write_latency_more_than_16ms has been firing since 20/),
        });

        expect(await tell('prometheus GET /api/v1/query?query=count(up == 1) + 0')).toBe(
          `e1 prometheus GET /api/v1/query?query=count(up == 1) + 0 -> {} 1 (see ${at.prometheus}/graph?g0.expr=count(up%20%3D%3D%201)%20%2B%200&g0.tab=0&g0.range_input=1h)`,
        );
        expect(await tell('prometheus GET /api/v1/query?query=nothing_of_this_name')).toContain(' -> no data (see ');
        expect(await tell('prometheus GET /api/v1/query?query=rate(')).toMatch(/ -> HTTP 400: .*parse error/);
        expect(await tell('alertmanager GET /api/v2/alerts')).toBe(
          'e1 alertmanager GET /api/v2/alerts -> 1 alert firing: NODE_disk_write_latency_more_than_16ms 10.0.1.4:9100 (see https://alerts.example.com/#/alerts)',
        );
        const infinite = await reply(parseQuery('prometheus GET /api/v1/query?query=vector(1)/0')!);
        expect(parsePromValues(infinite.body ?? '')).toEqual([Number.POSITIVE_INFINITY]);
        const course = await ask(parseQuery('prometheus GET /api/v1/query?query=up[1m:1s]')!);
        expect(course.head).toMatch(/^up\{instance="10\.0\.1\.4:9100",job="nodes"\} 1@\d\d:\d\d:\d\d 1@/);

        expect(await toolFindings({ name: 'east', tools: buildToolSettings(at) } as unknown as FleetSubject)).toEqual([
          { check: 'east prometheus', state: 'ok', seen: `${at.prometheus}, 1 target` },
          { check: 'east alertmanager', state: 'ok', seen: `${at.alertmanager}, 1 alert` },
        ]);
        const crossed = { prometheus: { url: at.alertmanager } };
        expect(await toolFindings({ name: 'east', tools: crossed } as unknown as FleetSubject)).toEqual([
          {
            check: 'east prometheus',
            state: 'fix',
            seen: 'the response (HTTP 404) does not look like one from a Prometheus; check the URL and credentials. Received: 404 page not found',
          },
        ]);
      }),
    120_000,
  );

  it('deliver a group above 1 MiB, and an alert that resolves while it is silenced ends in Medic', async () => {
    let [tracker, stored, now, alertmanager] = [NO_ALERTS, null as unknown, 0, ''];
    const receivers = {
      estate: estateOf([['east', {}]]),
      report: async (report: AlertReport) => {
        tracker = applyAlertReport(tracker, report);
      },
      log: () => {},
    };
    const write = async (value: unknown) => {
      stored = value;
    };
    const list = () => listAlerts([{ kind: 'alertmanager', tool: { url: alertmanager } }], {});
    const store = { read: async () => stored, write };
    const expiry = createAlertExpiry({
      store,
      expireAfterMs: 86_400_000,
      list,
      place: () => new Map(),
      hasSubject: () => true,
      now: () => now,
      log: () => {},
    });
    const listening = { host: '127.0.0.1', port: 0, token: async () => 's3', known: [] };
    const intake = await startIntake({ ...listening, ...receivers, recordAlerts: expiry.record });
    const routing = `
route: { receiver: medic, group_by: [alertname], group_wait: 500ms, group_interval: 2s }
receivers:
  - name: medic
    webhook_configs:
      - url: http://127.0.0.1:${intake.port}/intake/alertmanager
        send_resolved: true
        max_alerts: 10000
        http_config: { authorization: { credentials: s3 } }
`;
    const post = async (path: string, body: object) => {
      const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
      expect((await fetch(`${alertmanager}/api/v2/${path}`, request)).status).toBe(200);
    };
    const countFiring = () => [...tracker.firing.values()].flatMap(({ keys }) => keys).length;
    const sweepLater = async () => {
      now += 600_000;
      await expiry.sweep((alerts) => deliverAlerts(alerts, receivers));
      return countFiring();
    };
    const inHours = (hours: number) => new Date(Date.now() + hours * 3_600_000).toISOString();
    const storm = Array.from({ length: 1_500 }, (_, at) => ({
      labels: { alertname: 'RegionSlow', cluster: 'east', region: `${at}` },
      generatorURL: `http://prometheus/graph?g0.expr=${'x'.repeat(800)}`,
      endsAt: inHours(1),
    }));
    const down = { labels: { alertname: 'NodeDown', cluster: 'east' }, startsAt: inHours(-1), endsAt: inHours(1) };
    const pollOptions = { deadlineMs: 60_000, everyMs: 250, seen: countFiring };
    await withMonitoring({ instance: 'none', metrics: () => '', rules: 'groups: []', routing }, async (at) => {
      alertmanager = at.alertmanager;
      await post('alerts', [...storm, down]);
      await until('all alerts have arrived', () => countFiring() === 1_501 || undefined, pollOptions);

      const matchers = [{ name: 'alertname', value: 'NodeDown', isRegex: false }];
      await post('silences', {
        matchers,
        startsAt: inHours(0),
        endsAt: inHours(1),
        createdBy: 'ana',
        comment: 'known',
      });
      expect([await sweepLater(), await sweepLater()]).toEqual([1_501, 1_501]);

      await post('alerts', [{ ...down, endsAt: inHours(-0.01) }]);
      await until('the alert has ended', async () => (await list()).keys.size === 1_500 || undefined, pollOptions);
      expect([await sweepLater(), await sweepLater()]).toEqual([1_501, 1_500]);
    }).finally(() => intake.close());
  }, 180_000);

  it('are read-only, so writes and unrecognized requests are refused without being sent', async () => {
    let queryCount = 0;
    const server = await serveHttp((_, answer) => {
      queryCount += 1;
      answer.end('{}');
    });
    const { ask, tell } = createQueryHelpers({
      prometheus: { url: server.origin },
      alertmanager: { url: server.origin },
    });
    const why =
      'MEDIC_POLICY_FORBIDDEN: Medic only reads from prometheus, and the request is not on the list of read-only requests';
    expect(await tell('prometheus GET /api/v1/admin/tsdb/snapshot')).toContain(why);
    const silence = {
      kind: 'http',
      api: 'alertmanager',
      method: 'POST',
      path: '/api/v2/silences',
      body: '{}',
    } as const;
    expect((await ask(silence)).failure).toContain('Medic only reads from alertmanager');
    expect(queryCount).toBe(0);
    await server.close();
  });

  it('produce evidence rather than a failure when unreachable, oversized or redirected', async () => {
    const server = await serveHttp(({ url = '' }, answer) => {
      if (url.includes('login')) answer.writeHead(302, { location: 'http://127.0.0.1:1/' }).end();
      else answer.end('x'.repeat(2 * 1024 * 1024));
    });
    const { tell } = createQueryHelpers({ prometheus: { url: server.origin } });
    expect(await tell('prometheus GET /api/v1/query?query=all')).toContain(
      'the response is larger than 1 MiB: narrow the query',
    );
    expect(await tell('prometheus GET /api/v1/query?query=login')).toContain('-> HTTP 302: no output');
    await server.close();
    expect(await tell('prometheus GET /api/v1/query?query=up')).toContain('connect ECONNREFUSED');
  });
});
