/* Shorter forms of a query's output. Other lines stay exact, because the model copies them into edits and quotes. */

import { isFrame } from '../../domain/text/tracebacks.js';
import { groupBy } from '../../util/group-by.js';

const TIME = String.raw`(?:\d{4}[-/]\d\d[-/]\d\d|[A-Z][a-z]{2} [ \d]\d|\d\d [A-Z][a-z]{2} \d{4})[ T]\d\d:\d\d:\d\d(?:[.,]\d+)?`;
/** A log line starts with its date and time. At most a bracket, a process ID or a few JSON fields come before them. */
const LOG_LINE = new RegExp(String.raw`^(?:\[|\d+:[A-Z] |\{.{0,60}")?${TIME}`);
/** What differs between repeats of one message: times, and the IDs of the process and the connection. */
const VARYING = new RegExp(
  String.raw`${TIME}|^\d+:[A-Z] |\[\d+\]|\b\d+#\d+:(?: \*\d+)?| \d+ (?=\[(?:Note|Warning)\])|(?<=Aborted connection )\d+`,
  'g',
);

/** Goes between the lines of a stack trace, which is kept, folded or left out as one line. */
export const TRACEBACK_SEPARATOR = ' ↵ ';

/** A number on its own. One in a name or an address, or an HTTP status, changes what a line means. */
const NUMBER = /(?=\d)(?<![\w.-])(?!(?<=(?:" |(?:status|code)\W{1,3}|\/\S{0,200} ))[1-5]\d\d\b)\d+(?:\.\d+)?(?!\.?\d)/g;
/** Fewer lines that differ in their numbers are all shown. */
const MIN_SIMILAR_LINES = 4;
const MAX_RANGES = 6;

/**
 * Keeps the last occurrence of each log message, with a count and the time of the first. Messages that differ only in
 * their numbers count as one, and get the range of each number. Other lines are all kept.
 *
 * @param kind - In a `log`, lines without a time are messages too. In `data`, such as a query's rows, every number matters.
 */
export function collapseLogLines(text: string, kind: 'log' | 'output' | 'data'): string {
  const lines = text.split('\n');
  const isMessage = (line: string) =>
    LOG_LINE.test(line) || line.includes(TRACEBACK_SEPARATOR) || (kind === 'log' && /\w/.test(line));
  const messages = lines.flatMap((line, at) => (isMessage(line) ? { at, key: line.replace(VARYING, '') } : []));
  const getShape = (key: string) =>
    kind === 'data' || key.includes(TRACEBACK_SEPARATOR) || !/[a-z]{3}/i.test(key) ? key : key.replace(NUMBER, '#');
  const groups = [...groupBy(messages, ({ key }) => getShape(key)).values()].flatMap((similar) => {
    const identical = [...groupBy(similar, ({ key }) => key).values()];
    return identical.length >= MIN_SIMILAR_LINES ? [similar] : identical;
  });
  const folded: (string | null)[] = [...lines];
  for (const group of groups.filter(({ length }) => length > 1)) {
    const [first = 0, last = 0] = [group[0]?.at, group.at(-1)?.at];
    const since = new RegExp(TIME).exec(lines[first] ?? '')?.[0];
    for (const { at } of group) folded[at] = null;
    folded[last] =
      `${lines[last]} [${group.length} times${since ? ` since ${since}` : ''}${describeRanges(group.map(({ key }) => key))}]`;
  }
  return folded.filter((line) => line !== null).join('\n');
}

function describeRanges(messages: readonly string[]): string {
  const rows = messages.map((message) => message.match(NUMBER)?.map(Number) ?? []);
  const ranges = (rows[0] ?? []).flatMap((_, column) => {
    const values = rows.map((row) => row[column] ?? 0).sort((a, b) => a - b);
    return values[0] === values.at(-1) ? [] : `${values[0]}..${values.at(-1)}`;
  });
  return ranges.length > 0 ? `, numbers ${ranges.slice(0, MAX_RANGES).join(' ')}` : '';
}

/** Replaces the frames of each stack trace that an earlier text has, by a reference to it. */
export function omitShownFrames(
  text: string,
  earlier: readonly { readonly id: string; readonly head: string }[],
): string {
  if (!text.includes(TRACEBACK_SEPARATOR)) return text;
  const omit = (line: string) => {
    const parts = line.split(TRACEBACK_SEPARATOR);
    const frames = parts.filter(isFrame).map((frame) => frame.replace(/ \[\d+ times.*\]$/, ''));
    const source = frames.length > 0 && earlier.find(({ head }) => frames.every((frame) => head.includes(frame)));
    if (parts.length === 1 || !source) return line;
    const others = parts.filter((part) => !isFrame(part) && !/^\[\d+ more frames?\]$/.test(part));
    return others.toSpliced(1, 0, `[the frames are in ${source.id}]`).join(TRACEBACK_SEPARATOR);
  };
  return text.split('\n').map(omit).join('\n');
}

/** Removes the spaces that only align the columns of a table. */
export const removePadding = (text: string): string => text.replace(/(?<=\S) {2,}/g, ' ');

/** The time and process of a journal line, and then those that the program wrote itself. */
const LOG_HEADER = new RegExp(String.raw`^(?:${TIME} \S+ \S+: )?(?:${TIME} (?:[A-Z]{3,4} )?(?:\[\d+\] )?)?`);

/** Replaces the words of a log line's header that repeat the line above with an indent. */
export const indentLogLines = (text: string): string =>
  text
    .split('\n')
    .map((line, index, lines) => {
      let shared = '';
      for (const word of LOG_HEADER.exec(line)?.[0].match(/\S+ +/g) ?? []) {
        if (!lines[index - 1]?.startsWith(shared + word)) break;
        shared += word;
      }
      return shared === '' ? line : `  ${line.slice(shared.length)}`;
    })
    .join('\n');

const HEALTH_TIMES = String.raw`\{"Start":"[^"]*","End":"[^"]*",`;
const REPEATED_HEALTH = new RegExp(
  String.raw`${HEALTH_TIMES}("ExitCode":-?\d+,"Output":"(?:[^"\\]|\\.)*"\})(?:,(${HEALTH_TIMES}\1))+`,
  'g',
);

/** Keeps the last of a container's consecutive health checks that had the same result, with a count. */
export const collapseHealthChecks = (text: string): string =>
  text.replace(
    REPEATED_HEALTH,
    (all, result: string, last: string) => `${last} [${all.split(result).length - 1} times]`,
  );

/** Drops the escaped CRs of a protocol that ends every line in CRLF. A stray CR stays, because it may be the fault. */
export const dropCarriageReturns = (text: string): string =>
  /(?<!\\u000d)\n./.test(text) ? text : text.replace(/\\u000d$/gm, '');

export const isIndentedJson = (text: string): boolean => /^[[{]\n/.test(text);

export const joinJsonLines = (text: string): string => text.replace(/\n */g, '');

/** Puts each element of a JSON document on one line, so that it is kept or left out whole. */
export const splitJsonElements = (text: string): string =>
  /^(\[\s*)?\{\s*"/.test(text)
    ? (isIndentedJson(text) ? joinJsonLines(text) : text).replace(/([}\]]),(?=["{[])/g, '$1,\n')
    : text;

/** In a list of `key=value` records, states the fields that all of them share only once. */
export function factorSharedFields(text: string): string {
  const records = text
    .trimEnd()
    .split('\n')
    .map((line) => line.split(' '));
  if (records.length < 3 || !records.every((fields) => fields.every((field) => /^[\w-]+=/.test(field)))) return text;
  const shared = new Set(records[0]?.filter((field, at) => records.every((fields) => fields[at] === field)));
  if (shared.size === 0) return text;
  const rest = records.map((fields) => fields.filter((field) => !shared.has(field)).join(' '));
  return [`[all ${records.length} lines have: ${[...shared].join(' ')}]`, ...rest].join('\n');
}
