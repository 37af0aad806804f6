import * as z from 'zod';
import { formatCountWithNoun } from '../domain/render/format-values.js';
import { parseJsonOrUndefined } from '../domain/text/json.js';

const TableSchema = z.object({
  kind: z.literal('Table'),
  columnDefinitions: z.array(z.object({ name: z.string() })),
  rows: z.array(z.object({ cells: z.array(z.unknown()) })).nullish(),
});

/**
 * Formats an API server response in columns, like `kubectl get --output wide`. Returns `null` if the response is not a
 * table.
 */
export function formatKubernetesTable(body: string): readonly string[] | null {
  const { data } = TableSchema.safeParse(parseJsonOrUndefined(body));
  if (!data) return null;
  const heads = data.columnDefinitions.map(({ name }) => name.toUpperCase());
  const cells = [heads, ...(data.rows ?? []).map((row) => row.cells.map(formatCell))];
  const widths = heads.map((_, at) => Math.max(...cells.map((row) => row[at]?.length ?? 0)));
  return cells.map((row) =>
    row
      .map((cell, at) => cell.padEnd(widths[at] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}

const MAX_ROWS_SHOWN = 4;

/**
 * Summarises the first rows, for example `5 pods: basic-tikv-2 0/1 CrashLoopBackOff 12 · ...`. The header line is not
 * counted.
 */
export function summarizeTableRows([, ...rows]: readonly string[], noun: string): string {
  if (rows.length === 0) return `no ${noun}`;
  const shownRows = rows.slice(0, MAX_ROWS_SHOWN).map((row) => row.split(/ {2,}/).slice(0, MAX_ROWS_SHOWN).join(' '));
  return `${formatCountWithNoun(rows.length, noun)}: ${shownRows.join(' · ')}${rows.length > MAX_ROWS_SHOWN ? ' · …' : ''}`;
}

const formatCell = (cell: unknown): string =>
  cell === null || cell === undefined || cell === '' ? '-' : String(cell).replaceAll(/\s+/g, ' ');
