import { open, stat } from 'node:fs/promises';
import { join } from 'node:path';
import pLimit from 'p-limit';
import { decodeSavedText } from '../config/decode-text.js';
import { type KnowledgeDocument, parseKnowledgeDocument } from './document.js';
import { ATTACHMENT_EXTENSIONS, HTML_EXTENSIONS, listDocumentFiles, SKILL_FILE } from './folder-files.js';

/** Maximum number of files read. A larger folder is unlikely to be a team's knowledge base. */
const MAX_FILES = 10_000;
/** Exported HTML is mostly styles and embedded images. */
const getMaxBytes = (file: string): number => (HTML_EXTENSIONS.test(file) ? 8192 : 256) * 1024;
const MAX_CONCURRENT_READS = 16;

export interface KnowledgeFolder {
  readonly documents: readonly KnowledgeDocument[];
  readonly complaints: readonly string[];
}

/** `prefix` is put before the path of each document. */
type FolderReader = (folder: string, prefix?: string) => Promise<KnowledgeFolder>;

/** Creates a folder reader that rereads only changed files. A missing folder counts as empty. */
export function createFolderReader(): FolderReader {
  const kept = new Map<string, { readonly version: string; readonly document: KnowledgeDocument }>();
  const some = pLimit(MAX_CONCURRENT_READS);
  return async (folder, prefix = '') => {
    const found = await listDocumentFiles(folder);
    const complaints: string[] =
      found.length > MAX_FILES ? [`only ${MAX_FILES} of ${found.length} files were read`] : [];
    const readOrComplain = (path: string) =>
      read(join(folder, path), prefix + path).catch((error: Error) => {
        complaints.push(`${prefix}${path}: ${error.message}`);
        return null;
      });
    const documents = await some.map(found.slice(0, MAX_FILES), readOrComplain);
    const readable = documents.filter((one) => one !== null);
    const referenced = new Set(readable.flatMap((one) => listSkillFiles(one, readable)));
    return {
      documents: readable.filter((one) => !ATTACHMENT_EXTENSIONS.test(one.path) || referenced.has(one)),
      complaints,
    };
  };

  async function read(file: string, path: string): Promise<KnowledgeDocument> {
    const { mtimeMs, size } = await stat(file);
    const version = `${path} ${mtimeMs} ${size}`;
    const before = kept.get(file);
    if (before?.version === version) return before.document;
    const document = parseKnowledgeDocument(path, await readFileStart(file, size));
    const whole =
      size > getMaxBytes(file)
        ? {
            ...document,
            complaints: [...document.complaints, `only the first ${getMaxBytes(file) / 1024} KiB were read`],
          }
        : document;
    kept.set(file, { version, document: whole });
    return whole;
  }
}

/** Returns the files in a skill's folder that its SKILL.md mentions. Any other document has none. */
export function listSkillFiles(skill: KnowledgeDocument, documents: readonly KnowledgeDocument[]): KnowledgeDocument[] {
  if (!SKILL_FILE.test(skill.path)) return [];
  const folder = skill.path.replace(SKILL_FILE, '');
  const text = skill.body.replaceAll('\\', '/').replaceAll('%20', ' ');
  return documents.filter(
    ({ path }) => path.startsWith(folder) && path !== skill.path && text.includes(path.slice(folder.length)),
  );
}

/**
 * Reads the knowledge folder and the further ones. A further folder's documents are named after it, and after as many
 * of its parents as it takes to tell it from the others.
 */
export async function readFolders(
  read: FolderReader,
  main: string,
  further: readonly string[],
): Promise<KnowledgeFolder[]> {
  const sources = [await read(main)];
  const isTaken = (prefix: string) =>
    sources.some(({ documents }) => documents.some(({ path }) => path.startsWith(prefix)));
  for (const folder of new Set(further)) {
    // A folder inside another is read with that one, unless it is hidden.
    const isInside = (other: string) => folder.startsWith(`${other}/`) && !folder.includes('/.', other.length);
    if (folder === main || [main, ...further].some(isInside)) continue;
    const prefixes = folder.split('/').map((_, at, parts) => `${parts.slice(at).join('/')}/`);
    const prefix = prefixes.findLast((one) => !isTaken(one)) ?? '';
    try {
      if (!(await stat(folder)).isDirectory()) throw new Error('not a folder');
      const { documents, complaints } = await read(folder, prefix);
      const isInMain = ({ path }: KnowledgeDocument) =>
        main.startsWith(`${folder}/`) && join(folder, path.slice(prefix.length)).startsWith(`${main}/`);
      sources.push({ documents: documents.filter((one) => !isInMain(one)), complaints });
    } catch (error) {
      sources.push({ documents: [], complaints: [`${folder} cannot be read: ${(error as Error).message}`] });
    }
  }
  return sources;
}

export async function readFileStart(file: string, sizeBytes = Number.POSITIVE_INFINITY): Promise<string> {
  const length = Math.min(sizeBytes, getMaxBytes(file));
  const handle = await open(file, 'r');
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.allocUnsafe(length), 0, length, 0);
    return decodeSavedText(buffer.subarray(0, bytesRead));
  } finally {
    await handle.close();
  }
}
