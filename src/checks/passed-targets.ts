import type { Target } from '../domain/ids.js';
import type { Evaluation } from './evaluator.js';

/** Whether a check has ever passed, for each target that it has covered. */
export type PassedTargets = ReadonlyMap<Target, boolean>;

/**
 * Limit on the number of remembered targets. Once it is exceeded, targets that the check no longer covers are
 * forgotten.
 */
const MAX_TARGETS = 2_000;

/**
 * Updates the record of the targets on which a check has passed, using the results of one sample. A node that joins the
 * cluster later is recorded as having passed if the check has passed on all earlier nodes. As a result, a risk found on
 * the new node opens a ticket instead of being treated as pre-existing.
 *
 * @returns `before` itself if nothing changed.
 */
export function recordPasses(
  before: PassedTargets,
  evaluations: readonly Pick<Evaluation, 'target' | 'verdict'>[],
): PassedTargets {
  const changed = evaluations.filter(
    ({ target, verdict }) => !before.has(target) || (verdict === 'passing' && !before.get(target)),
  );
  if (changed.length === 0) return before;
  const hasPassedEverywhere = before.size > 0 && [...before.values()].every(Boolean);
  const covered = new Set(evaluations.map(({ target }) => target));
  const after = new Map([...before].filter(([target]) => before.size <= MAX_TARGETS || covered.has(target)));
  for (const { target, verdict } of changed) after.set(target, verdict === 'passing' || hasPassedEverywhere);
  return after;
}
