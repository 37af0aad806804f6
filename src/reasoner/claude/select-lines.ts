import { getWording, maskIds } from '../../domain/text/log-ids.js';

/** Wraps a long line into pieces of up to 1,000 characters, which end at a comma or space if possible. */
const LINE_PIECE = /.{1,1000}$|.{0,999}[, ]|.{1000}/gsu;

/** Splits a result into the lines that `read_evidence` numbers. */
export const splitLines = (text: string): string[] =>
  text.split('\n').flatMap((line) => line.match(LINE_PIECE) ?? ['']);

const ERROR =
  /(error|exception)\b|\b(err|fatal|panic\w*|emerg|crit\w*|fail\w*|denied|refused|cannot|can't|could not|unable|invalid|corrupt\w*|killed|oom\w*|out of memory|no space|timed out)\b|" 5\d\d /i;
const ROUTINE = /^.{0,60}\b(INFO|DEBUG|TRACE)\b(?!=)|\blevel"?[=:] ?"?(info|debug|trace)\b/;
/** Each kept line may be followed by a note about a gap. */
const GAP_BYTES = 30;
const LAST_NOTE_BYTES = 80;

export interface Selection {
  readonly maxBytes: number;
  /** Lines that contain one of these are preferred. */
  readonly names: readonly string[];
  /** Set if the text has the stored result's lines, so that a gap can name their numbers. */
  readonly isNumbered: boolean;
}

/**
 * Shortens a text to its ends, its errors with the lines around them, the lines that name what is broken, and its rarest
 * lines. They stay exact and in order, an indented line comes with the line that it continues, and each gap is marked.
 */
export function selectLines(text: string, { maxBytes, names, isNumbered }: Selection): string {
  const lines = splitLines(text.trimEnd());
  const rarest = rankByRarity(lines);
  const errors = rarest.filter((at) => ERROR.test(lines[at] ?? ''));
  const newest = [...lines.keys()].reverse();
  const parents = findParents(lines);
  const kept = new Set<number>();
  let leftBytes = maxBytes - GAP_BYTES - LAST_NOTE_BYTES;
  const getCost = (at: number) =>
    Buffer.byteLength(lines[at] ?? '') + 1 + (kept.has(at - 1) || kept.has(at + 1) ? 0 : GAP_BYTES);
  /** Each kind of line gets only a share of the space that is left, so that it cannot crowd out the others. */
  const keep = (candidates: readonly number[], share: number) => {
    const reservedBytes = leftBytes * (1 - share);
    for (const at of candidates) {
      const parent = parents[at];
      if (parent === undefined || kept.has(at)) continue;
      const bytes = getCost(at) + (parent === at || kept.has(parent) ? 0 : getCost(parent));
      if (leftBytes - bytes < reservedBytes) continue;
      kept.add(at).add(parent);
      leftBytes -= bytes;
    }
  };
  keep(errors, 0.5);
  const around = [1, -1, 2].flatMap((offset) => [...kept].map((at) => at + offset));
  const named = rarest.filter((at) => names.some((name) => lines[at]?.includes(name)));
  keep([0, ...newest.slice(0, 3)], 0.4);
  keep(around, 0.25);
  keep(named, 0.3);
  const isRoutine = lines.map((line) => ROUTINE.test(line) && !ERROR.test(line));
  keep(
    rarest.filter((at) => isRoutine[at]),
    0.25,
  );
  keep(
    [...rarest, ...newest].filter((at) => !isRoutine[at]),
    1,
  );

  const shown = [...[...kept].sort((a, b) => a - b), lines.length].flatMap((at, index, all) => {
    const from = (all[index - 1] ?? -1) + 1;
    const gap = isNumbered ? `[... lines ${from + 1}-${at}]` : `[... ${at - from} more]`;
    const skipped = lines.slice(from, at);
    return [...(Buffer.byteLength(skipped.join('\n')) > gap.length ? [gap] : skipped), ...lines.slice(at, at + 1)];
  });
  return [...shown, describeHiddenErrors(lines, shown)].join('\n');
}

function describeHiddenErrors(lines: readonly string[], shown: readonly string[]): string {
  const [texts, wordings] = [new Set(shown), new Set(shown.map(getWording))];
  const hidden = lines.filter((line) => ERROR.test(line) && !texts.has(line));
  if (hidden.length === 0) return '[no line that was left out looks like an error]';
  const unlike = hidden.filter((line) => !wordings.has(getWording(line)));
  return `[error lines left out: ${hidden.length}, of which ${unlike.length} are unlike those shown in wording]`;
}

/** Returns, for each line, the index of the nearest line at or above it that is not indented. */
function findParents(lines: readonly string[]): number[] {
  let parent = 0;
  return lines.map((line, at) => {
    if (!/^[ \t]/.test(line)) parent = at;
    return parent;
  });
}

/** Ignores IDs and the digits of a number, but not its length, so that a much larger value stands out. */
const getShape = (line: string): string => maskIds(line).replace(/\d/g, '0');

/** Returns the index of the last line of each shape, starting with those that have the least common words. */
function rankByRarity(lines: readonly string[]): number[] {
  const shapes = new Map<string, { readonly at: number; readonly words: readonly string[] }>();
  const counts = new Map<string, number>();
  for (const [at, shape] of lines.map(getShape).entries()) {
    const words = shapes.get(shape)?.words ?? shape.split(/[\s,]+/);
    shapes.set(shape, { at, words });
    for (const word of words) counts.set(word, (counts.get(word) ?? 0) + 1);
  }
  return [...shapes.values()]
    .map(({ at, words }) => ({ at, rarity: words.reduce((sum, word) => sum + 1 / (counts.get(word) ?? 1), 0) }))
    .sort((a, b) => b.rarity - a.rarity || b.at - a.at)
    .map(({ at }) => at);
}
