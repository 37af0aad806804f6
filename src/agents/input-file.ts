import { parseJsonOrUndefined } from '../domain/text/json.js';

/** One input file or message for an agent, as text. */
export interface InputFile {
  /** Path relative to the requested folder, such as `101/TEST-cart.xml`. */
  readonly name: string;
  readonly text: string;
}

/** Parses JSON that may be surrounded by warnings, as when a program's stdout and stderr go to the same file. */
export function extractJson(text: string): unknown {
  const whole = parseJsonOrUndefined(text);
  if (whole !== undefined) return whole;
  const from = text.search(/^[{[]/m);
  const to = Math.max(text.lastIndexOf('\n}'), text.lastIndexOf('\n]'));
  return from < 0 || to < from ? undefined : parseJsonOrUndefined(text.slice(from, to + 2));
}

/**
 * Returns the parse error for text that looks like JSON, or `null` if the text is valid JSON or does not look like
 * JSON.
 */
export function getJsonParseError(text: string): string | null {
  if (!/^\s*[{[]/.test(text)) return null;
  try {
    JSON.parse(text);
    return null;
  } catch (error) {
    return `invalid JSON: ${(error as Error).message}`;
  }
}

/** Serialises the input files into one text that can be read line by line. {@link unpackInputFiles} reverses this. */
export const packInputFiles = (inputFiles: readonly InputFile[]): string =>
  JSON.stringify(
    inputFiles.map(({ name, text }) => ({ name, lines: text.split('\n') })),
    null,
    1,
  );

export const unpackInputFiles = (packed: string): readonly InputFile[] =>
  (JSON.parse(packed) as { name: string; lines: string[] }[]).map(({ name, lines }) => ({
    name,
    text: lines.join('\n'),
  }));
