import type { Comparison, Difference } from '../../domain/drift/comparison.js';
import { isWithin } from '../../policy/classifiers/paths.js';
import { isInert } from '../compare/hunks.js';
import { type Clue, findStrongest, isAboutAccess, POINTS, type Signal, signalIf, sumPoints } from './clues.js';
import { findCausedClass, RESOURCE_LIMIT } from './error-classes.js';
import {
  containsTerm,
  DATA_DAMAGE,
  isRaised,
  listDistinctiveTerms,
  listNamedLines,
  listNamedPaths,
  listQuotedNames,
  listQuotedValues,
  listSizeTerms,
  listWords,
  measureMention,
  parseAmount,
  REJECTED_CONFIGURATION,
} from './mentions.js';
import { type Assignment, listSettingNames, subtractAssignments } from './setting-names.js';
import { changesRedactedValue, type HunkPart, hasNewLineEndings, splitHunk } from './split-hunk.js';

export interface LineChange extends HunkPart {
  readonly signals: readonly Signal[];
}

const listEffective = (lines: readonly string[]): readonly string[] => lines.filter((line) => !isInert(line));

/** The most suspicious edit comes first. Edits that only change comments or raise limits count as harmless. */
export function rankLineChanges(
  file: Difference,
  comparison: Comparison,
  clues: readonly Clue[],
): readonly LineChange[] {
  return (file.hunks ?? [])
    .flatMap(splitHunk)
    .filter(
      (part) =>
        part.hunk.keys ||
        changesRedactedValue(part) ||
        listEffective(part.healthy).join('\n') !== listEffective(part.current).join('\n'),
    )
    .filter(
      ({ healthy: [before = ''], current }) =>
        !(current.length === 1 && RESOURCE_LIMIT.test(before) && isRaised(before, current[0] ?? '')),
    )
    .map((change) => ({ ...change, signals: listLineSignals(change, file, comparison, clues) }))
    .toSorted((a, b) => sumPoints(b.signals) - sumPoints(a.signals));
}

function listLineSignals(part: HunkPart, file: Difference, comparison: Comparison, clues: readonly Clue[]) {
  const [before, after] = [listEffective(part.healthy).join('\n'), listEffective(part.current).join('\n')];
  const terms = [
    ...listDistinctiveTerms(after).filter((term) => !containsTerm(before, term)),
    ...listDistinctiveTerms(before).filter((term) => !containsTerm(after, term)),
  ];
  const keys = listChangedKeys(part, file);
  const first = part.hunk.line + part.offset;
  const isCited = (line: number) => line >= first && line < first + Math.max(1, part.current.length);
  const { unit } = comparison.dependencies;
  const lost = findLostDependency(before, after, comparison);
  const hangs = comparison.startup === 'stuck' && part.current.some((line) => mayBlock(line, file));
  const breaksScript = hasNewLineEndings(part) && (file.name.endsWith('.sh') || before.startsWith('#!'));
  const values = listQuotedValues(after).filter((value) => !containsTerm(before, value));
  const newWords = (after.match(/[\w-]{3,}/g) ?? []).filter((word) => !containsTerm(before, word));
  const commands = newWords.filter((word) => after.includes(`exec ${word} `));
  const flags = keys.filter((key) => /^--\w/.test(key));
  // Ignore terms that are part of the unit's name, which appears in every systemd message and in many paths.
  const quoted = [
    ...terms,
    ...values,
    ...[...keys, ...(part.hunk.keys ?? [])].flatMap(listDistinctiveTerms),
    ...flags,
  ].filter((term) => !unit?.includes(term));
  return [
    ...findStrongest(clues, ({ text, label, paths, isFatal }) => {
      const mention = Math.max(
        measureMention(text, quoted, []),
        ...keys.map((key) => measureMention(text, [], listWords(key))),
      );
      if (mention === 2 || (isFatal && listQuotedNames(text).some((name) => newWords.includes(name))))
        return { points: POINTS.quoted, reason: `${label} quotes the changed text` };
      if (isFatal && commands.some((command) => text.startsWith(`${command}: `)))
        return { points: POINTS.named, reason: `${label} comes from the added command` };
      if (paths.includes(file.name) && listNamedLines(text).some(isCited))
        return { points: POINTS.named, reason: `${label} cites the changed line` };
      // Give fewer points for a match with a non-fatal error. A running process logs many errors, so one of them may
      // share a word with the changed line by chance.
      const points = isFatal ? POINTS.related : POINTS.weak;
      return mention === 1 ? { points, reason: `${label} appears to refer to the changed setting` } : null;
    }),
    ...findStrongest(clues, (clue) => {
      const [caused] = keys.flatMap((key) => findCausedClass(key, comparison.dependencies, clue) ?? []);
      // In systemd's `Failed at step NAME` message, the step is usually named after the unit directive that could not
      // be applied, such as `USER` for `User=`.
      const step = /Failed at step (?!EXEC)(\w+)/.exec(clue.text)?.[1]?.replaceAll('_', '');
      if (!caused && step && file.name.includes('/systemd/') && keys.some((key) => key.toUpperCase().startsWith(step)))
        return { points: POINTS.related, reason: 'systemd could not apply the changed setting' };
      return caused ? { points: POINTS.related, reason: `the changed setting can cause ${caused.name}` } : null;
    }),
    ...listValueSignals(subtractAssignments(listEffective(part.current), listEffective(part.healthy)), clues),
    ...signalIf(lost !== undefined, POINTS.related, `the edit removed a reference to ${lost}, which the node needs`),
    ...signalIf(hangs, POINTS.related, 'startup hangs in a command that runs before the program'),
    ...signalIf(breaksScript, POINTS.related, 'the script now has CRLF line endings, which a shell cannot run'),
  ];
}

