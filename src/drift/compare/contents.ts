import type { Difference, Hunk } from '../../domain/drift/comparison.js';
import { withoutDigest } from '../snapshot/secrets.js';
import { type FactId, type FactValue, getFact, type Snapshot } from '../snapshot/snapshot.js';
import { buildHunks, isInert } from './hunks.js';

const MAX_INCLUDED_LINES = 40;
const MAX_INCLUDED_LINE_CHARS = 200;

/**
 * Looks up a value in a node's snapshot, like `getFact`. Snapshots record text files as `file` and binaries as
 * `program`. If a path is missing under one kind, this function tries the other, in case the file changed type.
 */
export function getContentFact(snapshot: Snapshot, { kind, name }: FactId): FactValue {
  const value = getFact(snapshot, { kind, name });
  if (value !== undefined || (kind !== 'file' && kind !== 'program')) return value;
  const other = getFact(snapshot, { kind: kind === 'file' ? 'program' : 'file', name });
  return other ? `${kind === 'file' ? 'binary or very large' : 'text'}, ${other}` : undefined;
}

/**
 * If a text file was replaced by something that has no text, such as a broken symlink, returns a diff that shows the
 * lines that the file had when the node was healthy.
 */
export function listReplacedLines({ kind, name }: FactId, healthy: Snapshot, current: Snapshot): Difference['hunks'] {
  const lines = healthy.lines[name];
  return kind === 'entry' && lines && current.inodes[name] && !current.lines[name]
    ? buildHunks(lines, null)
    : undefined;
}

/**
 * Finds the files that are referenced by new lines in a configuration file, such as an added `include` directive. The
 * snapshot of the healthy node has no copy of them to compare with, so they are not reported as differences.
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
