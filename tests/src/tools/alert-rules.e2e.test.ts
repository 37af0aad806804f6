import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { createSampleActivities } from '../../../activities/sample.js';
import { loadMedicConfig } from '../../../app/config/medic.js';
import { runInActivityContext } from '../../../app/replay/whatif/activity-context.js';
import { parseAlertmanagerWebhook } from '../../../src/agents/events/alertmanager.js';
import { ticketId } from '../../../src/domain/ids.js';
import { checkAlerts } from '../../../src/tools/alert-rules/check.js';
import { connectPrometheus } from '../../../src/tools/alert-rules/client.js';
import { createLampContext } from '../../activities/lamp-subject.js';
import { runCli } from '../../app/cli/command-runner.js';
import { createTemporaryFolder } from '../../app/instance/process/temporary.js';
import { healthy } from '../../subjects/tikv/states.js';
import { serveHttp } from '../../support/http-server.js';
import { until } from '../../support/until.js';
import { violation } from '../../workflows/ticket-double.js';
import { type Monitoring, withMonitoring } from './monitoring.js';
import { createQueryHelpers } from './query-helpers.js';

/** The metrics before and after a repair, and what the expression must then show. */
const CASES = {
  Full: ['used > 90', 'used{path="/"} 10\nused{path="/var"} 95', 'used{path="/"} 10\nused{path="/var"} 40', 'over'],
  Absent: ['absent(beat) and on () up', '', 'beat 1', 'over'],
  Vanished: ['lag > 5', 'lag 9', '', 'unknown'],
  HalfVanished: ['id > 0 and on (instance) running == 0', 'id 1\nrunning 0', 'id 1', 'unknown'],
  NoLimit: ['open > most', 'open 9\nmost 5', 'open 9', 'unknown'],
  NotANumber: ['ratio > 1', 'ratio 2', 'ratio NaN', 'unknown'],
  Sibling: ['hot > 1', 'hot{n="a"} 2', 'hot{n="a"} 0\nhot{n="b"} 2', 'firing'],
} as const;
const QUIET = { Idle: 'up == 0', Total: 'sum(up) > 5', Unused: 'nothing > 1' };

const mapCases = (column: 0 | 1 | 2 | 3) =>
  Object.fromEntries(Object.entries(CASES).map(([name, row]) => [name, row[column]]));
const RULES = JSON.stringify({
  groups: [
    {
      name: 'all',
      rules: Object.entries({ ...mapCases(0), ...QUIET }).map(([alert, expr]) => ({ alert, expr, for: '1s' })),
    },
  ],
});
const POLL = { deadlineMs: 40_000, everyMs: 300 };

async function receiveAlerts({ alertmanager }: Monitoring, elsewhere: string) {
  const listed = await until(
    'every alert',
    async () => {
      const all = (await (await fetch(`${alertmanager}/api/v2/alerts`)).json()) as { generatorURL: string }[];
      return all.length === Object.keys(CASES).length ? all : undefined;
    },
    POLL,
  );
  const alerts = listed.map((one) => ({
    ...one,
    status: 'firing',
    generatorURL: one.generatorURL.replace(/^http:\/\/[^/]+/, elsewhere),
    annotations: { runbook_url: `${elsewhere}/runbook` },
  }));
  const parsed = parseAlertmanagerWebhook(JSON.stringify({ version: '4', alerts }), { known: [] });
  return (parsed.ok ? parsed.alerts : []).map(({ labels, origin, since }) => ({
    ...violation(`alert:${labels.alertname}`),
    fingerprint: labels.alertname ?? '',
    since,
    alert: { labels, ...origin },
  }));
}

