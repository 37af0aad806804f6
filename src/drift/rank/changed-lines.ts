import type { TextEdit } from '../../domain/changes/change.js';
import type { Comparison, Difference, Hunk } from '../../domain/drift/comparison.js';
import { isInert } from '../compare/hunks.js';
import { type Clue, findStrongest, POINTS, type Signal, sumPoints } from './clues.js';
import { RESOURCE_LIMIT } from './error-classes.js';
import {
  containsTerm,
  isRaised,
  listDistinctiveTerms,
  listNamedLines,
  listNamedPaths,
  listQuotedValues,
  listWords,
  measureMention,
} from './mentions.js';

/** One independent edit within a hunk: a changed line, an added setting, or the whole hunk if it cannot be split. */
export interface LineChange {
  readonly hunk: Hunk;
  /** Index of the first line in `hunk.current`. */
  readonly offset: number;
  readonly healthy: readonly string[];
  readonly current: readonly string[];
  /** Set if the hunk could not be split, so that this edit is all of it. */
  readonly isWholeHunk?: true;
  readonly signals: readonly Signal[];
}

const isSectionHeader = (line: string): boolean => /^\s*\[.*\]\s*$/.test(line);
/** Returns the name that a configuration line sets, as in `name = value`, `name: value` or `name value`. */
const getKey = (line: string): string => /^\s*([\w.-]+)/.exec(line)?.[1] ?? '';
/** Lists the environment variables that a line of a unit file or a script sets. */
const listVariables = (line: string): readonly string[] =>
  /^\s*(\w*Environment=|export )/.test(line)
    ? [...line.matchAll(/[ "'=](\w+)(?==)/g)].map(([, name = '']) => name)
    : [];
const listEffective = (lines: readonly string[]): readonly string[] => lines.filter((line) => !isInert(line));

/** Lists the edits of a file that could have an effect, most suspicious first. Comments and raised limits do no harm. */
export function rankLineChanges(
  file: Difference,
  comparison: Comparison,
  clues: readonly Clue[],
): readonly LineChange[] {
  return (file.hunks ?? [])
    .flatMap(splitHunk)
    .filter(({ healthy, current }) => listEffective(healthy).join('\n') !== listEffective(current).join('\n'))
    .filter(
      ({ healthy: [before = ''], current }) =>
        !(current.length === 1 && RESOURCE_LIMIT.test(before) && isRaised(before, current[0] ?? '')),
    )
    .map((change) => ({ ...change, signals: listLineSignals(change, { file, comparison, clues }) }))
    .toSorted((a, b) => sumPoints(b.signals) - sumPoints(a.signals));
}

/** Checks whether existing lines were saved again with CRLF endings. */
export const hasNewLineEndings = ({ healthy, current }: Pick<Hunk, 'healthy' | 'current'>): boolean =>
  healthy.some((line) => current.includes(`${line}\r`)) && current.every((line) => line.endsWith('\r'));

/** Checks whether a line opens or closes a block, or is continued on the next line. */
const spansLines = (line: string): boolean =>
  /\\\s*$/.test(line) || (line.match(/[{[]/g) ?? []).length !== (line.match(/[}\]]/g) ?? []).length;

type Part = Omit<LineChange, 'signals'>;

/**
 * Splits a hunk, so that a harmless edit next to a harmful one is left alone. Lines that set the same name are paired.
 * The added lines of a new section stay together, because they would change meaning without their header.
 */
function splitHunk(hunk: Hunk): readonly Part[] {
  if (hasNewLineEndings(hunk))
    return [{ hunk, offset: 0, healthy: hunk.current.map((line) => line.replace(/\r$/, '')), current: hunk.current }];
  const unpaired = [...hunk.healthy];
  const parts: Part[] = [];
  let isInNewSection = false;
  for (const [offset, line] of hunk.current.entries()) {
    const paired =
      isInert(line) || getKey(line) === '' ? -1 : unpaired.findIndex((old) => getKey(old) === getKey(line));
    const last = parts.at(-1);
    if (last && isInNewSection && !isSectionHeader(line) && paired < 0)
      parts[parts.length - 1] = { ...last, current: [...last.current, line] };
    else parts.push({ hunk, offset, healthy: paired < 0 ? [] : unpaired.splice(paired, 1), current: [line] });
    isInNewSection = isSectionHeader(line) || (isInNewSection && paired < 0);
  }
  const isSplittable = listEffective(unpaired).length === 0 && !hunk.current.some(spansLines);
  return isSplittable ? parts : [{ hunk, offset: 0, healthy: hunk.healthy, current: hunk.current, isWholeHunk: true }];
}

interface LineContext {
  readonly file: Difference;
  readonly comparison: Comparison;
  readonly clues: readonly Clue[];
}

function listLineSignals(part: Part, { file, comparison, clues }: LineContext): readonly Signal[] {
  const [before, after] = [listEffective(part.healthy).join('\n'), listEffective(part.current).join('\n')];
  const terms = [
    ...listDistinctiveTerms(after).filter((term) => !containsTerm(before, term)),
    ...listDistinctiveTerms(before).filter((term) => !containsTerm(after, term)),
  ];
  const keys = [...part.healthy, ...part.current]
    .filter((line) => !isInert(line) && !IGNORES_FAILURE.test(line) && line.length < MAX_SETTING_LINE)
    .flatMap((line) => [getKey(line), ...listVariables(line)]);
  const first = part.hunk.line + part.offset;
  const isCited = (line: number) => line >= first && line < first + Math.max(1, part.current.length);
  const { addresses, peerAddresses, dataDirs, startFiles, workingDirectory, unit } = comparison.dependencies;
  const namesPath = (text: string, path: string) => listNamedPaths(text, workingDirectory).includes(path);
  const lost =
    [...addresses, ...peerAddresses].find((one) => containsTerm(before, one) && !containsTerm(after, one)) ??
    [...dataDirs, ...startFiles].find((path) => namesPath(before, path) && !namesPath(after, path));
  const breaksScript = hasNewLineEndings(part) && (file.name.endsWith('.sh') || before.startsWith('#!'));
  const values = listQuotedValues(after).filter((value) => !containsTerm(before, value));
  // Ignore terms that are part of the unit's name, which appears in every systemd message and in many paths.
  const quoted = [...terms, ...values, ...keys.flatMap(listDistinctiveTerms)].filter((term) => !unit?.includes(term));
  return [
    ...findStrongest(clues, ({ text, label, paths, isFatal }) => {
      if (paths.includes(file.name) && listNamedLines(text).some(isCited))
        return { points: POINTS.named, reason: `${label} cites the changed line` };
      const mention = Math.max(
        measureMention(text, quoted, []),
        ...keys.map((key) => measureMention(text, [], listWords(key))),
      );
      if (mention === 2) return { points: POINTS.named, reason: `${label} quotes the changed text` };
      // Score a non-fatal error lower. A running process logs many errors, so one may share a word by chance.
      const points = isFatal ? POINTS.related : POINTS.weak;
      return mention === 1 ? { points, reason: `${label} is about the changed setting` } : null;
    }),
    ...findStrongest(clues, ({ classes }) => {
      const caused = classes.find(({ settings }) => keys.some((key) => settings?.test(key)));
      return caused ? { points: POINTS.related, reason: `the changed setting can cause ${caused.name}` } : null;
    }),
    ...(lost ? [{ points: POINTS.related, reason: `it no longer names ${lost}, which the node needs` }] : []),
    ...(breaksScript
      ? [{ points: POINTS.related, reason: 'a shell reads a carriage return as part of a command' }]
      : []),
  ];
}

/** In a unit file, `-` before a path means that a missing file or a failed command is not an error. */
const IGNORES_FAILURE = /^\s*[A-Z]\w+=-\//;

/** A longer line is assumed to be a command, so its first word is not treated as the name of a setting. */
const MAX_SETTING_LINE = 120;

/** Returns the edits that revert these changes and no others, or `null` if redaction hides text that they need. */
export function buildRevertEdits(changes: readonly LineChange[]): readonly TextEdit[] | null {
  const hunks = [...new Set(changes.map(({ hunk }) => hunk))].toSorted((a, b) => a.line - b.line);
  const edits = hunks.map((hunk) => narrowRevert(hunk, changes));
  return edits.every((edit) => edit !== null) ? edits : null;
}

function narrowRevert(hunk: Hunk, changes: readonly LineChange[]): TextEdit | null {
  const { revert } = hunk;
  const own = changes.filter((change) => change.hunk === hunk).toSorted((a, b) => b.offset - a.offset);
  if (!revert || own.some(({ isWholeHunk }) => isWholeHunk)) return revert ?? null;
  const lines = revert.old.split('\n');
  const start = lines.findIndex((_, at) => hunk.current.every((line, offset) => lines[at + offset] === line));
  if (start < 0) return null;
  for (const { offset, healthy, current } of own) lines.splice(start + offset, current.length, ...healthy);
  return { old: revert.old, new: lines.join('\n') };
}
