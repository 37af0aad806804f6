import { accept, type Mention, peek, readGenerated } from './mention.js';
import { isObjectName, SUBSTITUTION } from './names.js';
import { findLikelyPasswords, isCommand, isEnglishName, isPointer, isProse, isSentence, peekPhrase } from './prose.js';
import { findLineEnd, matchAt, measure, readIndented, readPhrase, readQuoted, readWord, type Span } from './values.js';

/** Matches the first half of the value in `user/password: admin / VALUE`. */
const USER_NAME = /(?<=(?:\/ ?password|credentials): )[\w.@-]{1,64} \/ /iy;

/** Reads the value in `NAME=VALUE` or `NAME: VALUE`. */
export function readAssigned(mention: Mention, at: number): readonly Span[] {
  const { text, name, kind, end, place, before } = mention;
  const isField =
    place === 'entry' ||
    name.startsWith('-') ||
    (name === 'pass' && text[end] === '=') ||
    /^\\*["']/.test(peek(text, end));
  if (place === 'entry' && /s$/i.test(name) && /^\r?\n/.test(peek(text, at))) return readCollection(mention, at);
  // Outside a configuration file, `key` is nearly always the key of a row, a cache entry or a label.
  if (/^keys?$/i.test(name) && kind === 'possible' && place !== 'entry' && !/[?&]$/.test(before)) return [];
  if (kind === 'possible' || (kind === 'ambiguous' && !isField)) return readGenerated(mention, at);
  // In `grep "password:" file`, the quote closes the string that holds the name. `|` and `.*` continue a pattern.
  if (!isField && /^(?:\\?["'](?:[\s,;)\]}|]|$)|\\?\||\.\*)/.test(peek(text, at))) return [];
  const quoted = readQuoted(text, at);
  if (quoted && /[a-z] $/.test(before) && text.startsWith(': ', end) && isCommand(peekPhrase(text, quoted[0])))
    return [];
  if (quoted) return accept(mention, quoted);
  if (/^\[\s*(?:["'\]{\\]|$)/.test(peek(text, at))) return readList(mention, at + 1);
  const isColon = /:\s*$/.test(text.slice(end, at));
  if (SUBSTITUTION.test(peek(text, at)) || /^\{(?:[\s"'}\\]|\w+: |$)/.test(peek(text, at))) return [];
  const inProse = isColon ? readProse(mention, at) : null;
  if (inProse) return inProse;
  // In `password= host=db`, the password is empty.
  if (/\S= +$/.test(text.slice(end - 1, at)) && /^[\w.-]+=[^=\s]/.test(peek(text, at))) return [];
  if (place === 'inline') return accept(mention, readWord(text, at + measure(USER_NAME, text, at)));
  return isColon && place === 'entry' ? readYamlValue(mention, at) : accept(mention, readRestOfLine(mention, at));
}

/** Reads what follows a colon in a sentence. Returns `null` if that may be the value itself. */
function readProse({ text, name, kind, place, before }: Mention, at: number): readonly Span[] | null {
  const phrase = peekPhrase(text, at);
  const findPasswords = () => findLikelyPasswords(text, [at, at + phrase.length]);
  if (place !== 'entry' && isSentence(phrase)) return [];
  if (text[at - 1] === ':') return null;
  // In YAML, a password can be any phrase. A document starts its labels with a capital letter.
  if (place !== 'inline') {
    const isLabel = /^(?:Password|Secret|Token|[Cc]redentials?)$/.test(name);
    return isLabel && isPointer(phrase) && findPasswords().length === 0 ? [] : null;
  }
  if (isCommand(phrase)) return [];
  if (isProse(phrase)) return findPasswords();
  const [, word = '', next] = /^(\S*?)[.,;]?(?: (\S)|$)/.exec(phrase) ?? [];
  // The name is that of an object, as in "Secret db-password: key not found".
  if (/\b(?:secret|volume|configmap|pod|job) "?$/i.test(before) && name.includes('-'))
    return next && isObjectName(word) ? findPasswords() : null;
  if (kind === 'password' || !isEnglishName(name) || !isObjectName(word) || /^\w+\d$/.test(word)) return null;
  const isAboutObject = /^secret$/i.test(name) && ABOUT_OBJECT.test(before);
  return isAboutObject || (/^credentials$/i.test(name) && /^[a-z-]+ [a-z]+ /.test(phrase)) ? findPasswords() : null;
}

const ABOUT_OBJECT =
  /\b(?:missing|deleted?|(?:re)?created?|find|get|read|mounts?|references|pull|tls|kubernetes|k8s|such) (?:the |a |this )?$/i;

const LIST_GAP = /[\s,]{0,200}/y;

/** A list with escaped quotes is inside another string, and is read when that string is decoded. */
function readList(mention: Mention, from: number): readonly Span[] {
  const { text } = mention;
  const readItem = (at: number) => readQuoted(text, at + measure(LIST_GAP, text, at));
  const items: Span[] = [];
  for (let item = readItem(from); item && text[item[0] - 2] !== '\\'; item = readItem(item[1] + 1))
    items.push(...accept(mention, item));
  return items;
}

const MAX_COLLECTION_LENGTH = 8_192;
const ITEM_KEY = /(?:- )?["']?[\w./-]{1,100}["']?: +/y;

/** Reads the items of a YAML list or mapping under a plural name, such as `passwords` or `secrets`. */
function readCollection(mention: Mention, at: number): readonly Span[] {
  const { name, linePrefix } = mention;
  const text = mention.text.slice(0, at + MAX_COLLECTION_LENGTH);
  const items = readIndented(text, at, linePrefix, 'plain');
  if (items.length > 0) return items.flatMap((item) => accept(mention, readQuoted(text, item[0]) ?? item));
  // A mapping under `credentials` or `secrets` also holds user names and file names.
  const kind = /passwords$/i.test(name) ? 'password' : 'possible';
  return readIndented(text, at, linePrefix, 'block').flatMap(([start, end]) => {
    const value = start + measure(ITEM_KEY, text, start);
    return value > start ? accept({ ...mention, kind }, readQuoted(text, value) ?? [value, end]) : [];
  });
}

const BLOCK_HEADER = /^(?:[!&]\S+ +)?[|>][\d+-]{0,2}$/;

function readYamlValue(mention: Mention, at: number): readonly Span[] {
  const { text, linePrefix } = mention;
  const lineEnd = findLineEnd(text, at);
  const first = text[at] === '#' && text[at + 1] === ' ' ? ([at, at] as const) : readPhrase(text, [at, lineEnd]);
  if (BLOCK_HEADER.test(text.slice(...first))) return readIndented(text, lineEnd, linePrefix, 'block');
  const accepted = accept(mention, first);
  if (accepted.length === 0 && first[1] > at) return [];
  const rest = readIndented(text, lineEnd, linePrefix, 'plain');
  return accepted.concat(rest.flatMap((span) => accept(mention, readQuoted(text, span[0]) ?? span)));
}

/** Matches the start of a command or of another variable, after `NAME=VALUE` in a shell. */
const MORE_WORDS =
  /;?\s(?=[\w.-]{1,40}=|[&|\\]|(?:[\w.-]{1,40}\s){0,3}(?:--?[a-z]|\.?\/|[\w.-]{1,40}=)|(?:exec|sudo|psql|pg_|mysql|maria|redis-|mongo|etcdctl|wal-g))|;\s/;
const MORE_FIELDS = /[&;][\w .-]{1,40}=/;
const STRING_END = { '"': /\\[nr]|\\{0,7}"|[\r\n]|$/g, "'": /\\n|'|[\r\n]|$/g };

/** Reads a value that may contain spaces, up to the end of its line or of the string that holds it. */
function readRestOfLine({ text, name, end, place, before }: Mention, at: number): Span {
  const stringEnd = STRING_END[before.endsWith('"') ? '"' : "'"];
  const limit = place === 'string' ? (matchAt(stringEnd, text, at)?.index ?? at) : findLineEnd(text, at);
  const rest = text.slice(at, limit);
  const isTight = text.slice(end, at) === '=';
  const ends = isTight ? [rest.search(MORE_WORDS), name === name.toUpperCase() ? -1 : rest.search(MORE_FIELDS)] : [];
  const valueEnd = at + Math.min(rest.length, ...ends.filter((index) => index >= 0));
  // In a properties file or a unit, a backslash continues the value on the next line.
  const isContinued = /\S\\\n$/.test(text.slice(valueEnd - 2, valueEnd + 1));
  return readPhrase(text, [at, isContinued ? findLineEnd(text, valueEnd + 1) : valueEnd]);
}
