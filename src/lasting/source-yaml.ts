import { type Document, isAlias, isMap, isNode, isScalar, isSeq, parseAllDocuments, parseDocument, Scalar } from 'yaml';
import { maskVariables } from '../domain/text/variables.js';
import { getChild, getField } from '../kubernetes/fields.js';
import { maskObject } from '../kubernetes/mask.js';
import { formatValue, type SourceEdit, type SourceFile } from './source-edits.js';

/** One YAML document, which may be written inside a text value of another. */
export interface YamlDocument {
  readonly file: SourceFile;
  readonly data: unknown;
  readonly leaves: readonly Leaf[];
}

/** A plain value, and where it is written. */
export interface Leaf {
  readonly file: SourceFile;
  /** As in a field path, a list's item is named by its mount path, its name or its index. */
  readonly keys: readonly string[];
  readonly value: string;
  readonly start: number;
  readonly end: number;
  readonly isBlock: boolean;
  /** Set if it has an anchor or is under one, and so may be used elsewhere too. */
  readonly isAnchored: boolean;
}

/** As Git pathspecs. */
export const YAML_FILES = ['*.yaml', '*.yml', '*.json'];

export const isYaml = (path: string): boolean => /\.(ya?ml|json)$|(^|\/)Kustomization$/.test(path);

const parsed = new WeakMap<SourceFile, readonly YamlDocument[]>();

/** Leaves out documents that do not parse, as most templates do not. */
export function readDocuments(file: SourceFile): readonly YamlDocument[] {
  if (!parsed.has(file)) parsed.set(file, parseRange(file, 0, file.text.length));
  return parsed.get(file) ?? [];
}

/** Returns the text of the documents that do not parse. */
export const listUnparsed = ({ text }: SourceFile): readonly string[] =>
  parseAllDocuments(text, { logLevel: 'silent' }).flatMap(({ errors, range }) =>
    errors.length > 0 ? text.slice(range[0], range[2]) : [],
  );

function parseRange(file: SourceFile, start: number, end: number): readonly YamlDocument[] {
  return parseAllDocuments(file.text.slice(start, end), { logLevel: 'silent', merge: true }).flatMap((document) => {
    if (document.errors.length > 0) return [];
    try {
      return {
        file,
        data: document.toJS(),
        leaves: listLeaves(document.contents, [], { file, document, offset: start, isAnchored: false }),
      };
    } catch {
      // An alias has no anchor, or expands without bound.
      return [];
    }
  });
}

/** Reads the YAML inside a value such as `patch: |`. */
export const readInnerDocuments = ({ file, start, end, isBlock }: Leaf): readonly YamlDocument[] =>
  isBlock ? parseRange(file, file.text.indexOf('\n', start) + 1, end) : [];

export const startsWithKeys = (keys: readonly string[], start: readonly string[]): boolean =>
  start.every((key, at) => keys[at] === key);

/** Returns the part of a document that is under these keys. */
export function select(document: YamlDocument, ...start: readonly string[]): YamlDocument {
  const leaves = document.leaves
    .filter(({ keys }) => startsWithKeys(keys, start))
    .map((leaf) => ({ ...leaf, keys: leaf.keys.slice(start.length) }))
    // A key with nothing under it is an empty section.
    .filter(({ keys, value }) => keys.length > 0 || value !== '');
  return { file: document.file, data: start.reduce(getChild, document.data), leaves };
}

/** Returns the items of the list that is under these keys. */
export function listItems(document: YamlDocument, ...keys: readonly string[]): readonly YamlDocument[] {
  const list = select(document, ...keys);
  return Array.isArray(list.data) ? list.data.map((data, at) => ({ ...select(list, nameItem(data, at)), data })) : [];
}

export const nameItem = (item: unknown, index: number | string): string =>
  String(getChild(item, 'mountPath') ?? getChild(item, 'name') ?? index);

export function getText(data: unknown, path: string): string | undefined {
  const value = getField(data, path);
  return typeof value === 'string' && value !== '' ? value : undefined;
}

