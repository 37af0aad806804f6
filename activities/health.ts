import type { Instant } from '../src/domain/ids.js';
import { isImplicitSubject } from '../src/domain/ids.js';
import { linkConsequences } from '../src/domain/monitor/consequences.js';
import type { Impact } from '../src/domain/monitor/health.js';
import { type CheckResult, fingerprint, isFullyEvaluated, type Violation } from '../src/domain/monitor/violation.js';
import type { ServiceDefinition } from '../src/subject/definition.js';
import { assessImpact } from '../src/subject/health.js';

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

/** Includes failures too recent to be reported, so that a repair is not blamed for them later. */
export const listFailingFingerprints = <P>(subject: ServiceDefinition<P>, state: P): string[] =>
  listTicketingChecks(subject).flatMap(({ name, check }) => {
    const { broken, pending = [] } = check(state);
    return [...broken.map(({ target }) => target), ...pending].map((target) => fingerprint(subject.name, name, target));
  });

export const listUnknownChecks = <P>(subject: ServiceDefinition<P>, state: P): string[] =>
  listIncompleteChecks(subject, state).map(({ invariant }) => invariant);

export const listIncompleteChecks = <P>(subject: ServiceDefinition<P>, state: P): CheckResult[] =>
  listTicketingChecks(subject)
    .map((healthCheck) => healthCheck.check(state))
    .filter((check) => !isFullyEvaluated(check));

export const listTicketingChecks = <P>(subject: ServiceDefinition<P>) =>
  subject.checks.filter((healthCheck) => healthCheck.use === 'files');

export function observeImpact<P>(service: ServiceDefinition<P>, state: P): Impact {
  const impact = assessImpact({
    service,
    state,
    results: listTicketingChecks(service).map(({ check }) => check(state)),
  });
  // The number of a host's units that are up says nothing about an alert's impact.
  return isImplicitSubject(service.name) ? { ...impact, quorum: { tone: 'unknown', text: '' } } : impact;
}
