import { existsSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { ConfigError } from '../../config/config-issue.js';
import { readConfigText } from '../../config/yaml-file.js';
import { parseYamlSource, type YamlSource } from '../../config/yaml-source.js';
import { MedicError } from '../../domain/errors.js';
import { packageRoot } from '../../util/package-root.js';
import type { Mistake } from '../definition.js';
import { suggestName } from '../expression/translation.js';
import { isMapping } from '../expression/value.js';
import { CHECK_FIELDS } from '../schema.js';
import { buildMistake, type Entry, selectEntry, toMistake, withValue } from './entry.js';
import { fillPackFile, overlayEntries, type PackFiles } from './packs.js';

/** The source and check definitions from all of a service's check files, before they are validated. */
export interface Entries {
  readonly sources: { readonly name: string; readonly entry: Entry }[];
  readonly checks: { readonly entry: Entry }[];
  readonly declared: { readonly queries: Map<string, Entry>; sql?: Entry; console?: Entry };
  readonly mistakes: Mistake[];
  readonly files: Set<string>;
  /** The service's entry in medic.yaml, if it was read. */
  readonly root?: Entry | null;
}

const MAX_FILES = 1_000;

/** `root` is the mapping in medic.yaml that has the keys `sources` and `checks`. */
export async function collectEntries(
  root: Entry | null,
  shipped: readonly string[],
  pack?: PackFiles | null,
): Promise<Entries> {
  const entries: Entries = {
    sources: [],
    checks: [],
    declared: { queries: new Map() },
    mistakes: [],
    files: new Set(),
    root,
  };
  for (const path of shipped) for (const file of await listFiles(path)) await addFile(entries, file, 'shipped');
  const addLayer = async (add: (layer: Entries) => Promise<void>) => {
    const layer: Entries = { ...entries, sources: [], checks: [] };
    await add(layer);
    Object.assign(entries, overlayEntries(entries, layer));
  };
  if (pack) for (const folder of pack.folders) await addLayer((layer) => addPack(layer, folder, pack));
  if (root) addQueries(entries, root);
  if (root) await (pack ? addLayer((layer) => addMapping(layer, root)) : addMapping(entries, root));
  return entries;
}

async function addPack(entries: Entries, folder: string, pack: PackFiles): Promise<void> {
  const checks = join(folder, 'checks');
  await addFile(entries, join(folder, 'pack.yaml'), 'shipped', pack, (_, mapping) => {
    addQueries(entries, mapping);
    return addMapping(entries, mapping);
  });
  for (const file of existsSync(checks) ? await listFiles(checks) : []) await addFile(entries, file, 'shipped', pack);
}

/**
 * Lays the queries of medic.yaml or of a pack over the earlier ones. `null` removes one. A checks file cannot declare
 * queries, because Medic takes their commands on trust.
 */
function addQueries({ declared, mistakes }: Entries, mapping: Entry): void {
  const { queries, ...settings } = mapping.yaml.value as Record<string, unknown>;
  for (const key of ['sql', 'console'] as const) {
    const value = settings[key];
    if (value === undefined) continue;
    const [own, base] = [selectEntry(mapping, [key]), declared[key]?.yaml.value];
    // A console with its own command is the team's, so it does not take the pack's user or wait for `access: repair`.
    const isOwnConsole = key === 'console' && isMapping(value) && 'command' in value;
    const reset = isOwnConsole && { user: undefined, enabled: undefined };
    declared[key] =
      value === null
        ? undefined
        : isMapping(value) && isMapping(base)
          ? withValue(own, { ...base, ...reset, ...value })
          : own;
  }
  if (queries === null) declared.queries.clear();
  else if (isMapping(queries))
    for (const [name, query] of Object.entries(queries))
      if (query === null) declared.queries.delete(name);
      else declared.queries.set(name, selectEntry(mapping, ['queries', name]));
  else if (queries !== undefined)
    mistakes.push(buildMistake(mapping, ['queries'], '`queries` must be a mapping from names to queries.'));
}

async function addMapping(entries: Entries, mapping: Entry): Promise<void> {
  const { sources, checks } = mapping.yaml.value as Record<string, unknown>;
  const reject = (key: string, expected: string) =>
    entries.mistakes.push(buildMistake(mapping, [key], `\`${key}\` must be ${expected}.`));
  if (isMapping(sources))
    for (const name of Object.keys(sources))
      entries.sources.push({ name, entry: selectEntry(mapping, ['sources', name]) });
  else if (sources !== undefined && sources !== null) reject('sources', 'a mapping from names to sources');
  if (Array.isArray(checks))
    for (const index of checks.keys()) await addItem(entries, selectEntry(mapping, ['checks', index]));
  else if (typeof checks === 'string') await addItem(entries, selectEntry(mapping, ['checks']));
  else if (checks !== undefined && checks !== null) reject('checks', 'a list: start each check with `-`');
}

/** Adds one item of a `checks` list. In medic.yaml, a string item is the path of a file or folder to load. */
async function addItem(entries: Entries, item: Entry): Promise<void> {
  const { value } = item.yaml;
  if (typeof value !== 'string' || item.origin !== 'config') return void entries.checks.push({ entry: item });
  const path = value.startsWith('~/') ? join(homedir(), value.slice(2)) : resolve(dirname(item.file), value);
  try {
    for (const file of await listFiles(path)) await addFile(entries, file, 'included');
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reason = code === 'ENOENT' ? 'there is no such file or folder' : message;
    const mistake = buildMistake(item, [], `Cannot read the checks in ${path}: ${reason}.`);
    entries.mistakes.push({ ...mistake, code: 'MEDIC_CONFIG_UNREADABLE' });
  }
}

/** Tests for `medic check test` may be in the same folder as the checks. */
export const isTestFile = (name: string): boolean => /\.test\.ya?ml$/i.test(name);

/** Returns the file itself, or the YAML files of a folder in the order of their names. */
export async function listFiles(path: string, isWanted = (name: string) => !isTestFile(name)): Promise<string[]> {
  if (!(await stat(path)).isDirectory()) return [path];
  const names = (await readdir(path)).filter((name) => /^[^.].*\.ya?ml$/i.test(name) && isWanted(name));
  if (names.length > MAX_FILES) throw new Error(`the folder has more than ${MAX_FILES} YAML files`);
  return names.sort().map((name) => join(path, name));
}

/** Caches the built-in check files, which never change at run time and may be loaded for hundreds of services. */
const shippedFiles = new Map<string, Promise<YamlSource>>();

const readYaml = async (file: string) => parseYamlSource({ path: file, text: (await readConfigText(file)).text });

async function addFile(
  entries: Entries,
  file: string,
  origin: Entry['origin'],
  pack?: PackFiles,
  add = addDocument,
): Promise<void> {
  if (entries.files.has(file)) return;
  entries.files.add(file);
  try {
    const yaml = shippedFiles.get(file) ?? readYaml(file);
    if (origin === 'shipped' && (!pack || file.startsWith(join(packageRoot(), 'packs')))) shippedFiles.set(file, yaml);
    const document: Entry = { file, origin, yaml: await yaml, pack: pack && (pack.isDetected ? 'detected' : 'used') };
    await add(entries, pack ? withValue(document, fillPackFile(document.yaml.value, pack)) : document);
  } catch (error) {
    if (!(error instanceof MedicError)) throw error;
    entries.mistakes.push(...toMistakes(error, file));
  }
}

/** A file lists its checks under `checks`, or is itself one check. Either way, it can define `sources`. */
async function addDocument(entries: Entries, document: Entry): Promise<void> {
  const { file, yaml } = document;
  if (yaml.value === null) return;
  if (!isMapping(yaml.value))
    return void entries.mistakes.push(
      buildMistake(document, [], 'A checks file must be one check, or list its checks under the key `checks`.'),
    );
  const { sources: _sources, checks: _checks, ...rest } = yaml.value;
  if ('id' in rest || 'when' in rest) entries.checks.push({ entry: withValue(document, rest) });
  else
    for (const key of Object.keys(rest)) {
      const message = `\`${key}\` is not a setting of a checks file. ${suggestName(key, Object.keys(CHECK_FIELDS))}`;
      entries.mistakes.push({ code: 'MEDIC_CONFIG_UNKNOWN_KEY', file, ...yaml.getKeyPosition([], key), message });
    }
  await addMapping(entries, document);
}

function toMistakes(error: MedicError, file: string): Mistake[] {
  if (error instanceof ConfigError) return error.issues.map((issue) => toMistake(file, issue));
  const message = `Cannot read this file: ${error.message.replace(file, '').trim()}.`;
  return [{ code: error.code, file, line: 1, column: 1, message }];
}
