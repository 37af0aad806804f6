import * as z from 'zod';
import { isMapping } from '../../src/checks/expression/value.js';
import type { ConfigIssue } from '../../src/config/config-issue.js';
import { validateYaml } from '../../src/config/yaml-file.js';
import { formatYamlPath, selectYaml, type YamlPath, type YamlSource } from '../../src/config/yaml-source.js';
import type { KnownHost } from '../../src/host/settings.js';
import { findClosestMatch } from '../../src/util/closest.js';
import { HOST_FIELDS } from './host-schema.js';
import {
  DEFAULT_ENVIRONMENT,
  ESTATE_FIELDS,
  type EstateSettings,
  type HostContext,
  loadSharedHosts,
  type SharedHosts,
} from './shared-hosts.js';

const MAX_SELECTED_HOSTS = 1_000;

export const HostSelector = z
  .strictObject({
    group: z.string().optional().describe('Selects the shared hosts in this group, or `all`.'),
    host: z.string().optional().describe('Selects one shared host.'),
    services: HOST_FIELDS.services.unwrap().optional(),
    containers: HOST_FIELDS.containers,
  })
  .describe('a selection of hosts');

type Selector = z.output<typeof HostSelector>;
type Settings = Record<string, unknown>;

/**
 * Replaces the names and groups in each service's `hosts` with the shared hosts, and fills in its `environment`. Works
 * in place, on a medic.yaml that has not been validated yet.
 */
export function applySharedHosts(
  source: YamlSource,
  configFile: string,
): SharedHosts & { issues: readonly ConfigIssue[] } {
  const none = { hosts: [], unusable: [], warnings: [], issues: [] };
  if (!isMapping(source.value)) return none;
  const checked = validateYaml(source, z.looseObject(ESTATE_FIELDS));
  if ('issues' in checked) return { ...none, issues: checked.issues };
  const settings = source.value as EstateSettings;
  const subjects: unknown[] = Array.isArray(source.value.subjects) ? source.value.subjects : [];
  const other = settings.environment ? undefined : findOtherEnvironment(settings, subjects);
  const issues = new Map<string, ConfigIssue>();
  const context: HostContext = {
    configFile,
    report: (path, message) =>
      issues.set(`${path.join()} ${message}`, { code: 'MEDIC_CONFIG_INVALID', at: source.getPosition(path), message }),
    getEnvironment(path) {
      const name = formatYamlPath(source.getWrittenPath([...path, 'environment']));
      if (other)
        context.report(
          path,
          `\`${name}\` is missing. The file names \`${other}\`, so set it here or at the top level.`,
        );
      return settings.environment ?? DEFAULT_ENVIRONMENT;
    },
  };
  const shared = loadSharedHosts(settings, context);
  // A host that failed to load would be reported again by every service that selects it.
  if (issues.size === 0)
    for (const [index, entry] of subjects.entries())
      if (isMapping(entry))
        subjects[index] = resolveService(entry, ['subjects', index], { ...context, source, shared });
  return { ...shared, issues: [...issues.values()] };
}

/** Tickets can read their whole environment, so it is not guessed in a file that has others. */
function findOtherEnvironment({ inventory, hosts = [] }: EstateSettings, subjects: readonly unknown[]): unknown {
  return [inventory, ...Object.values(inventory?.groups ?? {}), ...hosts, ...subjects]
    .map((entry) => isMapping(entry) && entry.environment)
    .find((name) => name && name !== DEFAULT_ENVIRONMENT);
}

interface Context extends HostContext {
  readonly source: YamlSource;
  readonly shared: SharedHosts;
}

function resolveService(entry: Settings, path: YamlPath, context: Context): Settings {
  const hostsPath = [...path, 'hosts'];
  const selected = new Map<KnownHost, Settings>();
  const isPlain = String(entry.type ?? 'service').toLowerCase() === 'service';
  const hosts = [entry.hosts ?? listNodeHosts(entry, context.shared)].flat().flatMap((item: unknown, index) => {
    if (isMapping(item) ? 'name' in item || 'address' in item : typeof item !== 'string') return [item];
    const itemPath = Array.isArray(entry.hosts) ? [...hostsPath, index] : hostsPath;
    const selector = typeof item === 'string' ? { host: item } : parseSelector(itemPath, context);
    if (!selector) return [];
    return findHosts(selector, itemPath, context).flatMap((host) => {
      const { groups: _groups, environment: _environment, alias: _alias, autonomy: _autonomy, ...own } = host;
      // A host can be in two selected groups, such as those of PD and TiKV.
      const earlier = selected.get(host);
      const services = [earlier?.services ?? [], selector.services ?? (isPlain ? [] : own.services)].flat();
      const containers = selector.containers && { containers: selector.containers };
      selected.set(host, Object.assign(earlier ?? own, { services: [...new Set(services)] }, containers));
      return earlier ? [] : [own];
    });
  });
  if (selected.size > MAX_SELECTED_HOSTS)
    context.report(hostsPath, `A service can select up to ${MAX_SELECTED_HOSTS} hosts, not ${selected.size}.`);
  const members = [...selected.keys()];
  const environment = entry.environment ?? members[0]?.environment ?? context.getEnvironment(path);
  const foreign = members.find((host) => host.environment !== environment);
  if (foreign)
    context.report(
      hostsPath,
      `The host ${foreign.name} is in \`${foreign.environment}\`, but the service is in \`${environment}\`. Set \`environment\` so that they agree.`,
    );
  // A key that is added here could not be suggested for a misspelt one.
  return { ...entry, ...(selected.size > 0 && { hosts }), ...(environment !== DEFAULT_ENVIRONMENT && { environment }) };
}

const listNodeHosts = ({ nodes }: Settings, { hosts, unusable }: SharedHosts): unknown[] =>
  Array.isArray(nodes) && hosts.length + unusable.length > 0 ? nodes.flatMap((node) => node?.host ?? []) : [];

function parseSelector(path: YamlPath, { source, report }: Context): Selector | null {
  const result = validateYaml(selectYaml(source, path), HostSelector);
  if ('data' in result) return result.data;
  for (const { message } of result.issues) report(path, message);
  return null;
}

function findHosts({ group, host }: Selector, path: YamlPath, context: Context): readonly KnownHost[] {
  const { source, shared, report } = context;
  if ((group === undefined) === (host === undefined)) {
    report(path, `\`${formatYamlPath(source.getWrittenPath(path))}\` needs either \`group\` or \`host\`.`);
    return [];
  }
  const matches = ({ name, alias, groups }: Pick<KnownHost, 'name' | 'alias' | 'groups'>) =>
    group === undefined ? name === host || alias === host : group === 'all' || groups.includes(group);
  const found = shared.hosts.filter(matches);
  // Leaving a member out would make the service's quorum wrong.
  const unusable = shared.unusable.find(matches);
  if (unusable)
    report(
      path,
      `${unusable.problem}. Override it under \`inventory\`, or as ${unusable.name} in the top-level \`hosts\`.`,
    );
  else if (found.length === 0) {
    const known = new Set(shared.hosts.flatMap(({ name, groups }) => (group === undefined ? name : groups)));
    const near = findClosestMatch(group ?? host ?? '', [...known]);
    const what = group === undefined ? `named \`${host}\`` : `in the group \`${group}\``;
    report(
      path,
      `No host in \`inventory\` or the top-level \`hosts\` is ${what}.${near ? ` Did you mean \`${near}\`?` : ''}`,
    );
  }
  return found;
}
