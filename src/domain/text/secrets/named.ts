import { readAssigned } from './assignments.js';
import { readFormatted } from './markup.js';
import { accept, describeMention, type Mention, peek, readGenerated } from './mention.js';
import { classifyName, isObjectName, type NameKind, PROSE, SECRET_WORD, SUBSTITUTION } from './names.js';
import { isEnglishName, isSentence } from './prose.js';
import { LINE_LABEL, matchAt, measure, readQuoted, readWord, type Span, splitLines } from './values.js';

const NAME_CHARACTER = /[\w.-]/;
const REST_OF_NAME = /[\w.-]*/y;
const MAX_NAME_LENGTH = 100;

/** Finds the values that stand under a name such as `password`, `accessToken` or `SECRET_KEY_BASE`. */
export function findNamedSecrets(text: string): readonly Span[] {
  const spans: Span[] = [];
  const kinds = new Map<string, NameKind | null>();
  let from = 0;
  for (let word = matchAt(SECRET_WORD, text, from); word; word = matchAt(SECRET_WORD, text, from)) {
    let start = word.index;
    while (start > from && NAME_CHARACTER.test(text.charAt(start - 1))) start--;
    if (text[start - 1] === '\\' && start < word.index) start++;
    from = word.index + measure(REST_OF_NAME, text, word.index);
    const name = text.slice(Math.max(start, from - MAX_NAME_LENGTH), from);
    if (!kinds.has(name)) kinds.set(name, classifyName(name));
    const kind = kinds.get(name);
    for (const span of kind ? readSecret(describeMention(text, [start, from], name, kind)) : []) {
      for (const part of splitLines(text, span)) spans.push(part);
      // Skipping a value keeps the time linear, but a collection can have other names between its values.
      if (text.slice(from, span[0]).search(SECRET_WORD) < 0) from = Math.max(from, span[1]);
    }
  }
  return spans;
}

