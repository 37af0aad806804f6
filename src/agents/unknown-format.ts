import { toOneLine } from '../domain/text/plain-text.js';

/**
 * Explains why a file could not be parsed: either its JSON is invalid, or it is in none of the `expected` formats. If
 * the file looks like a table, the likely problem is its date format, so the message quotes the first data row.
 */
export function describeUnknownFormat(text: string, expected: string): string {
  if (!/^\s*[{[]/.test(text)) {
    const row = text
      .slice(0, 4_000)
      .split('\n')
      .find((line) => /\d/.test(line) && /[,;\t]/.test(line));
    return `not ${expected}${row ? `; no date was recognized in \`${toOneLine(row, 60)}\`` : ''}`;
  }
  try {
    JSON.parse(text);
    return `not ${expected}`;
  } catch (error) {
    return `invalid JSON: ${toOneLine((error as Error).message, 200)}`;
  }
}
