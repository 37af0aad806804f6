import type { Target } from '../ids.js';

/**
 * The reason that an apparent fault is expected.
 *
 * - `planned-stop`: an operator stopped the node.
 * - `cold-start`: PD is not scheduling yet after a cold start.
 * - `even-by-score`: the stores look unbalanced, but PD balances them by score and their scores are equal.
 */
export type ExpectationKind = 'planned-stop' | 'cold-start' | 'even-by-score';

/** A condition that explains an apparent fault. A diagnosis can cite one, but only Medic's code creates it. */
export interface Expectation {
  readonly kind: ExpectationKind;
  /** The node whose apparent fault is expected. If `null`, only check failures that name no target are expected. */
  readonly target: Target | null;
  /** The supporting facts from the cluster state, in one line. */
  readonly reason: string;
}
