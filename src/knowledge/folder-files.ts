import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';

export const DOCUMENT_EXTENSIONS = /\.(md|markdown|mdown|txt|html?)$/i;
export const HTML_EXTENSIONS = /\.html?$/i;
export const SKILL_FILE = /(?<=^|\/)skill\.md$/i;
/** Other files that a skill may refer to. They are read as text, and never run. */
export const ATTACHMENT_EXTENSIONS = /\.(sh|bash|ps1|py|rb|js|ts|sql|ya?ml|json|toml|csv|conf|ini)$/i;

const MAX_DEPTH = 12;
/** Matches files that describe the folder rather than an incident. */
const IGNORED_FILES = /^(changelog|license|contributing|template|_.*)\.[a-z]+$/i;

export const getForgottenFile = (folder: string): string => join(folder, 'forgotten.yaml');

/**
 * Lists a folder's documents as relative paths with `/` separators. The paths are sorted by name, so among files named
 * by date, the newest come last. Skips hidden folders and symlinks to folders.
 */
export async function listDocumentFiles(
  folder: string,
  below = '',
  depth = 0,
  isBelowSkill = false,
): Promise<string[]> {
  const entries = await readdir(join(folder, below), { withFileTypes: true }).catch(
    (failure: NodeJS.ErrnoException) => {
      if (failure.code === 'ENOENT' || failure.code === 'ENOTDIR') return [];
      throw failure;
    },
  );
  const isInSkill = isBelowSkill || entries.some(({ name }) => SKILL_FILE.test(name));
  const found = entries
    .filter(({ name }) => !name.startsWith('.') && name !== 'node_modules')
    .sort((a, b) => a.name.localeCompare(b.name))
    .map(async (entry) => {
      const path = below === '' ? entry.name : `${below}/${entry.name}`;
      if (entry.isDirectory()) return depth < MAX_DEPTH ? listDocumentFiles(folder, path, depth + 1, isInSkill) : [];
      if (isInSkill && entry.isFile() && ATTACHMENT_EXTENSIONS.test(entry.name)) return [path];
      return DOCUMENT_EXTENSIONS.test(entry.name) && !IGNORED_FILES.test(entry.name) ? [path] : [];
    });
  return (await Promise.all(found)).flat();
}

/**
 * Returns a hash that changes when a document is added, removed, edited or listed in `forgotten.yaml`. It uses
 * synchronous I/O, which is several times faster for thousands of files but blocks the event loop. Call it only from
 * CLI commands, never from a worker.
 */
export async function fingerprintFolder(folder: string): Promise<string> {
  const files = [getForgottenFile(folder), ...(await listDocumentFiles(folder)).map((path) => `${folder}/${path}`)];
  return createHash('sha256').update(files.map(describeFileVersion).join('\0')).digest('hex');
}

export function describeFileVersion(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  return `${path} ${stats?.ctimeMs} ${stats?.mtimeMs} ${stats?.size}`;
}
