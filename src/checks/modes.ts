import { isExclusive } from '../domain/dispatch/cause-groups.js';
import type { Target } from '../domain/ids.js';
import { fingerprint, isMoreSevere, type Violation } from '../domain/monitor/violation.js';
import type { Assessment, CandidateCause, Facts } from '../subject/candidate.js';
import { findSymptom } from '../subject/diagnosis.js';
import type { FailureMode, Inquiry, Lead, Symptom } from '../subject/failure-mode.js';
import { checkPasses, getGenericTitle } from './health-checks.js';
import { getChecksState, type RecordedCheck, type RecordedFailure } from './outcome.js';
import { buildCheckQuery, isFailingResponse } from './query.js';

type Candidate = CandidateCause<unknown>;

const FAILING_CHECK = 'failing-check';

/** Matches a ticket about a YAML check that no symptom of the service itself covers. */
export const buildFailingCheckSymptom = (ids: ReadonlySet<string>): Symptom<unknown> => ({
  name: FAILING_CHECK,
  matches: (violations) =>
    violations.find(({ invariant, target }) => ids.has(invariant) && target !== null)?.target ?? null,
  leadsTo: (inquiry) => (isExclusive(inquiry.violations) ? [] : findOwnSymptom(inquiry, ids)),
});

/** Runs the service's own checks on the current state, because a new failure may not be on the ticket yet. */
function findOwnSymptom(inquiry: Inquiry<unknown>, ids: ReadonlySet<string>): readonly Lead[] {
  const { service, target, state } = inquiry;
  const violations = service.checks
    .filter(({ name, use }) => use === 'files' && !ids.has(name) && !isConsequence(name, inquiry))
    .flatMap(({ name: invariant, check }): Violation[] =>
      check(state)
        .broken.filter((failure) => failure.target === target)
        .map((failure) => ({
          ...failure,
          invariant,
          fingerprint: fingerprint(service.name, invariant, target),
          since: '',
        })),
    );
  const lead = findSymptom(service.symptoms, violations);
  return lead ? [lead] : [];
}

/** Makes a failing YAML check a cause that a ticket can name if nothing deeper is found. */
export const buildCheckMode = (check: RecordedCheck): FailureMode<unknown> => ({
  id: check.id,
  title: getGenericTitle(check),
  explains: 'any',
  diagnose(inquiry) {
    const failing = listFailingChecks(inquiry.state, inquiry);
    // A worker restart resets a check's `for` timer, so the check that opened the ticket may be pending again.
    const isPending = failing.length === 0 && inquiry.symptom === FAILING_CHECK;
    const all = isPending ? listFailingChecks(inquiry.state, inquiry, 'pending') : failing;
    // The failing checks are ranked against each other, so the first one lists them all.
    if (all[0]?.check.id !== check.id) return [];
    return [...all.map((one) => buildCheckCandidate(one, all, inquiry.rivals)), buildBriefFailureCandidate(all[0])];
  },
  isGone: (state, target) => checkPasses(state, check.id, target),
});

/** The node or cluster under investigation, and the health check failures recorded on its ticket. */
interface Investigation {
  readonly target: Target;
  readonly violations?: readonly Violation[];
}

/** Checks whether the failure of check `id` on the target is a side effect of another failure on the same ticket. */
const isConsequence = (id: string, { target, violations = [] }: Investigation): boolean =>
  violations.some(
    (one) =>
      one.invariant === id && one.target === target && violations.some((cause) => cause.fingerprint === one.causedBy),
  );

/**
 * Checks whether a failing check may be considered as the cause of a ticket's problem. A check that detects a latent
 * risk, or that covers the whole cluster, is considered only if its failure is one of the violations listed on the
 * ticket.
 */
function canBeCause({ id, severity, risk, scope }: RecordedCheck, investigation: Investigation): boolean {
  const { violations = [] } = investigation;
  if (severity === 'info' || isConsequence(id, investigation)) return false;
  const mustBeOnTicket =
    risk !== undefined || isExclusive(violations) || (scope === 'cluster' && violations.length > 0);
  return !mustBeOnTicket || violations.some(({ invariant }) => invariant === id);
}

interface FailingCheck {
  readonly check: RecordedCheck;
  readonly failure: RecordedFailure;
}

const MAX_CHECK_CANDIDATES = 4;

/**
 * Lists the checks that fail on a target. Checks that have a repair playbook come first, and the list is then ordered
 * by severity.
 */
