import type { KeyFact } from '../domain/diagnosis/hypothesis.js';
import { isExclusive } from '../domain/dispatch/cause-groups.js';
import { CLUSTER, type EvidenceId, type Target } from '../domain/ids.js';
import { fingerprint, isMoreSevere, type Violation } from '../domain/monitor/violation.js';
import type { Assessment, CandidateCause, Facts } from '../subject/candidate.js';
import { getChecksState, type RecordedCheck, type RecordedFailure } from '../subject/check-outcome.js';
import { findSymptom } from '../subject/diagnosis.js';
import {
  type Explain,
  type FailureMode,
  type Inquiry,
  type Lead,
  type Symptom,
  UPSTREAM_SYMPTOM,
} from '../subject/failure-mode.js';
import { checkPasses, getGenericTitle } from './health-checks.js';
import { buildCheckQuery, parseCheckResponse } from './query.js';

type Candidate = CandidateCause<unknown>;
type Investigation = Pick<Inquiry<unknown>, 'state' | 'target' | 'violations'>;

/** A YAML check or failure mode that may be the cause of a ticket. */
interface Suspect {
  readonly check: RecordedCheck;
  readonly target: Target;
  /** Omitted if the cluster state does not show the condition to be true. */
  readonly failure?: RecordedFailure;
}

const FAILING_CHECK = 'failing-check';

/**
 * Matches a ticket that no symptom of the service itself covers, if it is about a YAML check or about a check that a
 * YAML failure mode explains.
 */
export function buildFailingCheckSymptom(checks: readonly RecordedCheck[]): Symptom<unknown> {
  const ids = new Set(checks.flatMap(({ id, symptom }) => (symptom ? [] : id)));
  const explained = new Set(checks.flatMap(({ symptom = [] }) => symptom));
  return {
    name: FAILING_CHECK,
    matches(violations) {
      const found = violations.find(
        ({ invariant, target }) => (target && ids.has(invariant)) || explained.has(invariant),
      );
      return found ? (found.target ?? CLUSTER) : null;
    },
    leadsTo: (inquiry) => (isExclusive(inquiry.violations) ? [] : findOwnSymptom(inquiry, ids)),
  };
}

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

export const buildCheckMode = (check: RecordedCheck, index: number): FailureMode<unknown> => ({
  id: check.id,
  title: getGenericTitle(check),
  isCheck: true,
  explains: 'any',
  // The checks are ranked against each other, so the first one lists them all.
  diagnose: (inquiry, explain) => (index === 0 ? listCheckCandidates(inquiry, explain) : []),
  playbook: check.repair,
  isGone: (state, target) => checkPasses(state, check.id, target),
});

function listCheckCandidates(inquiry: Inquiry<unknown>, explain?: Explain<unknown>): readonly Candidate[] {
  const failing = listFailingChecks(inquiry);
  // A worker restart resets a check's `for` timer, so the check that opened the ticket may be pending again.
  const checks = failing.length === 0 && inquiry.symptom === FAILING_CHECK ? listFailingChecks(inquiry, true) : failing;
  const modes = listSuspectedModes(inquiry, checks);
  const causes = modes.map((one) => buildModeCandidate(one, modes, inquiry.rivals));
  const first = checks[0] ?? modes.find(({ failure }) => failure);
  // The repair may move load, and would then be sent back unless these causes have been ruled out.
  const mayRepair = [...modes, ...checks].some(({ check, failure }) => failure && check.repair);
  const upstream = mayRepair && explain ? explain({ symptom: UPSTREAM_SYMPTOM, target: CLUSTER }) : [];
  return [
    ...causes,
    ...checks.map((one) => buildCheckCandidate(one, checks, [...causes, ...inquiry.rivals])),
    ...upstream,
    ...(first ? [buildBriefFailureCandidate(first)] : []),
  ];
}

/** Checks whether the failure of check `id` on the target is a side effect of another failure on the same ticket. */
const isConsequence = (id: string, { target, violations }: Investigation): boolean =>
  violations.some(
    (one) =>
      one.invariant === id && one.target === target && violations.some((cause) => cause.fingerprint === one.causedBy),
  );