interface Position extends Pick<Leaf, 'file' | 'isAnchored'> {
  readonly document: Document;
  readonly offset: number;
}

const MAX_DEPTH = 64;

/** The parser turns the key `<<` into a symbol. */
const isMerge = ({ key }: { readonly key: unknown }): boolean => isScalar(key) && typeof key.value === 'symbol';

function listLeaves(node: unknown, keys: readonly string[], outer: Position, depth = 0): Leaf[] {
  if (depth > MAX_DEPTH) throw new RangeError('the document is nested too deeply');
  const at = isNode(node) && node.anchor ? { ...outer, isAnchored: true } : outer;
  const descend = (child: unknown, ...key: string[]) => listLeaves(child, [...keys, ...key], at, depth + 1);
  if (isAlias(node)) return descend(node.resolve(at.document));
  if (isMap(node)) {
    const own = node.items.filter((pair) => !isMerge(pair));
    const merged = node.items.find(isMerge)?.value;
    const inherited = (isSeq(merged) ? merged.items.toReversed() : [merged]).flatMap((one) => descend(one));
    return [
      ...inherited.filter((leaf) => !node.has(leaf.keys[keys.length])),
      ...own.flatMap(({ key, value }) => descend(value, String(key))),
    ];
  }
  if (isSeq(node))
    return node.items.flatMap((item, index) => {
      const name = isMap(item) ? (item.get('mountPath') ?? item.get('name')) : undefined;
      return descend(item, String((isAlias(name) ? name.resolve(at.document) : name) ?? index));
    });
  if (!isScalar(node) || !node.range) return [];
  const [start, end] = [at.offset + node.range[0], at.offset + node.range[1]];
  const value = node.value === null ? '' : (node.source ?? String(node.value));
  return [
    { file: at.file, keys, value, start, end, isBlock: node.type === Scalar.BLOCK_LITERAL, isAnchored: at.isAnchored },
  ];
}

/** Keeps the value's quotes or indentation, and its type. */
export function editLeaf({ file, start, end, isBlock }: Leaf, value: unknown): SourceEdit {
  const text = String(value);
  if (isBlock) {
    const written = file.text.slice(start, end).trimEnd();
    const [, header = '|', indent = ''] = /^(.*)\n(?: *\n)*( *)/.exec(written) ?? [];
    const lines = text.trimEnd().split('\n');
    const body = lines.map((line) => line && indent + line);
    return { file, start, end: start + written.length, text: [header, ...body].join('\n') };
  }
  const quote = file.text.charAt(start);
  const isQuoted = quote === '"' || quote === "'";
  if (typeof value !== 'string' && !isQuoted) return { file, start, end, text };
  const needsQuotes = text.includes('\n') || (!isQuoted && !isText(text));
  return { file, start, end, text: needsQuotes ? JSON.stringify(text) : formatValue(text, quote) };
}

function isText(written: string): boolean {
  const { contents } = parseDocument(written, { logLevel: 'silent' });
  return isScalar(contents) && contents.value === written;
}

const listTexts = (value: unknown): string[] =>
  typeof value === 'object' && value !== null
    ? Object.values(value).flatMap(listTexts)
    : String(value)
        .split('\n')
        .map((line) => line.trim());

const MIN_SECRET_CHARACTERS = 4;

/** Lists the values that are secret only because of another line, such as a variable's name or `kind: Secret`. */
export function listHiddenValues(file: SourceFile): readonly string[] {
  const read = (document: YamlDocument): YamlDocument[] => [document, ...document.leaves.flatMap(readInnerDocuments)];
  const pairs = isYaml(file.path)
    ? readDocuments(file)
        .flatMap(read)
        .map(({ data }) => [data, maskObject(data)])
    : [[file.text, maskVariables(file.text)]];
  return pairs.flatMap(([plain, masked]) => {
    const shown = new Set(listTexts(masked));
    return listTexts(plain).filter((text) => !shown.has(text) && text.length >= MIN_SECRET_CHARACTERS);
  });
}
