import { diffArrays } from 'diff';
import type { TextEdit } from '../../domain/changes/change.js';
import type { Hunk } from '../../domain/drift/comparison.js';
import { splitComment } from '../../domain/text/hide-values.js';
import { MASK } from '../../domain/text/plain-text.js';
import { isVerbatim, withoutDigest } from '../snapshot/secrets.js';

/** Files that need more line edits than this are treated as replaced entirely. */
const MAX_EDIT_LENGTH = 1_000;
const MAX_CONTEXT_LINES = 30;

export const isInert = (line: string): boolean => /^\s*(#(?!!)|;|\/\/|$)/.test(line);

/** Returns a masked line without its comment, or `null` if more than a comment is hidden. */
export function dropHiddenComment(line: string): string | null {
  const { code, marker, comment } = splitComment(withoutDigest(line));
  const isComment = marker.startsWith('#') || isInert(line);
  if (!isComment || !comment.includes(MASK) || code.includes(MASK) || !isVerbatim(code)) return null;
  return code.trimEnd() + (comment.endsWith('\r') ? '\r' : '');
}

/** A range of lines in the current file, and the lines that the healthy version has in their place. */
interface Run {
  readonly start: number;
  readonly end: number;
  readonly healthy: readonly string[];
}

/** Lists the changed lines of a file. `null` stands for a file that does not exist. */
export function buildHunks(healthy: readonly string[] | null, current: readonly string[] | null): readonly Hunk[] {
  const lines = current ?? [];
  const runs = findRuns(healthy ?? [], lines);
  let usedUntil = 0;
  return runs.map((run, at) => {
    const revert = healthy && buildRevert(run, lines, usedUntil, runs[at + 1]?.start ?? lines.length);
    usedUntil = revert?.end ?? run.end;
    return {
      line: run.start + 1,
      healthy: run.healthy.map(withoutDigest),
      current: lines.slice(run.start, run.end).map(withoutDigest),
      ...(revert && { revert: revert.edit }),
    };
  });
}

/** Counts the items that two sequences share at their start, and the further items that they share at their end. */
export function countSharedEnds(a: string | readonly string[], b: string | readonly string[]) {
  const limit = Math.min(a.length, b.length);
  let [start, end] = [0, 0];
  while (start < limit && a[start] === b[start]) start++;
  while (start + end < limit && a.at(-1 - end) === b.at(-1 - end)) end++;
  return { start, end };
}

/** Builds one edit that turns `current` into `wanted`. Returns `null` if redaction hides text that it needs. */
export function buildSingleEdit(wanted: readonly string[], current: readonly string[]): TextEdit | null {
  const { start, end: kept } = countSharedEnds(wanted, current);
  const run = { start, end: current.length - kept, healthy: wanted.slice(start, wanted.length - kept) };
  return buildRevert(run, current, 0, current.length)?.edit ?? null;
}

function findRuns(healthy: readonly string[], current: readonly string[]): readonly Run[] {
  const parts = diffArrays([...healthy], [...current], { maxEditLength: MAX_EDIT_LENGTH });
  if (!parts) return [{ start: 0, end: current.length, healthy }];
  const runs: Run[] = [];
  let line = 0;
  for (const { added, removed, value } of parts) {
    const end = removed ? line : line + value.length;
    if (added || removed) {
      const before = runs.at(-1)?.end === line ? runs.pop() : undefined;
      runs.push({
        start: before?.start ?? line,
        end,
        healthy: [...(before?.healthy ?? []), ...(removed ? value : [])],
      });
    }
    line = end;
  }
  return runs;
}

/**
 * Builds the edit that reverts a range of changed lines. Unchanged lines between `from` and `to` are added as context
 * until the text to replace occurs only once in the file.
 */
function buildRevert(run: Run, lines: readonly string[], from: number, to: number) {
  if (![...run.healthy, ...lines.slice(run.start, run.end)].every(isVerbatim)) return null;
  let { start, end } = run;
  for (let added = 0; added <= MAX_CONTEXT_LINES; added++) {
    const restored = [...lines.slice(start, run.start), ...run.healthy, ...lines.slice(run.end, end)];
    const edit = { old: lines.slice(start, end).join('\n'), new: restored.join('\n') };
    // In an edit, an empty string means "no lines". Restoring a single blank line therefore needs more context.
    const isExpressible = edit.new !== '' || restored.length === 0;
    const isLocated = edit.old === '' ? start === lines.length : occursOnce(lines, edit.old);
    if (isExpressible && isLocated) return { edit, end };
    if (start > from && isVerbatim(lines[start - 1] ?? '')) start -= 1;
    else if (end < to && isVerbatim(lines[end] ?? '')) end += 1;
    else break;
  }
  return null;
}

function occursOnce(lines: readonly string[], part: string): boolean {
  const [text, wanted] = [`\n${lines.join('\n')}\n`, `\n${part}\n`];
  return text.indexOf(wanted) === text.lastIndexOf(wanted);
}
