import { type Instant, instant, msBetween } from '../domain/ids.js';

/** A parsed date. `ambiguous` if the day and month could be swapped, and `null` if the text is not a date. */
export type ParsedDate = { readonly at: Instant } | 'ambiguous' | null;

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const GERMAN_MONTHS = { mai: 5, okt: 10, dez: 12, mär: 3 };

/** Parses a date in common human formats. It never guesses, so `01/02/2024` is reported as ambiguous. */
export function parseHumanDate(text: string): ParsedDate {
  const written = text.trim().replace(/^["']|["']$/g, '');
  const iso =
    /^(\d{4})[-/.](\d{1,2})[-/.](\d{1,2})(?:[T ](\d{1,2}):(\d{2})(?::(\d{2})(?:\.\d+)?)?\s*(Z|UTC|[+-]\d{2}:?\d{2})?)?/i.exec(
      written,
    );
  if (iso) return parseDateWithTime(iso);
  const compact = /^(\d{4})(\d{2})(\d{2})(?!\d)/.exec(written);
  if (compact) return buildDate(compact[1], compact[2], compact[3]);
  // Locales that write dates with dots always put the day first.
  const dotted = /^(\d{1,2})\.\s?(\d{1,2})\.\s?(\d{4})/.exec(written);
  if (dotted) return buildDate(dotted[3], dotted[2], dotted[1]);
  const slashed = /^(\d{1,2})[/-](\d{1,2})[/-](\d{4})/.exec(written);
  if (slashed) return resolveDayAndMonth(Number(slashed[1]), Number(slashed[2]), slashed[3]);
  return parseMonthNameDate(written);
}

function parseDateWithTime([, year, month, day, hour, minute, second = '00', zone = 'Z']: RegExpExecArray): ParsedDate {
  const date = buildDate(year, month, day);
  if (hour === undefined || date === null) return date;
  const offset = /^(z|utc)$/i.test(zone) ? 'Z' : `${zone.slice(0, 3)}:${zone.slice(-2)}`;
  const ms = Date.parse(`${date.at.slice(0, 10)}T${hour.padStart(2, '0')}:${minute}:${second}${offset}`);
  return Number.isNaN(ms) ? date : { at: instant(ms) };
}

function resolveDayAndMonth(first: number, second: number, year: string | undefined): ParsedDate {
  if (first === second) return buildDate(year, first, second);
  if (first > 12) return buildDate(year, second, first);
  return second > 12 ? buildDate(year, first, second) : 'ambiguous';
}

/** Parses dates such as `24 Dec 2026`, `December 24th, 2026` and `24. Dezember 2026`. */
function parseMonthNameDate(text: string): ParsedDate {
  const match =
    /^(?:[a-z]+,\s*)?(?<day>\d{1,2})(?:st|nd|rd|th|\.)?\s+(?<month>\p{L}{3,})\.?,?\s+(?<year>\d{4})/iu.exec(text) ??
    /^(?:[a-z]+,\s*)?(?<month>\p{L}{3,})\.?\s+(?<day>\d{1,2})(?:st|nd|rd|th)?,?\s+(?<year>\d{4})/iu.exec(text);
  const { day, month = '', year } = match?.groups ?? {};
  const short = month.slice(0, 3).toLowerCase();
  const number = MONTHS.indexOf(short) + 1 || GERMAN_MONTHS[short as keyof typeof GERMAN_MONTHS];
  return number ? buildDate(year, number, day) : null;
}

function buildDate(year?: string | number, month?: string | number, day?: string | number): { at: Instant } | null {
  const [y, m, d] = [Number(year), Number(month), Number(day)];
  const date = new Date(Date.UTC(y, m - 1, d));
  return date.getUTCMonth() === m - 1 && date.getUTCDate() === d ? { at: date.toISOString() } : null;
}

export function findDateInPath(path: string): Instant | null {
  const dates = [...path.matchAll(/(?<!\d)(?=(\d{4})[-_/]?(\d{2})[-_/]?(\d{2})(?!\d))/g)].map(([, y, m, d]) =>
    buildDate(y, m, d),
  );
  return dates.findLast((date) => date !== null)?.at ?? null;
}

export const DAY_MS = 86_400_000;

export function formatDaysAgo(at: Instant | null, now: Instant): string {
  if (at === null) return 'date unknown:';
  const days = Math.floor(msBetween(at, now) / DAY_MS);
  if (days < 1) return 'today';
  if (days < 60) return days === 1 ? '1 day ago' : `${days} days ago`;
  return days < 730 ? `${Math.floor(days / 30)} months ago` : `${Math.floor(days / 365)} years ago`;
}
