import { toOneLine } from '../../domain/text/plain-text.js';
import { type DayOrder, inferDayOrder, isAmbiguousDate, parseDate, type WrittenTime } from './dates.js';
import {
  describeUnit,
  inferDecimalSeparator,
  isCurrency,
  parseLocalizedNumber,
  splitNumber,
  type WrittenNumber,
} from './numbers.js';
import type { Unit } from './series.js';
import { type Column, getCell, quoteRow, type Row, type Table } from './table.js';

/** The reason why a table cannot be read, which tells the user what to change. */
export interface Refusal {
  readonly refusal: string;
}

export interface DatedRows {
  readonly rows: readonly Row[];
  readonly times: readonly WrittenTime[];
  readonly order: DayOrder;
  /** Rows without a date that are labelled as a total. */
  readonly totals: readonly Row[];
  readonly gaps: readonly string[];
}

export const TOTAL_LABEL = /\b(?:(?:sub|grand ?)?total[set]?|totaal|sum|summe|somme|gesamt\w*|all services)\b/i;

/**
 * Reads a column of dates. A data row without a valid date is reported as a sign that the input is incomplete.
 *
 * @param defaultOrder - The order of day and month to assume if the dates are ambiguous.
 */
export function readDatedRows(table: Table, column: Column, defaultOrder?: DayOrder): DatedRows | Refusal {
  const cells = [...new Set(table.rows.map((row) => getCell(row, column)))];
  const order = inferDayOrder(cells) ?? defaultOrder;
  if (!order)
    return {
      refusal: `${cells.find(isAmbiguousDate) ?? cells[0]} is ambiguous (day or month first): write dates as 2026-12-24`,
    };
  const parsed = new Map(cells.map((cell) => [cell, parseDate(cell, order)]));
  const [rows, times, totals, undated]: [Row[], WrittenTime[], Row[], Row[]] = [[], [], [], []];
  const gaps = [...table.gaps];
  for (const row of table.rows) {
    const time = parsed.get(getCell(row, column));
    if (time) {
      rows.push(row);
      times.push(time);
    } else if (row.some((cell) => TOTAL_LABEL.test(cell)) && row[column.index] !== column.head) totals.push(row);
    else if (looksLikeData(row)) undated.push(row);
  }
  if (undated[0])
    gaps.push(
      `the row ${quoteRow(undated[0])}${undated.length > 1 ? ` and ${undated.length - 1} more` : ''} had no valid date`,
    );
  return { rows, times, order, totals, gaps };
}

/** Checks whether a row contains data, as opposed to units, a repeated header or a footnote. */
const looksLikeData = (row: Row): boolean => row.some((cell) => /^\d/.test(cell) || splitNumber(cell) !== null);

export interface NumberColumn {
  readonly column: Column;
  /** One value for each row, or `NaN` for an empty cell. */
  readonly values: readonly number[];
  /** The unit or currency of the values. Omitted for plain numbers. */
  readonly unit?: Unit;
}

/** Assumes one decimal separator for all columns. Mixed units are converted to the column's first unit. */
export function readNumberColumns(
  rows: readonly Row[],
  columns: readonly Column[],
  delimiter: string,
): readonly NumberColumn[] | Refusal {
  const written = new Map<string, WrittenNumber>();
  for (const column of columns)
    for (const row of rows) {
      const cell = getCell(row, column);
      if (cell === '' || written.has(cell) || INFINITY.test(cell)) continue;
      const number = splitNumber(cell);
      if (!number) return { refusal: `\`${toOneLine(cell, 40)}\` in the ${column.head} column is not a number` };
      written.set(cell, number);
    }
  const digits = [...written.values()].map((number) => number.digits);
  const decimal = inferDecimalSeparator([...written.values()], delimiter);
  if (decimal === null)
    return {
      refusal: `${digits.find((one) => one.includes(',')) ?? digits.find((one) => one.includes('.'))} is ambiguous: write the number without a thousands separator`,
    };
  const read: NumberColumn[] = [];
  for (const column of columns) {
    const cells = rows.map((row) => getCell(row, column));
    const units = listUnits(cells.map((cell) => written.get(cell)));
    const [unit, ...others] = units.values();
    const foreign = others.find(({ dimension }) => dimension !== unit?.dimension);
    if (foreign)
      return {
        refusal: `the ${column.head} column mixes the units ${[unit, foreign].map((one) => `\`${one?.symbol || 'none'}\``).join(' and ')}`,
      };
    const values = cells.map((cell) => {
      const number = written.get(cell);
      if (!number) return cell === '' ? Number.NaN : Infinity * (cell.startsWith('-') ? -1 : 1);
      return (
        (parseLocalizedNumber(number, decimal) * ((units.get(number.symbol) ?? unit)?.scale ?? 1)) / (unit?.scale ?? 1)
      );
    });
    read.push({ column, values, ...(unit?.symbol && { unit }) });
  }
  return read;
}

const INFINITY = /^[-+]?(?:inf(?:inity)?|∞)$/i;

/** A number without a unit is ignored if it is zero, or if other cells have a currency sign. */
function listUnits(numbers: readonly (WrittenNumber | undefined)[]) {
  const symbols = new Set(
    numbers.flatMap((number) => (number && (number.symbol || /[1-9]/.test(number.digits)) ? number.symbol : [])),
  );
  if ([...symbols].some(isCurrency)) symbols.delete('');
  return new Map([...symbols].map((symbol) => [symbol, describeUnit(symbol)]));
}
