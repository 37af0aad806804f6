import { posix } from 'node:path';
import { getDifferenceKey } from '../../domain/drift/comparison.js';
import type { Audience } from '../../domain/text/file-shapes.js';
import { getAudience } from '../../policy/secret-files.js';
import type { Snapshot } from './snapshot.js';

type Metadata = Pick<Snapshot, 'facts'>;

/** Linux follows no more than this. */
const MAX_LINKS = 40;

const getMode = ({ facts }: Metadata, name: string) => facts[getDifferenceKey({ kind: 'mode', name })];

/** For `/etc/hosts`, returns `/etc` and `/etc/hosts`. */
export const listSteps = (path: string): readonly string[] =>
  Array.from(path.matchAll(/\/[^/]+/g), ({ 0: name, index }) => path.slice(0, index + name.length));

/** Follows the symbolic links that a snapshot has recorded. */
export function followLinks(snapshot: Metadata, path: string, linksLeft = MAX_LINKS): string {
  for (const name of linksLeft > 0 ? listSteps(path) : []) {
    const [, target] = /^symlink to (.+)/s.exec(snapshot.facts[getDifferenceKey({ kind: 'entry', name })] ?? '') ?? [];
    if (target)
      return followLinks(snapshot, posix.resolve(posix.dirname(name), target + path.slice(name.length)), linksLeft - 1);
  }
  return path;
}

export const findAudience = (snapshot: Metadata, path: string): Audience =>
  getAudience(getMode(snapshot, followLinks(snapshot, path)));

/** Checks whether a snapshot shows that every user can reach a file and read it. */
export function isOpenToEveryone(snapshot: Snapshot, path: string): boolean {
  const { container } = snapshot;
  if (container?.files.includes(path)) return container.openFiles?.includes(path) ?? false;
  const folders = listSteps(posix.dirname(followLinks(snapshot, path)));
  return (
    findAudience(snapshot, path) === 'everyone' &&
    folders.every((folder) => /[1357]$/.test(getMode(snapshot, folder) ?? ''))
  );
}
