import { execFile, spawnSync } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { toOneLine } from '../../../src/domain/text/plain-text.js';
import { redact } from '../../../src/domain/text/redact.js';
import { getPrivateAnsibleFolder } from '../ansible-paths.js';
import {
  createVariableReader,
  getFolder,
  listFiles,
  listVariableFiles,
  MAX_BYTES,
  VAULT_HEADER,
  withText,
  YAML_FILE,
} from './files.js';
import { addDocument, addIni, parseAnsibleYaml } from './formats.js';
import { flattenGraph, type Graph, type InventoryHost, reject, type VariableReader } from './graph.js';
import { findProject, type Project, parseDefaultLogin } from './project.js';

const ANSIBLE_TIMEOUT_MS = 60_000;
const RETRY_AFTER_MS = 60_000;
const NOT_A_SOURCE = /^\.|^(group_vars|host_vars|vars_plugins)$|(~|\.(py[co]|swp|bak|rpm|md|txt|rst|orig|cfg|retry))$/;

export interface Inventory {
  readonly hosts: readonly InventoryHost[];
  readonly warnings: readonly string[];
}

/** A script or a plug-in is run again after this long. Each run may cost a request to a cloud's API. */
const DYNAMIC_LIFETIME_MS = 5 * 60_000;

interface Entry {
  readonly version: string;
  readonly readAtMs: number;
  readonly result: Inventory | Error;
}

const cache = new Map<string, Entry>();

function listSources(path: string) {
  if (!existsSync(path)) reject(`The inventory ${path} does not exist.`);
  const [sources, project] = [listFiles(path, NOT_A_SOURCE), findProject(path)];
  const files = [...sources, ...listVariableFiles(getFolder(path)), ...listProjectFiles(project)];
  return { sources, project, version: files.map(getVersion).join() };
}

function explainFailure(path: string, { message }: Error): never {
  return reject(existsSync(path) ? `Cannot read the inventory ${path}: ${toOneLine(message, 500)}.` : message);
}

const requireHosts = (inventory: Inventory): Inventory =>
  inventory.hosts.length > 0 ? inventory : reject('it lists no hosts');

/**
 * Reads an Ansible inventory file or folder, again only if one of its files has changed. Ansible runs only for scripts
 * and plug-ins: on plain files it would take seconds for each command, and would insist on decrypting every vault.
 *
 * @throws MedicError `MEDIC_CONFIG_INVALID`
 */
export function readInventory(path: string): Inventory {
  try {
    const { sources, project, version } = listSources(path);
    let entry = cache.get(path);
    if (entry?.version !== version || (entry.result instanceof Error && Date.now() - entry.readAtMs > RETRY_AFTER_MS)) {
      try {
        entry = { version, readAtMs: Date.now(), result: loadInventory(path, sources, project, runAnsible) };
      } catch (error) {
        entry = { version, readAtMs: Date.now(), result: error as Error };
      }
      cache.set(path, entry);
    }
    if (entry.result instanceof Error) throw entry.result;
    return requireHosts(entry.result);
  } catch (error) {
    return explainFailure(path, error as Error);
  }
}

/**
 * Like `readInventory`, but also runs a script or a plug-in again once its result is old, and does not block meanwhile.
 * If that fails or lists no hosts, this throws, and `readInventory` keeps the last result.
 */
export async function refreshInventory(path: string): Promise<Inventory> {
  try {
    const { sources, project, version } = listSources(path);
    const entry = cache.get(path);
    const known = entry?.version === version && !(entry.result instanceof Error) ? entry.result : undefined;
    const isDynamic = hasDynamicSource(getFolder(path), sources);
    if (known && (!isDynamic || Date.now() - (entry?.readAtMs ?? 0) < DYNAMIC_LIFETIME_MS)) return requireHosts(known);
    const listed = isDynamic ? await runAnsibleInBackground(path) : '';
    const result = requireHosts(loadInventory(path, sources, project, () => listed));
    cache.set(path, { version, readAtMs: Date.now(), result });
    return result;
  } catch (error) {
    return explainFailure(path, error as Error);
  }
}

function getVersion(file: string): string {
  const { size, ctimeMs } = statSync(file);
  return `${file} ${size} ${ctimeMs}`;
}

function listProjectFiles({ configFile, playbookFolders }: Project): string[] {
  try {
    return playbookFolders.flatMap(listVariableFiles).concat(configFile ?? []);
  } catch {
    // `loadInventory` warns about the folder.
    return [];
  }
}

const NO_VARIABLES: VariableReader = () => new Map();

