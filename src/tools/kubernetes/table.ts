import * as z from 'zod';
import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import { groupBy } from '../../util/group-by.js';

const TableSchema = z.object({
  kind: z.literal('Table'),
  metadata: z.object({ continue: z.string().optional() }).optional(),
  columnDefinitions: z.array(z.object({ name: z.string(), priority: z.number().optional() })),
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

export function parseKubernetesTable(body: string, isWide = true): Table | null {
  const { data } = TableSchema.safeParse(parseJsonOrUndefined(body));
  if (!data) return null;
  const isShown = (_: unknown, at: number) => isWide || !data.columnDefinitions[at]?.priority;
  return {
    heads: data.columnDefinitions.filter(isShown).map(({ name }) => name.toUpperCase()),
    rows: (data.rows ?? []).map(({ cells, object }) => ({
      cells: cells.filter(isShown).map(formatCell),
      object: object ?? {},
    })),
    next: data.metadata?.continue || undefined,
  };
}

const formatCell = (cell: unknown): string =>
  cell === null || cell === undefined || cell === '' ? '-' : String(cell).replaceAll(/\s+/g, ' ');

/** Starts the note about omitted rows. No name or age starts with it, so it cannot be mistaken for a row. */
const NOTE_START = '(';

/** Maximum number of rows in a result. A query's `limit` can lower it. */
const MAX_ROWS = 1_000;

/** Only a short cell widens its column, so that one long message or list of labels does not pad every row. */
const MAX_PADDED_CHARS = 40;

export function alignColumns(rows: readonly Row[]): string[] {
  const widths = (rows[0] ?? []).map((_, at) =>
    rows.reduce(
      (width, row) => Math.max(width, (row[at]?.length ?? 0) > MAX_PADDED_CHARS ? 0 : (row[at]?.length ?? 0)),
      0,
    ),
  );
  return rows.map((row) =>
    row
      .map((cell, at) => cell.padEnd(widths[at] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}

export const describeUnread = ({ rows, next }: Table): readonly string[] =>
  next ? [`incomplete: only the first ${rows.length} objects, in name order, were read`] : [];

/**
 * Formats the `limit` most relevant rows in columns. A last line says what was left out, if anything.
 *
 * @param isSorted - Set to keep the order of the rows.
 */
export function formatKubernetesTable(table: Table, limit = MAX_ROWS, isSorted = false): string {
  const isEvents = table.heads.includes('LAST SEEN') && table.heads.includes('MESSAGE');
  const all = [table.heads, ...(isSorted ? table.rows : rankRows(table)).map(({ cells }) => cells)];
  const [heads = [], ...rows] = isEvents ? mergeEvents(all) : omitUnusedColumns(all);
  const shown = [heads, ...rows.slice(0, Math.min(limit, MAX_ROWS))];
  const hidden = rows.length + 1 - shown.length;
  const notes = [...(hidden > 0 ? [`${hidden} more not shown`] : []), ...describeUnread(table)];
  const lines = isEvents ? shown.map((row) => row.join('  ')) : alignColumns(shown);
  return [...lines, ...(notes.length > 0 ? [`${NOTE_START}${notes.join('; ')})`] : [])].join('\n');
}

export const rankRows = ({ heads, rows }: Table): Table['rows'] =>
  rows
    .map((row) => ({ row, rank: rankRow((head) => row.cells[heads.indexOf(head)]) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ row }) => row);

function omitUnusedColumns([heads = [], ...rows]: readonly Row[]): readonly Row[] {
  const isUsed = heads.map(
    (head, at) => !/^(NOMINATED NODE|READINESS GATES)$/.test(head) || rows.some((row) => row[at] !== '<none>'),
  );
  return [heads, ...rows].map((row) => row.filter((_, at) => isUsed[at]));
}

const EVENT_HEADS = ['NAMESPACE', 'LAST SEEN', 'TYPE', 'REASON', 'OBJECT', 'COUNT', 'MESSAGE'];
const MAX_EVENT_OBJECTS = 5;

/** Gives one row to the events that say the same, such as those of a workload's pods. The first of them is quoted. */
function mergeEvents([heads = [], ...rows]: readonly Row[]): readonly Row[] {
  const kept = EVENT_HEADS.filter((head) => heads.includes(head));
  const get = (row: Row, head: string) => row[heads.indexOf(head)] ?? '';
  const groups = groupBy(rows, (row) => {
    const message = get(row, 'MESSAGE')
      .replaceAll(get(row, 'OBJECT').replace(/.*\//, ''), '')
      .replace(/\([\da-f-]{36}\)/, '');
    return [get(row, 'NAMESPACE'), get(row, 'TYPE'), get(row, 'REASON'), message].join('\n');
  });
  const merged = [...groups.values()].map((same) => {
    const objects = [...new Set(same.map((row) => get(row, 'OBJECT')))];
    const more = objects.length > MAX_EVENT_OBJECTS ? [`+${objects.length - MAX_EVENT_OBJECTS}`] : [];
    const totals: Readonly<Record<string, string>> = {
      OBJECT: [...objects.slice(0, MAX_EVENT_OBJECTS), ...more].join(),
      COUNT: String(same.reduce((sum, row) => sum + (Number(get(row, 'COUNT')) || 1), 0)),
    };
    return kept.map((head) => totals[head] ?? get(same[0] ?? [], head));
  });
  return [kept, ...merged];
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
