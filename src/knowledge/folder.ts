import { open, stat } from 'node:fs/promises';
import { join } from 'node:path';
import pLimit from 'p-limit';
import { decodeSavedText } from '../config/decode-text.js';
import { type KnowledgeDocument, parseKnowledgeDocument } from './document.js';
import { listDocumentFiles } from './folder-files.js';

/** Maximum number of files read. A larger folder is unlikely to be a team's knowledge base. */
const MAX_FILES = 10_000;
const MAX_BYTES = 256 * 1024;
const MAX_CONCURRENT_READS = 16;

export interface KnowledgeFolder {
  readonly documents: readonly KnowledgeDocument[];
  readonly complaints: readonly string[];
}

/** Creates a folder reader that rereads only changed files. A missing folder counts as empty. */
export function createFolderReader(): (folder: string) => Promise<KnowledgeFolder> {
  const kept = new Map<string, { readonly version: string; readonly document: KnowledgeDocument }>();
  const some = pLimit(MAX_CONCURRENT_READS);
  return async (folder) => {
    const found = await listDocumentFiles(folder);
    const complaints: string[] =
      found.length > MAX_FILES ? [`only ${MAX_FILES} of ${found.length} files were read`] : [];
    const readOrComplain = (path: string) =>
      read(folder, path).catch((error: Error) => {
        complaints.push(`${path}: ${error.message}`);
        return null;
      });
    const documents = await some.map(found.slice(0, MAX_FILES), readOrComplain);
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

export async function readFileStart(file: string): Promise<string> {
  const handle = await open(file, 'r');
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.allocUnsafe(MAX_BYTES), 0, MAX_BYTES, 0);
    return decodeSavedText(buffer.subarray(0, bytesRead));
  } finally {
    await handle.close();
  }
}
