/** The decimal separator. */
export type DecimalSeparator = '.' | ',';

/**
 * A number in spreadsheet format, which may have a currency, spaces or separators for thousands, and parentheses for
 * negative values.
 */
const NUMBER = /^\(?[-+]?\d[\d.,]*(?:e[-+]?\d+)?\)?$/i;

/** Strips the currency and whitespace from a cell. Returns `null` if the cell is not a number. */
export function extractDigits(cell: string): string | null {
  const bare = cell
    .replaceAll(/[\s\u00a0\u202f']/g, '')
    .replace(/^([-+(]*)(?:[$€£¥]|[A-Z]{3}\$?)/, '$1')
    .replace(/(?:[$€£¥]|[A-Z]{3})(\)?)$/, '$1');
  return NUMBER.test(bare) ? bare : null;
}

/** Infers the decimal separator from all the numbers. Returns `null` if it is ambiguous. */
export function inferDecimalSeparator(numbers: readonly string[]): DecimalSeparator | null {
  const votes = new Set(numbers.flatMap(guessSeparator));
  if (votes.size === 1) return [...votes][0] ?? null;
  const isOpen = votes.size > 1 || numbers.some((number) => /[.,]/.test(number));
  return isOpen ? null : '.';
}

function guessSeparator(number: string): DecimalSeparator[] {
  const separators = number.replaceAll(/[^.,]/g, '');
  if (/e/i.test(number) && separators.length === 1) return [separators as DecimalSeparator];
  const last = separators.at(-1) as DecimalSeparator | undefined;
  if (last === undefined) return [];
  const other: DecimalSeparator = last === '.' ? ',' : '.';
  if (separators.includes(other)) return [last];
  if (separators.length > 1) return [other];
  // `1.234` is ambiguous, but `0.234` and `12.5` are not.
  return /^[-+(]*[1-9]\d{0,2}[.,]\d{3}\)?$/.test(number) ? [] : [last];
}

export function parseLocalizedNumber(digits: string, decimal: DecimalSeparator): number {
  const plain = digits.replaceAll(decimal === '.' ? ',' : '.', '').replace(',', '.');
  const value = Number(plain.replaceAll(/[()+]/g, ''));
  return digits.startsWith('(') ? -value : value;
}
