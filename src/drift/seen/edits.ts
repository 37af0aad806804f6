import { posix } from 'node:path';
import type { Hunk } from '../../domain/drift/comparison.js';
import type { SeenChange } from '../../evidence/seen-changes.js';
import { buildHunks, isInert } from '../compare/hunks.js';
import { compareByKey } from '../keys/compare-keys.js';
import { getFact, HOST_FILES, parseFactKey } from '../snapshot/snapshot.js';
import { findTime, getRealPath, isSinceBefore, listNames, type Sighting } from './sighting.js';

/** A deploy that copies files can change dozens. */
const MAX_FILES = 5;
const CODE = /\.(sh|py|[cm]?js|rb|pl|php|lua)$/;
/** A name that a value follows. A word on its own, or before the padding of Base64, could be a secret. */
const SETTING = /^\s*(?:export\s+)?([A-Za-z][\w.-]{0,59})(?:\s*[=:]\s*|\s+)[^=\s]/;

/** Lists the edited text files, with the names of the settings that changed. Values are never included. */
export function listEdits(sighting: Sighting, isSeparate: (path: string) => boolean): readonly SeenChange[] {
  const facts = [sighting.before, sighting.snapshot].flatMap((one) => Object.keys(one.facts).map(parseFactKey));
  const paths = [...new Set(facts.flatMap(({ kind, name }) => (kind === 'file' ? name : [])))].sort();
  const edits = paths.filter(isSeparate).flatMap((path) => {
    const change = describeEdit(sighting, path);
    return change ? { path, change } : [];
  });
  const [first, ...rest] = edits.slice(MAX_FILES);
  const more = first && `${listNames([first, ...rest].map(({ path }) => path))} also changed`;
  return [
    ...edits.slice(0, MAX_FILES).map(({ change }) => change),
    ...(first && more ? [{ ...first.change, summary: more, isHostWide: false }] : []),
  ];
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
  const { before, snapshot, records } = sighting;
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
  const byKey = compareByKey({ path, healthy: [earlier], current, unredacted, isFailing: false });
  if (byKey.syntaxError) return `was edited, and is no longer valid ${byKey.syntaxError.format}`;
  const hunks = byKey.hunks ?? buildHunks(earlier, current).filter((hunk) => !listLines(hunk).every(isInert));
  if (hunks.length === 0) return null;
  const keys = CODE.test(path) || current[0]?.startsWith('#!') ? [] : listKeys(hunks);
  return keys.length > 0 ? `was edited: ${listNames(keys)}` : 'was edited';
}

const listLines = ({ healthy, current }: Hunk): readonly string[] => [...healthy, ...current];

const listKeys = (hunks: readonly Hunk[]): readonly string[] => [
  ...new Set(hunks.flatMap((hunk) => hunk.keys ?? listLines(hunk).flatMap((line) => SETTING.exec(line)?.[1] ?? []))),
];
