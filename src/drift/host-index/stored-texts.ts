import { getAudience } from '../../policy/secret-files.js';
import { joinLines, type KeyedHash, redactLines, withDigest, withoutDigest } from '../snapshot/secrets.js';
import { alignLines } from '../snapshot/stored-masks.js';
import { type FileVersion, getLines, type HostFiles } from './files.js';

type Change = (version: FileVersion, lines: readonly string[], path: string) => readonly string[] | null;

/** Applies today's rule to an index of a release up to 0.6.0, which kept the plain values of restricted files. */
export function hideStoredValues(files: HostFiles, hash: KeyedHash | undefined): HostFiles {
  const hidden = mapTexts(files, ({ mode }, lines, path) =>
    getAudience(mode) === 'restricted'
      ? redactLines(joinLines(lines), [], { path, audience: 'restricted' }, hash)
      : lines.map((line) => withDigest(withoutDigest(line), line, hash)),
  );
  return alignTexts(hidden, new Map(Object.entries(hidden.current).filter(([path]) => hidden.past[path])), hash);
}

/**
 * Masks the unchanged lines of each file's versions as its newest version does. A new mode changes what is hidden, and
 * versions are later compared without the key.
 */
export const alignTexts = (files: HostFiles, newest: ReadonlyMap<string, FileVersion>, hash: KeyedHash | undefined) =>
  mapTexts(
    files,
    (_, lines, path) => alignLines(lines, getLines(newest.get(path)) ?? [], hash),
    (path) => newest.has(path),
  );

/** Replaces the text of every version. `null` makes it that of a secret file. */
function mapTexts(files: HostFiles, change: Change, isWanted: (path: string) => boolean = () => true): HostFiles {
  const map = (path: string, version: FileVersion): FileVersion => {
    const before = isWanted(path) ? getLines(version) : undefined;
    const after = before && change(version, before, path);
    if (after === undefined) return version;
    const content = after ? ({ kind: 'text', text: joinLines(after) } as const) : ({ kind: 'secret' } as const);
    return { ...version, content: { ...content, ...(version.content?.hasSecrets && { hasSecrets: true }) } };
  };
  const current: Record<string, FileVersion> = Object.create(null);
  const past: Record<string, HostFiles['past'][string]> = Object.create(null);
  for (const [path, version] of Object.entries(files.current)) current[path] = map(path, version);
  for (const [path, versions] of Object.entries(files.past))
    past[path] = versions.map((one) => ({ ...one, version: one.version && map(path, one.version) }));
  return { ...files, current, past };
}
