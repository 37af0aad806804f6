import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { open, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import pLimit from 'p-limit';
import { decodeSavedText } from '../config/decode-text.js';
import { DOCUMENT_EXTENSIONS, type KnowledgeDocument, parseKnowledgeDocument } from './document.js';

/** Maximum number of files read. A larger folder is unlikely to be a team's knowledge base. */
const MAX_FILES = 10_000;
/** Maximum number of bytes read from the start of each file. */
const MAX_BYTES = 256 * 1024;
const MAX_DEPTH = 12;
/** Matches files that describe the folder rather than an incident. */
const IGNORED_FILES = /^(changelog|license|contributing|template|_.*)\.[a-z]+$/i;
const MAX_CONCURRENT_READS = 16;

/** The contents of a knowledge folder. */
export interface KnowledgeFolder {
  readonly documents: readonly KnowledgeDocument[];
  /** Problems with unreadable or skipped files, one line each. */
  readonly complaints: readonly string[];
}

/** Creates a folder reader that rereads only changed files. A missing folder counts as empty. */
export function createFolderReader(): (folder: string) => Promise<KnowledgeFolder> {
  const kept = new Map<string, { readonly version: string; readonly document: KnowledgeDocument }>();
  const some = pLimit(MAX_CONCURRENT_READS);
  return async (folder) => {
    const found = await listFilesRecursively(folder);
    const complaints: string[] =
      found.length > MAX_FILES ? [`only ${MAX_FILES} of ${found.length} files were read`] : [];
    const documents = await Promise.all(
      found.slice(0, MAX_FILES).map((path) =>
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
    const document = parseKnowledgeDocument(path, await readFileStart(file));
    const whole =
      size > MAX_BYTES
        ? { ...document, complaints: [...document.complaints, `only the first ${MAX_BYTES / 1024} KiB were read`] }
        : document;
    kept.set(file, { version, document: whole });
    return whole;
  }
}

/** Returns a hash that changes when a document is added, removed or edited. It blocks, so only commands may call it. */
export async function fingerprintFolder(folder: string): Promise<string> {
  const hash = createHash('sha256').update(folder);
  for (const path of await listFilesRecursively(folder)) {
    // For thousands of files, this is several times faster than the asynchronous call.
    const stats = statSync(join(folder, path), { throwIfNoEntry: false });
    hash.update(`\0${path}\0${stats?.ctimeMs} ${stats?.mtimeMs} ${stats?.size}`);
  }
  return hash.digest('hex');
}

/**
 * Lists relative paths with `/` separators, sorted by name so that the newest dated names come last. Skips hidden
 * folders and symlinks to folders.
 */
async function listFilesRecursively(folder: string, below = '', depth = 0): Promise<string[]> {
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
      if (entry.isDirectory()) return depth < MAX_DEPTH ? listFilesRecursively(folder, path, depth + 1) : [];
      return DOCUMENT_EXTENSIONS.test(entry.name) && !IGNORED_FILES.test(entry.name) ? [path] : [];
    });
  return (await Promise.all(found)).flat();
}

/** Reads the start of a file as text, detecting its encoding. */
export async function readFileStart(file: string): Promise<string> {
  const handle = await open(file, 'r');
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.allocUnsafe(MAX_BYTES), 0, MAX_BYTES, 0);
    return decodeSavedText(buffer.subarray(0, bytesRead));
  } finally {
    await handle.close();
  }
}
