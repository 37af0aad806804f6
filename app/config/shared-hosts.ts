import { createHash } from 'node:crypto';
import { isIP } from 'node:net';
import * as z from 'zod';
import { keepError } from '../../src/config/config-issue.js';
import { crossCheck } from '../../src/config/cross-check.js';
import { resolveFilePaths } from '../../src/config/file-paths.js';
import { formatZodIssue } from '../../src/config/issue-message.js';
import { checkUniqueNames, NAME } from '../../src/config/name.js';
import { toShortName } from '../../src/config/render-config.js';
import { formatYamlPath, type YamlPath } from '../../src/config/yaml-source.js';
import { toOneLine } from '../../src/domain/text/plain-text.js';
import type { KnownHost } from '../../src/host/settings.js';
import { Environment, HOST_FIELDS, SharedHost } from './host-schema.js';
import { type InventoryHost, reject } from './inventory/graph.js';
import { readLogin } from './inventory/login.js';
import { readInventory } from './inventory/read.js';

export const DEFAULT_ENVIRONMENT = 'production';
const MAX_WARNINGS = 5;

const HostEntry = z
  .strictObject({
    ...SharedHost.in.shape,
    transport: HOST_FIELDS.transport.unwrap().default('ssh').describe('How Medic runs commands on the host.'),
  })
  .partial({ address: true, environment: true })
  .describe('a host');

const InventorySection = HostEntry.pick({
  environment: true,
  access: true,
  autonomy: true,
  sudo: true,
  readAsRoot: true,
  excludePaths: true,
  systemd: true,
})
  .extend({
    ansible: z.string().min(1).describe('An inventory file or folder, or the output of `ansible-inventory --list`.'),
    ssh: HOST_FIELDS.ssh.unwrap().omit({ address: true }).optional().describe("Overrides the inventory's variables."),
    groups: z
      .record(
        z.string(),
        HostEntry.pick({
          environment: true,
          access: true,
          autonomy: true,
          readAsRoot: true,
          excludePaths: true,
        }).describe('a group'),
      )
      .optional()
      .describe('Settings for the hosts of a group. A later group overrides an earlier one.'),
  })
  .describe('the inventory');

export const ESTATE_FIELDS = {
  environment: Environment.optional().describe('The environment of the hosts and services that name none.'),
  inventory: InventorySection.optional().describe(
    'An Ansible inventory, which Medic follows while it runs. The settings for its hosts are read at startup.',
  ),
  hosts: z
    .array(HostEntry)
    .check(crossCheck(checkUniqueNames))
    .optional()
    .describe('Hosts that services share. An entry overrides the settings of the inventory host with its name.'),
};

/** The settings as they are written, without defaults, so that one layer can override another. */
export type EstateSettings = z.input<z.ZodObject<typeof ESTATE_FIELDS>>;
type Layer = Partial<z.input<typeof HostEntry>>;

/** An inventory host that Medic cannot log in to. */
export interface UnusableHost extends Pick<KnownHost, 'name' | 'alias' | 'groups'> {
  readonly problem: string;
}

export interface SharedHosts {
  readonly hosts: readonly KnownHost[];
  readonly unusable: readonly UnusableHost[];
  readonly warnings: readonly string[];
}

export interface HostContext {
  readonly configFile: string;
  /** Returns the environment for the setting at `path`, which names none. */
  getEnvironment(path: YamlPath): string;
  report(path: YamlPath, message: string): void;
}