export function listFailingChecks(
  state: unknown,
  investigation: Investigation,
  verdict: 'failing' | 'pending' = 'failing',
): readonly FailingCheck[] {
  const { target } = investigation;
  const found = (getChecksState(state)?.results ?? []).flatMap((check) => {
    const failure = check[verdict]?.find((one) => one.target === target && (verdict === 'failing' || one.sinceStart));
    return failure && canBeCause(check, investigation) ? [{ check, failure }] : [];
  });
  const compare = ({ check: a }: FailingCheck, { check: b }: FailingCheck) =>
    Number(b.hasRepair ?? false) - Number(a.hasRepair ?? false) ||
    Number(isMoreSevere(b.severity, a.severity)) - Number(isMoreSevere(a.severity, b.severity));
  return found.sort(compare).slice(0, MAX_CHECK_CANDIDATES);
}

/**
 * Confidence that the highest-ranked failing check is the cause. Used if the check fails again on fresh data and the
 * built-in diagnosis rules find no deeper cause.
 */
const LEADING_CONFIDENCE = 0.85;
const FURTHER_CONFIDENCE = 0.3;
const OPEN = { status: 'open', confidence: 0.2, for: [], against: [] } as const;
const REFUTED = { status: 'refuted', confidence: 0.05, for: [] } as const;

/** Returns what a fresh evaluation of the check found, or `null` if it found nothing definite. */
function getFreshResult({ check, failure }: FailingCheck, { getResponse }: Facts<unknown>) {
  const response = getResponse(buildCheckQuery(check.id, failure.target));
  if (response?.evidence.exit !== 200 || response.body.startsWith('unknown')) return null;
  return { id: response.evidence.id, isFailing: isFailingResponse(response.body) };
}

/**
 * Checks whether a cause from the built-in diagnosis rules outranks a failing YAML check. It does if the evidence
 * supports it, or if more time or evidence is needed to decide.
 */
function takesPrecedence({ status, tooEarly, returnsWithinMs, decidedBy }: Assessment): boolean {
  const isUndecided = tooEarly === true || returnsWithinMs !== undefined || decidedBy !== undefined;
  return status === 'supported' || (status === 'open' && isUndecided);
}

function buildCheckCandidate(
  failing: FailingCheck,
  all: readonly FailingCheck[],
  own: readonly Candidate[],
): Candidate {
  const { check, failure } = failing;
  return {
    cause: { class: check.id, target: failure.target },
    claim: `the check ${check.id} fails on ${failure.target}`,
    queries: [buildCheckQuery(check.id, failure.target)],
    isSymptom: true,
    advice:
      failure.advice ??
      `Run \`medic check run ${check.id}\` to see the current values, then find out why they changed.`,
    assess(facts) {
      const fresh = getFreshResult(failing, facts);
      if (!fresh) return { ...OPEN, because: `${describeFailure(failure)}; the check could not be evaluated again` };
      if (!fresh.isFailing) return { ...REFUTED, against: [fresh.id], because: 'the check passes now' };
      const other = own.find((candidate) => takesPrecedence(candidate.assess(facts)));
      if (other)
        return { ...OPEN, for: [fresh.id], because: `${failure.message}, which ${other.cause.class} could explain` };
      const isLeading = all.find((one) => getFreshResult(one, facts)?.isFailing) === failing;
      return {
        status: 'supported',
        confidence: isLeading ? LEADING_CONFIDENCE : FURTHER_CONFIDENCE,
        for: [fresh.id, facts.stateId],
        against: [],
        because: describeFailure(failure),
      };
    },
  };
}

const describeFailure = ({ message, reason }: RecordedFailure): string => reason ?? message;

const BRIEF_FAILURE = 'brief-failure';

/**
 * Builds the hypothesis that the check failed only briefly and has since recovered. This hypothesis must be ruled out
 * before a repair.
 */
function buildBriefFailureCandidate(failing: FailingCheck): Candidate {
  const { check, failure } = failing;
  return {
    cause: { class: BRIEF_FAILURE, target: failure.target },
    claim: `the check ${check.id} failed only briefly`,
    queries: [buildCheckQuery(check.id, failure.target)],
    assess(facts) {
      const fresh = getFreshResult(failing, facts);
      if (fresh?.isFailing)
        return { ...REFUTED, against: [fresh.id], because: 'the check still fails on fresh values' };
      return {
        ...OPEN,
        for: fresh ? [fresh.id] : [],
        because: fresh ? 'the check passes now' : 'the check has not been evaluated on fresh values',
      };
    },
  };
}
