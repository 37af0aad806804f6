import { parseJsonOrUndefined } from '../../domain/text/json.js';
import { buildShellScript } from '../../util/shell-file.js';
import { isMapping } from '../expression/value.js';

export interface SqlOptions {
  readonly database?: string;
  readonly maxRows: number;
  readonly timeoutMs: number;
}

/** The database gives up this much earlier than Medic, so that its error arrives and no statement is left running. */
const SERVER_TIMEOUT_SHARE = 0.8;

export const getServerTimeoutMs = (timeoutMs: number): number => Math.ceil(timeoutMs * SERVER_TIMEOUT_SHARE);

/**
 * Builds the script that runs a statement with the command from a service's `sql` setting. The statement is passed in
 * the environment, so it is never part of that command's text. The command's stderr is shown only if it fails.
 */
export function buildSqlScript(
  command: string,
  statement: string,
  { maxRows, timeoutMs, database }: SqlOptions,
): string {
  return buildShellScript('src/checks/sources/sql.sh', {
    client: command,
    MEDIC_SQL: statement.trim().replace(/;$/, ''),
    // One more than the limit, to tell a full result from one that was cut.
    MEDIC_MAX_ROWS: maxRows + 1,
    MEDIC_TIMEOUT_MS: getServerTimeoutMs(timeoutMs),
    MEDIC_DATABASE: database ?? '',
  });
}

/** Splits a client's output into one JSON text for each row. Its first lines may name its database and format. */
export function splitRows(output: string): { database?: string; lines: string[] } {
  const [heading = '', database, tsv] = /^(?:database: (.*)\n)?(format: tsv\n)?/.exec(output) ?? [];
  const lines = output.slice(heading.length).replace(/\n$/, '').split('\n');
  if (!tsv) return { database, lines: lines.filter((line) => line.trim() !== '') };
  const [header = [], ...rows] = lines.map((line) => line.split('\t'));
  const names = header.map((name, at) => (header.indexOf(name) === at ? name : `${name}_${at + 1}`));
  const toRow = (cells: string[]) => Object.fromEntries(cells.map((cell, at) => [names[at], parseCell(cell)]));
  return { database, lines: rows.map((cells) => JSON.stringify(cells.length === names.length ? toRow(cells) : cells)) };
}

const CELL_ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', 0: '\0' };

/** A number stays text if it has leading zeros, or more digits than a double holds. */
function parseCell(cell: string): string | number | null {
  if (cell === 'NULL') return null;
  if (/^-?(0|[1-9]\d{0,14})(\.\d+)?$/.test(cell)) return Number(cell);
  return cell.replace(/\\([nt0\\])/g, (_, letter: string) => CELL_ESCAPES[letter] ?? letter);
}

/** Returns `null` unless every line is a JSON object. */
export function parseRows(lines: readonly string[]): readonly object[] | null {
  const rows = lines.map((line) => parseJsonOrUndefined(line));
  return rows.every(isMapping) ? (rows as object[]) : null;
}
