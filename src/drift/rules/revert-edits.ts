import type { TextEdit } from '../../domain/changes/change.js';
import type { Difference, Hunk } from '../../domain/drift/comparison.js';
import { asksToKeep } from '../../domain/text/keep-note.js';
import { MASK } from '../../domain/text/plain-text.js';
import { dropHiddenComment, isInert } from '../compare/hunks.js';
import type { RankedDifference } from '../rank/rank.js';
import { type HunkPart, isHalfOfMove, splitHunk } from '../rank/split-hunk.js';

export const REDACTED = {
  whyNot: 'the changed lines contain a secret, and Medic does not save secrets in snapshots',
} as const;

export function planEdits({
  difference,
  lines,
}: RankedDifference): { readonly edits: readonly TextEdit[] } | { readonly whyNot: string } {
  const hunks = [...new Set(lines.map(({ hunk }) => hunk))].toSorted((a, b) => a.line - b.line);
  const edits = hunks.map((hunk) => narrowRevert(hunk, lines));
  if (!edits.every((edit) => edit !== null))
    return hunks.some(({ healthy, current }) => [...healthy, ...current].join().includes(MASK))
      ? REDACTED
      : { whyNot: 'it has no edit that undoes only this change; the line may be too long, or hold a secret' };
  if (hunks.some(({ keys }) => keys) && haveCommonLine(edits))
    return { whyNot: 'several suspected settings share a line, and cannot be reverted separately' };
  const kept = listOtherParts(difference.hunks ?? [], lines);
  return lines.some((part) => isHalfOfMove(part, kept))
    ? { whyNot: 'lines were moved within the file, so reverting only some would delete or repeat a setting' }
    : { edits };
}

/** Checks that the node's own snapshot has the healthy lines, apart from their comments. */
export const hasAllValues = ({ basis, hunks = [] }: Difference): boolean =>
  basis === 'snapshot' &&
  hunks.every(({ healthy }) => healthy.every((line) => !line.includes(MASK) || dropHiddenComment(line) !== null));

/**
 * An edit has to quote the lines that it replaces, so it cannot undo a change to a hidden one. Restoring the whole file
 * can, if that undoes no other setting.
 */
export function mayRestoreWhole({ difference, lines }: RankedDifference): boolean {
  const listLines = ({ healthy, current }: Pick<Hunk, 'healthy' | 'current'>) => [...healthy, ...current];
  const others = listOtherParts(difference.hunks ?? [], lines).flatMap(listLines);
  // Otherwise a key shares its line with a secret. The layout may have changed too, which a comparison by key leaves out.
  const isUnderstood = lines.every(({ hunk }) => !hunk.keys || hunk.revert || listLines(hunk).join().includes(MASK));
  return isUnderstood && hasAllValues(difference) && others.every((line) => isInert(line) && !asksToKeep(line));
}

export const listOtherParts = (hunks: readonly Hunk[], chosen: readonly HunkPart[]): readonly HunkPart[] =>
  hunks
    .flatMap(splitHunk)
    .filter(
      (part) =>
        !chosen.some(
          (one) => one.hunk === part.hunk && one.offset === part.offset && one.current.length === part.current.length,
        ),
    );

function haveCommonLine(edits: readonly TextEdit[]): boolean {
  const lines = edits.flatMap(({ old }) => [...new Set(old.split('\n'))]);
  return new Set(lines).size < lines.length;
}

function narrowRevert(hunk: Hunk, changes: readonly HunkPart[]): TextEdit | null {
  const { revert } = hunk;
  const own = changes
    .filter((change) => change.hunk === hunk)
    .toSorted((a, b) => b.offset - a.offset || b.current.length - a.current.length);
  if (!revert || own.some(({ isWholeHunk }) => isWholeHunk)) return revert ?? null;
  const lines = revert.old.split('\n');
  const start = lines.findIndex((_, at) => hunk.current.every((line, offset) => lines[at + offset] === line));
  if (start < 0) return null;
  for (const { offset, healthy, current } of own) lines.splice(start + offset, current.length, ...healthy);
  return { old: revert.old, new: lines.join('\n') };
}
