import type { Instant } from '../src/domain/ids.js';
import { linkConsequences } from '../src/domain/monitor/consequences.js';
import { type CheckResult, fingerprint, isFullyEvaluated, type Violation } from '../src/domain/monitor/violation.js';
import type { ServiceDefinition } from '../src/subject/definition.js';

/** Returns all violations in this cluster state, with no grace period. */
export function listViolations<P>(subject: ServiceDefinition<P>, state: P, at: Instant): Violation[] {
  const violations = listTicketingChecks(subject).flatMap((healthCheck) =>
    healthCheck.check(state).broken.map((broken) => ({
      ...broken,
      invariant: healthCheck.name,
      fingerprint: fingerprint(subject.name, healthCheck.name, broken.target),
      since: at,
    })),
  );
  return linkConsequences(violations, subject.checks);
}

/**
 * Returns a fingerprint (a key made of the service, check and target) for each failure in this cluster state. This
 * includes failures that are too recent to be reported, so that a repair is not blamed if they are reported later.
 */
export const listFailingFingerprints = <P>(subject: ServiceDefinition<P>, state: P): string[] =>
  listTicketingChecks(subject).flatMap(({ name, check }) => {
    const { broken, pending = [] } = check(state);
    return [...broken.map(({ target }) => target), ...pending].map((target) => fingerprint(subject.name, name, target));
  });

/** Returns the health checks that cannot be evaluated for some or all targets in this cluster state. */
export const listUnknownChecks = <P>(subject: ServiceDefinition<P>, state: P): string[] =>
  listIncompleteChecks(subject, state).map(({ invariant }) => invariant);

/** Returns the results of the health checks that cannot be evaluated for some or all targets. */
export const listIncompleteChecks = <P>(subject: ServiceDefinition<P>, state: P): CheckResult[] =>
  listTicketingChecks(subject)
    .map((healthCheck) => healthCheck.check(state))
    .filter((check) => !isFullyEvaluated(check));

export const listTicketingChecks = <P>(subject: ServiceDefinition<P>) =>
  subject.checks.filter((healthCheck) => healthCheck.use === 'files');
