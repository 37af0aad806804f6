import { isSecretValue, type NameKind } from './names.js';
import { findEnd, LINE_LABEL, matchAt, measure, readLinePrefix, readQuoted, type Span } from './values.js';

/** An occurrence of a name that suggests a secret. */
export interface Mention {
  readonly text: string;
  readonly name: string;
  readonly kind: NameKind;
  readonly end: number;
  /** The part of the line before the name, unless it is very long. */
  readonly linePrefix: string | null;
  /**
   * `entry`: the name starts a line of configuration. `string`: it starts a quoted string that also holds the value.
   * `inline`: anywhere else, such as in a log message or a URL.
   */
  readonly place: 'entry' | 'string' | 'inline';
  /** The few characters before the name. */
  readonly before: string;
}

/** Matches what may precede a name on a line of configuration: indentation, comment and list marks, and directives. */
const ENTRY_PREFIX = new RegExp(
  String.raw`^${LINE_LABEL}?[\s#;+>-]*(?:(?:export|declare -x|set|setenv|env|sentinel|\w+_(?:set_header|param)|add_header|` +
    String.raw`http-request (?:set|add)-header|(?:request)?header set)\s+\$?)?["']?$`,
  'i',
);
/** Matches the first word of a name such as `API key`. */
const FIRST_WORD = /\b(?:api|secret|access|private|auth|root|unseal) $/i;
const SECRET_OWNER = /\b(?:client|shared|signing|webhook|api|jwt) $/i;

export function describeMention(text: string, [start, end]: Span, name: string, nameKind: NameKind): Mention {
  const linePrefix = readLinePrefix(text, start);
  const before = text.slice(Math.max(0, start - 16), start);
  const startsString = /["']$/.test(before) && !/^\\*["']/.test(text.slice(end, end + 8));
  const isEntry = linePrefix !== null && ENTRY_PREFIX.test(linePrefix);
  const kind =
    /^(?:key|token)$/i.test(name) && FIRST_WORD.test(before) && /^(?:[*_]{0,3}|<\/\w+>):/.test(peek(text, end))
      ? 'secret'
      : nameKind;
  // Unlike a bare `secret`, this is never the name of an object.
  const fullName = /^secret$/i.test(name) && SECRET_OWNER.test(before) ? 'shared_secret' : name;
  return {
    text,
    name: /^[*_:<]/.test(peek(text, end)) ? fullName : name,
    kind,
    end,
    linePrefix,
    before,
    place: startsString ? 'string' : isEntry ? 'entry' : 'inline',
  };
}

export const peek = (text: string, at: number): string => text.slice(at, at + 24);

/** Matches a placeholder that has spaces in it, or that the rest of a command or sentence follows. */
const LEADING_PLACEHOLDER =
  /(?:<[A-Za-z][\w '/.,-]{0,200}>|\$\{\w{1,100}\}|\$[A-Z][A-Z_]{1,100})[.,;:)]{0,2}(?![^\s"'`\\])/y;

export const accept = ({ text, name, kind }: Mention, span: Span): readonly Span[] =>
  measure(LEADING_PLACEHOLDER, text, span[0]) === 0 && isSecretValue(name, text.slice(...span), kind) ? [span] : [];

/** Excludes `=` and `:`, so that text which is passed over is not read again for each name in it. */
const GENERATED_WORD_END = /[\s\0"'`,;&=:()<>[\]{}\\]/g;
const PADDING = /={0,2}(?![^\s\0"'`,;&)<\]}\\])/y;

/** Searches for the end, because a pattern that repeats for each character can run out of stack on a very long word. */
function findGeneratedEnd(text: string, at: number): number {
  const end = findEnd(GENERATED_WORD_END, text, at);
  const padding = end > at && matchAt(PADDING, text, end);
  return padding ? end + padding[0].length : at;
}

/** Reads a value that is a secret only if it looks generated. */
export function readGenerated(mention: Mention, at: number): readonly Span[] {
  const { text } = mention;
  const span = readQuoted(text, at) ?? [at, findGeneratedEnd(text, at)];
  return accept({ ...mention, kind: 'possible' }, span);
}
