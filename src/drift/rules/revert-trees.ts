import { posix } from 'node:path';
import type { Change } from '../../domain/changes/change.js';
import type { Dependencies, Difference } from '../../domain/drift/comparison.js';
import { isWithin } from '../../policy/classifiers/paths.js';
import { getRemovedBits, OWNER_BITS } from '../rank/path-signals.js';

/** One recursive `chown` or `chmod`. `covers` lists the differences that it fixes, which need no steps of their own. */
export interface TreeRevert {
  readonly change: Change;
  readonly covers: readonly Difference[];
}

/** If more paths than this in a data directory need a `chown` (or a `chmod`), one recursive command is used. */
const MAX_SINGLE_STEPS = 3;

/**
 * Plans a recursive `chown` or `chmod` for each data directory in which many files have a changed owner or mode.
 *
 * @param differences - Sorted with the most suspicious first. The first is used to verify the repair, so if it is a
 *   changed mode, it is left for a separate step that restores the exact mode.
 */
export function planTreeReverts(
  differences: readonly Difference[],
  { dataDirs, user }: Dependencies,
): readonly TreeRevert[] {
  return dataDirs.flatMap((directory) => {
    const inside = differences.filter(({ name }) => isWithin(name, directory));
    const owners = inside.filter(({ kind, healthy }) => kind === 'owner' && healthy === user);
    const modes = inside.filter((one) => one.kind === 'mode' && getRemovedBits(one) & OWNER_BITS);
    const reverts: TreeRevert[] = [];
    if (user !== null && owners.length > MAX_SINGLE_STEPS)
      reverts.push({
        change: { kind: 'set-owner', path: findCommonPath(owners), owner: user, recursive: true },
        covers: owners,
      });
    if (modes.length > MAX_SINGLE_STEPS)
      reverts.push({
        change: { kind: 'grant-owner-access', path: findCommonPath(modes) },
        covers: modes.filter((one) => one !== differences[0]),
      });
    return reverts;
  });
}

function findCommonPath(differences: readonly Difference[]): string {
  let path = differences[0]?.name ?? '/';
  for (const { name } of differences) while (!isWithin(name, path)) path = posix.dirname(path);
  return path;
}
