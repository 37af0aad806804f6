export type DayOrder = 'day-first' | 'month-first';

/** A parsed date and time, before its time zone offset is applied. */
export interface WrittenTime {
  /** The date and time in epoch milliseconds, as if they were in UTC. */
  readonly local: number;
  readonly offsetMs: number | null;
}

const DAY_MS = 86_400_000;
const TIME_OF_DAY =
  /(?:T|,? +(?:at )?)(\d{1,2}):(\d\d)(?::(\d\d(?:[.,]\d+)?))?\s?([ap]m)?\s?(Z|UTC|GMT)?(?:([+-])(\d\d):?(\d\d)?)?(?: UTC)?$/i;
const YEAR_FIRST = /^(\d{4})([-/.])(\d{1,2})(?:\2(\d{1,2}))?$/;
const YEAR_LAST = /^(\d{1,2})([-/.]) ?(\d{1,2})\2 ?(\d{4}|\d\d)$/;
const WITH_MONTH_NAME =
  /^(?:\p{L}{2,10}\.?, )?(?:(\d{1,2})(?:st|nd|rd|th|\.)?[ -])?(\p{L}{3,9})\.?[ -](?:(\d{1,2})(?:st|nd|rd|th)?,? )?(\d{4}|\d\d)$/u;
/** English and German month names. */
const MONTHS = ['jan', 'feb', 'm[aä]r|mrz', 'apr', 'ma[yi]', 'jun', 'jul', 'aug', 'sep', 'o[ck]t', 'nov', 'de[cz]'].map(
  (name) => new RegExp(`^(?:${name})`, 'i'),
);
const EPOCH = /^1\d{9}(?:\d{3}|\.\d+)?$/;
const COMPACT = /^(20\d\d)(\d\d)(\d\d)$/;
/** Matches an Excel serial date, which is a number of days since the end of 1899, for the years 2009 to 2064. */
const EXCEL_SERIAL = /^[45]\d{4}(?:[.,]\d+)?$/;
const EXCEL_EPOCH_DAYS = 25_569;
const MAX_DATE_CHARS = 48;

export const isDate = (cell: string): boolean =>
  (parseDate(cell, 'day-first') ?? parseDate(cell, 'month-first')) !== null;

/** A date written as a plain number can be recognised as a date only from its column's name. */
export const isNumericDate = (cell: string): boolean => /^\d+(?:[.,]\d+)?$/.test(cell);

/** Infers the order of day and month from all cells. Returns `null` if it is ambiguous. */
export function inferDayOrder(cells: readonly string[]): DayOrder | null {
  const dates = cells.map((cell) => YEAR_LAST.exec(cell.replace(TIME_OF_DAY, ''))).filter((match) => match !== null);
  const countDistinct = (group: number) => new Set(dates.map((date) => date[group])).size;
  // Give up if the last number varies too much to be a two-digit year. In `26-09-01`, `26-09-02` and so on, it is
  // probably the day.
  if (dates[0]?.[4]?.length === 2 && countDistinct(4) > 2 && countDistinct(4) > countDistinct(1)) return null;
  if (dates.some(([, first]) => Number(first) > 12)) return 'day-first';
  if (dates.some(([, , , second]) => Number(second) > 12)) return 'month-first';
  return dates.every(([, first, separator, second]) => separator === '.' || Number(first) === Number(second))
    ? 'day-first'
    : null;
}

export const isAmbiguousDate = (cell: string): boolean =>
  parseDate(cell, 'day-first')?.local !== parseDate(cell, 'month-first')?.local;

export function parseDate(cell: string, order: DayOrder): WrittenTime | null {
  if (cell.length > MAX_DATE_CHARS) return null;
  if (EPOCH.test(cell)) return { local: Number(cell) * (/^\d{13}$/.test(cell) ? 1 : 1000), offsetMs: 0 };
  if (EXCEL_SERIAL.test(cell))
    return { local: Math.round((Number(cell.replace(',', '.')) - EXCEL_EPOCH_DAYS) * 86_400) * 1000, offsetMs: null };
  const [time = '', hours = 0, minutes = 0, seconds = '0', half, utc, sign, zoneHours, zoneMinutes = 0] =
    TIME_OF_DAY.exec(cell) ?? [];
  const midnight = parseDay(cell.slice(0, cell.length - time.length), order);
  if (midnight === null) return null;
  const hour = half ? (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0) : Number(hours);
  const offsetMinutes = sign ? Number(`${sign}1`) * (Number(zoneHours) * 60 + Number(zoneMinutes)) : 0;
  return {
    local: midnight + (hour * 3600 + Number(minutes) * 60 + Number(seconds.replace(',', '.'))) * 1000,
    offsetMs: sign || utc ? offsetMinutes * 60_000 : null,
  };
}

function parseDay(text: string, order: DayOrder): number | null {
  const [year = 0, month = 0, day = 0] = splitDay(text, order).map(Number);
  const fullYear = year < 100 ? 2000 + year : year;
  const at = Date.UTC(fullYear, month - 1, day);
  const isReal = month >= 1 && month <= 12 && day >= 1 && at + DAY_MS <= Date.UTC(fullYear, month, 1);
  return isReal && fullYear >= 1970 && fullYear < 2200 ? at : null;
}

/** Parses a date into `[year, month, day]`, or `[]` if it is not recognised. A missing day defaults to 1. */
function splitDay(text: string, order: DayOrder): readonly (string | number | undefined)[] {
  const iso = YEAR_FIRST.exec(text);
  // Reject `2026.5`, which is a decimal number rather than a year and month.
  if (iso) return iso[4] === undefined && iso[2] === '.' ? [] : [iso[1], iso[3], iso[4] ?? 1];
  const [, first, , second, year] = YEAR_LAST.exec(text) ?? [];
  if (year) return order === 'day-first' ? [year, second, first] : [year, first, second];
  const [, dayBefore, name, dayAfter, namedYear = ''] = WITH_MONTH_NAME.exec(text) ?? [];
  const day = dayBefore ?? dayAfter;
  // Reject `Sep 26`, in which 26 could be the day or the year.
  if (name && (day || namedYear.length === 4))
    return [namedYear, MONTHS.findIndex((month) => month.test(name)) + 1, day ?? 1];
  return COMPACT.exec(text)?.slice(1) ?? [];
}

/** Returns epoch milliseconds, or `NaN` for invalid input. Assumes UTC if there is no time zone. */
export function parseTimestamp(text: string): number {
  const moment = text.trim();
  const hasZone = /(?:Z|UTC|GMT|:\d\d(?:\.\d+)? ?[+-]\d\d:?\d\d)$/i.test(moment);
  return Date.parse(hasZone ? moment : `${moment.replace(' ', 'T')}Z`);
}
