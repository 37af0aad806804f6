import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { SshSettings } from '../../../src/host/settings.js';
import { splitQuoted } from './formats.js';
import { type InventoryHost, reject } from './graph.js';
import { resolveVariable } from './jinja.js';

export interface Login {
  readonly address?: string;
  readonly ssh?: SshSettings;
}

/**
 * Reads how to log in to a host. What medic.yaml says in `own` wins, so the variable that it replaces need not be
 * readable. The result is not validated yet. Throws `MEDIC_CONFIG_INVALID`.
 */
export function readLogin(host: InventoryHost, own: Login): Login {
  const read = (...names: string[]) =>
    names.reduce<string | undefined>((found, name) => found ?? resolveVariable(host, `ansible_${name}`), undefined);
  if (!/^(ansible\.\w+\.)?(ssh|smart|paramiko(_ssh)?)$/.test(read('connection') ?? 'ssh'))
    reject('its `ansible_connection` is not SSH');
  const { ssh = {} } = own;
  const given: Flags = {};
  for (const name of ['ssh_extra_args', 'ssh_common_args', 'ssh_args'])
    try {
      Object.assign(given, parseRoute(read(name) ?? ''));
    } catch (error) {
      if (!ssh.config && !ssh.jump) throw error;
    }
  const port = ssh.port ?? read('ssh_port', 'port') ?? given.p;
  const found = {
    port: port && Number(port),
    user: ssh.user ?? read('ssh_user', 'user') ?? given.l,
    identity: ssh.identity ?? locate(host, read('ssh_private_key_file', 'private_key_file') ?? given.i),
    config: locate(host, given.F),
    jump: given.J === 'none' ? undefined : given.J,
    jumpIdentity: locate(host, given.jumpIdentity),
    ...ssh,
  };
  return {
    address: own.address ?? read('ssh_host', 'host') ?? host.name,
    ssh: Object.fromEntries(Object.entries(found).filter(([, value]) => value !== undefined)),
  };
}

/** A relative path that is not in the Ansible project is left to be resolved from medic.yaml. */
function locate({ projectRoot }: InventoryHost, path: string | undefined): string | undefined {
  const inProject = projectRoot && path && resolve(projectRoot, path);
  return inProject && existsSync(inProject) ? inProject : path;
}

/** The values of `ssh` flags by their letter, and of other options by their lower-case name. */
type Flags = Partial<Record<string, string>>;

const FLAG_OF_OPTION = new Map(Object.entries({ proxyjump: 'J', port: 'p', user: 'l', identityfile: 'i' }));

function parseArguments(text: string): { readonly flags: Flags; readonly operands: readonly string[] } {
  const words = splitQuoted(text) ?? reject('its SSH arguments have an open quote');
  const flags: Flags = {};
  const operands: string[] = [];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const [, flag, attached] = /^-[46AaCKkNnqTtvXxY]*([BbcDEeFIiJLlmOopRSWw])(.*)$/s.exec(word) ?? [];
    if (!word.startsWith('-')) operands.push(word);
    if (!flag) continue;
    const value = attached || (words.shift() ?? '');
    const [, option = '', setting] = /^\s*(\w+)[\s=]+(.*)$/s.exec(value) ?? [];
    if (flag === 'o') flags[FLAG_OF_OPTION.get(option.toLowerCase()) ?? option.toLowerCase()] ??= setting;
    else flags[flag] ??= value;
  }
  return { flags, operands };
}

/** Turns the usual ProxyCommand into a jump host, so that no text of the inventory is ever run. */
function parseRoute(text: string): Flags {
  const { flags } = parseArguments(text);
  if (flags.hostname) reject('its SSH arguments set HostName, which belongs in `ansible_host`');
  if ((flags.proxycommand ?? 'none') === 'none') return flags;
  const { flags: proxy, operands } = parseArguments(flags.proxycommand ?? '');
  const [program = '', target, ...rest] = operands;
  const isJump = /^(\/usr\/bin\/)?ssh$/.test(program) && /^(%h|\[%h\]):%p$/.test(proxy.W ?? '') && rest.length === 0;
  if (!isJump || !target || proxy.proxycommand || proxy.hostname || (proxy.F && flags.F && proxy.F !== flags.F))
    reject('its ProxyCommand is not `ssh -W %h:%p HOST`, so it belongs in the file that `ssh.config` names');
  const hop = `${proxy.l && !target.includes('@') ? `${proxy.l}@` : ''}${target}${proxy.p ? `:${proxy.p}` : ''}`;
  return { ...(proxy.F && { F: proxy.F }), ...flags, J: proxy.J ? `${proxy.J},${hop}` : hop, jumpIdentity: proxy.i };
}
