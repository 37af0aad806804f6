import type { Change } from '../domain/changes/change.js';
import { type ChangedUnit, type ChangeSite, isPathChange, isRecursive } from '../domain/changes/prepared.js';
import { isWithin } from '../policy/classifiers/paths.js';
import type { HostChangeInput } from './commands.js';

type Placed = Pick<HostChangeInput, 'change' | 'site'>;

/** The kinds of change that create, remove or replace the file or directory at a path. */
const STRUCTURAL_KINDS: readonly Change['kind'][] = [
  'restore-file',
  'create-file',
  'create-directory',
  'move',
  'set-symlink',
  'mount',
];
const MODE_KINDS: readonly Change['kind'][] = ['set-mode', 'grant-owner-access'];

/** Checks whether an earlier step on the same host produces the state that a later step starts from. */
export function dependsOn(later: Placed, earlier: Placed): boolean {
  const [first, second] = [earlier.change, later.change];
  if (isPathChange(second)) return isPathChange(first) && dependsOnPath(later, earlier);
  switch (second.kind) {
    case 'control-unit':
      return isSameUnit(later.site, earlier.site) || listPaths(earlier).some((path) => path.includes('/systemd/'));
    case 'set-process-limit':
      return isSameUnit(later.site, earlier.site);
    case 'signal-process':
      return false;
    case 'set-memory-limit':
      return first.kind === second.kind && isSameUnit(later.site, earlier.site);
    case 'set-container':
      return first.kind === second.kind && first.property === second.property && isSameUnit(later.site, earlier.site);
    case 'network':
      return (
        first.kind === 'set-interface' ||
        (first.kind === 'network' && (first.entry === second.entry || first.table === 'address'))
      );
    case 'set-interface':
      return first.kind === second.kind && first.device === second.device && first.setting === second.setting;
    case 'set-sysctl':
      return first.kind === second.kind && first.name === second.name;
  }
}

const isSameUnit = (a: ChangeSite, b: ChangeSite): boolean => a.unit !== undefined && a.unit.name === b.unit?.name;

const listPaths = ({ change, site }: Placed): readonly string[] =>
  [
    ...(isPathChange(change) ? [change.path, site.realPath] : []),
    ...(change.kind === 'move' ? [change.to, site.realTo] : []),
  ].filter((path) => path !== undefined);

function dependsOnPath(later: Placed, earlier: Placed): boolean {
  const { kind } = earlier.change;
  const isStructural = STRUCTURAL_KINDS.includes(kind);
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
export function predictStatus(site: ChangeSite, earlier: readonly Placed[]): ChangedUnit['status'] {
  const operations = earlier.flatMap(({ change, site: other }) =>
    change.kind === 'control-unit' && isSameUnit(site, other) ? [change.operation] : [],
  );
  const last = operations.findLast((operation) => /start|stop/.test(operation));
  return last && (last === 'stop' ? 'stopped' : 'running');
}
