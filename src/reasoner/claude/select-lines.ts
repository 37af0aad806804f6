/** Wraps a long line into pieces of up to 1,000 characters, which end at a comma or space if possible. */
const LINE_PIECE = /.{1,1000}$|.{0,999}[, ]|.{1000}/gsu;

/** Splits a result into the lines that `read_evidence` numbers. */
export const splitLines = (text: string): string[] =>
  text.split('\n').flatMap((line) => line.match(LINE_PIECE) ?? ['']);

const ERROR =
  /(error|exception)\b|\b(err|fatal|panic\w*|emerg|crit\w*|fail\w*|denied|refused|cannot|can't|could not|unable|invalid|corrupt\w*|killed|oom\w*|out of memory|no space|timed out)\b|" 5\d\d /i;
/** Each kept line may be followed by a note about a gap. */
const GAP_BYTES = 30;

export interface Selection {
  readonly maxBytes: number;
  /** Lines that contain one of these are preferred. */
  readonly names: readonly string[];
  /** Set if the text has the stored result's lines, so that a gap can name their numbers. */
  readonly isNumbered: boolean;
}

/**
 * Shortens a text to its ends, its errors with the lines around them, the lines that name what is broken, and its rarest
 * lines. They stay exact and in order, and each gap is marked.
 */
export function selectLines(text: string, { maxBytes, names, isNumbered }: Selection): string {
  const lines = splitLines(text.trimEnd());
  const rarest = rankByRarity(lines);
  const errors = rarest.filter((at) => ERROR.test(lines[at] ?? ''));
  const newest = [...lines.keys()].reverse();
  const kept = new Set<number>();
  let leftBytes = maxBytes - GAP_BYTES;
  /** Each kind of line gets only a share of the space that is left, so that it cannot crowd out the others. */
  const keep = (candidates: readonly number[], share: number) => {
    const reservedBytes = leftBytes * (1 - share);
    for (const at of candidates) {
      const line = lines[at];
      if (line === undefined || kept.has(at)) continue;
      const bytes = Buffer.byteLength(line) + 1 + (kept.has(at - 1) || kept.has(at + 1) ? 0 : GAP_BYTES);
      if (leftBytes - bytes < reservedBytes) continue;
      kept.add(at);
      leftBytes -= bytes;
    }
  };
  keep(errors, 0.5);
  const around = [1, -1, 2].flatMap((offset) => [...kept].map((at) => at + offset));
  const named = rarest.filter((at) => names.some((name) => lines[at]?.includes(name)));
  keep([0, ...newest.slice(0, 3)], 0.4);
  keep(around, 0.25);
  keep(named, 0.3);
  keep([...rarest, ...newest], 1);

  return [...[...kept].sort((a, b) => a - b), lines.length]
    .flatMap((at, index, all) => {
      const from = (all[index - 1] ?? -1) + 1;
      const gap = isNumbered ? `[... lines ${from + 1}-${at}]` : `[... ${at - from} more]`;
      return [...(at > from ? [gap] : []), ...lines.slice(at, at + 1)];
    })
    .join('\n');
}

/** Ignores IDs and the digits of a number, but not its length, so that a much larger value stands out. */
const getShape = (line: string): string =>
  line.replace(/\b[\da-f-]{8,}\b/g, (word) => (/[a-f]/.test(word) ? '#' : word)).replace(/\d/g, '0');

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
