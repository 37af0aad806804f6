import type { Target } from '../ids.js';

/**
 * A failure class and its target. `class` comes from the subject's fixed list. The class `other` can never be verified
 * as fixed.
 */
export interface Cause {
  readonly class: string;
  readonly target: Target;
}

/** Cause class for a deployed revision that does not work. Its target is the revision. */
export const BAD_DEPLOY = 'bad-deploy';

/** Formats a cause for output, search attributes and metrics, such as `process-dead/tikv-2`. */
export const formatCause = (cause: Cause): string => `${cause.class}/${cause.target}`;
