import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, extname, join, relative, sep } from 'node:path';
import { decodeSavedText } from '../../../src/config/decode-text.js';
import { listEntries, parseAnsibleYaml } from './formats.js';
import { reject, setVariables, type VariableReader, type Variables } from './graph.js';

export const MAX_BYTES = 32 * 1024 ** 2;
const MAX_FOLDER_DEPTH = 8;
export const YAML_FILE = /\.(ya?ml|json)$/;
export const VAULT_HEADER = '$ANSIBLE_VAULT';

export const getFolder = (path: string): string => (statSync(path).isDirectory() ? path : dirname(path));

export function listFiles(path: string, ignored: RegExp, depth = 0): string[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isDirectory()) return stats?.isFile() ? [path] : [];
  if (depth > MAX_FOLDER_DEPTH) reject(`${path} is more than ${MAX_FOLDER_DEPTH} folders deep`);
  const names = readdirSync(path).filter((name) => !ignored.test(name));
  return names.sort().flatMap((name) => listFiles(join(path, name), ignored, depth + 1));
}

export function readText(file: string): string {
  if (statSync(file).size > MAX_BYTES) reject(`the limit is ${MAX_BYTES / 1024 ** 2} MiB`);
  return decodeSavedText(readFileSync(file));
}

/** An error names the file by its path from `folder`. */
export function withText<T>(folder: string, file: string, use: (text: string) => T): T {
  try {
    return use(readText(file));
  } catch (error) {
    return reject(`${relative(folder, file)}: ${(error as Error).message}`);
  }
}

export const listVariableFolders = (folder: string): string[] =>
  ['group_vars', 'host_vars'].map((name) => join(folder, name));

export const listVariableFiles = (folder: string): string[] =>
  listVariableFolders(folder).flatMap((path) => listFiles(path, /^\.|~$/));

/** Reads the `group_vars` and `host_vars` in a folder, and adds a warning for each encrypted file that applies. */
export function createVariableReader(folder: string, warnings: Set<string>): VariableReader {
  const byOwner = new Map<string, string[]>();
  for (const file of listVariableFiles(folder)) {
    const [kind, owner, inner] = relative(folder, file).split(sep);
    const key = `${kind}/${owner}`;
    if (!inner || YAML_FILE.test(file) || !extname(file)) byOwner.set(key, [...(byOwner.get(key) ?? []), file]);
  }
  return (kind, name) => {
    const variables: Variables = new Map();
    const files = ['', '.yml', '.yaml', '.json'].map((suffix) => byOwner.get(`${kind}/${name}${suffix}`)).find(Boolean);
    for (const file of files ?? [])
      withText(folder, file, (text) => {
        if (text.startsWith(VAULT_HEADER)) warnings.add(`${file} is encrypted, so Medic ignores its variables`);
        else setVariables(variables, listEntries(parseAnsibleYaml(text), 'the file'));
      });
    return variables;
  };
}
