import { readFile, realpath, writeFile } from 'node:fs/promises';
import { type Document, isNode, isSeq, parseDocument } from 'yaml';
import { parseMedicConfig } from './medic.js';

type Path = readonly (string | number)[];

/** A comment that is followed by less indented ones, and then by a key at their level or, at the top level, by nothing. */
const LAST_COMMENT_OF_BLOCK =
  /^( *) +#.*\n(?=\n*\1#.*(?:\n(?:\1#.*)?)*\n\1\w+:)|^ +#.*\n(?=(?:\n*#.*$)+\n*(?![\s\S]))/gm;

/** The parser joins adjacent comments, and would indent them all as the first. A temporary key keeps them apart. */
export const parseForEditing = (text: string): Document =>
  parseDocument(
    text
      .replaceAll('\r\n', '\n')
      .replace(LAST_COMMENT_OF_BLOCK, (line, indent = '', at) => `${line}${indent}end-of-block-${at}: 0\n`),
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
  const text = document.toString({ lineWidth: 0 }).replace(/^ *end-of-block-\d+: 0\n/gm, '');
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
