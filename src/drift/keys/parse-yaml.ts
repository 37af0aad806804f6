import { isNumber, parse as parseLossless, splitNumber } from 'lossless-json';
import { isAlias, isMap, isScalar, isSeq, type ParsedNode, parseAllDocuments, type Scalar, type YAMLMap } from 'yaml';
import { STAND_IN } from './masks.js';
import { buildCollection, buildScalar, type Parsed, ROOT, type Setting, type Span } from './setting.js';

/** Parses JSON. The YAML parser reports positions, which the JSON parser does not, but it accepts more than JSON. */
export function parseJson(text: string): Parsed {
  try {
    parseLossless(text, null, { onDuplicateKey: () => undefined });
  } catch (error) {
    const [, position] = /at position (\d+)$/.exec(String(error)) ?? [];
    if (position === undefined) throw error;
    return { errorAt: Number(position) };
  }
  return parseYaml(text);
}

/** Parses YAML into a list of its documents. Aliases and merge keys are resolved, and duplicate keys are kept. */
export function parseYaml(text: string): Parsed {
  const documents = parseAllDocuments(text, { uniqueKeys: false, keepSourceTokens: true, prettyErrors: false });
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error) return { errorAt: error.pos[0] };
  const source: Source = { text, anchors: new Map(), unresolved: [] };
  const children = documents.flatMap(({ contents }) =>
    !contents || contents.range[0] === contents.range[1] ? [] : [readNode(contents, '', contents.range[0], source)],
  );
  const [errorAt] = source.unresolved;
  return errorAt === undefined ? { root: buildCollection(ROOT, 'list', children) } : { errorAt };
}

interface Source {
  readonly text: string;
  readonly anchors: Map<string, Setting>;
  /** The offsets of aliases whose anchor is not defined. */
  readonly unresolved: number[];
}

/** @param start - Where the node's key, or its dash in a list, starts. */
function readNode(node: ParsedNode, name: string, start: number, source: Source): Setting {
  const children = readChildren(node, source);
  // The range of a block collection includes the comments and blank lines after its last item.
  const isBlock = (isMap(node) || isSeq(node)) && !node.flow;
  const rangeEnd = (isBlock ? children.at(-1)?.entry?.end : undefined) ?? node.range[1];
  const end = start + source.text.slice(start, rangeEnd).trimEnd().length;
  const body: Span = { start: Math.min(node.range[0], end), end };
  const place = { name, entry: { start, end }, body };
  if (isAlias(node)) {
    const target = source.anchors.get(node.source);
    if (!target) source.unresolved.push(start);
    return { ...(target ?? buildScalar(place, '')), ...place, alias: node.source };
  }
  const setting = isScalar(node)
    ? buildScalar(place, describeScalar(node))
    : buildCollection(place, isMap(node) ? 'table' : 'list', isMap(node) ? resolveMerges(children) : children);
  if (node.anchor) source.anchors.set(node.anchor, setting);
  return setting;
}

function readChildren(node: ParsedNode, source: Source): readonly Setting[] {
  if (isMap(node)) return (node as YAMLMap.Parsed).items.map((pair) => readPair(pair, source));
  if (!isSeq(node)) return [];
  const dashes =
    node.srcToken?.type === 'block-seq'
      ? node.srcToken.items.flatMap(({ start }) => start.filter(({ type }) => type === 'seq-item-ind'))
      : [];
  return (node.items as ParsedNode[]).map((item, at) =>
    readNode(item, '', dashes[at]?.offset ?? item.range[0], source),
  );
}

function readPair({ key, value }: YAMLMap.Parsed['items'][number], source: Source): Setting {
  const [start, end] = key.range;
  const name = isScalar(key) ? key.source : source.text.slice(start, end);
  return value
    ? readNode(value, name, start, source)
    : buildScalar({ name, entry: { start, end }, body: { start: end, end } }, 'object null');
}

/** Replaces each merge key, `<<`, with the keys that it brings in and that the table does not set itself. */
function resolveMerges(children: readonly Setting[]): readonly Setting[] {
  const isMerge = ({ name, kind }: Setting) => name === '<<' && kind !== 'scalar';
  const resolved = children.filter((child) => !isMerge(child));
  const names = new Set(resolved.map(({ name }) => name));
  for (const table of children.filter(isMerge).flatMap((one) => (one.kind === 'list' ? one.children : [one])))
    for (const child of table.children.filter(({ name }) => !names.has(name))) {
      names.add(child.name);
      resolved.push({ ...child, alias: table.alias });
    }
  return resolved;
}

/** Words that YAML 1.1 parsers, which are still common, read as booleans unless they are quoted. */
const OLD_BOOLEAN = /^(yes|no|on|off)$/i;

function describeScalar({ value, source, type, tag }: Scalar.Parsed): string {
  const prefix = tag?.startsWith('tag:yaml.org') === false ? `${tag} ` : '';
  // A mask stands for a secret's text, whether or not that text is quoted.
  if (source.replace(STAND_IN, '') === '' && source !== '') return `string ${source}`;
  // Compare the digits, because a 64-bit integer does not fit in a double. A leading zero may mean octal.
  if (typeof value === 'number') return `number ${isNumber(source) ? JSON.stringify(splitNumber(source)) : source}`;
  return type === 'PLAIN' && OLD_BOOLEAN.test(source) ? `word ${source}` : `${prefix}${typeof value} ${value}`;
}
