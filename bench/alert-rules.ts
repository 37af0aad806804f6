/*
 * Measures for how many rules of a collection Medic recovers the expression, and finds the host or workload.
 *
 *     node dist/bench/alert-rules.js PROMETHEUS_PROGRAM FOLDER_OF_RULE_FILES
 *
 * A real Prometheus loads and evaluates the unchanged rules. The exporters are simulated: each metric that a rule names
 * gets one rising series, with the labels that the rule matches on, groups by or prints, and an `instance` that is in
 * the inventory. So the second share shows whether a rule keeps a usable label, and is too high for exporters that run
 * apart from what they report on. Alerts are built from each rule's labels and URL, as Prometheus would send them.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { tieRule } from '../app/cli/init-prometheus.js';
import { parseMedicConfig } from '../app/config/medic.js';
import { buildAlertEstate } from '../app/intake/alert-estate.js';
import { parseAlertmanagerWebhook } from '../src/agents/events/alertmanager.js';
import { type AskPrometheus, connectPrometheus, listAlertRules, type Rule } from '../src/tools/alert-rules/client.js';
import { findExpression, getFixedLabels } from '../src/tools/alert-rules/match.js';
import { predictLabels } from '../src/tools/alert-rules/predict-labels.js';
import { readAlert } from '../src/tools/alert-rules/read.js';

const ADDRESS = '127.0.0.1:19390';
const GROUPING = /\b(?:by|on|without|ignoring|group_left|group_right) ?\(([^)]*)\)/g;
const SELECTOR = /"(?:[^"\\]|\\.)*"|\[.*?\]|\b([a-zA-Z_][\w:]*)(?![\w:]|\s*\()(\{(?:"(?:[^"\\]|\\.)*"|[^}])*\})?/g;

function simulateSeries({ query, annotations }: { query: string; annotations: object }, index: number): string[] {
  const named = [
    ...[...query.matchAll(GROUPING)].flatMap(([, names = '']) => names.match(/\w+/g) ?? []),
    ...(JSON.stringify(annotations).match(/(?<=\$labels\.)\w+/g) ?? []),
  ];
  return [...query.replace(GROUPING, '').matchAll(SELECTOR)].flatMap(([, metric, matchers = '']) => {
    if (!metric) return [];
    const labels = new Map(named.map((name) => [name, name === 'le' ? '+Inf' : `x${index}`]));
    labels
      .set('instance', `host-${index}:9100`)
      .set('job', metric.startsWith('kube_') ? 'kube-state-metrics' : 'exporter');
    if (labels.has('node')) labels.set('node', `host-${index}`);
    for (const [, name = '', operator, value = ''] of matchers.matchAll(/(\w+)(=~|!=|=)"([^"\\]*)"/g)) {
      const example = value.replace(/\|.*|\.\*|[()^$]/g, '').replace(/\.\+?/g, '0');
      if (operator !== '!=' || !labels.has(name))
        labels.set(name, operator === '=' ? value : operator === '=~' ? example : 'x');
    }
    labels.delete('__name__');
    return `${metric}{${[...labels].map(([name, value]) => `${name}="${value}"`).sort()}}`;
  });
}

async function recover(ask: AskPrometheus, rules: readonly Rule[], rule: Rule) {
  const [labels = { ...getFixedLabels(rule), alertname: rule.name }] = await predictLabels(ask, rule, Date.now()).catch(
    () => [],
  );
  const generatorURL = `http://${ADDRESS}/graph?${new URLSearchParams({ 'g0.expr': rule.query })}`;
  const since = new Date().toISOString();
  const webhook = { version: '4', alerts: [{ status: 'firing', labels, generatorURL, startsAt: since }] };
  const parsed = parseAlertmanagerWebhook(JSON.stringify(webhook), { known: [] });
  const [sent] = parsed.ok ? parsed.alerts : [];
  const alert = { ...sent?.origin, labels: sent?.labels ?? {} };
  const reading = await readAlert(ask, { fingerprint: '', since, alert }, Date.now()).catch(() => null);
  return {
    recovered: findExpression(rules, alert)?.query === rule.query,
    recoveredFromRulesAlone: findExpression(rules, { labels: alert.labels })?.query === rule.query,
    recoveredFromUrlAlone: findExpression([], alert)?.query === rule.query,
    graphed: reading?.graph !== undefined,
    graphedWithThreshold: reading?.graph?.threshold !== undefined,
  };
}

const [program = 'prometheus', source = '.'] = process.argv.slice(2);
const folder = await mkdtemp(join(tmpdir(), 'medic-alert-rules-'));
let series: string[] = [];
const exporter = createServer((_, answer) =>
  answer.setHeader('content-type', 'text/plain').end(series.map((one) => `${one} ${process.uptime()}\n`).join('')),
);
await once(exporter.listen(0, '127.0.0.1'), 'listening');
const targets = [`127.0.0.1:${(exporter.address() as AddressInfo).port}`];
const files = (await readdir(source, { recursive: true })).filter((file) => /\.ya?ml$/.test(file));
const settings = {
  global: { scrape_interval: '2s', evaluation_interval: '20s' },
  rule_files: files.map((file) => resolve(source, file)),
  scrape_configs: [{ job_name: 'exporter', honor_labels: true, static_configs: [{ targets }] }],
};
await writeFile(join(folder, 'prometheus.yml'), JSON.stringify(settings));
const flags = [
  '--config.file=prometheus.yml',
  '--storage.tsdb.path=data',
  `--web.listen-address=${ADDRESS}`,
  '--log.level=error',
];
const child = spawn(program, flags, { cwd: folder, stdio: 'inherit' });
try {
  const live = connectPrometheus({ url: `http://${ADDRESS}` }, process.env);
  await setTimeout(10_000);
  const { groups } = JSON.parse(await live('rules', { type: 'alert' })).data;
  series = [...new Set<string>(groups.flatMap((group: { rules: object[] }) => group.rules).flatMap(simulateSeries))];
  await setTimeout(35_000);
  const listing = await live('rules', { type: 'alert' });
  const ask: AskPrometheus = async (route, parameters) => (route === 'rules' ? listing : live(route, parameters));
  const rules = await listAlertRules(ask);
  await writeFile(join(folder, 'hosts.ini'), rules.map((_, index) => `host-${index}\n`).join(''));
  const text = 'version: 1\ninventory: { ansible: hosts.ini }';
  const estate = buildAlertEstate(parseMedicConfig({ path: join(folder, 'medic.yaml'), text }));
  const counts: Record<string, number> = { files: files.length, rules: rules.length };
  for (const rule of rules) {
    const found = { ...(await recover(ask, rules, rule)), [await tieRule(ask, rule, estate)]: true };
    for (const [name, isTrue] of Object.entries(found)) counts[name] = (counts[name] ?? 0) + Number(isTrue);
  }
  console.log(JSON.stringify(counts, null, 2));
} finally {
  child.kill('SIGKILL');
  exporter.close();
  await rm(folder, { recursive: true, force: true, maxRetries: 3 });
}
