import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { dirname, relative, resolve } from 'node:path';
import pLimit from 'p-limit';
import { stringify } from 'yaml';
import type { WebTool } from '../../src/config/tools.js';
import { type AlertEstate, resolveAlert } from '../../src/domain/dispatch/resolve-alert.js';
import { MedicError } from '../../src/domain/errors.js';
import { formatCountWithNoun, formatFirst } from '../../src/domain/render/format-values.js';
import {
  type AskPrometheus,
  connectPrometheus,
  listAlertRules,
  type Rule,
} from '../../src/tools/alert-rules/client.js';
import { findAlertmanager } from '../../src/tools/alert-rules/find-alertmanager.js';
import { predictLabels } from '../../src/tools/alert-rules/predict-labels.js';
import { createPrometheus } from '../../src/tools/prometheus.js';
import { editConfig } from '../config/edit-config.js';
import { loadMedicConfig, type MedicConfig } from '../config/medic.js';
import { buildAlertEstate } from '../intake/alert-estate.js';
import { type AlertSource, describeGaps, fetchAlerts, listAlertSources } from '../intake/list-alerts.js';
import type { DiscoveryCliOptions } from './discovery-options.js';
import { writeDraft } from './init-files.js';
import type { HostOptions } from './init-host/targets.js';
import { parseServerUrl } from './investigate-flags.js';
import type { Screen } from './screen.js';

type Options = HostOptions & DiscoveryCliOptions;

export interface AlertTools {
  readonly tools: { readonly prometheus: WebTool; readonly alertmanager?: WebTool };
  readonly status: string;
  /** The Alertmanager that Prometheus names, even if it cannot be read. */
  readonly found: Awaited<ReturnType<typeof findAlertmanager>>;
}

/** Tests the team's Prometheus, and asks it for its Alertmanager. */
export async function findAlertTools(address: string, options: Options): Promise<AlertTools> {
  const prometheus = buildSettings(address, options);
  const status = await createPrometheus(prometheus, process.env)
    .checkStatus()
    .catch(({ message }: Error) => {
      throw new MedicError(
        'MEDIC_ALERTS_UNREADABLE',
        `cannot read the Prometheus at ${prometheus.url}: ${message}`,
        'Check the URL. If it needs credentials, write `tools.prometheus` by hand: see docs/claude.md#monitoring-tools.',
      );
    });
  const found = await findAlertmanager(prometheus, process.env);
  return { tools: { prometheus, ...(found && !found.failure && { alertmanager: { url: found.url } }) }, status, found };
}

/** Says where the written file gets its alerts from, and what they would be about. It logs in to no host. */
export async function reportAlerts(
  { tools, status, found }: AlertTools,
  options: Options,
  screen: Screen,
): Promise<void> {
  const config = await loadMedicConfig(resolve(options.out));
  const problem = found ? `cannot read ${found.url}: ${found.failure}` : 'Prometheus names none';
  screen.err(`Prometheus: ${status}`);
  screen.err(
    `Alertmanager: ${config.tools?.alertmanager?.url ?? `${problem}. Medic sees silences only with \`tools.alertmanager\`.`}`,
  );
  if (options.inventory) screen.err(`Inventory: ${formatCountWithNoun(config.hosts.length, 'host')}`);
  for (const line of [...(config.warnings ?? []), ...(await describeRules(config))]) screen.err(line);
  const warnings = await Promise.all(listAlertSources(config).map(checkSource));
  if (found && found.url === config.tools?.alertmanager?.url)
    warnings.push(checkAddress(found.url, tools.prometheus.url));
  for (const warning of warnings.flat()) screen.err(`warning: ${warning}`);
}

async function checkSource(source: AlertSource): Promise<string[]> {
  const list = await fetchAlerts(source, process.env);
  if (!list.ok) return [`cannot read the alerts at ${source.tool.url}: ${list.why}`];
  return [...describeGaps(source.tool.url, list.value.gaps), ...list.value.notes];
}

/** The Prometheus Operator points Prometheus at the addresses of Alertmanager's pods. */
export function checkAddress(alertmanager: string, prometheus: string): string[] {
  const { hostname } = new URL(alertmanager);
  if (!isIP(hostname.replace(/^\[|\]$/g, '')) || hostname === new URL(prometheus).hostname) return [];
  return [
    `${alertmanager} is an IP address. If it is a pod's, polling fails once the pod is replaced. Set \`tools.alertmanager.url\` to a stable name, such as its Kubernetes Service.`,
  ];
}

function buildSettings(address: string, { ca, cert, key, serverName }: Options): WebTool {
  const url = parseServerUrl('prometheus', address);
  const files = Object.entries({ ca, cert, key }).flatMap(([name, path]) =>
    path ? [[name, { file: resolve(path) }]] : [],
  );
  const tls = { ...Object.fromEntries(files), ...(serverName && { serverName }) };
  return { url, ...(Object.keys(tls).length > 0 && { tls }) };
}

