import type { Action } from './action.js';
import type { CandidateCause } from './candidate.js';
import type { HealthCheck } from './health-check.js';
import type { CauseClass, DiagnosisRule } from './released.js';

/*
 * One service can be part of another, such as the data store behind a rate limiter. These functions adapt the inner
 * service's health checks, causes, actions and rules to the cluster state of the outer service.
 */

/** Extracts a component's state from that of the whole service, such as the data store's from a rate limiter's. */
export type PartSelector<Whole, Part> = (whole: Whole) => Part;

export const liftHealthCheck = <Whole, Part>(
  healthCheck: HealthCheck<Part>,
  selectPart: PartSelector<Whole, Part>,
): HealthCheck<Whole> => ({
  ...healthCheck,
  check: (whole) => healthCheck.check(selectPart(whole)),
  isDefinite: (whole, target) => healthCheck.isDefinite?.(selectPart(whole), target) ?? false,
});

export const liftCause = <Whole, Part>(
  cause: CauseClass<Part>,
  selectPart: PartSelector<Whole, Part>,
): CauseClass<Whole> => ({
  ...cause,
  isGone: (whole, target) => cause.isGone(selectPart(whole), target),
});

export function liftAction<Whole, Part>(action: Action<Part>, selectPart: PartSelector<Whole, Part>): Action<Whole> {
  const { requiresApproval, playbookStep: _, ...rest } = action;
  return {
    ...rest,
    precondition: (whole, target) => action.precondition(selectPart(whole), target),
    call: (target, whole) => action.call(target, selectPart(whole)),
    inverse: (whole, target) => action.inverse(selectPart(whole), target),
    isDone: (whole, target) => action.isDone(selectPart(whole), target),
    ...(requiresApproval && {
      requiresApproval: (whole: Whole, target, runs) => requiresApproval(selectPart(whole), target, runs),
    }),
  };
}

export const liftRule = <Whole, Part>(
  rule: DiagnosisRule<Part>,
  selectPart: PartSelector<Whole, Part>,
): DiagnosisRule<Whole> => ({
  ...rule,
  candidates: (target, whole) =>
    rule.candidates(target, selectPart(whole)).map((candidate) => liftCandidate(candidate, selectPart)),
});

const liftCandidate = <Whole, Part>(
  candidate: CandidateCause<Part>,
  selectPart: PartSelector<Whole, Part>,
): CandidateCause<Whole> => ({
  ...candidate,
  assess: (facts) => candidate.assess({ ...facts, state: selectPart(facts.state) }),
});
