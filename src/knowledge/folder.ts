import { open, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { decodeText } from '../config/decode-text.js';
import { inTurns } from '../util/in-turns.js';
import { ENDINGS, type KnowledgeDocument, readDocument } from './document.js';

/** More are not read: a folder with so many is no knowledge of a team. */
const MOST_FILES = 5_000;
/** Of a longer one the beginning is read. */
const MOST_BYTES = 256 * 1024;
const MOST_DEPTH = 12;
/** Files that say what a folder is, not what happened. */
const ABOUT = /^(readme|changelog|license|contributing|template|_.*)\.[a-z]+$/i;
const READ_AT_ONCE = 16;

/** What lies in a folder of knowledge. */
export interface KnowledgeFolder {
  readonly documents: readonly KnowledgeDocument[];
  /** Files that could not be read, and what was left out, a line each. */
  readonly complaints: readonly string[];
}

/** Reads the folder, and again only what changed since. A folder that is not there is empty. */
export function createFolderReader(): (folder: string) => Promise<KnowledgeFolder> {
  const kept = new Map<string, { readonly version: string; readonly document: KnowledgeDocument }>();
  const some = inTurns(READ_AT_ONCE);
  return async (folder) => {
    const found = await filesBelow(folder);
    const complaints: string[] =
      found.length > MOST_FILES ? [`only ${MOST_FILES} of ${found.length} files are read`] : [];
    const documents = await Promise.all(
      found.slice(0, MOST_FILES).map((path) =>
        some(async () => {
          try {
            return await read(folder, path);
          } catch (error) {
            complaints.push(`${path}: ${(error as Error).message}`);
            return null;
          }
        }),
      ),
    );
    return { documents: documents.filter((one) => one !== null), complaints };
  };

  async function read(folder: string, path: string): Promise<KnowledgeDocument> {
    const file = join(folder, path);
    const { mtimeMs, size } = await stat(file);
    const version = `${mtimeMs} ${size}`;
    const before = kept.get(file);
    if (before?.version === version) return before.document;
    const document = readDocument(path, await textOf(file));
    const whole =
      size > MOST_BYTES
        ? { ...document, complaints: [...document.complaints, `only its first ${MOST_BYTES / 1024} KiB are read`] }
        : document;
    kept.set(file, { version, document: whole });
    return whole;
  }
}

/** Paths below the folder with `/`, the newest names last. Hidden folders and links to folders are passed over. */
async function filesBelow(folder: string, below = '', depth = 0): Promise<string[]> {
  const entries = await readdir(join(folder, below), { withFileTypes: true }).catch(
    (failure: NodeJS.ErrnoException) => {
      if (failure.code === 'ENOENT' || failure.code === 'ENOTDIR') return [];
      throw failure;
    },
  );
  const found = entries
    .filter(({ name }) => !name.startsWith('.') && name !== 'node_modules')
    .sort((a, b) => a.name.localeCompare(b.name))
    .map(async (entry) => {
      const path = below === '' ? entry.name : `${below}/${entry.name}`;
      if (entry.isDirectory()) return depth < MOST_DEPTH ? filesBelow(folder, path, depth + 1) : [];
      return ENDINGS.test(entry.name) && !ABOUT.test(entry.name) ? [path] : [];
    });
  return (await Promise.all(found)).flat();
}

/** The beginning of a file, whatever it was saved as. */
export async function textOf(file: string): Promise<string> {
  const handle = await open(file, 'r');
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(MOST_BYTES), 0, MOST_BYTES, 0);
    return asText(buffer.subarray(0, bytesRead));
  } finally {
    await handle.close();
  }
}

/** What is no UTF-8 was saved by an older program of Windows. */
function asText(bytes: Uint8Array): string {
  const text = decodeText(bytes);
  // A letter that the bound cuts in two is lost, too.
  if (!text.slice(0, -4).includes('\ufffd')) return text;
  return new TextDecoder('windows-1252').decode(bytes).replaceAll(/\r\n?/g, '\n');
}
