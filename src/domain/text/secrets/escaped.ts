import { matchAt, type Span } from './values.js';

const QUOTE_OR_ESCAPE = /\\[^\n]|["\n]/g;
const ESCAPE = /\\(?:u[\da-fA-F]{4}|[^\n])/g;
const CONTROL_CHARACTERS: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

/**
 * Applies `find` to the decoded content of each double-quoted string that has escapes, such as a configuration file
 * inside a JSON response or a statement in a structured log. Returns positions in `text`.
 */
export function findInEscapedStrings(text: string, find: (decoded: string) => readonly Span[]): readonly Span[] {
  if (!text.includes('\\')) return [];
  return listEscapedStrings(text).flatMap(([start, end]) => {
    const { decoded, offsets } = decode(text.slice(start, end));
    return find(decoded).map(([from, to]): Span => [start + (offsets[from] ?? 0), start + (offsets[to] ?? 0)]);
  });
}

/** A string that was cut off ends with its line. */
function listEscapedStrings(text: string): Span[] {
  const strings: Span[] = [];
  for (let start = text.indexOf('"') + 1; start > 0; ) {
    let found = matchAt(QUOTE_OR_ESCAPE, text, start);
    const hasEscape = found?.[0].length === 2;
    while (found?.[0].length === 2) found = QUOTE_OR_ESCAPE.exec(text);
    const end = found?.index ?? text.length;
    if (hasEscape) strings.push([start, end]);
    start = text.indexOf('"', end + 1) + 1;
  }
  return strings;
}

/** `offsets` gives the position in `content` of each decoded character, and of the end. */
function decode(content: string): { readonly decoded: string; readonly offsets: readonly number[] } {
  const offsets: number[] = [];
  let next = 0;
  const decoded = content.replace(ESCAPE, (sequence, at: number) => {
    while (next <= at) offsets.push(next++);
    next = at + sequence.length;
    if (sequence.length > 2) return String.fromCharCode(Number.parseInt(sequence.slice(2), 16));
    return CONTROL_CHARACTERS[sequence.charAt(1)] ?? sequence.charAt(1);
  });
  while (next <= content.length) offsets.push(next++);
  return { decoded, offsets };
}
