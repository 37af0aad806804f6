import type { Evidence } from '../../src/domain/diagnosis/evidence.js';
import { type Call, serializeCall } from '../../src/domain/diagnosis/query.js';
import { DIFF_API } from '../../src/domain/drift/comparison.js';
import { msBetween } from '../../src/domain/ids.js';
import { getRemainingLimits } from '../../src/domain/ticket/limits.js';
import { listPassing } from '../../src/domain/ticket/passing.js';
import { listCurrentEvidence } from '../../src/domain/ticket/retry.js';
import type { StateObservation } from '../activity-contract.js';
import { runQueries } from './query.js';
import type { TicketRun } from './run.js';

/** The model has not asked for these queries, and often needs only some of them. */
const GRACE_MS = 500;
const MAX_KEPT_AGE_MS = 120_000;

/**
 * Runs the standard first queries before the model or the rules have to request them. Results from before the last
 * action, reopening or episode are stale and are fetched again.
 */
export async function runInitialQueries(
  run: TicketRun,
  calls: readonly Call[],
  observation: StateObservation,
): Promise<void> {
  const { asksEarly } = observation;
  const { lastActAt, symptomLog, episodes, limits, spent } = run.ticket;
  const isAfter = ({ at }: Evidence, changedAt?: string | null) => !changedAt || msBetween(changedAt, at) > 0;
  const fresh = listCurrentEvidence(run.ticket).filter(
    (one) =>
      isAfter(one, symptomLog?.reopenedAt) &&
      isAfter(one, episodes?.previousEnd) &&
      (isAfter(one, lastActAt) || (asksEarly && isUnaffected(run, one))),
  );
  const asked = new Set([...fresh, ...run.queries].flatMap(({ call }) => (call ? [serializeCall(call)] : [])));
  const isDue = (call: Call) => asksEarly && mayAnswerNow(run, call, fresh, observation);
  const unasked = calls.filter((call) => !asked.has(serializeCall(call)) || isDue(call));
  if (unasked.length > 0 && getRemainingLimits(limits, spent).looks > 0)
    await runQueries(run, unasked, 'initial queries for this symptom', asksEarly && GRACE_MS);
}

/** A read that got no answer from its host is repeated once, after that host has answered or a symptom has gone. */
function mayAnswerNow(run: TicketRun, call: Call, evidence: readonly Evidence[], state: StateObservation): boolean {
  const isSame = (one: { readonly call: Call | null }) => one.call && serializeCall(one.call) === serializeCall(call);
  const [lost, again] = evidence.filter(isSame);
  if (call.kind === 'http' && call.api !== DIFF_API) return false;
  if (!lost || again || lost.exit !== null || lost.unavailable || run.queries.some(isSame)) return false;
  return (
    evidence.some((one) => one.call && one.host === lost.host && one.exit !== null && one.at > lost.at) ||
    run.ticket.cleared.some(({ at }) => at > lost.at) ||
    listPassing(run.ticket, state).length > 0
  );
}

/**
 * A step that failed may still have changed its host, and so what an API says. A recent read of another host stays
 * valid, unless a step has succeeded or the symptoms have changed since.
 */
function isUnaffected(run: TicketRun, { call, at, exit }: Evidence): boolean {
  const { trail, violations, cleared } = run.ticket;
  if (call?.kind !== 'shell' || exit === null || msBetween(at, run.now()) > MAX_KEPT_AGE_MS) return false;
  if (violations.some(({ since }) => since > at) || cleared.some((one) => one.at > at)) return false;
  const outcomes = trail.events.flatMap((event) => (event.type === 'acted' && event.at >= at ? event.outcome : []));
  const steps = run.startedSteps.filter((step) => step.at >= at);
  return (
    steps.length > 0 &&
    steps.length === outcomes.length &&
    outcomes.every((outcome) => outcome === 'failed' || outcome === 'refused') &&
    steps.every((step) => step.call.kind === 'shell' && step.call.host !== call.host)
  );
}
