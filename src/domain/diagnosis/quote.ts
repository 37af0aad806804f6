/** Long enough for one error message, and short enough for two lines on a phone. */
const MAX_QUOTE_CHARS = 140;

const FATAL_LINE = /^\s*[\w.]*(Error|Exception)\b|\b(fatal|panic|panicked)\b/i;
const ERROR_LINE = /\b(error|failed|cannot|can't|unable|invalid|denied|bad|unknown)\b/i;
/** Rust gives the reason for a panic on the next line. */
const PANIC_POSITION = /panicked at \S+:$/;
/** What a log line begins with: fields in brackets, a process ID with a date, a date alone, or a comment mark. */
const LOG_PREFIXES = [
  /^(\[[^\]"]*\] )+(?=\S)/,
  /^\d+:[A-Z] \d+ \w+ \d+ [\d:.]+ [#*.-] /,
  /^\d{4}[-/]\d\d[-/]\d\d[ T] ?\d\S* (UTC )?(\[\d+\] )?/,
  /^#+ /,
];
/** The fields of a structured log line, in brackets or as JSON. */
const MESSAGE_FIELD = /(?:^\[|"(?:msg|message)":)"((?:[^"\\]|\\.)*)"\]?/;
const ERROR_FIELD = /(?:\[err(?:or)?=|"error":)"((?:[^"\\]|\\.)*)"/;
/** A wrapped error ends with its reason, after source positions such as `[server.rs:41]: `. */
const WRAPPERS = /^.*\[[\w./-]+\.(rs|go):\d+\]: /;

/** Picks the decisive words of an error message. They are an exact part of one line, so that a page can find them. */
export function pickQuote(message: string): string {
  const lines = message.split('\n').filter((line) => line.trim() !== '');
  const found =
    lines.find((one) => FATAL_LINE.test(one)) ?? lines.find((one) => ERROR_LINE.test(one)) ?? lines[0] ?? '';
  const chosen = (PANIC_POSITION.test(found) && lines[lines.indexOf(found) + 1]) || found;
  const line = LOG_PREFIXES.reduce((rest, prefix) => rest.replace(prefix, ''), chosen.trim());
  const [field, text] = MESSAGE_FIELD.exec(line) ?? [];
  const isWhole = field !== line && !line.startsWith('{') && line.length <= MAX_QUOTE_CHARS;
  if (isWhole) return line;
  const reason = (ERROR_FIELD.exec(line)?.[1] || text || line).replace(WRAPPERS, '');
  // The opening quotation mark may have gone with the wrappers.
  return shortenQuote(reason.replace(/^([^"]*?)\\?"$/, '$1'));
}

/** Quotes each distinct line of a short passage, without the prefixes. */
export const quoteLines = (lines: string): string =>
  [...new Set(lines.split('\n').slice(0, 3).map(pickQuote))].join(' ');

/** Cuts at the end of a word, and adds no ellipsis, so that the quote stays exact. */
export const shortenQuote = (words: string): string =>
  words.length <= MAX_QUOTE_CHARS ? words : words.slice(0, MAX_QUOTE_CHARS + 1).replace(/\s+\S*$|.$/, '');
