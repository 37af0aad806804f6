import { type AST, ParseError, parseTOML } from 'toml-eslint-parser';
import { buildCollection, buildScalar, type Parsed, type Place, ROOT, type Setting, type Span } from './setting.js';

/** A table, or an array of tables, to which a later header or dotted key can still add. */
interface OpenTable {
  entry: Span | null;
  /** The keys of an array of tables are its indexes. */
  readonly children: Map<string | number, OpenTable | Setting>;
}

/** Parses TOML. A table is the same whether it is written with a header, with dotted keys or inline. */
export function parseToml(text: string): Parsed {
  const root: OpenTable = { entry: null, children: new Map() };
  try {
    for (const node of parseTOML(text, { tomlVersion: '1.0' }).body[0].body) {
      if (node.type === 'TOMLKeyValue') addPair(root, node);
      else {
        const table = openTable(root, node.resolvedKey);
        table.entry = toSpan(node);
        for (const pair of node.body) addPair(table, pair);
      }
    }
  } catch (error) {
    if (error instanceof ParseError) return { errorAt: error.index };
    throw error;
  }
  return { root: closeTable(root, ROOT) };
}

const toSpan = ({ range: [start, end] }: AST.TOMLNode): Span => ({ start, end });

function openTable(table: OpenTable, [name, ...rest]: readonly (string | number)[]): OpenTable {
  if (name === undefined) return table;
  const known = table.children.get(name);
  const child = known && !('kind' in known) ? known : { entry: null, children: new Map() };
  table.children.set(name, child);
  return openTable(child, rest);
}

function addPair(table: OpenTable, pair: AST.TOMLKeyValue): void {
  const names = pair.key.keys.map((key) => (key.type === 'TOMLBare' ? key.name : key.value));
  const name = names.pop() ?? '';
  openTable(table, names).children.set(name, readValue(pair.value, name, toSpan(pair)));
}

function closeTable({ children }: OpenTable, place: Place): Setting {
  const settings = [...children].map(([key, child]) =>
    'kind' in child
      ? child
      : closeTable(child, { name: typeof key === 'string' ? key : '', entry: child.entry, body: null }),
  );
  return buildCollection(place, children.has(0) ? 'list' : 'table', settings);
}

function readValue(node: AST.TOMLContentNode, name: string, entry: Span): Setting {
  const place = { name, entry, body: toSpan(node) };
  if (node.type === 'TOMLArray')
    return buildCollection(
      place,
      'list',
      node.elements.map((item) => readValue(item, '', toSpan(item))),
    );
  if (node.type === 'TOMLInlineTable') {
    const table: OpenTable = { entry, children: new Map() };
    for (const pair of node.body) addPair(table, pair);
    return closeTable(table, place);
  }
  const value = node.kind === 'integer' ? node.bigint : 'datetime' in node ? node.datetime : node.value;
  return buildScalar(place, `${node.kind} ${value}`);
}