async function expectInit({ prometheus, alertmanager }: Monitoring) {
  const folder = createTemporaryFolder();
  const [out, inventory] = [join(folder, 'medic.yaml'), join(folder, 'hosts.ini')];
  await writeFile(inventory, 'db-1\n');
  const { code, err } = await runCli('init', '--prometheus', prometheus, '--inventory', inventory, '--out', out);
  expect([code, err.join()]).toEqual([
    0,
    expect.stringMatching(/7 of 10 alert rules.*2 without a host.*1 without any series/s),
  ]);
  expect((await readFile(out, 'utf8')).trim().split('\n')).toHaveLength(6);
  const tools = { prometheus: { url: prometheus }, alertmanager: { url: alertmanager } };
  expect(await loadMedicConfig(out)).toMatchObject({ subjects: [], hosts: [{ name: 'db-1' }], tools });
  expect(await runCli('access', '--config', out, '--user', 'medic')).toMatchObject({ code: 0 });
  expect(await runCli('init', '--prometheus', prometheus, '--append', '--out', out)).toMatchObject({ code: 0 });

  const other = join(folder, 'other.yaml');
  expect((await runCli('init', '--prometheus', alertmanager, '--out', other)).err.join()).toContain(
    'MEDIC_ALERTS_UNREADABLE',
  );
  expect((await runCli('init', '--template', 'etcd', '--out', other)).code).toBe(0);
  expect((await runCli('init', '--prometheus', prometheus, '--out', other, '--append')).err.join()).toContain(
    '7 about URLs or hosts',
  );
  expect(await loadMedicConfig(other)).toMatchObject({ subjects: [{ tools }] });
}

it("sets up, graphs and verifies with a real Prometheus's rules, and fetches no URL of an alert", async () => {
  let metrics = Object.values(mapCases(1));
  const fetched: unknown[] = [];
  const elsewhere = await serveHttp(({ url }, answer) => answer.end(`${fetched.push(url)}`));
  await withMonitoring(
    { instance: 'db-1:9100', metrics: () => `${metrics.join('\n')}\n`, rules: RULES },
    async (at) => {
      const alerts = await receiveAlerts(at, elsewhere.origin);
      await expectInit(at);
      const prometheus = { url: at.prometheus };
      const { subjectContext, ask } = createQueryHelpers({ prometheus });
      const full = alerts.find(({ fingerprint }) => fingerprint === 'Full')!;
      const rename = (alertname: string, path: string) => ({
        ...full,
        fingerprint: alertname,
        alert: { ...full.alert, labels: { ...full.alert.labels, alertname, path } },
      });
      const [remote, foreign] = [rename('Remote', '/var'), rename('Foreign', '/')];
      for (const [one, from] of [
        [full, 'rule'],
        [remote, 'generatorURL'],
      ] as const) {
        const { alert, head } = await ask(subjectContext.subject.initialQueries([one], healthy())[0]!);
        expect(alert?.expression).toEqual({ text: 'used > 90', from, isTrue: true });
        expect(alert?.related).toContain('Vanished on db-1');
        expect(head).toMatch(/ 95( in \d+ s)?, fires at > 90/);
      }

      const expectStates = async (questions: typeof alerts, states: Readonly<Record<string, string>>, laterMs = 0) => {
        let seen: Awaited<ReturnType<typeof checkAlerts>> = [];
        await until(
          JSON.stringify(states),
          async () => {
            seen = await checkAlerts(connectPrometheus(prometheus, {}), questions, Date.now() + laterMs);
            return questions.every(({ fingerprint }, index) => seen[index]?.state === states[fingerprint]) || undefined;
          },
          { ...POLL, seen: () => seen },
        );
      };
      await expectStates([full], { Full: 'firing' });
      metrics = Object.values(mapCases(2));
      await expectStates(alerts, mapCases(3));
      await expectStates([remote, foreign], { Remote: 'over', Foreign: 'unknown' }, 61_000);

      const lamp = {
        ...createLampContext({ on: true, serial: 's' }, '/usr/bin'),
        checkAlerts: subjectContext.checkAlerts,
      };
      const { sample } = createSampleActivities({ subjectContexts: new Map([['house', lamp]]), now: Date.now });
      const input = {
        ticket: ticketId('house', 1),
        cause: { class: 'other', target: 'lamp' },
        since: full.since,
        alerts: [full],
      };
      const takeSample = () => runInActivityContext('run', () => sample(input));
      expect(await takeSample()).toMatchObject({ healthy: 'yes', alerts: [{ state: 'over', values: [40] }] });
      metrics = ['{ not metrics'];
      await expectStates([full], { Full: 'target-down' });
      expect(await takeSample()).toMatchObject({ healthy: 'unknown' });
    },
  ).finally(elsewhere.close);
  expect(fetched).toEqual([]);
}, 180_000);
