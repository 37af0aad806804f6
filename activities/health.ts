import type { Instant } from '../src/domain/ids.js';
import { type CheckResult, fingerprint, isFullyEvaluated, type Violation } from '../src/domain/monitor/violation.js';
import type { Subject } from '../src/subject/protocol.js';

/** Returns all violations in this cluster state, with no grace period. */
export function listViolations<P>(subject: Subject<P>, picture: P, at: Instant): Violation[] {
  return listTicketingChecks(subject).flatMap((invariant) =>
    invariant.check(picture).broken.map((broken) => ({
      ...broken,
      invariant: invariant.name,
      fingerprint: fingerprint(subject.name, invariant.name, broken.target),
      since: at,
    })),
  );
}

/** Returns the health checks that cannot be evaluated for some or all targets in this cluster state. */
export const listUnknownChecks = <P>(subject: Subject<P>, picture: P): string[] =>
  listIncompleteChecks(subject, picture).map(({ invariant }) => invariant);

/** Returns the results of the health checks that cannot be evaluated for some or all targets. */
export const listIncompleteChecks = <P>(subject: Subject<P>, picture: P): CheckResult[] =>
  listTicketingChecks(subject)
    .map((invariant) => invariant.check(picture))
    .filter((check) => !isFullyEvaluated(check));

const listTicketingChecks = <P>(subject: Subject<P>) => subject.invariants.filter((invariant) => invariant.use === 'files');
