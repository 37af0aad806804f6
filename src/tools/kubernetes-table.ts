import * as z from 'zod';
import { formatCountWithNoun } from '../domain/render/format-values.js';
import { parseJsonOrUndefined } from '../domain/text/json.js';

const TableSchema = z.object({
  kind: z.literal('Table'),
  metadata: z.object({ continue: z.string().optional() }).optional(),
  columnDefinitions: z.array(z.object({ name: z.string() })),
  rows: z.array(z.object({ cells: z.array(z.unknown()), object: z.looseObject({}).nullish() })).nullish(),
});

type Row = readonly string[];

/** A list of resources with the columns of `kubectl get --output wide`. */
export interface Table {
  readonly heads: Row;
  readonly rows: readonly { readonly cells: Row; readonly object: object }[];
  /** The token for the next page. Omitted if the table is complete. */
  readonly next?: string;
}

export function parseKubernetesTable(body: string): Table | null {
  const { data } = TableSchema.safeParse(parseJsonOrUndefined(body));
  if (!data) return null;
  return {
    heads: data.columnDefinitions.map(({ name }) => name.toUpperCase()),
    rows: (data.rows ?? []).map(({ cells, object }) => ({ cells: cells.map(formatCell), object: object ?? {} })),
    next: data.metadata?.continue || undefined,
  };
}

const formatCell = (cell: unknown): string =>
  cell === null || cell === undefined || cell === '' ? '-' : String(cell).replaceAll(/\s+/g, ' ');

/** Starts the note about omitted rows. No name or age starts with it, so it cannot be mistaken for a row. */
const NOTE_START = '(';

/** Maximum number of rows in a result. A query's `limit` can lower it. */
const MAX_ROWS = 1_000;

/** Formats the `limit` most relevant rows in columns. A last line says what was left out, if anything. */
export function formatKubernetesTable({ heads, rows, next }: Table, limit = MAX_ROWS): string {
  const ranked = rows.map(({ cells: row }) => ({ row, rank: rankRow((head) => row[heads.indexOf(head)]) }));
  const shown = ranked.sort((a, b) => a.rank - b.rank).slice(0, Math.min(limit, MAX_ROWS));
  const cells = [heads, ...shown.map(({ row }) => row)];
  const widths = heads.map((_, at) => Math.max(...cells.map((row) => row[at]?.length ?? 0)));
  const lines = cells.map((row) =>
    row
      .map((cell, at) => cell.padEnd(widths[at] ?? 0))
      .join('  ')
      .trimEnd(),
  );
  const notes = [
    ...(rows.length > shown.length ? [`${rows.length - shown.length} more not shown`] : []),
    ...(next ? [`incomplete: only the first ${rows.length} objects, in name order, were read`] : []),
  ];
  return [...lines, ...(notes.length > 0 ? [`${NOTE_START}${notes.join('; ')})`] : [])].join('\n');
}

/** Puts the newest events and the resources that are not ready first. The API server sorts only by name. */
function rankRow(getCell: (head: string) => string | undefined): number {
  const lastSeen = getCell('LAST SEEN');
  if (lastSeen !== undefined) return parseAgeSeconds(lastSeen);
  const [, ready, wanted] = /^(\d+)\/(\d+)$/.exec(getCell('READY') ?? '') ?? [];
  return ready !== wanted && getCell('STATUS') !== 'Completed' ? 0 : 1;
}

const UNIT_SECONDS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3_600, d: 86_400, y: 31_536_000 };

/** Parses an age such as `2m30s`. The server writes `<invalid>` for a time in the future, which counts as now. */
export function parseAgeSeconds(age: string): number {
  if (age === '<unknown>') return Number.MAX_SAFE_INTEGER;
  const parts = [...age.matchAll(/(\d+)([smhdy])/g)];
  return parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (UNIT_SECONDS[unit] ?? 0), 0);
}

const MAX_ROWS_SHOWN = 4;

/** Summarises a formatted table, for example `5 pods: basic-tikv-2 0/1 CrashLoopBackOff 12 · ...`. */
export function summarizeTable(table: string, noun: string): string {
  const [, ...rows] = table.replace(/\n\n.*/s, '').split('\n');
  const note = rows.at(-1)?.startsWith(NOTE_START) ? ` ${rows.pop()}` : '';
  if (rows.length === 0) return `no ${noun}${note}`;
  const shownRows = rows.slice(0, MAX_ROWS_SHOWN).map((row) => row.split(/ {2,}/).slice(0, MAX_ROWS_SHOWN).join(' '));
  const more = rows.length > MAX_ROWS_SHOWN ? ' · …' : '';
  return `${formatCountWithNoun(rows.length, noun)}${note}: ${shownRows.join(' · ')}${more}`;
}