/** Matches the way from a name to a separate `value` field, as in a Kubernetes `env` list or an XML property. */
const VALUE_FIELD = new RegExp(
  String.raw`\\?["']?(?:<\/(?:name|key)>|,|: ?\{?)?(?:\r?\n${LINE_LABEL}?)?\s{0,80}` +
    String.raw`(?:(?<=[\s,{])\\?["']?(?:value|(?<=")(?:setting|variable_value))\\?["']? {0,8}[:=][ \t]{0,80}|(?<element><(?:value|string))(?=>))`,
  'iy',
);
/** Allows for the colour codes that a logger may put around the separator. */
const ASSIGNMENT =
  /(?:\\{0,7}["'])?\]?(?:\p{Cc}\[[\d;]{0,9}m){0,2}[ \t]{0,80}(?::=|=>|==|=|%3D|:(?!:|\/\/))(?:\p{Cc}\[[\d;]{0,9}m)?[ \t]{0,80}/uy;
/** Matches the way to the next argument in `define('NAME', 'VALUE')` and `{name, <<"VALUE">>}`. */
const SECOND_ARGUMENT =
  /(?:(?=["'])(?<=\(\s{0,80}["'][\w.-]{1,100})["']|(?=,)(?<=\{\w{1,100}))\s{0,80},\s{0,80}(?:<<)?(?=["'])/y;
/** Matches what separates two arguments in a command line, a JSON array or a YAML list. */
const ARGUMENT_GAP = /(?:\\?["'])?(?:,\s{0,80}|\r?\n {0,80}- )|["']?(?:[ \t\0]|\\\n){1,80}/y;
const SPACES = /[ \t]{1,80}(?:\| |is |was )?/y;

function readSecret(mention: Mention): readonly Span[] {
  const { text, name, end, before } = mention;
  const skip = (pattern: RegExp) => end + measure(pattern, text, end);
  const field = matchAt(VALUE_FIELD, text, end);
  if (field?.groups?.element) return readElement(mention, end + field[0].length);
  if (field) return readValueField(mention, end + field[0].length);
  if (/<(?:\w+:)?$/.test(before)) return readElement(mention, end);
  if (/(?:name|key)="$/.test(before) && text.startsWith('">', end)) return readElement(mention, end + 1);
  const earlier = /name(?:="|: ["']?)$/.test(before) ? readEarlierValue(mention) : [];
  if (earlier.length > 0) return earlier;
  if (skip(SECOND_ARGUMENT) > end) return readSecondArgument(mention, skip(SECOND_ARGUMENT));
  // The last part of a path, as in "/etc/passwd: Permission denied", and the result of a test.
  if ((/[^/]\/$(?<!(?:^|[\s*>])(?:user(?:name)?|login)\/)/i.test(before) || name === 'PASS') && text[end] !== '=')
    return [];
  // A shell script reads the variable.
  if (before.endsWith('"$')) return [];
  // kubectl reads the value from the file that follows.
  if (before.endsWith('--from-file=')) return [];
  const formatted = readFormatted(mention);
  if (formatted) return formatted;
  if (skip(ASSIGNMENT) > end) return readAssigned(mention, skip(ASSIGNMENT));
  if (/^--?[a-z]/i.test(name)) return skip(ARGUMENT_GAP) > end ? readArgument(mention, skip(ARGUMENT_GAP)) : [];
  return skip(SPACES) > end && !name.endsWith('.') ? readDirective(mention, skip(SPACES)) : [];
}

const ELEMENT_TEXT =
  /((?:\s[^<>]{0,200})?>(?:\s{0,80}<!\[CDATA\[)?)((?<=\[)(?:(?!\]\]>|<!\[)[\s\S]){1,4096}|(?!\\n)[^<]+(?=<\/))/y;

function readElement(mention: Mention, at: number): readonly Span[] {
  const [, opening = '', value = ''] = matchAt(ELEMENT_TEXT, mention.text, at) ?? [];
  // In `<p>Type <password> here</p>`, the name is a placeholder and opens no element.
  if (/^<\/(?:p|li|td|code|pre|div|span)>/.test(peek(mention.text, at + opening.length + value.length))) return [];
  const start = at + opening.length + value.length - value.trimStart().length;
  return accept(mention, [start, start + value.trim().length]);
}

/** Reads the content of a `value` field as if it stood under the secret's name. */
function readValueField(mention: Mention, at: number): readonly Span[] {
  const { text, name, kind, end } = mention;
  const { 0: field = '', index = 0 } = /(?:variable_)?value|setting/i.exec(text.slice(end, at)) ?? {};
  const start = end + index;
  return readAssigned(describeMention(text, [start, start + field.length], name, kind), at);
}

const EARLIER_VALUE =
  /(?<=(?:\bvalue="([^"]{1,500})"\s{1,80}name="|- value: ["']?([^\n"']{1,500})["']?\r?\n {1,80}name: ["']?)[\w.-]{1,100})/dy;

/** Reads a `value` field that stands before the `name` field. */
function readEarlierValue(mention: Mention): readonly Span[] {
  const [, inXml, inYaml] = matchAt(EARLIER_VALUE, mention.text, mention.end)?.indices ?? [];
  const value = inXml ?? inYaml;
  return value ? accept(mention, value) : [];
}

/** WordPress's keys and salts have spaces and any punctuation in them, so only their length shows what they are. */
function readSecondArgument(mention: Mention, at: number): readonly Span[] {
  const value = readQuoted(mention.text, at) ?? [at, at];
  const isSalt = /_(?:KEY|SALT)$/.test(mention.name) && value[1] - value[0] >= 64;
  return accept(isSalt ? { ...mention, kind: 'secret' } : mention, value);
}

/** Reads the argument after an option such as `--password`. */
function readArgument(mention: Mention, at: number): readonly Span[] {
  const { text, kind } = mention;
  if (kind === 'possible') return readGenerated(mention, at);
  if (/^\\?["']?(?:[-<[|&>]|$)/.test(peek(text, at)) || SUBSTITUTION.test(peek(text, at)) || isSentence(peek(text, at)))
    return [];
  return accept(mention, readQuoted(text, at) ?? readWord(text, at));
}

const ONLY_WORD =
  /(?:(?!\\{1,7}[nr"])[^\s"']|["'](?=\w)){1,1000}?(?=;?(?:[ \t]+#|[ \t]*(?:[\r\n]|\\{1,7}[nr"]|["'](?!\w)|$)))/y;
const TWO_WORDS = /\S{1,200} \S{1,200}$/my;

/** Reads the value in `NAME VALUE`, as in redis.conf and SQL. Sentences have that shape too, so it takes more evidence. */
function readDirective(mention: Mention, at: number): readonly Span[] {
  const { text, name, kind, place, before } = mention;
  const isEnglish = isEnglishName(name);
  const isSetting =
    /^\s+$/.test(text.slice(mention.end, at)) &&
    (place === 'entry' || (!isEnglish && (place === 'string' || /\bset $|\]: $/i.test(before))));
  if (kind === 'possible') return place === 'entry' && /[_.-]/.test(name) ? readGenerated(mention, at) : [];
  const quoted = readQuoted(text, /^E'/.test(peek(text, at)) ? at + 1 : at);
  // In `grep "password " file`, the quote closes the string that holds the name.
  if (quoted && place !== 'entry' && /^(?:[\s,;)]|$)/.test(peek(text, quoted[0]))) return [];
  // Kubernetes reports `secret "web-token" not found`.
  if (
    quoted &&
    /^secret$/i.test(name) &&
    /^\\*["']:? [a-z]/.test(peek(text, quoted[1])) &&
    isObjectName(text.slice(...quoted))
  )
    return [];
  if (quoted && (isSetting || kind === 'password')) return accept(mention, quoted);
  if (text.startsWith('$$', at)) return [];
  const word = isSetting && !PROSE.test(peek(text, at)) ? matchAt(ONLY_WORD, text, at) : null;
  // A heading such as "Password rotation", or an object such as "Secret web-token".
  const isTitle =
    /^(?:Secret|Credentials|Token)$/.test(name) ||
    (name === 'Password' && (/# $/.test(before) || /^\w+\r?\n[-=]{4}/.test(peek(text, at))));
  if (word && isTitle && /^[A-Za-z][a-z/-]*$/.test(word[0])) return [];
  if (word) return accept(mention, [at, at + word[0].length]);
  // A password with a space and no quotes is a syntax error, and the file is then read to find that error.
  const words = isSetting && place === 'entry' && kind === 'password' && !isEnglish ? measure(TWO_WORDS, text, at) : 0;
  // Sentinel's `auth-pass` is followed by the name of a primary.
  if (words > 0 && name !== 'auth-pass' && !PROSE.test(peek(text, at))) return accept(mention, [at, at + words]);
  // Kubernetes gives its Secret objects names such as `token-7f9c8d5b6`, and those have no capital letters.
  const namesObject = kind !== 'password' && !isSetting && !/^\S*[A-Z]/.test(peek(text, at));
  return namesObject ? [] : readGenerated(mention, at);
}