/** Combines `inventory` and the top-level `hosts`. */
export function loadSharedHosts({ inventory, hosts: entries = [] }: EstateSettings, context: HostContext): SharedHosts {
  const { ansible, groups = {}, ...common } = inventory ?? {};
  const listed = readListed(ansible, context);
  for (const group of Object.keys(groups))
    if (listed.hosts.length > 0 && !listed.hosts.some((host) => host.groups.includes(group)))
      context.report(['inventory', 'groups', group], `No host of the inventory is in the group \`${group}\`.`);
  const overrides = new Map(entries.map((entry) => [entry.name, entry]));
  const hosts: KnownHost[] = [];
  const unusable: UnusableHost[] = [];
  const fallbacks: string[] = [];
  for (const [name, host] of nameHosts(listed.hosts)) {
    const ofGroups = Object.entries(groups).flatMap(([group, layer]) => (host.groups.includes(group) ? [layer] : []));
    const own = [common, ...ofGroups, overrides.get(name) ?? {}].reduce<Layer>(overlay, {});
    overrides.delete(name);
    const names = {
      name,
      ...(name !== host.name && { alias: host.name }),
      groups: [...host.groups, ...(own.groups ?? [])],
    };
    const parse = (variant: InventoryHost) => {
      const login = (own.transport ?? 'ssh') === 'ssh' && readLogin(variant, own);
      return parseHost({ address: host.name, ...own, ...login, ...names }, ['inventory'], context);
    };
    try {
      hosts.push(parseWithFallback(host, parse, fallbacks));
    } catch (error) {
      const problem = `Medic cannot use the inventory host ${toOneLine(host.name, 80)}: ${keepError(error).message}`;
      unusable.push({ ...names, problem });
    }
  }
  for (const [index, entry] of entries.entries())
    try {
      if (overrides.has(entry.name)) hosts.push(parseHost(entry, ['hosts', index], context));
    } catch (error) {
      context.report(['hosts', index], `The host ${entry.name} is invalid: ${keepError(error).message}.`);
    }
  const warnings = [...unusable.map(({ problem }) => problem), ...fallbacks, ...listed.warnings];
  const more = warnings.splice(MAX_WARNINGS).length;
  if (more > 0) warnings.push(`the inventory has ${more} more such problems`);
  return { hosts: resolveFilePaths(hosts, context.configFile).value, unusable, warnings };
}

/** A host that works with the inventory alone is not lost because its project has a login that Medic cannot use. */
function parseWithFallback(
  host: InventoryHost,
  parse: (host: InventoryHost) => KnownHost,
  warnings: string[],
): KnownHost {
  try {
    return parse(host);
  } catch (error) {
    if (!host.withoutProject) throw error;
    const parsed = parse(host.withoutProject);
    warnings.push(
      `Medic ignores ansible.cfg and the playbooks' variables for the host ${parsed.name}: ${keepError(error).message}`,
    );
    return parsed;
  }
}

function readListed(file: string | undefined, { configFile, report }: HostContext) {
  try {
    if (file) return readInventory(resolveFilePaths({ file }, configFile).value.file);
  } catch (error) {
    report(['inventory', 'ansible'], keepError(error).message);
  }
  return { hosts: [], warnings: [] };
}

/** `access` and `sudo` both say what Medic may do, so a layer that sets either replaces both. */
function overlay(base: Layer, own: Layer): Layer {
  const { access: _access, sudo: _sudo, ...rest } = base;
  // A host's own exclusions add to those of its groups.
  const excluded = base.excludePaths &&
    own.excludePaths && { excludePaths: [...base.excludePaths, ...own.excludePaths] };
  return {
    ...((own.access ?? own.sudo) === undefined ? base : rest),
    ...own,
    ...excluded,
    ssh: { ...base.ssh, ...own.ssh },
  };
}

function parseHost(entry: Layer, path: YamlPath, { getEnvironment }: HostContext): KnownHost {
  if (entry.address === undefined) reject('it has no `address`, and no inventory host has this name');
  const { data, error } = SharedHost.safeParse(
    { transport: 'ssh', ...entry, environment: entry.environment ?? getEnvironment(path) },
    { error: (issue) => formatZodIssue(issue, new Map()) },
  );
  return data ?? reject(error.issues.map((issue) => `\`${formatYamlPath(issue.path)}\` ${issue.message}`).join('; '));
}

/** Names `web-1.example.com` `web-1` if no other host could be meant. No name depends on the order of the hosts. */
function nameHosts(hosts: readonly InventoryHost[]): [string, InventoryHost][] {
  const listChoices = (name: string) =>
    NAME.test(name) ? [name] : [isIP(name) ? name : name.replace(/\..*/, ''), name].map((one) => toShortName(one, 'h'));
  const counts = new Map<string, number>();
  for (const { name } of hosts)
    for (const one of new Set(listChoices(name))) counts.set(one, (counts.get(one) ?? 0) + 1);
  return hosts.map((host) => [
    listChoices(host.name).find((one) => one === host.name || counts.get(one) === 1) ??
      `${toShortName(host.name, 'h')}-${createHash('sha256').update(host.name).digest('hex').slice(0, 7)}`,
    host,
  ]);
}
