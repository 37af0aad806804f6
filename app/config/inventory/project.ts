import { existsSync, readdirSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { getFolder, listVariableFolders, readText } from './files.js';
import type { Variables } from './graph.js';

const MAX_LEVELS_UP = 3;
const WRITABLE_BY_ALL = 0o002;

/** What `ansible-playbook` reads besides the inventory, when it runs in the inventory's project. */
export interface Project {
  readonly root: string;
  readonly configFile: string | undefined;
  /** The folders with playbooks and variables of their own, nearest first. */
  readonly playbookFolders: readonly string[];
}

export function findProject(inventory: string): Project {
  const own = getFolder(inventory);
  const roots = listPossibleRoots(own);
  const withConfig = roots.find(hasConfig);
  const playbookFolders = listPossiblePlaybookFolders(roots).filter(
    (folder) =>
      folder !== own && listVariableFolders(folder).some(existsSync) && (folder === withConfig || hasPlaybook(folder)),
  );
  return {
    root: withConfig ?? playbookFolders[0] ?? own,
    configFile: listPossibleConfigFiles(roots).find(existsSync),
    playbookFolders,
  };
}

/** Lists the paths that decide where Medic logs in, including those that would if they were created. */
export function listLoginPaths(inventory: string): string[] {
  const own = getFolder(inventory);
  const roots = listPossibleRoots(own);
  const variables = [own, ...listPossiblePlaybookFolders(roots)].flatMap(listVariableFolders);
  return [...new Set([inventory, ...variables, ...listPossibleConfigFiles(roots)])];
}

const hasConfig = (folder: string): boolean => existsSync(join(folder, 'ansible.cfg'));

/** Like Ansible, this trusts no folder in which anyone could put an ansible.cfg, such as /tmp. */
function listPossibleRoots(folder: string, level = 0): string[] {
  if (level > MAX_LEVELS_UP || folder === dirname(folder) || statSync(folder).mode & WRITABLE_BY_ALL) return [];
  const isTop = hasConfig(folder) || existsSync(join(folder, '.git'));
  return isTop ? [folder] : [folder, ...listPossibleRoots(dirname(folder), level + 1)];
}

const listPossiblePlaybookFolders = (roots: readonly string[]): string[] =>
  roots.flatMap((root) => [root, join(root, 'playbooks')]);

/** Ansible reads only the first of these that exists. */
function listPossibleConfigFiles(roots: readonly string[]): string[] {
  const named = process.env.ANSIBLE_CONFIG;
  return [
    ...(named ? [resolve(named, hasConfig(named) ? 'ansible.cfg' : '')] : []),
    ...roots.map((root) => join(root, 'ansible.cfg')),
    join(homedir(), '.ansible.cfg'),
    '/etc/ansible/ansible.cfg',
  ];
}

function hasPlaybook(folder: string): boolean {
  const isPlaybook = (text: string) =>
    /^ *- /.test(/^(?!---) *[^\s#].*/m.exec(text)?.[0] ?? '') && /^[ -]+(hosts|[\w.]*import_playbook):/m.test(text);
  try {
    return readdirSync(folder).some((name) => /\.ya?ml$/.test(name) && isPlaybook(readText(join(folder, name))));
  } catch {
    // The file that cannot be read may be the playbook.
    return true;
  }
}

const LOGIN_SETTINGS = [
  { variable: 'ansible_user', section: 'defaults', key: 'remote_user' },
  { variable: 'ansible_port', section: 'defaults', key: 'remote_port' },
  { variable: 'ansible_private_key_file', section: 'defaults', key: 'private_key_file' },
  { variable: 'ansible_ssh_args', section: 'ssh_connection', key: 'ssh_args' },
  { variable: 'ansible_ssh_common_args', section: 'ssh_connection', key: 'ssh_common_args' },
  { variable: 'ansible_ssh_extra_args', section: 'ssh_connection', key: 'ssh_extra_args' },
];

/** Reads the login from the text of ansible.cfg, and from overrides such as `ANSIBLE_REMOTE_USER`. */
export function parseDefaultLogin(config: string): Variables {
  const settings = parseConfig(config);
  const variables: Variables = new Map();
  for (const { variable, section, key } of LOGIN_SETTINGS) {
    const value = process.env[`ANSIBLE_${key.toUpperCase()}`] ?? settings.get(`${section}.${key}`);
    if (value) variables.set(variable, value.trim().replace(/^(['"])(.*)\1$/, '$2'));
  }
  return variables;
}

/** Follows Python's configparser: `:` is as good as `=`, and a line that is indented further continues a value. */
function parseConfig(text: string): Map<string, string> {
  const settings = new Map<string, string>();
  let section = '';
  let last: { name: string; indent: number } | undefined;
  for (const raw of text.split('\n')) {
    const line = raw.replace(/\s;.*/s, '').trim();
    const indent = raw.search(/\S/);
    if (/^([#;]|$)/.test(line)) continue;
    if (last && indent > last.indent) {
      settings.set(last.name, `${settings.get(last.name)} ${line}`);
      continue;
    }
    section = /^\[([^\]]+)\]/.exec(line)?.[1] ?? section;
    const [, key, value = ''] = /^(\w+)\s*[=:](.*)/.exec(line) ?? [];
    last = key ? { name: `${section}.${key.toLowerCase()}`, indent } : undefined;
    if (last) settings.set(last.name, value);
  }
  return settings;
}