/** A check that detects a risk, or that covers the whole cluster, can be the cause only of a ticket that lists it. */
function canBeCause({ id, severity, risk, scope }: RecordedCheck, investigation: Investigation): boolean {
  const { violations } = investigation;
  if (severity === 'info' || isConsequence(id, investigation)) return false;
  const mustBeOnTicket =
    risk !== undefined || isExclusive(violations) || (scope === 'cluster' && violations.length > 0);
  return !mustBeOnTicket || violations.some(({ invariant }) => invariant === id);
}

const MAX_SUSPECTS = 4;
/** A mode that passed on old data has not been ruled out, so more of these are queried. */
const MAX_OUTDATED_MODES = 10;

const rank = <T extends Suspect>(suspects: readonly T[]): readonly T[] =>
  suspects
    .toSorted(
      ({ check: a, failure: first }, { check: b, failure: second }) =>
        Number(!first) - Number(!second) ||
        Number(!first && !a.isOutdated) - Number(!second && !b.isOutdated) ||
        Number(!a.hasRepair) - Number(!b.hasRepair) ||
        Number(isMoreSevere(b.severity, a.severity)) - Number(isMoreSevere(a.severity, b.severity)),
    )
    .filter(({ check, failure }, at) => at < (check.isOutdated && !failure ? MAX_OUTDATED_MODES : MAX_SUSPECTS));

export function listFailingChecks(investigation: Investigation, isPending = false): readonly Required<Suspect>[] {
  const { state, target } = investigation;
  const found = (getChecksState(state)?.results ?? []).flatMap((check) => {
    const failures = isPending ? check.pending?.filter(({ sinceStart }) => sinceStart) : check.failing;
    const failure = failures?.find((one) => one.target === target);
    return failure && canBeCause(check, investigation) ? { check, target, failure } : [];
  });
  return rank(found);
}

/** Lists the modes whose symptom is on the ticket or among `failing`, each on the target where it is most likely. */
export function listSuspectedModes(
  { state, violations }: Omit<Investigation, 'target'>,
  failing: readonly Suspect[] = [],
): readonly Suspect[] {
  const { modes = [], nodes = {} } = getChecksState(state) ?? {};
  const symptoms = [...violations, ...failing.map(({ check, target }) => ({ invariant: check.id, target }))];
  const found = modes.flatMap((check): Suspect[] => {
    const { symptom = [], targets = [], failing = [], unknown = [] } = check;
    const places = symptoms.filter(({ invariant }) => symptom.includes(invariant)).map(({ target }) => target);
    const target = [...[...failing, ...unknown].map((one) => one.target), ...targets].find((one) =>
      places.some((place) => canExplain(one, place, nodes)),
    );
    return target === undefined ? [] : [{ check, target, failure: failing.find((one) => one.target === target) }];
  });
  return rank(found);
}

/** A cause on a node can explain a symptom anywhere but on another node. */
export const canExplain = (cause: Target, symptom: Target | null, nodes: Readonly<Record<Target, string>>): boolean =>
  cause === symptom || cause === CLUSTER || !Object.hasOwn(nodes, symptom ?? CLUSTER);

/** A YAML failure mode is written for one particular fault, so it ranks above the service's more general causes. */
const MODE_CONFIDENCE = 0.98;
const CHECK_CONFIDENCE = 0.85;
const FURTHER_CONFIDENCE = 0.3;
const OPEN = { status: 'open', confidence: 0.2, for: [], against: [] } as const;
const REFUTED = { status: 'refuted', confidence: 0.05, for: [] } as const;

/** Returns what a fresh evaluation of the check found, or `null` if it found nothing definite. */
function getFreshResult({ check, target }: Suspect, { getResponse }: Facts<unknown>) {
  const response = getResponse(buildCheckQuery(check.id, target));
  const result = response?.evidence.exit === 200 ? parseCheckResponse(response.body) : undefined;
  if (!response || !result || result.verdict === 'unknown') return null;
  return {
    id: response.evidence.id,
    isFailing: result.verdict !== 'passing',
    details: result.details,
    error: result.error,
  };
}

const isFirstToFail = (suspect: Suspect, all: readonly Suspect[], facts: Facts<unknown>): boolean =>
  all.find((one) => getFreshResult(one, facts)?.isFailing) === suspect;

const describeSuspect = ({ check: { id }, target, failure }: Suspect) => ({
  cause: { class: id, target },
  queries: [buildCheckQuery(id, target)],
  advice: failure?.advice ?? `Run \`medic check run ${id}\` to see the current values, then find out why they changed.`,
  ...(failure?.isOwnAdvice && { isOwnAdvice: true as const }),
});

