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
 * Records the targets on which a check passed in one sample. A check for a latent risk, such as too few replicas, opens
 * a ticket only on a target where it has passed before. So that it can also open one for a newly added node, that node
 * counts as having passed if all earlier nodes have.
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
