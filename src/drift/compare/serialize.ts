import type { Comparison, Difference } from '../../domain/drift/comparison.js';
import { createRedactor } from '../../domain/text/redact.js';
import { rankDifferences } from '../rank/rank.js';

const MAX_DIFFERENCES = 60;
const MAX_HUNK_BYTES = 160 * 1024;

/** Keeps the highest-ranked differences of each kind, so that one kind cannot crowd out the others. */
export function limitComparison(comparison: Comparison): Comparison {
  const counts = new Map<string, number>();
  const kept = rankDifferences(comparison)
    .map(({ difference }, rank) => {
      const place = counts.get(difference.kind) ?? 0;
      counts.set(difference.kind, place + 1);
      return { difference, rank, place };
    })
    .sort((a, b) => a.place - b.place)
    .slice(0, MAX_DIFFERENCES)
    .sort((a, b) => a.rank - b.rank);
  const notChecked = [...comparison.notChecked];
  let hunkBytes = 0;
  const differences = kept.map(({ difference }): Difference => {
    const { hunks = [], includes, ...withoutHunks } = difference;
    const bytes = JSON.stringify([hunks, includes]).length;
    if (hunkBytes + bytes <= MAX_HUNK_BYTES) {
      hunkBytes += bytes;
      return difference;
    }
    notChecked.push({ what: `changed lines of ${difference.name}`, why: 'there are too many to list' });
    return withoutHunks;
  });
  const omitted = comparison.differences.length - kept.length;
  if (omitted > 0) notChecked.push({ what: `${omitted} more differences`, why: `the limit is ${MAX_DIFFERENCES}` });
  return { ...comparison, differences, notChecked };
}

/**
 * Serialises a comparison as JSON that a later redaction pass will leave unchanged. Each string is redacted separately.
 * If a redaction pattern would still match across JSON quotes or escapes, the punctuation inside the strings is written
 * as Unicode escapes.
 */
export function serializeComparison(comparison: Partial<Comparison>, known: readonly string[]): string {
  const redact = createRedactor(known);
  const text = JSON.stringify(comparison, (_, value: unknown) =>
    typeof value === 'string' ? redact(value).text : value,
  );
  if (redact(text).redactions === 0) return text;
  const escapeCharacter = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return text.replace(
    /"(?:[^"\\]|\\.)*"/g,
    (string) => `"${(JSON.parse(string) as string).replace(/[^A-Za-z0-9/]/g, escapeCharacter)}"`,
  );
}
