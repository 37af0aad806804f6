/*
 * Finds where a value ends, in the syntaxes of configuration files, command lines and logs. The text may be cut off,
 * invalid or a mixture of formats, so a parser for one format would not do.
 */

/** A range of text. The end is exclusive. */
export type Span = readonly [start: number, end: number];

/** Matches a sticky pattern at a position, or a global pattern from a position. */
export function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

export const measure = (pattern: RegExp, text: string, at: number): number =>
  matchAt(pattern, text, at)?.[0].length ?? 0;

export const findEnd = (terminator: RegExp, text: string, from: number): number =>
  matchAt(terminator, text, from)?.index ?? text.length;

const MAX_PREFIX_LENGTH = 200;

/** Returns the part of a line before a position, or `null` if it is too long for a line of configuration. */
export function readLinePrefix(text: string, at: number): string | null {
  const before = text.slice(Math.max(0, at - MAX_PREFIX_LENGTH), at);
  const start = Math.max(before.lastIndexOf('\n'), before.lastIndexOf('\0')) + 1;
  return start > 0 || at <= MAX_PREFIX_LENGTH ? before.slice(start) : null;
}

const LINE_END = /[\r\n\0]/g;

export const findLineEnd = (text: string, from: number): number => findEnd(LINE_END, text, from);

/** Matches an opening quote: triple, doubled inside an SQL or CSV string, escaped inside another string, or plain. */
const OPENING_QUOTE = /"""|'''(?=[^'\s]|\r?\n)|''(?=[^'\s,;)\]}])|""(?=[^"\s,;)\]}])|\\{1,7}["']|["']/y;
const QUOTE_OR_ESCAPE = { '"': /\\[^\n]|["\r\n]/g, "'": /'\\''|\\[^\n]|''|['\r\n]/g };
const REST_OF_STRING = { '"': /[^"]{1,8192}(?="[,;]?[ \t\r]*$)/my, "'": /[^']{1,8192}(?='[,;]?[ \t\r]*$)/my };

/** Returns the text between the quotes that open at `at`, or `null` if no quote opens there. */
export function readQuoted(text: string, at: number): Span | null {
  const quote = matchAt(OPENING_QUOTE, text, at)?.[0];
  if (quote === undefined) return null;
  const start = at + quote.length;
  if (quote === '"' || quote === "'") return [start, findClosingQuote(text, start, quote)];
  let end = text.indexOf(quote, start);
  while (end > start && quote.startsWith('\\') && text[end - 1] === '\\') end = text.indexOf(quote, end + 1);
  const isTriple = quote === '"""' || quote === "'''";
  if (end < 0) return [start, isTriple ? text.length : findLineEnd(text, start)];
  return [start, isTriple ? end : start + findLineEnd(text.slice(start, end), 0)];
}

/**
 * An unclosed string ends with its line, unless the next quote ends a later line. Otherwise one missing quote would
 * hide the rest of a broken file.
 */
function findClosingQuote(text: string, start: number, quote: '"' | "'"): number {
  let found = matchAt(QUOTE_OR_ESCAPE[quote], text, start);
  while (found && found[0].length > 1) found = QUOTE_OR_ESCAPE[quote].exec(text);
  if (!found || found[0] === quote) return found?.index ?? text.length;
  return found.index + measure(REST_OF_STRING[quote], text, found.index);
}

/** Punctuation ends a value only if another field follows, because a password may contain any character. */
const WORD_END =
  /[\s\0]|\\{1,7}(?:["'n]|r\\n|u0000)|["'`](?!\w)|&[\w.-]{1,40}=|%26\w{1,40}%3D|;[\w .-]{1,40}=|,[\w.-]{1,40}[=:]|[;,](?=["'\s]|$)|<\/|\]\[/g;

/** Reads an unquoted value that other text may follow on the same line. */
export function readWord(text: string, start: number): Span {
  let end = findEnd(WORD_END, text, start);
  if (text.startsWith('${', start)) return [start, end];
  while (end > start && ')]}'.includes(text.charAt(end - 1))) end--;
  return [start, end];
}

/** Reads an unquoted value that may contain spaces, without a comment or a separator after it. */
export function readPhrase(text: string, [start, end]: Span): Span {
  const value = text.slice(start, start + findEnd(/[ \t]#/g, text.slice(start, end), 0)).trimEnd();
  return [start, start + value.length - (/[,;]$/.test(value) ? 1 : 0)];
}

/** Matches what `grep -n`, `grep -r` and `cat -n` put before a line. */
export const LINE_LABEL = String.raw`(?:[\w@-]{0,100}[/.][\w./@-]{0,100}?[:-](?:\d{1,9}[:-])?| {0,8}\d{1,9}[:\t-])`;
const LABEL = new RegExp(LINE_LABEL, 'y');
const INDENT = /(?:\+|-(?= {2}))?[ \t]*/y;
const LINE_BREAK = /\r?\n/y;
/** Matches a line that starts something else: a comment, or a key of a nested mapping. */
const NESTED_ENTRY = /^(?:#|(?:- )?["']?[\w./-]{1,100}["']?:(?:\s|$))/;

/**
 * Reads the lines after `from` that are indented more than the name after `linePrefix`, as YAML continues a value. A `block`
 * takes all of them. A `plain` value takes continuation lines and list items, but not a nested mapping.
 */
export function readIndented(text: string, from: number, linePrefix: string | null, style: 'block' | 'plain'): Span[] {
  const prefix = (linePrefix ?? '').replace(/["']$/, '');
  const labelLength = measure(LABEL, prefix, 0);
  const spans: Span[] = [];
  for (let end = from, found = matchAt(LINE_BREAK, text, end); found; found = matchAt(LINE_BREAK, text, end)) {
    const margin = end + found[0].length + (labelLength > 0 ? measure(LABEL, text, end + found[0].length) : 0);
    const column = measure(INDENT, text, margin);
    const start = margin + column;
    end = findLineEnd(text, start);
    if (start === end && style === 'block') continue;
    const isItem = style === 'plain' && text.startsWith('- ', start);
    if (column + (isItem && text[from - 1] === ':' ? 1 : 0) <= prefix.length - labelLength) break;
    if (style === 'plain' && NESTED_ENTRY.test(text.slice(start, end))) break;
    spans.push([isItem ? start + 2 : start, end]);
  }
  return spans;
}

/** Splits a value into its lines without their indentation, so that masking it keeps the shape of the file. */
export const splitLines = (text: string, [start, end]: Span): Span[] =>
  Array.from(text.slice(start, end).matchAll(/\S[^\r\n]*/g), ({ 0: line, index }) => [
    start + index,
    start + index + line.length,
  ]);
