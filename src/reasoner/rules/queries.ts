import { MAX_CALLS_PER_QUERY, type NextStep } from '../../domain/diagnosis/next-step.js';
import { type Call, isSameQuery, listDistinctCalls } from '../../domain/diagnosis/query.js';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import { instant } from '../../domain/ids.js';
import type { CandidateCause } from '../../subject/candidate.js';
import { listFreshEvidence } from './facts.js';
import { hasActed } from './has-acted.js';
import type { Hypotheses } from './hypotheses.js';

export function listCandidateQueries<P>(candidates: readonly CandidateCause<P>[]): readonly Call[] {
  return listDistinctCalls(candidates.flatMap(({ queries }) => queries));
}

/** Attempts per shell query. A host that fails to run a command may just be busy, so one failure is not final. */
const MAX_ATTEMPTS = 2;
/** With this many investigation rounds left, Medic stops waiting for more evidence and finishes the ticket. */
const TURNS_IN_RESERVE = 3;

export const hasTurnsToSpare = ({ left }: ReasonerInput): boolean => left.turns > TURNS_IN_RESERVE;

/** Returns a step that runs queries or waits, or `null` if there is nothing more to observe. */
export function planNextQueries<P>({
  reasonerInput,
  hypotheses,
}: {
  reasonerInput: ReasonerInput;
  hypotheses: Hypotheses<P>;
}): NextStep | null {
  const calls = listCandidateQueries(hypotheses.map(({ candidate }) => candidate));
  const missing = calls.filter((call) => isMissing(reasonerInput, call));
  if (missing.length > 0) return buildQueryStep(missing, `checking possible causes: ${formatClaims(hypotheses)}`);
  if (!hasTurnsToSpare(reasonerInput) || hasSupportedIntermittentCause(hypotheses)) return null;
  return waitForRecurrence(hypotheses) ?? requeryIfUnknown(reasonerInput, calls) ?? waitIfTooEarly(hypotheses);
}

export function hasExpired(reasonerInput: ReasonerInput, call: Call): boolean {
  const { evidence, reopenedAt = '' } = reasonerInput;
  const hasRun = evidence.some((one) => one.call !== null && one.at >= reopenedAt && isSameQuery(one.call, call));
  return hasRun && listFreshEvidence(reasonerInput, call).length === 0;
}

const SLOW_ROUND_MS = 20_000;

/**
 * If a step repeats an expired query, adds those of `needed` that will soon expire. When rounds are slow, results
 * from different rounds would otherwise expire in turn, and no round would have them all.
 */
export function renewTogether(step: NextStep, reasonerInput: ReasonerInput, needed: readonly Call[]): NextStep {
  if (step.kind !== 'look' || !step.calls.some((call) => hasExpired(reasonerInput, call))) return step;
  const nextRound = { ...reasonerInput, at: instant(Date.parse(reasonerInput.at) + SLOW_ROUND_MS) };
  const expiring = needed.filter((call) => hasExpired(nextRound, call) && !hasExpired(reasonerInput, call));
  return buildQueryStep(listDistinctCalls([...step.calls, ...expiring]), step.why);
}

/** For example, if an intermittent symptom is expected back within 60 s, Medic checks for it every 15 s. */
const CHECKS_PER_RECURRENCE = 4;

/** No query is needed, because each investigation round gets a fresh cluster state. */
function waitForRecurrence<P>(hypotheses: Hypotheses<P>): NextStep | null {
  if (hasSupportedCause(hypotheses)) return null;
  for (const { assessment } of hypotheses)
    if (assessment.status === 'open' && assessment.returnsWithinMs !== undefined)
      return { kind: 'wait', why: assessment.because, forMs: assessment.returnsWithinMs / CHECKS_PER_RECURRENCE };
  return null;
}

/** Reruns the queries if no health check is failing any more but some still have an unknown result. */
function requeryIfUnknown(reasonerInput: ReasonerInput, calls: readonly Call[]): NextStep | null {
  if (reasonerInput.violations.length > 0 || hasActed(reasonerInput) || calls.length === 0) return null;
  return buildQueryStep(calls, 'no failing checks in the cluster state, but some checks could not be evaluated');
}

/** Reruns the queries that test one possible cause. Returns `null` if too few investigation rounds are left. */
export function requeryCandidate<P>(
  reasonerInput: ReasonerInput,
  candidate: CandidateCause<P>,
  why: string,
): NextStep | null {
  return hasTurnsToSpare(reasonerInput) && candidate.queries.length > 0 ? buildQueryStep(candidate.queries, why) : null;
}

function waitIfTooEarly<P>(hypotheses: Hypotheses<P>): NextStep | null {
  const early = hypotheses.filter(({ assessment }) => assessment.tooEarly);
  if (early.length === 0 || hasSupportedCause(hypotheses)) return null;
  const why = early.map(({ assessment }) => assessment.because).join('; ');
  return buildQueryStep(listCandidateQueries(early.map(({ candidate }) => candidate)), `too early to tell: ${why}`);
}

function isMissing(reasonerInput: ReasonerInput, call: Call): boolean {
  const answers = listFreshEvidence(reasonerInput, call);
  if (answers.some(({ unavailable }) => unavailable)) return false;
  if (call.kind === 'shell' && answers.length < MAX_ATTEMPTS) return answers.every(({ exit }) => exit === null);
  return answers.length === 0;
}

const hasSupportedCause = <P>(hypotheses: Hypotheses<P>): boolean =>
  hypotheses.some(({ assessment }) => assessment.status === 'supported');

const hasSupportedIntermittentCause = <P>(hypotheses: Hypotheses<P>): boolean =>
  hypotheses.some(({ assessment }) => assessment.status === 'supported' && assessment.returnsWithinMs !== undefined);

const formatClaims = <P>(hypotheses: Hypotheses<P>): string =>
  hypotheses.map(({ candidate }) => candidate.claim).join(' | ');

function buildQueryStep(calls: readonly Call[], why: string): NextStep {
  return { kind: 'look', why, calls: calls.slice(0, MAX_CALLS_PER_QUERY) };
}
