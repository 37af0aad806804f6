import type { Instant } from '../src/domain/ids.js';
import { type Check, fingerprint, isWhole, type Violation } from '../src/domain/monitor/violation.js';
import type { Subject } from '../src/subject/protocol.js';

/** Returns all violations in this cluster state, with no grace period. */
export function brokenIn<P>(subject: Subject<P>, picture: P, at: Instant): Violation[] {
  return filing(subject).flatMap((invariant) =>
    invariant.check(picture).broken.map((broken) => ({
      ...broken,
      invariant: invariant.name,
      fingerprint: fingerprint(subject.name, invariant.name, broken.target),
      since: at,
    })),
  );
}

/** Returns the health checks that cannot be evaluated for some or all targets in this cluster state. */
export const unknownIn = <P>(subject: Subject<P>, picture: P): string[] =>
  gapsIn(subject, picture).map(({ invariant }) => invariant);

/** Returns the results of the health checks that cannot be evaluated for some or all targets. */
export const gapsIn = <P>(subject: Subject<P>, picture: P): Check[] =>
  filing(subject)
    .map((invariant) => invariant.check(picture))
    .filter((check) => !isWhole(check));

const filing = <P>(subject: Subject<P>) => subject.invariants.filter((invariant) => invariant.use === 'files');
