import type { Difference, Hunk } from '../../domain/drift/comparison.js';
import { withoutDigest } from '../snapshot/secrets.js';
import { type FactId, type FactValue, getFact, type Snapshot } from '../snapshot/snapshot.js';
import { buildHunks, isInert } from './hunks.js';

const MAX_INCLUDED_LINES = 40;
const MAX_INCLUDED_LINE_CHARS = 200;

/**
 * Looks up a value in a snapshot. Unlike `getFact`, it also finds a text file that has become binary, or a binary that
 * has become a text file.
 */
export function getContentFact(snapshot: Snapshot, { kind, name }: FactId): FactValue {
  const value = getFact(snapshot, { kind, name });
  if (value !== undefined || (kind !== 'file' && kind !== 'program')) return value;
  const other = getFact(snapshot, { kind: kind === 'file' ? 'program' : 'file', name });
  return other ? `${kind === 'file' ? 'binary or very large' : 'text'}, ${other}` : undefined;
}

/** Returns the healthy text of a file that was replaced by something that has no text, such as a broken link. */
export function listReplacedLines({ kind, name }: FactId, healthy: Snapshot, current: Snapshot): Difference['hunks'] {
  const lines = healthy.lines[name];
  return kind === 'entry' && lines && current.inodes[name] && !current.lines[name]
    ? buildHunks(lines, null)
    : undefined;
}

/**
 * Finds the files that the node reads only because an edit now includes them. These files have no healthy version to
 * compare with, so they are not reported as differences.
 */
export function findIncludedFiles(
  hunks: readonly Hunk[],
  healthy: Snapshot,
  current: Snapshot,
): Difference['includes'] {
  const added = hunks.flatMap((hunk) => hunk.current).join('\n');
  const included = Object.entries(current.lines)
    .filter(
      ([path]) =>
        added.includes(path) &&
        !healthy.dependencies.startFiles.includes(path) &&
        getFact(healthy, { kind: 'file', name: path }) === undefined,
    )
    .map(([path, lines]) => [
      path,
      lines
        .filter((line) => !isInert(line))
        .slice(0, MAX_INCLUDED_LINES)
        .map((line) => withoutDigest(line).slice(0, MAX_INCLUDED_LINE_CHARS)),
    ]);
  return included.length > 0 ? Object.fromEntries(included) : undefined;
}
