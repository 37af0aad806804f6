import { MASK } from '../plain-text.js';
import { blankSettingWords } from '../variables.js';
import { anyOf } from './names.js';
import { NAME_LABELS, QUANTITIES, SETTING_WORDS, SWITCHES, splitWords } from './setting-words.js';

/**
 * How sure it is that a word is not a password.
 *
 * - `certain`: nobody chooses such a password. It is a path or an address, for example.
 * - `likely`: a number or a common word, which could also be part of a passphrase.
 */
export type Harmless = 'certain' | 'likely';

/** What the text before a word says about it. */
export interface Expected {
  readonly secret?: boolean;
  readonly number?: boolean;
  readonly name?: boolean;
  /** A relative path, or an image. */
  readonly place?: boolean;
}

/** A longer word is not examined. This keeps the time linear. */
export const MAX_WORD_LENGTH = 300;

const whole = (...forms: readonly string[]): RegExp => new RegExp(`^(?:${forms.join('|')})$`);

const MASKED = MASK.replace(/\W/g, '\\$&');
const VARIABLE = String.raw`[$%]\{[\w.:-]+\}|\$(?:[A-Z]+(?:_[A-Z\d]+)+|[a-z]+(?:_[a-z]+)+|[\d@*?#])|%[a-zA-Z]`;
const PATH_PART = String.raw`(?:[\w.@*+~%$-]|[$%]\{[\w.:-]+\})`;
const IPV4 = String.raw`\d{1,3}(?:\.\d{1,3}){3}`;
const DOMAIN = String.raw`(?:[a-z\d*_-]+\.)+${anyOf(`com net org edu gov io dev app cloud info biz arpa local localdomain localhost
  internal lan corp svc consul test example invalid at au br ca ch cn cz de dk es eu fi fr in it jp nl no pl ru se uk us`)}\.?`;

const ADDRESS = whole(
  String.raw`${IPV4}(?::\d{1,5}|/\d{1,2}|[/-]${IPV4})?`,
  String.raw`-?(?=.*::|(?:.*:){5})[\da-fA-F]{0,4}(?::[\da-fA-F]{0,4}){2,7}(?:/\d{1,3})?`,
  String.raw`(?:\*|localhost)?:\d{1,5}`,
);
/** A password may start with a slash, so a path needs two parts. */
const PATH = whole(
  String.raw`(?:[a-z\d]{2,10}:|[-@!|])?(?:~|\.{1,2}|\$\w+|${VARIABLE})?(?:/{1,2}${PATH_PART}+){2,}/?`,
  String.raw`(?:~|\.{1,2}|\$\w+|${VARIABLE})(?:/${PATH_PART}+)/?`,
  String.raw`[\w*.-]*(?:/[\w*.-]+)*\.${anyOf(`conf cnf cfg cf ini yaml yml toml json xml properties ext d log pid sock socket pem crt cer
    key csr jks p12 db rdb aof sql txt msg keytab tab pub html php py rb pl js lua sh so c jar gz service target timer`)}`,
);
const URL = whole(
  String.raw`[a-z][a-z\d+:]*://(?:[\w.%-]*:${MASKED}@)?(?:[\w.-]|${VARIABLE})*(?::\d{1,5})?(?:/${PATH_PART}*)*(?:\?\w*)?`,
);
/** A variable, or a few operators and wildcards. */
const SYMBOL = whole(VARIABLE, String.raw`[-*/\\|&~.+!?:_@^$%]{1,2}|-{3}|\.{3}|&[12]`);
const HOST = whole(String.raw`(?:[a-z][a-z._-]*@|[.@])?${DOMAIN}(?::\d{1,5})?`, String.raw`[\w.@-]+:${MASKED}`);
const JAVA_CLASS = /^(?:com|org|net|io|javax?)(?:\.[a-z][a-z\d]*){2,}\.[A-Z]\w+$/;
const OPTION = whole('-[a-zA-Z]{1,2}|-[46]|--[a-z]+(?:[.-][a-z]+\\d?)*');

const MEASURE = whole(
  String.raw`[-+]?\d{1,3}(?:\.\d{1,3}){0,2}%?|0\.\d{1,6}|\d{1,6}\.0|v\d{1,2}(?:\.\d{1,3}){0,2}|0[0-7]{3}|\*/\d{1,2}|\d{1,2}(?::\d\d){1,2}`,
  String.raw`\d{1,5}(?:\.\d{1,2})?(?:[kKmMgGtT](?:i?[bB]|i|bit|bps)?(?:/s)?|[bBsShHdDwWy]|[mun]s|sec|min|seconds?|minutes?|hours?|days?)`,
  '[a-z]{2}_[A-Z]{2}(?:\\.(?:UTF-8|utf8))?|C(?:\\.UTF-8)?|(?:Africa|America|Asia|Australia|Etc|Europe|Pacific)/[A-Za-z_]+',
);
/** The ports of common servers, and the ranges from which people take their own. */
const COMMON_PORT = whole(
  '[3589]0\\d\\d|[89][1-4]\\d\\d|[12]?637\\d|638\\d|[56]43\\d|330\\d|1?567\\d|23[78]\\d|201[68]\\d|2701\\d|11211|1194|1433|181[23]|[18]883|2049|2181|51820',
);
const PLAIN_NAME = /^[A-Za-z\d][\w.-]*(?:@[\w.-]+)?$/;

const RELATIVE_PLACE = /^[\w.%-]+(?::\d+)?(?:\/[\w.%-]+)*\/?(?::[\w.-]+)?(?:@sha256:[\da-f]{64})?$/;

