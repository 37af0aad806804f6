import { createHash } from 'node:crypto';
import { diffArrays } from 'diff';
import type { Restoration, RestoredFile } from '../../domain/changes/prepared.js';
import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { failure, type Result, success } from '../../domain/result.js';
import { MASK } from '../../domain/text/plain-text.js';
import { getDigest, isVerbatim, type KeyedHash, listDigestParts, withoutDigest } from '../snapshot/secrets.js';
import { getFact, isBelow, type Snapshot } from '../snapshot/snapshot.js';
import type { Baseline } from '../snapshot/store.js';
import { dropHiddenComment } from './hunks.js';

export interface CurrentFile {
  readonly snapshot: Snapshot;
  readonly realPath: string;
  /** As it is on the host. Nothing from it may be stored or shown. */
  readonly text: string | undefined;
  /** What the digests of masked lines were made with. */
  readonly hash?: KeyedHash;
}

const LINK = 'symlink to ';
const SETUID_OR_SETGID = 0o6000;
const MAX_EDIT_LENGTH = 1_000;

const getEntry = (snapshot: Snapshot, name: string) => getFact(snapshot, { kind: 'entry', name });

/** Works out how to give a file or link the content that it had when its node was healthy. */
export function planRestoration(path: string, baseline: Baseline | null, current: CurrentFile): Result<Restoration> {
  if (!baseline) return failure('the node has no healthy snapshot');
  const { atStart, latest, replaced } = baseline;
  if (latest.container?.files.includes(path))
    return restoreCompose(atStart.lines[path] ? atStart : latest, path, current.snapshot);
  const own = restoreFrom(getEntry(atStart, path) ? atStart : latest, path, current);
  const earlier = !own && replaced ? restoreFrom(replaced.snapshot, path, current) : null;
  if (earlier?.ok) return success({ ...earlier.value, isSuperseded: true });
  return own ?? earlier ?? failure('its content is the same as in the healthy snapshot');
}

/** Masked lines have a keyed hash, so they are matched as they are stored. The file keeps its owner and mode. */
function restoreCompose(healthy: Snapshot, path: string, current: Snapshot): Result<Restoration> {
  const [stored, lines] = [healthy.lines[path], current.lines[path]];
  if (!stored || !lines) return failure('it is missing or does not parse, now or in the healthy snapshot');
  const lost = stored.findIndex((line) => !isVerbatim(line) && !lines.includes(line));
  if (lost >= 0)
    return failure(`line ${lost + 1} has changed, and the snapshot masks part of it: edit the other lines`);
  return success({
    at: healthy.at,
    pieces: listPieces(stored, lines),
    diff: listChanges({ lines, shown: lines }, { lines: stored, shown: stored }),
  });
}

/** Returns `null` if there is nothing to restore. */
export function restoreFrom(healthy: Snapshot, path: string, current: CurrentFile): Result<Restoration> | null {
  const { snapshot, realPath } = current;
  const isRelinked = (name: string) =>
    getEntry(healthy, name)?.startsWith(LINK) && getEntry(snapshot, name) !== getEntry(healthy, name);
  const link = Object.keys(healthy.inodes).find((name) => isBelow(path, name) && isRelinked(name));
  if (link) return failure(`the link ${link} has changed: restore that instead`);
  const [was, now] = [getEntry(healthy, path), getEntry(snapshot, path)];
  if (!was) return failure('the healthy snapshot does not have it');
  if (now === undefined) return failure('it could not be read');
  if (isRelinked(path)) return success({ at: healthy.at, link: was.slice(LINK.length) });
  if (was.startsWith(LINK) && !healthy.lines[path]) return null;
  if (now !== null && now !== was) return failure(`it is now a ${now}: set it aside in a plan of its own`);
  return restoreText(healthy, { path, file: was === 'file' ? path : realPath }, now === null ? null : current);
}