const mayBlock = (line: string, { name }: Difference): boolean =>
  name.endsWith('.sh') ? !isInert(line) && !HARMLESS_COMMAND.test(line) : /^\s*ExecStart(Pre)?=[^-]/.test(line);

/** Matches shell commands that only set up the process's environment or print a message. */
const HARMLESS_COMMAND = /^\s*((export|umask|ulimit) |(echo|logger) [^;&|]*$)/;

const getLastName = (path: string): string =>
  path
    .replace(/\[\d+\]/g, '')
    .split('.')
    .at(-1) ?? path;

/** Lists the settings, variables and long flags that an edit changes, directly or in a file that it includes. */
function listChangedKeys(part: HunkPart, { includes = {} }: Difference): readonly string[] {
  const [before, after] = [listEffective(part.healthy), listEffective(part.current)];
  const included = Object.entries(includes).flatMap(([path, lines]) => (after.join().includes(path) ? lines : []));
  const settings = [...before, ...after, ...listEffective(included)]
    .filter((line) => !IGNORES_FAILURE.test(line) && (line.length < MAX_SETTING_LINE || SETS_VARIABLES.test(line)))
    .flatMap(listSettingNames);
  const flags = [...subtractAssignments(after, before), ...subtractAssignments(before, after)];
  // In JSON, and in a file on one line, a setting's name cannot be read from the start of a line.
  const parsed = settings.some((name) => /\w/.test(name)) ? [] : (part.hunk.keys ?? []).map(getLastName);
  return [...settings, ...parsed, ...flags.map(({ name }) => name).filter((name) => name.startsWith('--'))];
}

/**
 * Checks whether an edit is probably unrelated to the failure. Such an edit only adds to the process's environment, is
 * not linked to any error message, and sets nothing that is known to cause errors.
 */
export function isIncidental(change: LineChange, file: Difference, { dependencies }: Comparison): boolean {
  const isEnvironment =
    file.name.includes('/systemd/') || listEffective(change.current).every((line) => HARMLESS_COMMAND.test(line));
  return (
    isEnvironment &&
    listEffective(change.healthy).length === 0 &&
    change.signals.length === 0 &&
    !listChangedKeys(change, file).some((key) => findCausedClass(key, dependencies))
  );
}

