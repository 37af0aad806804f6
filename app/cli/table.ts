import type { Screen } from './screen.js';
import { MIN_WRAP_WIDTH, wrap } from './wrap.js';

/** Table rows with upper-case headers. */
export interface Table {
  readonly heads: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** Columns to truncate with `…` if the terminal is too narrow, in this order. The last column is wrapped instead. */
  readonly cut?: readonly string[];
}

const GAP = '  ';
const MIN_COLUMN_WIDTH = 12;
/** Width reserved for a long last column, equal to the minimum wrapping width. */
const MIN_LAST_COLUMN_WIDTH = MIN_WRAP_WIDTH;

/** Prints a table as aligned columns on a terminal. Piped output is tab-separated and has no header. */
export function printTable(screen: Screen, table: Table): void {
  if (screen.isTty) for (const line of layOut(table, screen)) screen.out(line);
  else for (const row of table.rows) screen.out(row.map((cell) => cell.replaceAll(/[\t\n]/g, ' ')).join('\t'));
}

/** Prints a further table on stderr, after an empty line, so that piped output keeps rows of one kind. */
export function printSideTable(screen: Screen, table: Table): void {
  for (const line of ['', ...layOut(table, screen)]) screen.err(line);
}

function layOut({ heads, rows, cut = [] }: Table, { columns, paint }: Screen): string[] {
  const natural = heads.map((head, i) => Math.max(head.length, ...rows.map((row) => row[i]?.length ?? 0)));
  const widths = shrinkColumns(
    natural,
    cut.map((head) => heads.indexOf(head)),
    columns,
  );
  const [head = '', ...body] = [heads, ...rows].flatMap((cells) => layOutRow(cells, widths, columns));
  return [paint.bold(head), ...body];
}

function shrinkColumns(natural: readonly number[], cut: readonly number[], columns: number): number[] {
  const widths = [...natural.slice(0, -1), Math.min(natural.at(-1) ?? 0, MIN_LAST_COLUMN_WIDTH)];
  let excess = widths.reduce((sum, width) => sum + width + GAP.length, -GAP.length) - columns;
  for (const at of cut) {
    const width = widths[at] ?? 0;
    const left = excess > 0 ? Math.min(width, Math.max(MIN_COLUMN_WIDTH, width - excess)) : width;
    widths[at] = left;
    excess -= width - left;
  }
  return widths;
}

function layOutRow(cells: readonly string[], widths: readonly number[], columns: number): string[] {
  const left = cells
    .slice(0, -1)
    .map((cell, i) => fitCell(cell, widths[i] ?? 0) + GAP)
    .join('');
  const [first = '', ...rest] = wrap(cells.at(-1) ?? '', { first: columns - left.length });
  return [(left + first).trimEnd(), ...rest.map((line) => ' '.repeat(left.length) + line)];
}

const fitCell = (cell: string, width: number): string =>
  cell.length > width ? `${cell.slice(0, width - 1)}…` : cell.padEnd(width);