/** Writes a medic.yaml without services, or adds the same settings to the existing one. */
export async function writeAlertSettings(
  tools: Readonly<Record<string, WebTool>>,
  options: HostOptions,
): Promise<void> {
  const { out, access = 'read', sshConfig } = options;
  if (sshConfig && !existsSync(sshConfig))
    throw new MedicError('MEDIC_USAGE', `--ssh-config: ${sshConfig} does not exist`);
  const inventory = options.inventory && {
    ansible: relative(dirname(out), options.inventory) || '.',
    access,
    ssh: sshConfig && { config: resolve(sshConfig) },
  };
  if (!existsSync(out)) {
    const line = (name: string, value: object) =>
      `${name}: ${stringify(value, { collectionStyle: 'flow', lineWidth: 0 })}`;
    const lines = Object.entries(tools).map(([name, tool]) => `  ${line(name, tool)}`);
    // Polling is the default only until a service is added.
    lines.push(line('alerts', { poll: true }));
    return writeDraft(`version: 1\ntools:\n${lines.join('')}${inventory ? line('inventory', inventory) : ''}`, { out });
  }
  const isWritten = await editConfig(resolve(out), (document) => {
    // `init --inventory` drafts the Prometheus that it finds on a host.
    const known = document.getIn(['tools', 'prometheus', 'url']);
    if ((known && known !== tools.prometheus?.url) || (inventory && document.has('inventory')))
      throw new MedicError(
        'MEDIC_INIT_EXISTS',
        `${out} already has \`tools.prometheus\` or \`inventory\``,
        'Edit it by hand.',
      );
    const add = (path: readonly string[], value: unknown) => {
      if (!document.hasIn(path)) document.setIn(path, value);
    };
    for (const [name, tool] of Object.entries(tools)) add(['tools', name], tool);
    if (inventory) add(['inventory'], inventory);
    add(['alerts', 'poll'], true);
  });
  if (!isWritten) throw new MedicError('MEDIC_CONFIG_UNREADABLE', `${out}  the file is read-only`);
}

const UNTIED = {
  'unknown-host': 'about URLs or hosts that are not in the inventory',
  nothing: 'without a host or workload in their labels',
  'no-series': 'without any series now',
  failed: 'not checked, because the query failed or time ran out',
} as const;

const SURVEY_MS = 30_000;
const QUERIES_AT_ONCE = 4;
const MAX_NAMED = 3;
const MAX_SERVICES = 10;

/** Counts the alert rules that Medic can tie to the file's hosts and workloads. */
export async function describeRules(config: MedicConfig): Promise<string[]> {
  const prometheus = config.tools?.prometheus;
  if (!prometheus) return [];
  const estate = buildAlertEstate(config);
  const ask = connectPrometheus(prometheus, process.env, AbortSignal.timeout(SURVEY_MS));
  const rules = await listAlertRules(ask).catch((error: Error) => error);
  if (rules instanceof Error) return [`The alert rules cannot be listed: ${rules.message}`];
  if (rules.length === 0) return ['This Prometheus has no alert rules.'];
  const ties = await pLimit(QUERIES_AT_ONCE).map(rules, (rule) => tieRule(ask, rule, estate));
  const list = (tie: string) => rules.filter((_, index) => ties[index] === tie).map(({ name }) => name);
  return [
    `Medic can tie ${list('tied').length} of ${formatCountWithNoun(rules.length, 'alert rule')} to a host or workload.`,
    ...Object.entries(UNTIED).flatMap(([tie, text]) => {
      const names = list(tie);
      const more = names.length > MAX_NAMED ? ', ...' : '';
      return names.length > 0 ? `  ${names.length} ${text}: ${names.slice(0, MAX_NAMED).join(', ')}${more}` : [];
    }),
    ...(ties.includes('unknown-host')
      ? ['Medic looks up no names in DNS. If such a name is a machine, add it to `inventory` or `hosts` in medic.yaml.']
      : []),
    ...(ties.includes('unknown-host') || ties.includes('nothing') ? describeRemedy(config) : []),
  ];
}

function describeRemedy({ subjects }: MedicConfig): string[] {
  const names = subjects.map(({ name }) => name);
  const choice =
    names.length > 0 ? `one of ${formatFirst(names, MAX_SERVICES)}` : 'a name under `services` in medic.yaml';
  return [
    'Medic still investigates an alert that it cannot tie, and any repair needs an approval.',
    `To tie a rule to its service, add \`medic_subject: SERVICE\` to its \`labels\`. SERVICE is ${choice}.`,
  ];
}

/** A rule is tied if any of its alerts would be. */
export async function tieRule(
  ask: AskPrometheus,
  rule: Rule,
  estate: AlertEstate,
): Promise<'tied' | keyof typeof UNTIED> {
  const alerts = await predictLabels(ask, rule, Date.now()).catch(() => null);
  if (!alerts) return 'failed';
  if (alerts.length === 0) return 'no-series';
  const places = alerts.map((labels) => resolveAlert({ labels }, estate));
  if (places.some(({ kind }) => kind !== 'nothing')) return 'tied';
  return places.some(({ target }) => target !== null) ? 'unknown-host' : 'nothing';
}
