import type { Mention } from './mention.js';
import { findLikelyPasswords, isCommand, peekPhrase, readLabelled } from './prose.js';
import { matchAt, measure, type Span } from './values.js';

const r = String.raw;
const ELEMENT =
  '(?:strong|b|em|i|u|code|tt|kbd|samp|span|font|mark|label|p|div|pre|br|dt|dd|li|h[1-6]|ac:[a-z-]{1,30})';
const TAG = r`</?${ELEMENT}(?: [^<>\n]{0,300})?/?>`;
const SPACE = r`(?:[ \t\u00a0]|&nbsp;|&#160;)`;

const PADDING = new RegExp(r`(?:${SPACE}|\r?\n|${TAG}|<!\[CDATA\[){0,200}`, 'iy');
const LAST_PADDING = new RegExp(r`(?<=((?:${SPACE}|\r?\n|${TAG}|\]\]>){0,200}))`, 'iy');
/** Matches emphasis, inline code or quotes. The last group is their content. */
const WRAPPED = /(\*{1,3}|_{1,2}|~~|`{1,2}|["'])(?![\s*])([^\n]{1,4096}?)\1(?![^\s.,;:)<|\\"])/dy;

/** Narrows a span to its text, without the spaces, tags and emphasis around it. */
export function trimMarkup(text: string, [start, end]: Span): Span {
  const content = text.slice(start, end).trimEnd();
  let from = content.length - content.trimStart().length;
  from += measure(PADDING, content, from);
  let to = Math.max(from, content.length - (matchAt(LAST_PADDING, content, content.length)?.[1]?.length ?? 0));
  // Confluence's wiki markup writes code as a template writes a variable.
  const code: Span = [from + 2, to - 2];
  if (/^\{\{\S+\}\}$/.test(content.slice(from, to)) && findLikelyPasswords(content, code).length > 0) [from, to] = code;
  // Twice, for code in bold.
  for (let depth = 0; depth < 2; depth++) {
    const wrapped = matchAt(WRAPPED, content.slice(0, to), from);
    if (wrapped?.[0].length === to - from) [from, to] = wrapped.indices?.[2] ?? [from, to];
  }
  return [start + from, start + to];
}

/** Matches the rest of a label after its name, as in `**Password (staging):**` and `<b>Password</b> -`. */
const LABEL_END = new RegExp(
  r`(?<scope> \([\w ,.-]{1,40}\)| (?:for|of|on)(?: [\w@.\x60-]{1,40}){1,3}(?=[*_]{0,3}[:<]| is ))?` +
    r`(?<closed>(?:[*_\x60]|</${ELEMENT}>){0,6})` +
    r`(?:(?<separator>${SPACE}?(?::: |[:：=])| [-–—→] |\r?\n: |(?<=</dt>)\s{0,80}<dd>)(?<after>(?:\*\*|[*_](?=[_\s])|</${ELEMENT}>){0,6})|(?<verb> (?:is|was|to):?(?= )))?`,
  'iy',
);
const BLOCK_START = /(?:`{3,9}|~{3,9})\w{0,20}\r?\n[ \t]{0,40}|\{(?:code|noformat)\}\s{0,4}|(?<=\*\r?\n {0,8})- /y;
const VALUE_END = new RegExp(
  r`[\r\n\0]|\\n|"[,}\]]|</\w|\]\]>|${TAG}|\*\*(?!\S)|[.,;] | (?:[(|–—]|- |\*\*|(?:and|for|on|then) )|$`,
  'gi',
);
const MAX_VALUE_LENGTH = 8_192;

/**
 * Reads the value after a label in Markdown, HTML or wiki markup.
 *
 * @returns `null` if the text is to be read as configuration or as a log instead.
 */
export function readFormatted(mention: Mention): readonly Span[] | null {
  const { text, name, kind, end, before, linePrefix } = mention;
  if (/(?:[<$]|<\w+:)$/.test(before) || name.startsWith('-') || (kind === 'possible' && /^keys?$/i.test(name)))
    return null;
  const label = matchAt(LABEL_END, text, end);
  const { scope, closed, separator, after, verb } = label?.groups ?? {};
  const labelEnd = end + (label?.[0].length ?? 0);
  const padded = labelEnd + measure(PADDING, text, labelEnd);
  const at = padded + measure(BLOCK_START, text, padded);
  const gap = text.slice(labelEnd, at);
  const isMarked = Boolean(closed || after) || /::|[：\n]/.test(separator ?? '');
  // The value is in the next cell of a table.
  if (separator && /^\| [^\n]*\|/.test(peekPhrase(text, at)) && linePrefix?.includes('|')) return [];
  if (at === end || (!isMarked && separator?.endsWith('='))) return null;

  if (gap.includes('\n')) return readNextLine(mention, at, isMarked || at > padded);
  const isValueMarked =
    /[<&\u00a0]/.test(gap) || (/^(?:`|\*\*)/.test(text.slice(at, at + 2)) && measure(WRAPPED, text, at) > 0);
  const isInBold = separator === ':' && /(?:^|\s)\*\*(?:\w[\w ]*)?$/.test(linePrefix ?? '');
  if (separator !== undefined && (isMarked || isValueMarked || isInBold))
    return readLabelled(text, readValue(text, at), mention);
  if (verb && verb !== ' to' && isValueMarked && /^password$/i.test(name))
    return readLabelled(text, readValue(text, at), mention);
  // These forms are also common in sentences that hold no secret.
  const isLabelLike = isMarked || isValueMarked || verb || (separator && (scope || !separator.includes(':')));
  const found = isLabelLike && kind !== 'possible' ? readOnlyWord(text, at) : [];
  return found.length > 0 ? found : null;
}

function readValue(text: string, at: number): Span {
  const rest = text.slice(at, at + MAX_VALUE_LENGTH);
  const wrapped = measure(WRAPPED, rest, 0);
  // The password may follow a user name, or an old password that is struck out.
  const isWhole = !rest.startsWith(' / ', wrapped) && !rest.startsWith('~~');
  const length = (isWhole && wrapped) || (matchAt(VALUE_END, rest, 0)?.index ?? 0);
  return trimMarkup(text, [at, at + length]);
}

/** Reads a value that is a secret only if it is one word, and looks like a password. */
function readOnlyWord(text: string, at: number): readonly Span[] {
  const phrase = peekPhrase(text, at);
  const [start, end] = readValue(phrase, 0);
  const isWord = !/\s|=[^=]|:(?:\/|$)/.test(phrase.slice(start, end)) && !isCommand(phrase);
  if (!isWord || findLikelyPasswords(phrase, [start, end]).length === 0) return [];
  const [from, to] = readValue(text, at);
  return [[from, text[to - 1] === '.' ? to - 1 : to]];
}

/** Reads the paragraph or code block below a label or a heading. */
function readNextLine(
  { text, name, kind, end, linePrefix }: Mention,
  at: number,
  isMarked: boolean,
): readonly Span[] | null {
  const isHeading = /^(?:#{1,6} |h\d\. )?[A-Z][A-Za-z ]*[a-z]$/.test(`${linePrefix}${name}`);
  const found = (isMarked || isHeading) && kind !== 'possible' ? readOnlyWord(text, at) : [];
  return isMarked || (found.length > 0 && /\n\r?\n|\n$/.test(text.slice(end, at))) ? found : null;
}
