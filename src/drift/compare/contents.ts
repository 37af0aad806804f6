import type { Difference, Hunk } from '../../domain/drift/comparison.js';
import { compareByKey } from '../keys/compare-keys.js';
import { DIGEST_SEPARATOR, withoutDigest } from '../snapshot/secrets.js';
import { type FactId, type FactValue, getFact, type Snapshot } from '../snapshot/snapshot.js';
import type { CompareContext, HealthyValue } from './healthy-value.js';
import { buildHunks, isInert } from './hunks.js';

const MAX_INCLUDED_LINES = 40;
const MAX_INCLUDED_LINE_CHARS = 200;

/** Like `getFact`, but tries both `file` (text) and `program` (binary), in case the file changed type. */
export function getContentFact(snapshot: Snapshot, { kind, name }: FactId): FactValue {
  const value = getFact(snapshot, { kind, name });
  if (value !== undefined || (kind !== 'file' && kind !== 'program')) return value;
  const other = getFact(snapshot, { kind: kind === 'file' ? 'program' : 'file', name });
  return other ? `${kind === 'file' ? 'binary or very large' : 'text'}, ${other}` : undefined;
}

/** Compares by key if the format allows, or else by line. Returns no `hunks` if either text is unknown. */
export function compareText(
  path: string,
  value: string | null,
  healthy: HealthyValue,
  { current, isFailing, unredacted, hash }: CompareContext,
): Pick<Difference, 'hunks' | 'syntaxError'> {
  const lines = value === null ? null : current.lines[path];
  if (lines === undefined) return {};
  if (healthy.value === value) return { hunks: [] };
  if (healthy.value === null) return { hunks: buildHunks(null, lines) };
  const versions = healthy.sources.flatMap((source) => (source.lines[path] ? [source.lines[path]] : []));
  const byKey =
    lines &&
    compareByKey({ path, healthy: versions, current: lines, unredacted: unredacted?.get(path), hash, isFailing });
  return byKey?.hunks ? byKey : { ...byKey, hunks: compareByLine(versions, lines, healthy.basis) };
}

const getHunkKey = ({ healthy, current }: Hunk): string => JSON.stringify([healthy, current]);

function compareByLine(
  versions: readonly (readonly string[])[],
  lines: readonly string[] | null,
  basis: Difference['basis'],
): Difference['hunks'] {
  const first = versions[0] && buildHunks(versions[0], lines);
  if (basis === 'snapshot') return first;
  // A hunk has no digests, so masked lines that differ would look alike.
  const spellOut = (text: readonly string[]) => text.map((line) => line.replace(DIGEST_SEPARATOR, ' '));
  const [own = [], ...others] = versions.map((one) =>
    buildHunks(spellOut(one), lines && spellOut(lines)).map(getHunkKey),
  );
  // Keep only the hunks that appear in the diff against every peer. Lines on which the peers disagree are
  // node-specific.
  return first?.filter(
    (hunk, at) =>
      others.every((keys) => keys.includes(own[at] ?? '')) &&
      (lines === null || ![...hunk.healthy, ...hunk.current].every(isInert)),
  );
}

/** Shows the healthy lines of a file that was replaced by something without text, such as a broken symlink. */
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
