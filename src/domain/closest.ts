/**
 * Returns the candidate that `word` is most likely a typo of, or `null` if none is close. A candidate is close if at
 * most a third of the letters are wrong, missing, extra or transposed.
 */
export function findClosestMatch(word: string, candidates: readonly string[]): string | null {
  const ranked = candidates
    .map((candidate) => ({ candidate, distance: editDistance(word.toLowerCase(), candidate.toLowerCase()) }))
    .filter(
      ({ candidate, distance }) => distance <= Math.max(1, Math.floor(Math.max(word.length, candidate.length) / 3)),
    )
    .sort((a, b) => a.distance - b.distance);
  return ranked[0]?.candidate ?? null;
}

/**
 * Returns the optimal string alignment distance: the number of substitutions, deletions, insertions and transpositions
 * that turn `a` into `b`.
 */
export function editDistance(a: string, b: string): number {
  let before: number[] = [];
  let above = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const same = a[i - 1] === b[j - 1] ? 0 : 1;
      const swapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      row[j] = Math.min(
        getCell(above, j) + 1,
        getCell(row, j - 1) + 1,
        getCell(above, j - 1) + same,
        swapped ? getCell(before, j - 2) + 1 : Infinity,
      );
    }
    [before, above] = [above, row];
  }
  return getCell(above, b.length);
}

const getCell = (row: readonly number[], index: number): number => row[index] ?? Infinity;
