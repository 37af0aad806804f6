import { assessWatched } from '../../checks/watched.js';
import { hasIntermittentCause } from '../../domain/diagnosis/hypotheses.js';
import type { NextStep } from '../../domain/diagnosis/next-step.js';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import { allowsRecovery, isFullyEvaluated } from '../../domain/monitor/violation.js';
import { describeEnds } from '../../domain/ticket/gone-nodes.js';
import type { HealthCheck } from '../../subject/health-check.js';
import { hasActed } from './has-acted.js';
import type { Hypotheses } from './hypotheses.js';
import { hasTurnsToSpare, requeryCandidate } from './queries.js';

export interface RecoveryInput<P> {
  readonly reasonerInput: ReasonerInput;
  readonly checks: readonly HealthCheck<P>[];
  readonly clusterState: P;
  readonly hypotheses: Hypotheses<P>;
}

/**
 * Concludes that the problem was transient, if all of these are true:
 * - There are no violations.
 * - Every check that can open a ticket passes on the fresh cluster state.
 * - No intermittent cause is suspected.
 * - No action has run. After an action, verification decides the outcome instead.
 */
export function concludeIfHealthy<P>({
  reasonerInput,
  checks,
  clusterState,
  hypotheses,
}: RecoveryInput<P>): NextStep | null {
  const mayReturn = hasIntermittentCause([
    ...reasonerInput.hypotheses,
    ...hypotheses.map(({ assessment }) => assessment),
  ]);
  if (reasonerInput.violations.length > 0 || hasActed(reasonerInput) || mayReturn) return null;
  const ticketingResults = checks
    .filter(({ use }) => use === 'files')
    .map((healthCheck) => healthCheck.check(clusterState));
  const isHealthy = ticketingResults.every(allowsRecovery);
  if (!isHealthy) return null;
  const gone = describeEnds(
    reasonerInput.cleared.map(({ violation }) => violation),
    (some) => some.map(({ message }) => message).join('; '),
  ).join('; ');
  const passing = assessWatched(checks, clusterState).unchecked.length > 0 ? 'all checks with a result' : 'all checks';
  const { evidence, lines } = reasonerInput.picture;
  return {
    kind: 'conclude',
    conclusion: 'transient',
    why: `${passing} pass in the latest cluster state (${lines[0] ?? evidence}) and this ticket ran no repair${gone && `; ${gone}`}`,
    evidence: [evidence],
  };
}

/**
 * Keeps observing instead of escalating when some or all symptoms have disappeared without a repair. Observation
 * continues until the recovery is confirmed or the symptoms return. Returns `null` if the evidence points to a cause,
 * or if too few investigation rounds remain.
 */
export function waitForClear<P>({
  reasonerInput,
  checks,
  clusterState,
  hypotheses,
}: RecoveryInput<P>): NextStep | null {
  const about = new Set(reasonerInput.violations.map(({ invariant }) => invariant));
  const counts = checks.filter(({ name, use }) => use === 'files' || about.has(name));
  const isBroken = counts.some((healthCheck) => healthCheck.check(clusterState).broken.length > 0);
  const isExplained = hypotheses.some(({ assessment }) => assessment.status === 'supported');
  if (isExplained || hasActed(reasonerInput) || (isBroken && !isReceding({ reasonerInput, checks, clusterState })))
    return null;
  const [first] = hypotheses;
  const why = isBroken
    ? 'some symptoms have cleared: checking whether the others clear too'
    : 'no failing checks in the latest cluster state: checking that the cluster stays healthy';
  if (first) return requeryCandidate(reasonerInput, first.candidate, why);
  // There is no hypothesis to test, so wait and check again if the symptoms are gone. This can happen when the target
  // only looks healthy, such as a pod between two crashes.
  const isSymptomGone = !isBroken && [...about].every((name) => checks.some((check) => check.name === name));
  return isSymptomGone && hasTurnsToSpare(reasonerInput) ? { kind: 'wait', why, forMs: RECHECK_MS } : null;
}

const RECHECK_MS = 10_000;

/** Counted from the investigation's start. Without a limit, a flapping symptom could prevent escalation. */
const MAX_RECEDING_TURNS = 6;

/** Symptoms clear one by one, because metrics over a time window take several seconds to show a recovery. */
function isReceding<P>({ reasonerInput, checks, clusterState }: Omit<RecoveryInput<P>, 'hypotheses'>): boolean {
  const about = new Set(reasonerInput.violations.map(({ invariant }) => invariant));
  const found = checks.filter(({ name }) => about.has(name)).map((healthCheck) => healthCheck.check(clusterState));
  return (
    reasonerInput.turn - (reasonerInput.retry?.turns ?? 0) <= MAX_RECEDING_TURNS &&
    found.some((check) => isFullyEvaluated(check) && check.broken.length === 0)
  );
}
