import type { Change } from '../domain/changes/change.js';
import { type ChangedUnit, type ChangeSite, isPathChange, isRecursive } from '../domain/changes/prepared.js';
import { isWithin } from '../policy/classifiers/paths.js';
import type { PlacedChange } from './kinds/kind.js';
import { isSameUnit } from './kinds/units.js';
import { getHostKind } from './kinds.js';

const MODE_KINDS: readonly Change['kind'][] = ['set-mode', 'grant-owner-access'];

/** Checks whether an earlier step on the same host produces the state that a later step starts from. */
export function dependsOn(later: PlacedChange, earlier: PlacedChange): boolean {
  if (isPathChange(later.change)) return isPathChange(earlier.change) && dependsOnPath(later, earlier);
  return getHostKind(later.change).follows?.(later, earlier) === true;
}

const listPaths = ({ change, site }: PlacedChange): readonly string[] =>
  [
    ...(isPathChange(change) ? [change.path, site.realPath] : []),
    ...(change.kind === 'move' ? [change.to, site.realTo] : []),
  ].filter((path) => path !== undefined);

function dependsOnPath(later: PlacedChange, earlier: PlacedChange): boolean {
  const { kind } = earlier.change;
  const isStructural = getHostKind(earlier.change).replacesPath === true;
  const setsModes = MODE_KINDS.includes(kind) && MODE_KINDS.includes(later.change.kind);
  if (!isStructural && !setsModes && kind !== later.change.kind) return false;
  return listPaths(later).some((path) =>
    listPaths(earlier).some(
      (other) =>
        path === other ||
        ((isStructural || isRecursive(earlier.change)) && isWithin(path, other)) ||
        (isRecursive(later.change) && isWithin(other, path)),
    ),
  );
}

/** Returns the status in which the earlier steps leave a unit, or `undefined` if they do not start or stop it. */
export function predictStatus(site: ChangeSite, earlier: readonly PlacedChange[]): ChangedUnit['status'] {
  const operations = earlier.flatMap(({ change, site: other }) =>
    change.kind === 'control-unit' && isSameUnit(site, other) ? [change.operation] : [],
  );
  const last = operations.findLast((operation) => /start|stop/.test(operation));
  return last && (last === 'stop' ? 'stopped' : 'running');
}
