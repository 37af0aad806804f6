import type { Target } from '../domain/ids.js';
import type { NamedAction } from './action.js';
import type { CandidateCause } from './candidate.js';
import type { Contribution } from './contribution.js';
import type { ServiceDefinition } from './definition.js';
import type { FailureMode, Inquiry, ModeCandidate, Symptom } from './failure-mode.js';
import type { HealthCheck } from './health-check.js';

/** What a service knows about its failures. Its members, sources and queries are for the outer service to describe. */
export type Knowledge<P> = Pick<Contribution<P>, 'name' | 'rulesVersion' | 'checks' | 'symptoms' | 'modes' | 'actions'>;

/** A service that is part of another, such as the data store behind a rate limiter. */
export interface InnerService<Whole, Part> {
  readonly service: ServiceDefinition<Part>;
  select(whole: Whole): Part;
}

/** Adapts a contribution of an inner service to the cluster state of the outer service. */
export function liftContribution<Whole, Part>(
  { checks, symptoms, modes, actions, ...names }: Knowledge<Part>,
  { service, select }: InnerService<Whole, Part>,
): Knowledge<Whole> {
  const lift =
    <Args extends unknown[], R>(run: (part: Part, ...args: Args) => R) =>
    (whole: Whole, ...args: Args) =>
      run(select(whole), ...args);
  const lower = (inquiry: Inquiry<Whole>): Inquiry<Part> => ({
    ...inquiry,
    service,
    state: select(inquiry.state),
    rivals: inquiry.rivals.map((rival) => mapFacts(rival, () => inquiry.state)),
  });
  const liftCheck = ({ check, isDefinite, ...rest }: HealthCheck<Part>): HealthCheck<Whole> => ({
    ...rest,
    check: lift(check),
    isDefinite: isDefinite && lift(isDefinite),
  });
  const liftSymptom = ({ leadsTo, alternatives, ...rest }: Symptom<Part>): Symptom<Whole> => ({
    ...rest,
    leadsTo: (inquiry) => leadsTo?.(lower(inquiry)) ?? [],
    alternatives: (inquiry) => alternatives?.(lower(inquiry)).map((one) => mapFacts(one, select)) ?? [],
  });
  const liftAction = ({ playbookStep: _, ...action }: NamedAction<Part>): NamedAction<Whole> => {
    const precondition = lift(action.precondition);
    const guards = {
      precondition,
      requiresApproval: action.requiresApproval && lift(action.requiresApproval),
      canFollow: action.canFollow && lift(action.canFollow),
    };
    const liftBuilder =
      <R>(build: (target: Target, part: Part) => R) =>
      (target: Target, whole: Whole) =>
        build(target, select(whole));
    if ('changes' in action) return { ...action, ...guards, changes: action.changes.map(liftBuilder) };
    const { call, inverse, isDone } = action;
    const describe = (target: Target) => action.describe(target);
    return { ...action, ...guards, describe, call: liftBuilder(call), inverse: lift(inverse), isDone: lift(isDone) };
  };
  const liftMode = (mode: FailureMode<Part>): FailureMode<Whole> => ({
    ...mode,
    check: mode.check && liftCheck(mode.check),
    diagnose: (inquiry) => [mode.diagnose?.(lower(inquiry)) ?? []].flat().map((one) => mapFacts(one, select)),
    actions: mode.actions?.map(liftAction),
    isGone: lift(mode.isGone),
  });
  return {
    ...names,
    checks: checks?.map(liftCheck),
    symptoms: symptoms?.map(liftSymptom),
    modes: modes?.map(liftMode),
    actions: actions?.map(liftAction),
  };
}

const mapFacts = <From, To, Candidate extends ModeCandidate<To>>(
  { assess, ...rest }: Candidate,
  select: (state: From) => To,
): Omit<Candidate, 'assess'> & Pick<CandidateCause<From>, 'assess'> => ({
  ...rest,
  assess: (facts) => assess({ ...facts, state: select(facts.state) }),
});
