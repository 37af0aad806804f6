import type { Target } from '../ids.js';

/**
 * A root cause and the node or other target that it affects. `class` is a predefined name such as `process-dead`, a new
 * name chosen during diagnosis, or `other` if the cause is unknown. With a new name, the repair plan must include a
 * query that shows whether the cause still exists.
 */
export interface Cause {
  readonly class: string;
  readonly target: Target;
  /** The service that the target belongs to, if it is not the ticket's own. */
  readonly service?: string;
}

export const MAX_CAUSE_CLASS_LENGTH = 48;

export const isCauseClassName = (name: string): boolean =>
  name.length <= MAX_CAUSE_CLASS_LENGTH && /^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(name);

/** Cause class for a deployed revision that does not work. Its target is the revision. */
export const BAD_DEPLOY = 'bad-deploy';

/** A node of another service becomes `links/web-1`, so that it never equals one of the ticket's own nodes. */
export const formatTarget = ({ service, target }: Cause): Target => (service ? `${service}/${target}` : target);

/** Formats a cause for output, search attributes and metrics, such as `process-dead/tikv-2` or `leak/links/web-1`. */
export const formatCause = (cause: Cause): string => `${cause.class}/${formatTarget(cause)}`;
