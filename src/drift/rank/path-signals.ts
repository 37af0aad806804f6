import { type Comparison, type Dependencies, type Difference, isReplacedData } from '../../domain/drift/comparison.js';
import { isWithin } from '../../policy/classifiers/paths.js';
import { getRemovedBits, isData, OWNER_BITS, parseMount } from '../values.js';
import { type Clue, findClassCausedBy, findStrongest, POINTS, type Signal, signalIf } from './clues.js';

export function isNeededPath(path: string, { startFiles, dataDirs, paths, workingDirectory }: Dependencies): boolean {
  const needed = [...startFiles, ...dataDirs, ...paths, ...(workingDirectory ? [workingDirectory] : [])];
  return needed.some((one) => isWithin(one, path)) || isData(path, { dataDirs });
}

export function listPathSignals(
  difference: Difference,
  comparison: Comparison,
  clues: readonly Clue[],
): readonly Signal[] {
  const { kind, name, healthy } = difference;
  const harm = measureHarm(difference, comparison.dependencies);
  // Blame a newly created file only if an error message names that exact file.
  const isNew = kind === 'entry' && healthy === null;
  const fromError = findStrongest(clues, (clue) => {
    const { label, paths, classes, isFatal } = clue;
    const caused = findClassCausedBy(clue, kind);
    const isNamed = paths.includes(name);
    if (isNew) return isNamed ? { points: POINTS.named + POINTS.weak, reason: `${label} names this path` } : null;
    // Some programs name the path that they could not use, but leave out the system's error message.
    if (isFatal && classes.length === 0 && difference.isAccessLost && paths.some((path) => isWithin(path, name)))
      return { points: POINTS.named, reason: `${label} names a path to which the node has lost access` };
    if (!caused)
      return isNamed && (kind === 'entry' || kind === 'program')
        ? { points: POINTS.related, reason: `${label} names this path` }
        : null;
    if (isNamed || (name !== '/' && paths.some((path) => isWithin(path, name))))
      return {
        points: harm === 0 ? POINTS.related : POINTS.named,
        reason: `${label} indicates ${caused.name} at this path`,
      };
    // Score lower if the error names a different path that the node needs, because the error is probably about that
    // other path.
    const isElsewhere = paths.some((path) => isNeededPath(path, comparison.dependencies) && !isWithin(name, path));
    return { points: isElsewhere ? POINTS.weak : POINTS.related, reason: `the change can cause ${caused.name}` };
  });
  const isOnPath = !isNew && harm > 0 && isNeededPath(name, comparison.dependencies);
  const { process, dependencies } = comparison;
  const isDataClosed = process === 'failing' && difference.isAccessLost && dependencies.dataDirs.includes(name);
  const closed = signalIf(isDataClosed, POINTS.related, 'the node has lost access to its data');
  const place = isData(name, dependencies) ? 'the path belongs to a data directory' : 'the node uses this path';
  return [...(fromError.length > 0 ? fromError : closed), ...signalIf(isOnPath, harm, place)];
}

/** Scores how likely the change is to stop the node from using the path. */
export function measureHarm(
  { kind, name, healthy, current, isAccessLost }: Difference,
  { user, dataDirs }: Dependencies,
): number {
  if (isAccessLost !== undefined) return isAccessLost ? POINTS.related : 0;
  const isLost = current === null || isReplacedData(current);
  if (isLost && isData(name, { dataDirs })) return POINTS.named;
  if (healthy === null || current === null) return POINTS.related;
  if (kind === 'space' && current !== 'ok') return POINTS.named;
  if (kind === 'mode') {
    const lost = getRemovedBits({ healthy, current });
    return lost & OWNER_BITS ? POINTS.related : lost === 0 ? 0 : POINTS.weak;
  }
  if (kind === 'owner') {
    const [service, before, after] = [user, healthy, current].map((owner) => owner?.split(':')[0]);
    if (after === service) return 0;
    return before === service && service !== undefined ? POINTS.related : POINTS.weak;
  }
  if (kind === 'mount') return listRestrictions(healthy) === listRestrictions(current) ? 0 : POINTS.related;
  return current === 'none' || current === 'ok' || current === 'valid' ? 0 : POINTS.related;
}

/** Returns what can make a mount unusable: its source, its type, and the options `ro` and `noexec`. */
function listRestrictions(mount: string): string {
  const { source, type, options } = parseMount(mount);
  return [source, type, ...options.filter((option) => option === 'ro' || option === 'noexec')].join();
}
