import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, join, relative } from 'node:path';
import { text } from 'node:stream/consumers';
import { decodeText } from '../config/decode-text.js';
import { MedicError } from '../domain/errors.js';
import type { InputFile } from './input-file.js';

/** The files that were read, and the reasons that others were skipped. */
export interface ReadInputFilesResult {
  readonly material: readonly InputFile[];
  readonly gaps: readonly string[];
}

const MAX_FILES = 2_000;
const MAX_MIB = 64;
const MAX_BYTES = MAX_MIB * 1024 ** 2;
/** Folders to skip, because a project's dependencies and its Git history are never the intended input. */
const SKIPPED_FOLDERS: ReadonlySet<string> = new Set(['node_modules', '.git']);

/**
 * Reads files, folders (recursively) and standard input (`-`). Anything beyond 2,000 files or 64 MiB is reported as
 * skipped.
 *
 * @throws MedicError `MEDIC_USAGE` if a path does not exist.
 */
export async function readInputFiles(paths: readonly string[]): Promise<ReadInputFilesResult> {
  const files = (await Promise.all(paths.map(listFiles))).flat();
  const inputFiles: InputFile[] = [];
  const gaps =
    files.length > MAX_FILES ? [`${files.length - MAX_FILES} files were skipped: the limit is ${MAX_FILES} files`] : [];
  let left = MAX_BYTES;
  for (const { path, name } of files.slice(0, MAX_FILES)) {
    const read = await readInputFile(path, left);
    if ('gap' in read) gaps.push(`${name}: ${read.gap}`);
    else inputFiles.push({ name, text: read.text });
    left -= 'text' in read ? read.text.length : 0;
  }
  return { material: inputFiles, gaps };
}

interface FileEntry {
  readonly path: string;
  readonly name: string;
}

async function listFiles(path: string): Promise<readonly FileEntry[]> {
  if (path === '-') return [{ path, name: 'standard input' }];
  const found = await stat(path).catch((error: Error) => {
    throw new MedicError('MEDIC_USAGE', `\`--input ${path}\` cannot be read: ${error.message}`);
  });
  if (!found.isDirectory()) return [{ path, name: basename(path) }];
  const below = await listFilesRecursively(path);
  return below.map((file) => ({ path: file, name: relative(path, file) }));
}

async function listFilesRecursively(folder: string): Promise<readonly string[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  const kept = entries.filter(({ name }) => !SKIPPED_FOLDERS.has(name)).sort((a, b) => (a.name < b.name ? -1 : 1));
  const found = await Promise.all(
    kept.map((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) return listFilesRecursively(path);
      return entry.isFile() ? [path] : [];
    }),
  );
  return found.flat();
}

async function readInputFile(
  path: string,
  left: number,
): Promise<{ readonly text: string } | { readonly gap: string }> {
  if (path === '-') return { text: await text(process.stdin) };
  const { size } = await stat(path);
  if (size > left) return { gap: `skipped: the total input limit is ${MAX_MIB} MiB` };
  const read = decodeText(await readFile(path));
  return read.includes('\0')
    ? { gap: 'not a text file; if the file is compressed, decompress it first' }
    : { text: read };
}
