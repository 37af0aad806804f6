import { readdir, readFile, stat } from 'node:fs/promises';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { decodeSavedText } from '../config/decode-text.js';
import { MedicError } from '../domain/errors.js';
import type { InputFile } from './input-file.js';

const MAX_FILES = 20_000;
const MAX_MIB = 64;
const MAX_BYTES = MAX_MIB * 1024 ** 2;
const OVER_SIZE_LIMIT = `skipped: the total input limit is ${MAX_MIB} MiB`;
const IGNORED_NAMES = /^(?:node_modules|\.git(?:keep|ignore|attributes)?|\.DS_Store|__MACOSX|Thumbs\.db|desktop\.ini)$/;
const STANDARD_INPUT = '-';

/**
 * Reads files, folders (recursively) and standard input (`-`). A file that is unreadable, or exceeds the limit of
 * 20,000 files or 64 MiB, is returned with `unread` set, so that the analysis can report its input as incomplete.
 *
 * @throws MedicError `MEDIC_USAGE` if a path does not exist.
 */
export async function readInputFiles(paths: readonly string[]): Promise<readonly InputFile[]> {
  const listed = await Promise.all(paths.map(listFiles));
  const root = findCommonFolder(listed.flatMap(({ folder }) => folder ?? []));
  const files = [...new Set(listed.flatMap((one) => one.files))];
  const inputFiles: InputFile[] = [];
  let bytesLeft = MAX_BYTES;
  for (const path of files.slice(0, MAX_FILES)) {
    const name = path === STANDARD_INPUT ? 'standard input' : relative(root, path);
    try {
      const bytes = await readBytes(path, bytesLeft);
      inputFiles.push({ name, text: decode(bytes) });
      bytesLeft -= bytes.length;
    } catch (error) {
      inputFiles.push({ name, text: '', unread: (error as Error).message });
    }
  }
  if (files.length <= MAX_FILES) return inputFiles;
  const unread = `skipped: the limit is ${MAX_FILES} files`;
  return [...inputFiles, { name: `the last ${files.length - MAX_FILES} of ${files.length} files`, text: '', unread }];
}

async function listFiles(path: string): Promise<{ readonly folder?: string; readonly files: readonly string[] }> {
  if (path === STANDARD_INPUT) return { files: [path] };
  const found = await stat(path).catch((error: Error) => {
    throw new MedicError('MEDIC_USAGE', `\`--input ${path}\` cannot be read: ${error.message}`);
  });
  const absolute = resolve(path);
  if (!found.isDirectory()) return { folder: dirname(absolute), files: [absolute] };
  return { folder: absolute, files: await listFilesRecursively(absolute) };
}

/** A folder that cannot be listed is returned itself, so that it is later reported as unreadable. */
async function listFilesRecursively(folder: string): Promise<readonly string[]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => null);
  if (entries === null) return [folder];
  const kept = entries.filter(({ name }) => !IGNORED_NAMES.test(name)).sort((a, b) => (a.name < b.name ? -1 : 1));
  const found = await Promise.all(
    kept.map((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) return listFilesRecursively(path);
      return entry.isFile() || entry.isSymbolicLink() ? [path] : [];
    }),
  );
  return found.flat();
}

/** File paths relative to this folder are used to distinguish builds and projects. */
function findCommonFolder([first = sep, ...others]: readonly string[]): string {
  let common = first;
  for (const folder of others) while (relative(common, folder).split(sep)[0] === '..') common = dirname(common);
  return common;
}

async function readBytes(path: string, maxBytes: number): Promise<Buffer> {
  if (path === STANDARD_INPUT) return readStandardInput(maxBytes);
  if ((await stat(path)).size > maxBytes) throw new Error(OVER_SIZE_LIMIT);
  return readFile(path);
}

async function readStandardInput(maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > maxBytes) throw new Error(OVER_SIZE_LIMIT);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function decode(bytes: Buffer): string {
  const text = decodeSavedText(bytes);
  if (!text.includes('\0')) return text;
  throw new Error('not a text file; decompress it first, or export a spreadsheet as CSV');
}
