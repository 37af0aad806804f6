import { execFile, spawn } from 'node:child_process';
import { mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { resolveDebianProgram } from '../../support/debian.js';
import { findFreePort } from '../../support/free-port.js';
import { until } from '../../support/until.js';

const run = promisify(execFile);

/** A real Prometheus that scrapes a test exporter, and a real Alertmanager that receives its alerts. */
export interface Monitoring {
  readonly prometheus: string;
  readonly alertmanager: string;
}

export interface MonitoringOptions {
  /** The `instance` label of the exporter, such as `10.0.1.4:9100`. */
  readonly instance: string;
  /** Returns the exporter's metrics in text format, given the seconds since it started. */
  readonly metrics: (seconds: number) => string;
  /** Alerting rules, as YAML. */
  readonly rules: string;
  /** Historical data to load into Prometheus, in OpenMetrics format. If omitted, Prometheus starts empty. */
  readonly history?: string;
  /** Alertmanager's configuration, as YAML. If omitted, it notifies nobody. */
  readonly routing?: string;
}

const NO_ROUTING = 'route: { receiver: nobody }\nreceivers: [{ name: nobody }]\n';

/** Runs `work` with Prometheus and Alertmanager, which are stopped afterwards even if the test fails. */
export async function withMonitoring(
  options: MonitoringOptions,
  work: (at: Monitoring) => Promise<void>,
): Promise<void> {
  const [prometheus, alertmanager] = await Promise.all([
    resolveDebianProgram({ name: 'prometheus', file: 'usr/bin/prometheus' }),
    resolveDebianProgram({ name: 'prometheus-alertmanager', file: 'usr/bin/prometheus-alertmanager' }),
  ]);
  const folder = await mkdtemp(join(tmpdir(), 'medic-monitoring-'));
  const began = Date.now();
  const exporter = createServer((_, answer) => answer.end(options.metrics((Date.now() - began) / 1000)));
  exporter.listen(0, '127.0.0.1');
  const ends: (() => unknown)[] = [() => exporter.close()];
  const start = async (program: string, args: readonly string[], address: string) => {
    const child = spawn(program, [...args, `--web.listen-address=${address}`], { cwd: folder, stdio: 'ignore' });
    ends.push(() => child.kill('SIGKILL'));
    const isReady = () =>
      fetch(`http://${address}/-/ready`).then(
        ({ ok }) => ok || undefined,
        () => undefined,
      );
    await until(`${address} is ready`, isReady, { deadlineMs: 60_000 });
  };
  try {
    const [metrics, alerts] = [`127.0.0.1:${await findFreePort()}`, `127.0.0.1:${await findFreePort()}`];
    const { port } = exporter.address() as AddressInfo;
    await writeFile(join(folder, 'rules.yaml'), options.rules);
    await writeFile(join(folder, 'prometheus.yaml'), buildScrapeConfig({ ...options, port, alerts }));
    await writeFile(join(folder, 'alertmanager.yaml'), options.routing ?? NO_ROUTING);
    if (options.history) await backfillHistory(join(dirname(prometheus), 'promtool'), folder, options.history);
    await Promise.all([
      start(prometheus, ['--config.file=prometheus.yaml', '--storage.tsdb.path=data'], metrics),
      start(
        await createRelocatableCopy(alertmanager, folder),
        ['--config.file=alertmanager.yaml', '--storage.path=alerts', '--cluster.listen-address='],
        alerts,
      ),
    ]);
    await work({ prometheus: `http://${metrics}`, alertmanager: `http://${alerts}` });
  } finally {
    for (const end of ends) end();
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** Backfills historical data with `promtool`, which ships with Prometheus. */
async function backfillHistory(promtool: string, folder: string, history: string): Promise<void> {
  await writeFile(join(folder, 'history.txt'), history);
  await run(promtool, ['tsdb', 'create-blocks-from', 'openmetrics', 'history.txt', 'data'], { cwd: folder });
}

/**
 * Debian's build of Alertmanager reads its templates from a system directory. This creates a patched copy of the
 * program that reads them from its working directory.
 */
async function createRelocatableCopy(program: string, folder: string): Promise<string> {
  const installed = '/usr/share/prometheus/alertmanager';
  const here = 'templates'.padEnd(installed.length, '/.');
  const bytes = await readFile(program, 'latin1');
  await writeFile(join(folder, 'alertmanager'), bytes.replaceAll(installed, here), { encoding: 'latin1', mode: 0o755 });
  await symlink(join(dirname(program), '../..', installed), join(folder, 'templates'));
  return join(folder, 'alertmanager');
}

const buildScrapeConfig = ({
  instance,
  port,
  alerts,
}: Pick<MonitoringOptions, 'instance'> & { port: number; alerts: string }) => `
global: { scrape_interval: 1s, evaluation_interval: 1s }
rule_files: [rules.yaml]
alerting: { alertmanagers: [{ static_configs: [{ targets: ['${alerts}'] }] }] }
scrape_configs:
  - job_name: nodes
    static_configs: [{ targets: ['127.0.0.1:${port}'], labels: { instance: '${instance}' } }]
`;
