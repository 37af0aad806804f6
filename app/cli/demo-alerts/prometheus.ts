import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { instant } from '../../../src/domain/ids.js';
import { type ListeningServer, serve } from '../../../src/util/http-server.js';
import { compiledFile } from '../../../src/util/package-root.js';
import { withoutSecrets } from '../../instance/process/clean-env.js';
import { claimPort } from '../../instance/process/ports.js';
import { createSupervisor } from '../../instance/process/supervisor.js';
import { fetchAlerts } from '../../intake/list-alerts.js';

/** Each alert fires while its metric is above `limit`. `getValue` is given the minutes before now. */
const ALERTS = [
  {
    name: 'DiskAlmostFull',
    severity: 'critical',
    annotations: { summary: 'a disk of db-1 is over 90% full', runbook_url: 'https://wiki.example.com/disk-full' },
    metric: 'disk_used_percent',
    labels: { instance: 'db-1:9100', mountpoint: '/var/log/mysql' },
    limit: 90,
    getValue: (minutes: number) => Math.max(40, Math.min(100, 108 - 4 * minutes)),
  },
  {
    name: 'MysqlWritesWaiting',
    severity: 'warning',
    annotations: { summary: 'writes are piling up on db-1' },
    metric: 'mysql_threads_running',
    labels: { instance: 'db-1:9104' },
    limit: 50,
    getValue: (minutes: number) => Math.max(4, 140 - 60 * minutes),
  },
  {
    name: 'ConsumerLag',
    severity: 'warning',
    annotations: { summary: 'the consumer group billing is falling behind' },
    metric: 'kafka_consumergroup_lag',
    labels: { instance: 'kafka-2:9308' },
    limit: 1000,
    getValue: (minutes: number) => Math.max(20, 5400 - 600 * minutes),
  },
].map((alert) => ({ ...alert, query: `${alert.metric} > ${alert.limit}` }));

const listen = (respond: (url: URL) => Response) =>
  serve({ fetch: ({ url }) => respond(new URL(url)) }, { host: '127.0.0.1', port: 0, description: "the demo's port" });

/** Starts the `prometheus` on the PATH, and returns once every alert fires. Throws if it does not get that far. */
export async function startPrometheus(folder: string): Promise<ListeningServer> {
  const exporter = await listen(() => new Response(formatMetrics(Date.now())));
  const { port, release } = await claimPort({ option: "the demo's Prometheus port", preferred: 19_090 });
  const supervisor = createSupervisor({ report: () => {} });
  const close = () => supervisor.stop().then(release).then(exporter.close);
  const rules = ALERTS.map(({ name, query, severity, annotations }) => ({
    alert: name,
    expr: query,
    labels: { severity },
    annotations,
  }));
  const config = {
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: ['rules.yaml'],
    scrape_configs: [
      { job_name: 'demo', honor_labels: true, static_configs: [{ targets: [`127.0.0.1:${exporter.port}`] }] },
    ],
  };
  const flags = [
    `--config.file=${folder}/prometheus.yaml`,
    `--storage.tsdb.path=${folder}/data`,
    `--web.listen-address=127.0.0.1:${port}`,
  ];
  async function isUp(): Promise<boolean> {
    const alerts = await fetchAlerts({ kind: 'prometheus', tool: { url: `http://127.0.0.1:${port}` } }, {});
    return alerts.ok && alerts.value.gaps.length === 0 && alerts.value.alerts.length === ALERTS.length;
  }
  try {
    await writeFile(join(folder, 'rules.yaml'), JSON.stringify({ groups: [{ name: 'demo', rules }] }));
    await writeFile(join(folder, 'prometheus.yaml'), JSON.stringify(config));
    await supervisor.start(
      {
        name: 'prometheus',
        command: process.execPath,
        args: [compiledFile('app/instance/process/keeper.ts'), '0', 'prometheus', ...flags],
        env: withoutSecrets(process.env),
        logFile: join(folder, 'prometheus.log'),
      },
      { isUp, withinMs: 25_000 },
    );
    return { port, close };
  } catch (error) {
    await close();
    throw error;
  }
}

const HISTORY_MINUTES = 20;

/** Samples with their own timestamps give a new Prometheus a past to graph. Later scrapes add only the newest. */
const formatMetrics = (nowMs: number): string =>
  ALERTS.flatMap(({ metric, labels, getValue }) => {
    const series = `${metric}{${Object.entries(labels).map(([name, value]) => `${name}="${value}"`)}}`;
    const ages = Array.from({ length: HISTORY_MINUTES + 1 }, (_, at) => HISTORY_MINUTES - at);
    return ages.map((minutes) => `${series} ${getValue(minutes)} ${nowMs - minutes * 60_000}\n`);
  }).join('');

/** Answers the few requests that Medic sends to a Prometheus about these alerts. It knows no PromQL. */
export function startStandIn(): Promise<ListeningServer> {
  const startedMs = Date.now();
  const rules = ALERTS.map(({ name, query, severity, labels, annotations }) => ({
    type: 'alerting',
    name,
    query,
    labels: { severity },
    alerts: [
      {
        labels: { alertname: name, severity, ...labels },
        annotations,
        state: 'firing',
        activeAt: instant(startedMs - 60_000),
      },
    ],
  }));
  return listen(({ pathname, searchParams }) => {
    const data = {
      '/api/v1/alerts': { alerts: rules.flatMap(({ alerts }) => alerts) },
      '/api/v1/rules': { groups: [{ rules }] },
      '/api/v1/query_range': { resultType: 'matrix', result: listSeries(searchParams, startedMs) },
    }[pathname];
    return data
      ? Response.json({ status: 'success', data })
      : Response.json({ status: 'error', error: "the demo's stand-in cannot answer this" }, { status: 404 });
  });
}

function listSeries(parameters: URLSearchParams, startedMs: number) {
  const [start = 0, end = 0, step = 0] = ['start', 'end', 'step'].map((name) => Number(parameters.get(name)));
  const times = Array.from({ length: Math.min(1_000, 1 + (end - start) / step) }, (_, at) => start + at * step);
  const asked = parameters.get('query');
  return ALERTS.flatMap(({ metric, query, limit, labels, getValue }) => {
    if (asked === `${limit}`) return { metric: {}, values: times.map((at) => [at, asked]) };
    const values = times.map((at) => [at, `${Math.round(getValue(Math.max(0, startedMs / 1000 - at) / 60))}`]);
    if (asked === query) return { metric: labels, values: values.filter(([, value]) => Number(value) > limit) };
    return asked === metric ? { metric: labels, values } : [];
  });
}
