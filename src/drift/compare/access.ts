import { type FactId, getFact, type Snapshot } from '../snapshot/snapshot.js';

/**
 * Checks whether a change to a file's owner or mode takes access away from the user that runs the node. A new mode is
 * evaluated as if the file still had its healthy owner, so that a harmless mode is not blamed for the effect of a new
 * owner.
 *
 * @returns `undefined` if the user's access cannot be determined. This includes a node that runs as root, because its
 *   worker processes may run as another user.
 */
export function checkAccessLoss({ kind, name }: FactId, healthy: Snapshot, current: Snapshot): boolean | undefined {
  const [user, group] = healthy.dependencies.user?.split(':') ?? [];
  if ((kind !== 'owner' && kind !== 'mode') || user === undefined || user === 'root') return undefined;
  const groups = [group, ...(getFact(current, { kind: 'account', name: user })?.split(' ')[1]?.split(',') ?? [])];
  const getAccess = (withOwner: Snapshot, withMode: Snapshot) => {
    const [owner, ownerGroup] = getFact(withOwner, { kind: 'owner', name })?.split(':') ?? [];
    const mode = getFact(withMode, { kind: 'mode', name });
    const shift = owner === user ? 6 : groups.includes(ownerGroup) ? 3 : 0;
    return owner && mode ? (Number.parseInt(mode, 8) >> shift) & 0o7 : null;
  };
  const before = getAccess(healthy, healthy);
  const after = kind === 'mode' ? getAccess(healthy, current) : getAccess(current, healthy);
  const withBoth = getAccess(current, current);
  const withMode = getAccess(healthy, current);
  if (before === null || after === null || withBoth === null || withMode === null) return undefined;
  return (before & ~after) !== 0 || (kind === 'owner' && (withMode & ~withBoth) !== 0);
}