function restoreText(
  healthy: Snapshot,
  { path, file }: { readonly path: string; readonly file: string },
  current: CurrentFile | null,
): Result<Restoration> | null {
  const stored = healthy.lines[path];
  const [owner, mode] = (['owner', 'mode'] as const).map((kind) => getFact(healthy, { kind, name: file }));
  if (!stored || !owner || !mode) return failure('snapshots keep no copy of a directory, key, binary or large file');
  if (Number.parseInt(mode, 8) & SETUID_OR_SETGID) return failure(`its mode ${mode} lets it run as another user`);
  const [text, shown] = current ? [current.text, current.snapshot.lines[path]] : ['', []];
  if (text === undefined || !shown || text.includes('\uFFFD'))
    return failure('it is no longer readable text: set it aside in a plan of its own');
  const lines = text === '' ? [] : text.replace(/\n$/, '').split('\n');
  const exact = unmaskLines(stored, lines, current?.hash);
  const wanted = stored.map((line, at) => exact[at] ?? dropHiddenComment(line));
  if (!wanted.every((line) => line !== null))
    return failure(
      `line ${wanted.indexOf(null) + 1} has changed, and the snapshot masks part of it: edit the other lines`,
    );
  const lostComments = exact.filter((line) => line === null).length;
  // A snapshot does not record whether the last line has a line break, but the file's size shows it.
  const textBytes = Buffer.byteLength(wanted.join('\n'));
  const sizeBytes = lostComments > 0 ? textBytes + 1 : (healthy.inodes[file]?.sizeBytes ?? -1);
  const ending = ['', '\n'][sizeBytes - textBytes];
  if (ending === undefined) return failure('the snapshot does not have an exact copy of it');
  if (current && wanted.join('\n') + ending === text) return null;
  const from = current ? `checksum ${createHash('sha256').update(text).digest('hex').slice(0, 16)}` : 'absent';
  return success({
    at: healthy.at,
    file: { from, pieces: listPieces(wanted, lines), sizeBytes, owner, mode },
    diff: [
      ...(lostComments > 0 ? [`without ${formatCountWithNoun(lostComments, 'comment')} that Medic did not store`] : []),
      ...listChanges(
        { lines, shown },
        { lines: wanted, shown: stored.map((line, at) => (exact[at] === null ? (wanted[at] ?? '') : line)) },
      ),
    ],
  });
}

const withoutReturn = (line: string): string => line.replace(/\r$/, '');

/**
 * Returns the stored lines as they were on the host. A secret is never stored, so its line must still be in the file, with
 * either line ending. It is `null` otherwise.
 */
function unmaskLines(stored: readonly string[], lines: readonly string[], hash: KeyedHash | undefined) {
  const byDigest = new Map<string, string[]>();
  for (const line of new Set(lines.map(withoutReturn).flatMap((one) => [one, `${one}\r`])))
    for (const part of listDigestParts(getDigest(line, hash)))
      byDigest.set(part, [...(byDigest.get(part) ?? []), line]);
  const candidates = stored.map((line) => {
    if (isVerbatim(line)) return [line];
    const [start = '', ...visible] = withoutDigest(line).split(MASK);
    const [part = ''] = listDigestParts(getDigest(line, hash));
    return (byDigest.get(part) ?? []).filter(
      (one) => one.startsWith(start) && visible.every((text) => one.includes(text.trim())),
    );
  });
  // Among thousands of comments, a short digest also fits one that is known to be another line.
  const placed = new Set(candidates.flatMap((found) => (found.length === 1 ? found.map(withoutReturn) : [])));
  return candidates.map((found) => {
    const [line = null, ...others] = found.length > 1 ? found.filter((one) => !placed.has(withoutReturn(one))) : found;
    return others.length === 0 ? line : null;
  });
}

function listPieces(wanted: readonly string[], lines: readonly string[]): RestoredFile['pieces'] {
  const bare = lines.map(withoutReturn);
  const pieces: RestoredFile['pieces'][number][] = [];
  for (const line of wanted) {
    const [last, text, isCrlf] = [pieces.at(-1), withoutReturn(line), line.endsWith('\r')];
    if (typeof last === 'object' && last.isCrlf === isCrlf && bare[last.start + last.count] === text)
      pieces[pieces.length - 1] = { ...last, count: last.count + 1 };
    else pieces.push(bare.includes(text) ? { start: bare.indexOf(text), count: 1, isCrlf } : line);
  }
  return pieces;
}

type Version = Readonly<Record<'lines' | 'shown', readonly string[]>>;

const MAX_DIFF_LINES = 200;
const MAX_LINE_CHARS = 500;

function listChanges(now: Version, wanted: Version): readonly string[] {
  const [before = [], after = []] = [now, wanted].map(({ lines }) => lines.map(withoutReturn));
  const parts = diffArrays(before, after, { maxEditLength: MAX_EDIT_LENGTH }) ?? [
    { added: false, removed: true, value: before },
    { added: true, removed: false, value: after },
  ];
  const [crlfNow, crlfWanted] = [now, wanted].map(({ lines }) => lines.filter((line) => line.endsWith('\r')).length);
  const diff = crlfNow === crlfWanted ? [] : [`lines that end in CRLF: ${crlfNow} → ${crlfWanted}`];
  let [from, to] = [0, 0];
  for (const [at, { added, removed, value }] of parts.entries()) {
    const changed = removed ? now.shown.slice(from) : added ? wanted.shown.slice(to) : [];
    if (removed || (added && !parts[at - 1]?.removed)) diff.push(`line ${from + 1}:`);
    for (const line of changed.slice(0, value.length))
      diff.push(
        `${added ? '+' : '-'} ${isVerbatim(line) ? withoutReturn(line).slice(0, MAX_LINE_CHARS) : '(a masked line)'}`,
      );
    from += added ? 0 : value.length;
    to += removed ? 0 : value.length;
  }
  const more = diff.length - MAX_DIFF_LINES;
  return more > 0 ? [...diff.slice(0, MAX_DIFF_LINES), `and ${more} more lines`] : diff;
}
