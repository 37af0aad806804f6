import { posix } from 'node:path';

const PATH_WORD = /[\w.@+-]*(?:\/[\w.@+-]+)+|[\w@+-]+\.[a-z]\w*/g;
/** Matches the position in a program's own source that many loggers print, such as `[server.rs:41]`. */
const SOURCE_POSITION = /[\w./-]+\.(?:rs|go|cc?|cpp|h|java|py|[mc]?js):\d+(?::\d+)?/g;
const DATE = /(?<![\w/])(?:\d{4}\/\d\d\/\d\d|\d\d?\/(?:\d\d?|[A-Z][a-z]{2})\/\d{2,4})(?![\w/]|\.\w)/g;
/** Matches systemd's exit statuses, such as `200/CHDIR`, and other words that have a slash but are not paths. */
const NOT_A_PATH = /^(?:\d+\/(?:[A-Z][A-Z\d_]*|\d+|n\/a)|[Ii]\/[Oo]|[Ii]nput\/output|[Rr]ead\/write|n\/a)\.*$/;

/** Lists the absolute paths that a message names. Relative paths are resolved against the working directory. */
export function listNamedPaths(message: string, workingDirectory: string | null): readonly string[] {
  const words = message.replace(SOURCE_POSITION, '').replace(DATE, '').match(PATH_WORD) ?? [];
  return words
    .filter((word) => !NOT_A_PATH.test(word))
    .map((word) => posix.resolve(workingDirectory ?? '/', word.replace(/\.+$/, '')));
}

/** Lists the line numbers that a message cites, as in `line 12` or `app.conf:12`. */
export const listNamedLines = (message: string): readonly number[] =>
  [...message.replace(SOURCE_POSITION, '').matchAll(/(?:\bline:? |\.[a-z]+:)(\d{1,6})\b/gi)].map(([, line]) =>
    Number(line),
  );

/** Checks whether a message contains a term that is not just part of a longer name or number. Case is ignored. */
export function containsTerm(message: string, term: string): boolean {
  const escaped = term.replace(/[.*+?^${}()|[\]\\]/g, '\\$&').replace(/[-_]/g, '[-_]');
  return new RegExp(`(?<![a-z0-9])${escaped}(?![a-z0-9])`, 'i').test(message);
}

/** Finding these words in both a setting and a message does not show that the two are related. */
const COMMON_WORDS = new Set(
  'the and for not true false max min file log level info warn warning error fatal debug config server service exec bin path dir enable use num size'.split(
    ' ',
  ),
);

/** Splits names such as `max-open-files` or `LimitNOFILE` into distinct words, without plural endings. */
export function listWords(text: string): readonly string[] {
  const words =
    text
      .replace(/([a-z])([A-Z])/g, '$1 $2')
      .toLowerCase()
      .match(/[a-z]{3,}/g) ?? [];
  return [...new Set(words.map((word) => word.replace(/(?<=\w{3})s$/, '')))].filter((word) => !COMMON_WORDS.has(word));
}

/** An error that contains a line's compound names, addresses or long numbers probably refers to that line. */
export const listDistinctiveTerms = (text: string): readonly string[] =>
  (text.match(/[\w./:@-]+/g) ?? [])
    .map((term) => term.replace(/^\w+:\/\/|^[-.:]+|[-.:/]+$/g, ''))
    .filter((term) => term.length >= 4 && /[\d./:_-]|[a-z][A-Z]/.test(term));

/** Lists the quoted values in a text that are too long or unusual to appear in a message by chance. */
export const listQuotedValues = (text: string): readonly string[] =>
  [...text.matchAll(/"([^"\n]*)"|'([^'\n]*)'/g)]
    .map(([, double, single]) => double ?? single ?? '')
    .filter((value) => value.length >= 4 && !/^[a-z]{0,7}$/.test(value));

/** Lists the names in backticks or single quotes. For a name with dots, only the last part is listed. */
export const listQuotedNames = (message: string): readonly string[] =>
  [
    ...message
      .replace(BOILERPLATE, '')
      .replace(/\bexpected (one of )?(`[^`]*`(, | or )?)+/g, '')
      .matchAll(/[`'](?:[\w-]+\.)*([\w-]+)[`']/g),
  ].map(([, name = '']) => name);

/** Any words that an error about corrupt data shares with the name of a setting are a coincidence. */
export const DATA_DAMAGE = /corrupt|(checksum|crc|size) mismatch/i;

/** Matches an error that rejects the configuration, or a crash in the code that reads it. */
export const REJECTED_CONFIGURATION =
  /\b(invalid|bad|validate|unknown|unrecognized) (config|configuration|option|flag)\b|panicked at \S*\bconfig\b/i;

/** Paths, log field names and Rust's panic prefix are ignored when searching a message for a setting's name. */
const BOILERPLATE = /\S*\/\S*|\w+=|thread '[^']*' panicked/g;

/** Returns 2 if the message contains one of `terms`, 1 if it only shares enough of `words`, and 0 otherwise. */
export function measureMention(message: string, terms: readonly string[], words: readonly string[]): 0 | 1 | 2 {
  if (terms.some((term) => containsTerm(message, term))) return 2;
  if (DATA_DAMAGE.test(message)) return 0;
  const used = listWords(message.replace(SOURCE_POSITION, '').replace(BOILERPLATE, ''));
  // Also match prefixes, because setting names often abbreviate words, such as `cert` for "certificate".
  const shared = words.filter((word) =>
    used.some((one) => one === word || (word.length > 3 && one.startsWith(word))),
  ).length;
  return shared >= 2 || (shared === 1 && words.length === 1) ? 1 : 0;
}

const UNITS = ' KMGT';

/** Lists the ways to write a size. Sizes below 1 MiB are skipped, because they could appear by chance. */
export function listSizeTerms(value: string): readonly string[] {
  const bytes = Number(value);
  if (!Number.isSafeInteger(bytes) || bytes < 1024 ** 2) return [];
  const inUnits = ['M', 'G'].flatMap((unit) => {
    const count = bytes / 1024 ** UNITS.indexOf(unit);
    return Number.isInteger(count) ? [`${count}${unit}iB`, `${count}${unit}B`, `${count} ${unit}iB`] : [];
  });
  return [value, ...inUnits];
}

/** Parses the first amount in a text such as `1024:4096`, `Limit=2G` or `infinity`. Returns `NaN` if there is none. */
export function parseAmount(text: string): number {
  if (/\b(infinity|unlimited)$/.test(text.split(':')[0] ?? '')) return Number.POSITIVE_INFINITY;
  const [, digits, unit = ' '] = /(?:^|[= "])(\d+(?:\.\d+)?) ?([KMGT])?/i.exec(text) ?? [];
  return Number(digits) * 1024 ** UNITS.indexOf(unit.toUpperCase());
}

/** Checks whether a limit was raised. A higher limit cannot cause a shortage. */
export const isRaised = (before: string, after: string): boolean => parseAmount(after) > parseAmount(before);
