import type { Target } from '../ids.js';

/**
 * A failure class and its target. `class` is either from the subject's list of causes or a name that the model or the
 * rules made up. For a made-up class, the repair is verified with a probe, which is a query that shows whether the
 * cause exists. The class `other` means that the cause is unknown.
 */
export interface Cause {
  readonly class: string;
  readonly target: Target;
}

/** Maximum length of a cause class name that is not in the subject's list of causes. */
export const MAX_CAUSE_CLASS_LENGTH = 48;

/**
 * Checks whether a name is valid for a cause class that is not in the subject's list of causes. It must be short and in
 * kebab-case.
 */
export const isCauseClassName = (name: string): boolean =>
  name.length <= MAX_CAUSE_CLASS_LENGTH && /^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(name);

/** Cause class for a deployed revision that does not work. Its target is the revision. */
export const BAD_DEPLOY = 'bad-deploy';

/** Formats a cause for output, search attributes and metrics, such as `process-dead/tikv-2`. */
export const formatCause = (cause: Cause): string => `${cause.class}/${cause.target}`;
