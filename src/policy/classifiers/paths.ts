import type { Word } from '../classifier.js';
import { isLiteral } from '../shell/words.js';

/** Resolves `//`, `/./` and `/x/..`. Symlinks are not followed, because the policy does no I/O. */
export function normalisePath(path: string): string {
  const kept: string[] = [];
  for (const segment of path.split('/')) {
    if (segment === '' || segment === '.') continue;
    if (segment === '..' && kept.length > 0 && kept.at(-1) !== '..') kept.pop();
    else if (segment !== '..' || !path.startsWith('/')) kept.push(segment);
  }
  return (path.startsWith('/') ? '/' : '') + kept.join('/');
}

/** Checks whether `inner` equals `outer` or is under it. Both paths must be normalized. */
export const isWithin = (inner: string, outer: string): boolean =>
  inner === outer || inner.startsWith(outer === '/' ? '/' : `${outer}/`);

/**
 * Returns the folder that precedes the first glob or variable in a path, such as `/var/log` for `/var/log/app-*.log`. A
 * literal path is returned whole.
 */
export function getStaticPathPrefix(word: Word): string {
  const special = isLiteral(word) ? -1 : word.text.search(/[*?[@+!{$`~]/);
  if (special < 0) return normalisePath(word.text);
  return normalisePath(word.text.slice(0, word.text.lastIndexOf('/', special) + 1));
}

/** The policy's own notation for every file under a folder. Bash does not expand `**` recursively for Medic. */
export const RECURSIVE_GLOB = '**';
