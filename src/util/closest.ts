import damerauLevenshtein from 'damerau-levenshtein';

/** A candidate is close if at most a third of the letters are wrong, missing, extra or transposed. */
export function findClosestMatch(word: string, candidates: readonly string[]): string | null {
  const ranked = candidates
    .map((candidate) => ({ candidate, distance: editDistance(word.toLowerCase(), candidate.toLowerCase()) }))
    .filter(
      ({ candidate, distance }) => distance <= Math.max(1, Math.floor(Math.max(word.length, candidate.length) / 3)),
    )
    .sort((a, b) => a.distance - b.distance);
  return ranked[0]?.candidate ?? null;
}

/** A transposition counts as one edit. Words with little in common give the length of the longer one. */
export function editDistance(a: string, b: string): number {
  const [longer, shorter] = a.length >= b.length ? [a, b] : [b, a];
  // Return early for very different lengths. The library allocates a square matrix sized by the longer word, which user
  // input can make very large.
  if (longer.length > 2 * shorter.length + 1) return longer.length;
  // Also compare the reversed words, because the library gives up once the beginnings differ by five edits, as in
  // `leader_kill` and `pd_leader_kill`.
  return Math.min(
    damerauLevenshtein(longer, shorter).steps,
    damerauLevenshtein(reverse(longer), reverse(shorter)).steps,
  );
}

const reverse = (text: string): string => [...text].reverse().join('');
