import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';

/**
 * Returns the sorted absolute paths of all files under `folder` whose name passes `keep`. Returns an empty list if the
 * folder does not exist.
 */
export function listFilesRecursively(folder, keep = () => true) {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && keep(entry.name))
    .map((entry) => join(entry.parentPath ?? entry.path, entry.name))
    .sort();
}

/** Hashes the names and contents of `files`. The result does not depend on the location of `root`. */
export function hashFiles(root, files) {
  const hash = createHash('sha256');
  for (const file of files) {
    const bytes = readFileSync(file);
    hash.update(`${relative(root, file)}\0${bytes.length}\0`).update(bytes);
  }
  return hash.digest('hex');
}

/** A build removes this file first and writes it last. */
export const getStampPath = (root) => join(root, 'dist', '.built');

/** Returns the hash of the last build's inputs and its level, or `undefined` if that build did not finish. */
export function readStamp(root) {
  const file = getStampPath(root);
  const [hash, level] = existsSync(file) ? readFileSync(file, 'utf8').split(' ') : [];
  return level ? { hash, level } : undefined;
}
