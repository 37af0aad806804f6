/* Shorter forms of a query's output. Other lines stay exact, because the model copies them into edits and quotes. */

const TIME = String.raw`(?:\d{4}[-/]\d\d[-/]\d\d|[A-Z][a-z]{2} [ \d]\d|\d\d [A-Z][a-z]{2} \d{4})[ T]\d\d:\d\d:\d\d(?:[.,]\d+)?`;
/** A log line starts with its date and time. At most a bracket, a process ID or a few JSON fields come before them. */
const LOG_LINE = new RegExp(String.raw`^(?:\[|\d+:[A-Z] |\{.{0,60}")?${TIME}`);
/** What differs between repeats of one message: times, and the IDs of the process and the connection. */
const VARYING = new RegExp(
  String.raw`${TIME}|^\d+:[A-Z] |\[\d+\]|\b\d+#\d+:(?: \*\d+)?| \d+ (?=\[(?:Note|Warning)\])|(?<=Aborted connection )\d+`,
  'g',
);

/**
 * Keeps the last occurrence of each log message, with a count and the time of the first. Other lines are all kept.
 *
 * @param isLog - Set if the text is known to be a log, so that lines without a time are messages too.
 */
export function collapseLogLines(text: string, isLog = false): string {
  const lines = text.split('\n');
  const keys = lines.map((line) =>
    LOG_LINE.test(line) ? line.replace(VARYING, '') : isLog && /\w/.test(line) ? line : null,
  );
  const seen = new Map<string | null, { readonly first: number; readonly last: number; readonly count: number }>();
  for (const [last, key] of keys.entries()) {
    const { first = last, count = 0 } = seen.get(key) ?? {};
    if (key !== null) seen.set(key, { first, last, count: count + 1 });
  }
  return lines
    .flatMap((line, index) => {
      const repeats = seen.get(keys[index] ?? null);
      if (!repeats || repeats.count === 1) return line;
      if (repeats.last !== index) return [];
      const since = new RegExp(TIME).exec(lines[repeats.first] ?? '')?.[0];
      return `${line} [${repeats.count} times${since ? ` since ${since}` : ''}]`;
    })
    .join('\n');
}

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
