import { MedicError } from '../../../src/domain/errors.js';
import { toOneLine } from '../../../src/domain/text/plain-text.js';

const MAX_HOSTS = 10_000;
const MAX_GROUP_DEPTH = 50;

/** `null` is a value that cannot be used as text, such as a list or an encrypted value. */
export type Variables = Map<string, string | null>;

interface Entry {
  readonly parents: Set<string>;
  readonly variables: Variables;
}

/** An inventory's hosts and groups, before variables are inherited. */
export type Graph = Readonly<Record<'hosts' | 'groups', Map<string, Entry>>>;

export interface InventoryHost {
  readonly name: string;
  /** Includes the groups of its groups, except `all`. */
  readonly groups: readonly string[];
  getVariable(name: string): string | null | undefined;
  /** The folder that Ansible would run in. */
  readonly projectRoot?: string;
  /** The same host without ansible.cfg and the variables beside the playbooks. */
  readonly withoutProject?: InventoryHost;
}

export type VariableReader = (folder: 'group_vars' | 'host_vars', name: string) => Variables;

interface VariableSources {
  readonly defaults: Variables;
  readonly besideInventory: VariableReader;
  readonly besidePlaybooks: VariableReader;
}

export function reject(message: string): never {
  throw new MedicError('MEDIC_CONFIG_INVALID', message);
}

export function addEntry(entries: Map<string, Entry>, name: string, parent = 'all'): Entry {
  const entry = entries.get(name) ?? { parents: new Set(), variables: new Map() };
  if (parent !== 'all' && parent !== 'ungrouped') entry.parents.add(parent);
  entries.set(name, entry);
  return entry;
}

/** Drops the values of passwords, so that no other variable can refer to one. */
export function setVariables(variables: Variables, values: Iterable<readonly [string, unknown]>): void {
  for (const [name, given] of values) {
    const isSecret = /pass(word|wd|phrase)?(_|$)|secret|token/i.test(name);
    // Ansible's JSON wraps the values that a plug-in supplied.
    const value = (given as { __ansible_unsafe?: unknown } | null)?.__ansible_unsafe ?? given ?? '';
    variables.set(
      name,
      isSecret || typeof value === 'object' || String(value).includes('$ANSIBLE_VAULT') ? null : String(value),
    );
  }
}

/** Adds the hosts of a pattern such as `web[01:20].example.com:2222`. */
export function addHosts(graph: Graph, pattern: string, group: string, values: readonly [string, unknown][]): void {
  const [, ip, name, port] = /^(?:\[([\da-f:.]+)\]|((?:[^:[\]]|\[[^\]]*\])+)):(\d+)$/i.exec(pattern) ?? [];
  for (const host of expandRanges(ip ?? name ?? pattern)) {
    const isNew = !graph.hosts.has(host);
    const { variables } = addEntry(graph.hosts, host, group);
    if (port && isNew) variables.set('ansible_port', port);
    setVariables(variables, values);
    checkCount(graph.hosts.size);
  }
}

function checkCount(count: number): void {
  if (count > MAX_HOSTS) reject(`the limit is ${MAX_HOSTS} hosts`);
}

const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';

function expandRanges(pattern: string): string[] {
  if (pattern.length > 255) reject('a host name is longer than 255 characters');
  if (!pattern.includes('[')) return [pattern];
  const [, head, range = '', step = '1', tail = ''] =
    /^([^[]*)\[(\d*:\d+|[a-z]:[a-z])(?::([1-9]\d*))?\](.*)$/i.exec(pattern) ?? [];
  const [first = '', last = ''] = range.split(':');
  const isNumeric = /\d/.test(last);
  const [start = 0, end = 0] = [first, last].map((one) => (isNumeric ? Number(one) : LETTERS.indexOf(one)));
  if (head === undefined || start > end) reject(`\`${toOneLine(pattern, 80)}\` needs a range like [01:20] or [a:f]`);
  const length = Math.floor((end - start) / Number(step)) + 1;
  const tails = expandRanges(tail);
  checkCount(length * tails.length);
  return Array.from({ length }, (_, index) => start + index * Number(step)).flatMap((at) =>
    tails.map((rest) => `${head}${isNumeric ? String(at).padStart(first.length, '0') : LETTERS[at]}${rest}`),
  );
}

/**
 * Gives each host its variables in Ansible's order of precedence: groups in the inventory, `group_vars`, the host in
 * the inventory, then `host_vars`. Among groups, the deeper one wins, then the higher priority, then the later name.
 * Files beside the playbooks win over those beside the inventory, except that `all` loses to every other group.
 */
export function flattenGraph(
  { hosts, groups }: Graph,
  { defaults, besideInventory, besidePlaybooks }: VariableSources,
): InventoryHost[] {
  const depths = new Map([['all', 0]]);
  const getDepth = (name: string, level = 0): number => {
    if (level > MAX_GROUP_DEPTH) reject(`the group ${name} contains itself, or is over ${MAX_GROUP_DEPTH} groups deep`);
    const parents = [...(groups.get(name)?.parents ?? [])];
    const depth = depths.get(name) ?? 1 + Math.max(0, ...parents.map((parent) => getDepth(parent, level + 1)));
    depths.set(name, depth);
    return depth;
  };
  const getPriority = (name: string) => Number(groups.get(name)?.variables.get('ansible_group_priority') ?? 1);
  const readers = [besideInventory, besidePlaybooks];
  const fromFiles = readers.map(
    (read) => new Map(['all', 'ungrouped', ...groups.keys()].map((one) => [one, read('group_vars', one)])),
  );
  return [...hosts].map(([name, { parents, variables }]) => {
    const found = new Set(['all', ...(parents.size > 0 ? parents : ['ungrouped'])]);
    for (const group of found) for (const parent of groups.get(group)?.parents ?? []) found.add(parent);
    const ordered = [...found].sort().sort((a, b) => getDepth(a) - getDepth(b) || getPriority(a) - getPriority(b));
    const layers = [
      defaults,
      new Map(Object.entries({ inventory_hostname: name, inventory_hostname_short: name.replace(/\..*/, '') })),
      ...ordered.map((group) => groups.get(group)?.variables),
      ...fromFiles.map((files) => files.get('all')),
      ...fromFiles.flatMap((files) => ordered.slice(1).map((group) => files.get(group))),
      variables,
      ...readers.map((read) => read('host_vars', name)),
    ];
    return { name, groups: ordered.slice(1), getVariable: (key) => layers.findLast((one) => one?.has(key))?.get(key) };
  });
}
