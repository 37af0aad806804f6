import type { Difference } from '../../domain/drift/comparison.js';
import { isWithin } from '../../policy/classifiers/paths.js';
import type { Snapshot } from '../snapshot/snapshot.js';
import type { CompareInput } from './healthy-value.js';

/** Matches files that a healthy service may delete or leave empty: logs, locks, temporary files and transfers. */
const DISPOSABLE =
  /\.(log|info|pid|old)\b|(^|[^a-z])(te?mp|lock|placeholder)([^a-z]|$)|\/LOG$|\/(import\/|snap\/.*\*)/i;

/**
 * Lists the groups of data files that are now missing or empty, although every healthy snapshot has content in them.
 * Files whose names differ only in their numbers form one group, because a database replaces such files as it runs.
 */
export function listLostDataFiles({ current, baseline, peers }: CompareInput): readonly Difference[] {
  if (!baseline) return [];
  const healthy = [baseline.atStart, baseline.latest, ...peers.map(({ latest }) => latest)];
  const isUsual = (directory: string, group: string) =>
    healthy.every(({ dataFiles }: Snapshot) => !dataFiles?.[directory] || dataFiles[directory][group] === 'present');
  return Object.entries(current.dataFiles ?? {}).flatMap(([directory, groups]) =>
    Object.keys(baseline.latest.dataFiles?.[directory] ?? {})
      .filter((group) => groups[group] !== 'present' && !DISPOSABLE.test(group) && isUsual(directory, group))
      .map(
        (group): Difference => ({
          kind: 'data',
          name: directory + group,
          healthy: 'present',
          current: groups[group] ?? null,
          basis: 'snapshot',
        }),
      ),
  );
}

/**
 * Checks whether `differences` already reports the missing data files in `lost`, or one of their parent directories.
 */
export const isLossReported = (lost: Difference, differences: readonly Difference[]): boolean =>
  differences.some(({ kind, name }) => (kind === 'entry' || kind === 'file') && isWithin(lost.name, name));