/** Judges one word of a setting's value. Returns `null` if it could be a password. */
export function judgeWord(word: string, expected: Expected): Harmless | null {
  if (word.length > MAX_WORD_LENGTH) return null;
  if ([SYMBOL, ADDRESS, PATH, URL].some((shape) => shape.test(word))) return 'certain';
  if (SWITCHES.has(word.toLowerCase())) return 'likely';
  if (expected.secret) return null;
  if (HOST.test(word) || isOption(word) || JAVA_CLASS.test(word)) return 'certain';
  if (expected.number && /^-?\d{1,20}(?:[-:.]\d{1,10})?[A-Za-z]{0,3}$/.test(word)) return 'likely';
  if ((expected.name && PLAIN_NAME.test(word)) || (expected.place && RELATIVE_PLACE.test(word))) return 'likely';
  const [, port] = /^[a-z][a-z\d.-]*:(\d+)$/.exec(word) ?? [];
  if (port !== undefined && (COMMON_PORT.test(port) || /^(?:80|443)$/.test(port))) return 'certain';
  return isOrdinary(word) || isListOfOrdinary(word) ? 'likely' : null;
}

export const isOption = (word: string): boolean =>
  OPTION.test(word) || (word.startsWith('-') && blankSettingWords(word).trim() === '' && !word.startsWith('--'));

export const isAddress = (word: string): boolean => ADDRESS.test(word) || HOST.test(word);

function isOrdinary(word: string): boolean {
  if (MEASURE.test(word) || /^(?:utf8mb[34]\w*|TLSv1(?:\.\d)?|SSLv[23])$/.test(word)) return true;
  if (/^\d+$/.test(word)) return COMMON_PORT.test(word) || isRound(word);
  if (!/^[-+!$%@./]?[A-Za-z\d][\w.-]*\/?$/.test(word)) return false;
  // One digit tells nodes and devices apart. More of them make a password, unless they are a key's length.
  return splitWords(word).every(
    (part, at) =>
      SETTING_WORDS.has(part) ||
      SETTING_WORDS.has(part.replace(/\d$/, '')) ||
      (at > 0 && /^(?:0?\d|128|256|384|512)$/.test(part)),
  );
}

/** Such as `ssl:tcp`, `8000-9000` or `HIGH:!aNULL`. */
function isListOfOrdinary(word: string): boolean {
  const parts = word.split(/^\d+-\d+$/.test(word) ? '-' : /[:|+/]/).filter(Boolean);
  const isPlace = (part: string) => ADDRESS.test(part) || HOST.test(part) || PATH.test(part);
  if (/:\//.test(word) && word.split(':').every((part) => isPlace(part) || isOrdinary(part))) return true;
  return parts.length > 1 && !/^\d+(?:[-/]\d+){2}$/.test(word) && parts.every((one) => isOrdinary(one) || isPlace(one));
}

/** A limit is nearly always a round number of units, of kibibytes or of hours. */
function isRound(digits: string): boolean {
  const value = Number(digits);
  if (digits.startsWith('0') || !Number.isSafeInteger(value)) return false;
  const isPowerOfTwo = [value, value + 1].some((one) => Number.isInteger(Math.log2(one)));
  return isPowerOfTwo || value % 1024 === 0 || value % 1800 === 0 || /^\d{1,2}0{2,}$|^\d{3}0{3,}$/.test(digits);
}

const PASSWORD_WORD = /pass(?!ive)|^pwd?|pwd?$|secret|token|psk|^pin$|^cred|community|phrase/;
/** These also start names such as `key_buffer_size` and `auth_backend`. */
const LAST_SECRET_WORD = /(?:keys?|auth|salt|code|login|cookie)$/;
const DESCRIBES_SECRET = /^(?:type|method|scheme|format|encryption|algorithm|length|timeout|lifetime|ttl|days)$/;

/** Says what a setting's name, or any other word, leads one to expect next. */
export function expectAfter(label: string): Expected {
  const words = splitWords(label.slice(-MAX_WORD_LENGTH));
  const last = words.at(-1) ?? '';
  const number = words.some((word) => QUANTITIES.has(word) || /^(?:max|min)|(?:port|size|timeout)$/.test(word));
  if (words.some((word) => PASSWORD_WORD.test(word)))
    return DESCRIBES_SECRET.test(last) ? { number } : { secret: true };
  if (LAST_SECRET_WORD.test(last) && !/^(?:max|min|num)$/.test(words.at(-2) ?? '')) return { secret: true };
  if (/^(?:dir|directory|path|file|filename|logfile|image)$/.test(last)) return { number, place: true };
  return { number, name: NAME_LABELS.has(last) || /^(?:db|my|smart|relay)(?:host|user|hostname|domain)$/.test(last) };
}

/** Checks whether a word is built like the name of a setting, such as `SQLConnectInfo` or `appendfsync`. */
export const isSettingName = (word: string): boolean =>
  word.length <= MAX_WORD_LENGTH &&
  /^[-$!]{0,2}[A-Za-z][\w.[\]-]*$/.test(word) &&
  !/\d\d$/.test(word) &&
  splitWords(word).some((part) => SETTING_WORDS.has(part) || PASSWORD_WORD.test(part) || hasSettingAffix(part));

const AFFIX_LENGTHS = [4, 5, 6, 7, 8];

const hasSettingAffix = (word: string): boolean =>
  AFFIX_LENGTHS.some((length) => SETTING_WORDS.has(word.slice(0, length)) || SETTING_WORDS.has(word.slice(-length)));