const listMeasuredValues = ({ id, details }: { readonly id: EvidenceId; readonly details: string }): KeyFact[] => [
  details === ''
    ? { text: 'The condition is still true on fresh values.', evidence: id }
    : { text: 'The check measured', quote: details, evidence: id },
];

function buildModeCandidate(suspect: Suspect, all: readonly Suspect[], rivals: readonly Candidate[]): Candidate {
  const { check, target, failure } = suspect;
  const stronger = rivals.filter(
    ({ outcome, isNeeded, reverts }) => outcome || isNeeded || (reverts && !check.hasRepair),
  );
  return {
    ...describeSuspect(suspect),
    claim: failure?.evidence ? (failure.title ?? failure.message) : getGenericTitle(check, target),
    ...(failure && { explainsOthers: true }),
    ...((failure || check.isOutdated) && { isSuspected: true }),
    assess(facts) {
      const fresh = getFreshResult(suspect, facts);
      if (!fresh) return { ...OPEN, because: 'its condition could not be evaluated' };
      const because = `its condition is ${fresh.isFailing}${fresh.details && `: ${fresh.details}`}`;
      if (!fresh.isFailing) return { ...REFUTED, against: [fresh.id], because };
      if (!check.hasRepair && rivals.some((one) => one.assess(facts).suspectsEdit))
        return { ...OPEN, for: [fresh.id], because: `${because}, which an edit of the configuration could explain` };
      const isLeading =
        isFirstToFail(suspect, all, facts) && !stronger.some((one) => one.assess(facts).status === 'supported');
      const confidence = isLeading ? MODE_CONFIDENCE : FURTHER_CONFIDENCE;
      return {
        status: 'supported',
        confidence,
        for: [fresh.id],
        against: [],
        because: failure?.reason ?? because,
        facts: listMeasuredValues(fresh),
      };
    },
  };
}

/** Another cause outranks a failing check if it is supported, or if more time or evidence is needed to decide. */
function takesPrecedence({ status, tooEarly, returnsWithinMs, decidedBy }: Assessment): boolean {
  const isUndecided = tooEarly === true || returnsWithinMs !== undefined || decidedBy !== undefined;
  return status === 'supported' || (status === 'open' && isUndecided);
}

function buildCheckCandidate(
  suspect: Required<Suspect>,
  all: readonly Suspect[],
  rivals: readonly Candidate[],
): Candidate {
  const { message, title = message, reason: because = message } = suspect.failure;
  return {
    ...describeSuspect(suspect),
    claim: title,
    isSymptom: true,
    ...((suspect.check.repair || suspect.failure.evidence) && { isFailureMode: true }),
    assess(facts) {
      const fresh = getFreshResult(suspect, facts);
      if (!fresh) return { ...OPEN, because: `${because}; the check could not be evaluated again` };
      if (!fresh.isFailing) return { ...REFUTED, against: [fresh.id], because: 'the check passes now' };
      const other = rivals.find((candidate) => takesPrecedence(candidate.assess(facts)));
      if (other) return { ...OPEN, for: [fresh.id], because: `${message}, which ${other.cause.class} could explain` };
      const confidence = isFirstToFail(suspect, all, facts) ? CHECK_CONFIDENCE : FURTHER_CONFIDENCE;
      return {
        status: 'supported',
        confidence,
        for: [fresh.id, facts.stateId],
        against: [],
        because: fresh.error ? `${because} (${fresh.error})` : because,
        facts: fresh.error
          ? [{ text: 'The read failed with', quote: fresh.error, evidence: fresh.id }]
          : listMeasuredValues(fresh),
      };
    },
  };
}

/** This hypothesis must be ruled out before a repair. */
const buildBriefFailureCandidate = (suspect: Suspect): Candidate => ({
  cause: { class: 'brief-failure', target: suspect.target },
  claim: `the check ${suspect.check.id} failed only briefly`,
  queries: [buildCheckQuery(suspect.check.id, suspect.target)],
  assess(facts) {
    const fresh = getFreshResult(suspect, facts);
    if (!fresh) return { ...OPEN, because: 'the check has not been evaluated on fresh values' };
    return fresh.isFailing
      ? { ...REFUTED, against: [fresh.id], because: 'the check still fails on fresh values' }
      : { ...OPEN, for: [fresh.id], because: 'the check passes now' };
  },
});