/** Medic only infers the project, so a file in it that cannot be read is a warning rather than an error. */
function loadInventory(
  path: string,
  sources: readonly string[],
  project: Project,
  list: (path: string) => string,
): Inventory {
  const folder = getFolder(path);
  const { root, configFile } = project;
  const [playbookFolder, ...others] = project.playbookFolders;
  const warnings = new Set(
    others.map((other) => `Medic reads the Ansible variables in ${playbookFolder}, and ignores those in ${other}`),
  );
  const parsed = parseFiles(folder, sources);
  const graph = parsed ?? { hosts: new Map(), groups: new Map() };
  if (!parsed) addDocument(graph, parseAnsibleYaml(list(path)));
  const besideInventory = parsed ? createVariableReader(folder, warnings) : NO_VARIABLES;
  const folders = new Map(Object.entries({ inventory_dir: folder, playbook_dir: playbookFolder ?? root }));
  let hosts = flattenGraph(graph, { defaults: folders, besideInventory, besidePlaybooks: NO_VARIABLES });
  try {
    const login = configFile ? withText(root, configFile, parseDefaultLogin) : parseDefaultLogin('');
    if (configFile || playbookFolder || login.size > 0) {
      const besidePlaybooks = playbookFolder ? createVariableReader(playbookFolder, warnings) : NO_VARIABLES;
      const inProject = flattenGraph(graph, {
        defaults: new Map([...folders, ...login]),
        besideInventory,
        besidePlaybooks,
      });
      hosts = inProject.map((host, index) => ({ ...host, projectRoot: root, withoutProject: hosts[index] }));
    }
  } catch (error) {
    warnings.add(
      `Medic ignores the logins of the Ansible project ${root}: ${toOneLine((error as Error).message, 500)}`,
    );
  }
  return { hosts, warnings: [...warnings] };
}

/** Returns `null` if only Ansible can read one of the sources. */
function parseFiles(folder: string, sources: readonly string[]): Graph | null {
  if (hasDynamicSource(folder, sources)) return null;
  const graph: Graph = { hosts: new Map(), groups: new Map() };
  for (const file of sources)
    withText(folder, file, (text) => {
      if (text.startsWith(VAULT_HEADER)) reject('Medic does not decrypt vaults');
      const isYaml = YAML_FILE.test(file) || /^(---|\{|\S*[^\s:]:(\s|$))/.test(/^ *([^\s#;].*)/m.exec(text)?.[1] ?? '');
      if (isYaml) addDocument(graph, parseAnsibleYaml(text));
      else addIni(graph, text);
    });
  return graph;
}

const needsAnsible = (file: string, text: string): boolean =>
  text.startsWith('#!') || text.startsWith('\x7fELF') || file.endsWith('.toml') || /^plugin: +[^\s#]/m.test(text);

const hasDynamicSource = (folder: string, sources: readonly string[]): boolean =>
  sources.some((file) => withText(folder, file, (text) => needsAnsible(file, text)));

function buildAnsibleCommand(path: string) {
  const { PATH = '' } = process.env;
  const folders = [...PATH.split(delimiter).filter(Boolean), join(getPrivateAnsibleFolder(process.env), 'bin')];
  const program =
    folders.map((bin) => join(bin, 'ansible-inventory')).find((file) => existsSync(file)) ??
    reject('it needs Ansible. Install that, or name a file with the output of `ansible-inventory --list`');
  const options = {
    encoding: 'utf8',
    timeout: ANSIBLE_TIMEOUT_MS,
    maxBuffer: MAX_BYTES,
    // By default, Ansible only warns about a source that fails, and lists the hosts of the others.
    env: { ...process.env, ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED: 'true', ANSIBLE_ASK_VAULT_PASS: 'false' },
  } as const;
  return { program, args: ['--inventory', path, '--list'], options };
}

const rejectRun = (why: string): never =>
  reject(`\`ansible-inventory --list\` failed: ${redact(why, { known: [] }).text}`);

function runAnsible(path: string): string {
  const { program, args, options } = buildAnsibleCommand(path);
  const { status, stdout, stderr, error } = spawnSync(program, args, options);
  return status === 0 ? stdout : rejectRun(error?.message ?? stderr);
}

function runAnsibleInBackground(path: string): Promise<string> {
  const { program, args, options } = buildAnsibleCommand(path);
  return promisify(execFile)(program, args, options).then(
    ({ stdout }) => stdout,
    ({ stderr, message }: Error & { stderr?: string }) => rejectRun(stderr || message),
  );
}
