import { unlessInvalid } from '../../src/config/invalid-values.js';
import type { SettingsProblem } from '../../src/subject/settings.js';
import { listNodeSettings } from './layout.js';
import type { NodeSettings, ServiceSettings } from './settings.js';

/** Lists the mistakes in a service's description that involve more than one setting. */
export function validateService(settings: ServiceSettings): readonly SettingsProblem[] {
  if (settings.kubernetes) return [...checkPodSettings(settings), ...checkRoles(settings, [])];
  if (settings.hosts.length === 0) return [{ path: ['hosts'], message: 'must list at least one host' }];
  const rules = [
    (): readonly SettingsProblem[] =>
      settings.exec ? [{ path: ['exec'], message: 'applies only with `kubernetes`' }] : [],
    () => checkHostServices(settings),
    () => checkMinUp(settings, (settings.nodes ?? settings.hosts).length),
    () => checkRoles(settings, settings.nodes ?? []),
    () => checkNodeHosts(settings),
    () =>
      listNodeSettings(settings).flatMap(
        (node, index, nodes) => checkNode(settings, { node, index, earlier: nodes.slice(0, index) }) ?? [],
      ),
  ];
  const problems = rules.flatMap((rule) => unlessInvalid(rule) ?? []);
  // A wrong default setting causes the same problem for every node, so report it only once.
  return [...new Map(problems.map((problem) => [problem.path.join(), problem])).values()];
}

const HOST_SETTINGS = ['hosts', 'nodes', 'unit', 'container', 'logFiles', 'configFiles', 'dataDirs'] as const;

const checkPodSettings = (settings: ServiceSettings): readonly SettingsProblem[] =>
  HOST_SETTINGS.filter((key) => settings[key]?.length).map((key) => ({
    path: [key],
    message: 'cannot be combined with `kubernetes`, which monitors pods instead of hosts',
  }));

const checkHostServices = ({ hosts }: ServiceSettings): readonly SettingsProblem[] =>
  hosts.flatMap(({ services, container }, index) =>
    services.length > 0 && !container
      ? [
          {
            path: ['hosts', index, 'services'],
            message: 'is not used by `type: service`: set `unit` or `container` instead',
          },
        ]
      : [],
  );

const checkMinUp = ({ minUp = 0 }: ServiceSettings, count: number): readonly SettingsProblem[] =>
  minUp !== 'majority' && minUp > count
    ? [{ path: ['minUp'], message: `must be at most the number of nodes, which is ${count}`, value: minUp }]
    : [];

/** Rejects a role that no node has, because a misspelt role would leave its nodes unguarded. */
function checkRoles(settings: ServiceSettings, nodes: readonly NodeSettings[]): SettingsProblem[] {
  const { role: query, unsafeStart = [], groups = [], operations = {} } = settings;
  if (query) return [];
  const known = nodes.length === 0 ? ['node'] : [...new Set(nodes.map(({ role = 'node' }) => role))];
  const users = [
    ...unsafeStart.map(({ roles }, index) => ({ roles, path: ['unsafeStart', index] })),
    ...groups.map(({ roles }, index) => ({ roles, path: ['groups', index] })),
    ...Object.entries(operations).map(([name, { roles }]) => ({ roles, path: ['operations', name] })),
  ];
  return users.flatMap(({ roles = [], path }) =>
    roles
      .filter((role) => !known.includes(role))
      .map((value) => ({
        path: [...path, 'roles'],
        message: `must list only roles that a node has (${known.join(', ')})`,
        value,
      })),
  );
}

interface NodeInList {
  readonly node: NodeSettings;
  readonly index: number;
  readonly earlier: readonly NodeSettings[];
}

/** The problem's `path` points to where the user wrote the setting, which may be the service-wide defaults. */
function checkNode(settings: ServiceSettings, { node, index, earlier }: NodeInList): SettingsProblem | null {
  const written = settings.nodes?.[index];
  const path = [written ? 'nodes' : 'hosts', index];
  const pathOf = (key: 'unit' | 'container') => (written?.[key] === undefined ? [key] : [...path, key]);
  const host = settings.hosts.find(({ name }) => name === node.host);
  if (!host) return null;
  if (node.name === 'cluster')
    return { path, message: 'cannot be named `cluster`, which stands for the whole service' };
  if (node.unit && node.container) return { path: pathOf('container'), message: 'cannot be combined with `unit`' };
  if (node.container && !host.containers && host.transport !== 'none')
    return {
      path: pathOf('container'),
      message: `needs \`containers: docker\` or \`containers: podman\` on host ${host.name}`,
    };
  if (node.unit && host.containers)
    return {
      path: pathOf('unit'),
      message: `cannot be used on host ${host.name}, which sets \`containers\`: use \`container\``,
    };
  const message = explainUnobservable(node, host.transport !== 'none') ?? explainDuplicate(node, earlier);
  return message === null ? null : { path, message };
}

const MAX_LISTED_HOSTS = 8;

function checkNodeHosts({ nodes = [], hosts }: ServiceSettings): SettingsProblem[] {
  const names = hosts.map(({ name }) => name);
  const message = `must be the name of a host (${names.slice(0, MAX_LISTED_HOSTS).join(', ')})`;
  return nodes.flatMap(({ host }, index) =>
    names.includes(host) ? [] : [{ path: ['nodes', index, 'host'], message, value: host }],
  );
}

const explainUnobservable = ({ port, unit, container }: NodeSettings, hasHostAccess: boolean): string | null =>
  port !== undefined || (hasHostAccess && (unit ?? container))
    ? null
    : 'cannot be monitored: set `port`, or set `unit` or `container` and give its host a `transport`';

function explainDuplicate(node: NodeSettings, earlier: readonly NodeSettings[]): string | null {
  for (const key of ['unit', 'container', 'port'] as const) {
    const other = earlier.find((one) => one.host === node.host && node[key] !== undefined && one[key] === node[key]);
    if (other) return `has the same host and \`${key}\` as ${other.name}`;
  }
  return null;
}
