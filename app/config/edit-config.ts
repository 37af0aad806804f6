import { readFile, realpath, writeFile } from 'node:fs/promises';
import { type Document, isNode, isSeq, parseDocument } from 'yaml';
import { parseMedicConfig } from './medic.js';

type Path = readonly (string | number)[];

/** An indented comment that is followed by top-level comments, and then by a top-level key or the end of the file. */
const LAST_COMMENT_OF_BLOCK = /^ +#.*\n(?=\n*#.*(?:\n(?:#.*)?)*(?:\n\w|(?![\s\S])))/gm;

/** The parser joins adjacent comments, and would indent them all as the first. A temporary key keeps them apart. */
export const parseForEditing = (text: string): Document =>
  parseDocument(
    text.replaceAll('\r\n', '\n').replace(LAST_COMMENT_OF_BLOCK, (line, at) => `${line}end-of-block-${at}:\n`),
  );

/** Adds items to a list, which is created if it is missing. */
export function addToList(document: Document, path: Path, items: readonly unknown[]): void {
  if (!isSeq(document.getIn(path))) document.setIn(path, document.createNode([]));
  for (const item of items) document.addIn(path, isNode(item) ? item : document.createNode(item, { flow: true }));
}

/** Like {@link editConfig}, for one new item of the list whose path `locate` returns. */
export const addToConfigList = (file: string, locate: (document: Document) => Path, item: object): Promise<boolean> =>
  editConfig(file, (document) => addToList(document, locate(document), [item]));

/**
 * Edits medic.yaml, keeping the comments.
 *
 * @returns `false` if the file is read-only.
 * @throws MedicError `MEDIC_CONFIG_*` if the result would be invalid. The file is then left unchanged.
 */
export async function editConfig(file: string, edit: (document: Document) => void): Promise<boolean> {
  const document = parseForEditing(await readFile(file, 'utf8'));
  edit(document);
  const text = document.toString({ lineWidth: 0 }).replace(/^end-of-block-\d+:\n/gm, '');
  parseMedicConfig({ path: file, text });
  try {
    // Written in place, so that the file keeps its owner and mode, and a bind mount of it sees the change.
    await writeFile(await realpath(file), text);
    return true;
  } catch (error) {
    if (['EACCES', 'EPERM', 'EROFS'].includes((error as NodeJS.ErrnoException).code ?? '')) return false;
    throw error;
  }
}
