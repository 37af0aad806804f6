import { isMap, isScalar, isSeq, type LineCounter } from 'yaml';

/** The line and column, such as `5:3`, at which each mapping of a parsed YAML file starts. */
export type Positions = WeakMap<object, string>;

/** Records the positions of the mappings in `value`, which is the JavaScript form of the YAML `node`. */
export function recordPositions(
  node: unknown,
  value: unknown,
  into: { positions: Positions; lines: LineCounter },
): void {
  if (typeof value !== 'object' || value === null) return;
  const members = value as Readonly<Record<string, unknown>>;
  if (isSeq(node)) for (const [at, item] of node.items.entries()) recordPositions(item, members[at], into);
  if (!isMap(node)) return;
  const { line, col } = into.lines.linePos(node.range?.[0] ?? 0);
  into.positions.set(value, `${line}:${col}`);
  for (const pair of node.items)
    if (isScalar(pair.key)) recordPositions(pair.value, members[String(pair.key.value)], into);
}
