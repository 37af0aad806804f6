import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { delimiter, dirname, extname, join, relative, sep } from 'node:path';
import { decodeSavedText } from '../../../src/config/decode-text.js';
import { toOneLine } from '../../../src/domain/text/plain-text.js';
import { redact } from '../../../src/domain/text/redact.js';
import { getPrivateAnsibleFolder } from '../ansible-paths.js';
import { addDocument, addIni, listEntries, parseAnsibleYaml } from './formats.js';
import { flattenGraph, type Graph, type InventoryHost, reject, setVariables, type Variables } from './graph.js';

const MAX_BYTES = 32 * 1024 ** 2;
const MAX_FOLDER_DEPTH = 8;
const ANSIBLE_TIMEOUT_MS = 60_000;
const RETRY_AFTER_MS = 60_000;
const YAML_FILE = /\.(ya?ml|json)$/;
const NOT_A_SOURCE = /^\.|^(group_vars|host_vars|vars_plugins)$|(~|\.(py[co]|swp|bak|rpm|md|txt|rst|orig|cfg|retry))$/;
const VAULT_HEADER = '$ANSIBLE_VAULT';

export interface Inventory {
  readonly hosts: readonly InventoryHost[];
  readonly warnings: readonly string[];
}

const cache = new Map<string, { version: string; expiresAtMs: number; result: Inventory | Error }>();

/**
 * Reads an Ansible inventory file or folder, again only if one of its files has changed. Ansible runs only for scripts
 * and plug-ins: on plain files it would take seconds for each command, and would insist on decrypting every vault.
 *
 * @throws MedicError `MEDIC_CONFIG_INVALID`
 */
export function readInventory(path: string): Inventory {
  if (!existsSync(path)) reject(`The inventory ${path} does not exist.`);
  try {
    const folder = statSync(path).isDirectory() ? path : dirname(path);
    const sources = listFiles(path, NOT_A_SOURCE);
    const varsFiles = ['group_vars', 'host_vars'].flatMap((name) => listFiles(join(folder, name), /^\.|~$/));
    const version = [...sources, ...varsFiles].map(getVersion).join();
    let entry = cache.get(path);
    if (entry?.version !== version || entry.expiresAtMs < Date.now()) {
      try {
        entry = { version, expiresAtMs: Infinity, result: parseFiles(folder, sources, varsFiles) ?? runAnsible(path) };
      } catch (error) {
        entry = { version, expiresAtMs: Date.now() + RETRY_AFTER_MS, result: error as Error };
      }
      cache.set(path, entry);
    }
    if (entry.result instanceof Error) throw entry.result;
    return entry.result.hosts.length > 0 ? entry.result : reject('it lists no hosts');
  } catch (error) {
    return reject(`Cannot read the inventory ${path}: ${toOneLine((error as Error).message, 500)}.`);
  }
}

function getVersion(file: string): string {
  const { size, ctimeMs } = statSync(file);
  return `${file} ${size} ${ctimeMs}`;
}

function listFiles(path: string, ignored: RegExp, depth = 0): string[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isDirectory()) return stats?.isFile() ? [path] : [];
  if (depth > MAX_FOLDER_DEPTH) reject(`${path} is more than ${MAX_FOLDER_DEPTH} folders deep`);
  const names = readdirSync(path).filter((name) => !ignored.test(name));
  return names.sort().flatMap((name) => listFiles(join(path, name), ignored, depth + 1));
}

/** Returns `null` if only Ansible can read one of the sources. */
function parseFiles(folder: string, sources: readonly string[], varsFiles: readonly string[]): Inventory | null {
  function withText<T>(file: string, use: (text: string) => T): T {
    try {
      if (statSync(file).size > MAX_BYTES) reject(`the limit is ${MAX_BYTES / 1024 ** 2} MiB`);
      return use(decodeSavedText(readFileSync(file)));
    } catch (error) {
      return reject(`${relative(folder, file)}: ${(error as Error).message}`);
    }
  }
  if (sources.some((file) => withText(file, (text) => needsAnsible(file, text)))) return null;
  const graph: Graph = { hosts: new Map(), groups: new Map() };
  for (const file of sources)
    withText(file, (text) => {
      if (text.startsWith(VAULT_HEADER)) reject('Medic does not decrypt vaults');
      const isYaml = YAML_FILE.test(file) || /^(---|\{|\S*[^\s:]:(\s|$))/.test(/^ *([^\s#;].*)/m.exec(text)?.[1] ?? '');
      if (isYaml) addDocument(graph, parseAnsibleYaml(text));
      else addIni(graph, text);
    });
  const byOwner = new Map<string, string[]>();
  for (const file of varsFiles) {
    const [kind, owner, inner] = relative(folder, file).split(sep);
    const key = `${kind}/${owner}`;
    if (!inner || YAML_FILE.test(file) || !extname(file)) byOwner.set(key, [...(byOwner.get(key) ?? []), file]);
  }
  const warnings = new Set<string>();
  const hosts = flattenGraph(graph, (kind, name) => {
    const variables: Variables = new Map();
    const files = ['', '.yml', '.yaml', '.json'].map((suffix) => byOwner.get(`${kind}/${name}${suffix}`)).find(Boolean);
    for (const file of files ?? [])
      withText(file, (text) => {
        if (text.startsWith(VAULT_HEADER)) warnings.add(`${file} is encrypted, so Medic ignores its variables`);
        else setVariables(variables, listEntries(parseAnsibleYaml(text), 'the file'));
      });
    return variables;
  });
  return { hosts, warnings: [...warnings] };
}

const needsAnsible = (file: string, text: string): boolean =>
  text.startsWith('#!') || text.startsWith('\x7fELF') || file.endsWith('.toml') || /^plugin: +[^\s#]/m.test(text);

function runAnsible(path: string): Inventory {
  const { PATH = '' } = process.env;
  const folders = [...PATH.split(delimiter).filter(Boolean), join(getPrivateAnsibleFolder(process.env), 'bin')];
  const program =
    folders.map((bin) => join(bin, 'ansible-inventory')).find((file) => existsSync(file)) ??
    reject('it needs Ansible. Install that, or name a file with the output of `ansible-inventory --list`');
  const { status, stdout, stderr, error } = spawnSync(program, ['--inventory', path, '--list'], {
    encoding: 'utf8',
    timeout: ANSIBLE_TIMEOUT_MS,
    maxBuffer: MAX_BYTES,
    // By default, Ansible only warns about a source that fails, and lists the hosts of the others.
    env: { ...process.env, ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED: 'true', ANSIBLE_ASK_VAULT_PASS: 'false' },
  });
  if (status !== 0)
    reject(`\`ansible-inventory --list\` failed: ${error?.message ?? redact(stderr, { known: [] }).text}`);
  const graph: Graph = { hosts: new Map(), groups: new Map() };
  addDocument(graph, parseAnsibleYaml(stdout));
  return { hosts: flattenGraph(graph, () => new Map()), warnings: [] };
}
