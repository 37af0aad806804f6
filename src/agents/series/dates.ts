/** The order of day and month in dates whose format is ambiguous. */
export type DayOrder = 'day-first' | 'month-first';

const YEAR_FIRST = /^(\d{4})[-/.](\d{1,2})(?:[-/.](\d{1,2}))?(?:[T ].*)?$/;
const YEAR_LAST = /^(\d{1,2})([-/.])(\d{1,2})\2(\d{4})(?:[, ].*)?$/;
const EPOCH = /^\d{10}(?:\d{3})?$/;
const WITH_MONTH_NAME = /^(?=.*[a-z]{3})[a-z0-9 ,.-]+$/i;

/** Checks whether a cell looks like a date. */
export const isDate = (cell: string): boolean =>
  [YEAR_FIRST, YEAR_LAST, EPOCH].some((form) => form.test(cell)) || (WITH_MONTH_NAME.test(cell) && hasYear(cell));

const hasYear = (cell: string): boolean => /\b\d{4}\b/.test(cell) && !Number.isNaN(Date.parse(`${cell} UTC`));

/** Infers the order of day and month from all cells. Returns `null` if it is ambiguous. */
export function inferDayOrder(cells: readonly string[]): DayOrder | null {
  const written = cells.flatMap((cell) => YEAR_LAST.exec(cell) ?? []);
  if (written.length === 0 || written.includes('.')) return 'day-first';
  const pairs = cells.flatMap((cell) => {
    const [, first, , second] = YEAR_LAST.exec(cell) ?? [];
    return first && second ? [[Number(first), Number(second)] as const] : [];
  });
  if (pairs.some(([first]) => first > 12)) return 'day-first';
  if (pairs.some(([, second]) => second > 12)) return 'month-first';
  return null;
}

/** Checks whether swapping day and month would give a different date. */
export function isAmbiguousDate(cell: string): boolean {
  const [, first, , second] = YEAR_LAST.exec(cell) ?? [];
  return Number(first) !== Number(second);
}

/** Parses a date to epoch ms. Assumes UTC if there is no time zone. */
export function parseDate(cell: string, order: DayOrder): number {
  if (EPOCH.test(cell)) return Number(cell) * (cell.length === 10 ? 1000 : 1);
  const [, first, , second, year] = YEAR_LAST.exec(cell) ?? [];
  if (first && second && year) {
    const [day, month] = order === 'day-first' ? [first, second] : [second, first];
    return Date.UTC(Number(year), Number(month) - 1, Number(day)) + parseTimeOfDay(cell);
  }
  const [, ofYear, ofMonth, ofDay = '1'] = YEAR_FIRST.exec(cell) ?? [];
  const hasZone = /(?:Z|UTC|\d:?\d\d[+-]\d\d:?\d\d)$/.test(cell);
  if (ofYear && !hasZone) return Date.UTC(Number(ofYear), Number(ofMonth) - 1, Number(ofDay)) + parseTimeOfDay(cell);
  return Date.parse(hasZone ? cell : `${cell} UTC`);
}

/**
 * Parses a machine-written timestamp to epoch ms. Assumes UTC if there is no time zone. Returns `NaN` for invalid
 * input.
 */
export function parseTimestamp(text: string): number {
  const moment = text.trim();
  const hasZone = /(?:Z|UTC|GMT|[+-]\d\d:?\d\d)$/i.test(moment);
  return Date.parse(hasZone ? moment : `${moment.replace(' ', 'T')}Z`);
}

/** Returns the cell's time of day, in ms since midnight. */
function parseTimeOfDay(cell: string): number {
  const [, hours = 0, minutes = 0, seconds = 0] = /(\d{1,2}):(\d\d)(?::(\d\d))?/.exec(cell) ?? [];
  const hour = (Number(hours) % 12) + (/pm$/i.test(cell) ? 12 : 0);
  return ((/[ap]m$/i.test(cell) ? hour : Number(hours)) * 3600 + Number(minutes) * 60 + Number(seconds)) * 1000;
}
