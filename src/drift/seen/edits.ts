import { posix } from 'node:path';
import type { SeenChange } from '../../evidence/seen-changes.js';
import { buildHunks } from '../compare/hunks.js';
import { compareByKey } from '../keys/compare-keys.js';
import { getFact, HOST_FILES, parseFactKey } from '../snapshot/snapshot.js';
import { describeTextEdit, limitEdits } from './describe-edits.js';
import { findTime, getRealPath, isSinceBefore, type Sighting } from './sighting.js';

/** Lists the edited text files, with the names of the settings that changed. Values are never included. */
export function listEdits(sighting: Sighting, isSeparate: (path: string) => boolean): readonly SeenChange[] {
  const facts = [sighting.before, sighting.snapshot].flatMap((one) => Object.keys(one.facts).map(parseFactKey));
  const paths = [...new Set(facts.flatMap(({ kind, name }) => (kind === 'file' ? name : [])))].sort();
  const edits = paths
    .filter((path) => isSeparate(path) && !sighting.isIndexed?.(getRealPath(sighting, path)))
    .flatMap((path) => {
      const change = describeEdit(sighting, path);
      return change ? { path, change } : [];
    });
  return limitEdits(edits);
}

function describeEdit(sighting: Sighting, path: string): SeenChange | null {
  const { before, snapshot } = sighting;
  const what = describeContent(sighting, path);
  if (what === null) return null;
  const [inode, link] = [snapshot.inodes[getRealPath(sighting, path)], snapshot.inodes[path]];
  const content = getFact(snapshot, { kind: 'file', name: path });
  return {
    // A file that was copied or moved into place can keep an old modification time.
    ...findTime(sighting, inode?.modifiedAtMs, inode?.changedAtMs, link?.changedAtMs),
    key: `${path} ${content} ${inode?.changedAtMs ?? before.inodes[path]?.changedAtMs ?? before.at}`,
    kind: 'edit',
    summary: `${path} ${what}`,
    series: path,
    isHostWide: HOST_FILES.includes(path),
  };
}

/** Returns `null` if the file is the same, apart from comments and layout, or if that is unknown. */
function describeContent(sighting: Sighting, path: string): string | null {
  const { before, snapshot, records, hash } = sighting;
  const [old, now] = [before, snapshot].map((one) => getFact(one, { kind: 'file', name: path }));
  if (now === undefined || old === now) return null;
  const isInEtc = path.startsWith('/etc/');
  // An old release is removed with its folder.
  if (now === null) return old && (isInEtc || snapshot.inodes[posix.dirname(path)]) ? 'was deleted' : null;
  if (old === null) return 'was created';
  if (old === undefined) {
    // A drop-in in a new folder is in no earlier listing.
    const bornAtMs = snapshot.inodes[path]?.bornAtMs ?? 0;
    return !before.inodes[path] && isInEtc && isSinceBefore(sighting, bornAtMs) ? 'was written' : null;
  }
  const [earlier, current] = [before.lines[path], snapshot.lines[path]];
  if (!earlier || !current) return 'was replaced';
  const unredacted = records.all('text').get(path);
  const byKey = compareByKey({ path, healthy: [earlier], current, unredacted, hash, isFailing: false });
  return describeTextEdit(path, current, { ...byKey, hunks: byKey.hunks ?? buildHunks(earlier, current) });
}
