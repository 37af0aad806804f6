import type { Unit } from './series.js';

export type DecimalSeparator = '.' | ',';

export interface WrittenNumber {
  /** The digits, with their separators and exponent. */
  readonly digits: string;
  readonly isNegative: boolean;
  /** The currency or unit, such as `€` or `ms`. Empty if there is none. */
  readonly symbol: string;
}

const CURRENCY = '[A-Z]{0,3}\\p{Sc}|[A-Z]{3}';
const NUMBER = new RegExp(
  `^(?<before>[-+(]*)(?<currency>${CURRENCY})?(?<between>[-(]?)(?<digits>(?:\\d+(?:[.,]\\d{2,3})*(?:[.,]\\d+)?|[.,]\\d+)(?:[eE][-+]?\\d+)?)(?<unit>[\\p{L}\\p{Sc}%°/][\\p{L}\\p{Sc}/.]{0,11})?(?<after>[-)]?)$`,
  'u',
);
const PLAIN_NUMBER = /^\d+(?:\.\d+)?$/;
/** Excel's accounting format shows zero as a dash beside the currency sign. */
const ACCOUNTING_ZERO = /^(?:\p{Sc}-|-\p{Sc})$/u;
const MAX_NUMBER_CHARS = 64;

export function splitNumber(cell: string): WrittenNumber | null {
  if (PLAIN_NUMBER.test(cell)) return { digits: cell, isNegative: false, symbol: '' };
  if (cell.length > MAX_NUMBER_CHARS) return null;
  const compact = cell.replaceAll(/[\s'’]/g, '').replace(/[−–]/, '-');
  const groups = NUMBER.exec(ACCOUNTING_ZERO.test(compact) ? compact.replace('-', '0') : compact)?.groups;
  if (!groups?.digits) return null;
  const { before, currency, between, digits, unit, after } = groups;
  // Reject an abbreviated amount such as `$2.40K`, because it has lost precision.
  if (currency && unit && !isCurrency(unit)) return null;
  return { digits, isNegative: /[-(]/.test(`${before}${between}${after}`), symbol: currency ?? unit ?? '' };
}

export const isCurrency = (symbol: string): boolean =>
  /^(?:[A-Z]{0,3}\p{Sc}|[A-Z]{3}|kr\.?|zł|Kč|Fr\.?)$/u.test(symbol);

/** Infers the decimal separator from all the numbers. Returns `null` if it is ambiguous. */
export function inferDecimalSeparator(written: readonly WrittenNumber[], delimiter: string): DecimalSeparator | null {
  const numbers = written.map(({ digits }) => digits);
  const votes = new Set(numbers.flatMap(guessSeparator));
  if (votes.size > 0) return votes.size === 1 ? ([...votes][0] ?? null) : null;
  // In a comma-separated file, assume that a dot is a decimal point. Locales with a decimal comma use other delimiters.
  const open = delimiter === ',' ? /,/ : /[.,]/;
  // In a comma-separated file, read the comma in an amount such as `$1,200` as a thousands separator.
  const isAmbiguous = ({ digits, symbol }: WrittenNumber) =>
    open.test(digits) && !(delimiter === ',' && /^[$£¥]$/.test(symbol));
  return written.some(isAmbiguous) ? null : '.';
}

function guessSeparator(number: string): DecimalSeparator[] {
  const separators = number.replaceAll(/[^.,]/g, '');
  if (/e/i.test(number) && separators.length === 1) return [separators as DecimalSeparator];
  const last = separators.at(-1) as DecimalSeparator | undefined;
  if (last === undefined) return [];
  const other: DecimalSeparator = last === '.' ? ',' : '.';
  if (separators.includes(other)) return [last];
  if (separators.length > 1) return [other];
  // The separator in `1.234` could mark either decimals or thousands. In `0.234` and `12.5`, it can only mark decimals.
  return /^[1-9]\d{0,2}[.,]\d{3}$/.test(number) ? [] : [last];
}

export function parseLocalizedNumber({ digits, isNegative }: WrittenNumber, decimal: DecimalSeparator): number {
  const value = Number(digits.replaceAll(decimal === '.' ? ',' : '.', '').replace(',', '.'));
  return isNegative ? -value : value;
}

/** Factors for the units that a dashboard may mix in one column, grouped by what they measure. */
const SCALES: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  time: {
    ns: 1e-9,
    µs: 1e-6,
    μs: 1e-6,
    us: 1e-6,
    ms: 1e-3,
    s: 1,
    sec: 1,
    min: 60,
    mins: 60,
    h: 3600,
    hour: 3600,
    hours: 3600,
  },
  bytes: { B: 1, kB: 1e3, KB: 1e3, MB: 1e6, GB: 1e9, TB: 1e12, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30, TiB: 2 ** 40 },
  percent: { '%': 0.01 },
  count: { '': 1, k: 1e3, K: 1e3, M: 1e6, Mil: 1e6, Bil: 1e9 },
};

/** Only units of the same dimension, such as time, can be converted. An unknown unit converts to no other. */
export function describeUnit(symbol: string): Unit & { readonly dimension: string } {
  const [, amount = symbol, rate = ''] = /^(.+)(\/s)$/.exec(symbol) ?? [];
  for (const [dimension, scales] of Object.entries(SCALES))
    if (Object.hasOwn(scales, amount)) return { symbol, scale: scales[amount] ?? 1, dimension: `${dimension}${rate}` };
  const [, prefix, base] = /^([KM])([a-z]+(?:\/s)?)$/.exec(symbol) ?? [];
  return { symbol, scale: prefix ? (SCALES.count?.[prefix] ?? 1) : 1, dimension: base ?? symbol };
}