/** Finds an address or path that the node needs, and that an edit removed or replaced. */
function findLostDependency(before: string, after: string, { dependencies }: Comparison): string | undefined {
  const { addresses, peerAddresses, ports, dataDirs, startFiles, workingDirectory } = dependencies;
  const namesPath = (text: string, path: string) => listNamedPaths(text, workingDirectory).includes(path);
  const count = (text: string, address: string) => text.split(address).length;
  const listening = ports.flatMap((port) => {
    const wildcards = [`0.0.0.0:${port}`, `[::]:${port}`];
    const reachable = [...wildcards, ...addresses.map((own) => own.replace(/\d+$/, `${port}`))];
    return reachable.some((address) => count(after, address) > count(before, address)) ? [] : wildcards;
  });
  const paths = [...dataDirs, ...startFiles, ...(workingDirectory ? [workingDirectory] : [])];
  return (
    [...addresses, ...peerAddresses, ...listening].find(
      (one) => containsTerm(before, one) && !containsTerm(after, one),
    ) ?? paths.find((path) => namesPath(before, path) && !namesPath(after, path))
  );
}

/** In a unit file, `-` before a path means that a missing file or a failed command is not an error. */
const IGNORES_FAILURE = /^\s*[A-Z]\w+=-\//;

/** A longer line is assumed to be a command, so its first word is not treated as the name of a setting. */
const MAX_SETTING_LINE = 120;
const SETS_VARIABLES = /^\s*([A-Z]\w+=|export )/;

/** An error from a parser or a library often describes a value without naming the setting it came from. */
function listValueSignals(assignments: readonly Assignment[], clues: readonly Clue[]): readonly Signal[] {
  return findStrongest(clues, (clue) => {
    if (!clue.isFatal || DATA_DAMAGE.test(clue.text)) return null;
    const linked = assignments.find((one) =>
      one.value.startsWith('/') ? isAboutPath(clue, one) : repeatsValue(clue.text, one.value),
    );
    return linked
      ? { points: POINTS.related, reason: `${clue.label} refers to the new value of ${linked.name}` }
      : null;
  });
}

/** An error may refer to a path indirectly, by naming a parent directory or describing the path's purpose. */
function isAboutPath(clue: Clue, { name, value }: Assignment): boolean {
  const { text, paths } = clue;
  // The error may name a parent of the configured path, because creating nested directories fails at the first one that
  // cannot be created.
  if (paths.length > 0) return isAboutAccess(clue) && paths.some((path) => path !== value && isWithin(value, path));
  // Look for the path's purpose in the setting's name. For example, an error about a "cache directory" matches both
  // `proxy-cache-dir` and `--cache-file`.
  const purposes = [...text.matchAll(/\b([a-z]+) (?:dir|file|path)/gi)];
  return (
    purposes.some(([, purpose = '']) => containsTerm(name, purpose)) ||
    (isAboutAccess(clue) && REJECTED_CONFIGURATION.test(text))
  );
}

/** The message may quote the value, give it in another unit, or contain the host and port of its address. */
function repeatsValue(message: string, value: string): boolean {
  // Match only quotes that follow whitespace or start the message. This skips the strings in compact JSON, which are
  // all quoted whether or not the error is about them.
  const quoted = [...message.matchAll(/(?:^|\s)\\*"([^"\\]+)\\*"/g)];
  const addresses = [...value.matchAll(/([\w.-]+\.\w+):(\d+)/g)];
  return (
    quoted.some(([, text]) => text === value) ||
    addresses.some(([, host = '', port = '']) => containsTerm(message, host) && containsTerm(message, port)) ||
    (!TIMEOUT.test(message) && listConversions(value).some((term) => containsTerm(message, term)))
  );
}

/** The duration in a timeout message is usually a round number, so it could equal an unrelated setting. */
const TIMEOUT = /timed out|deadline|\bafter \d/i;
const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

function listConversions(value: string): readonly string[] {
  if (/^\d+[KMGT]i?B$/.test(value)) return listSizeTerms(String(parseAmount(value)));
  const [, count, unit = ''] = /^(\d+)(ms|[smh])$/.exec(value) ?? [];
  const ms = Number(count) * (UNIT_MS[unit] ?? 0);
  return ms > 0 ? [`${ms}ms`, `${ms} ms`] : [];
}
