import { formatCause } from '../domain/diagnosis/cause.js';
import type { Call } from '../domain/diagnosis/query.js';
import { listRootViolations } from '../domain/monitor/consequences.js';
import type { Violation } from '../domain/monitor/violation.js';
import type { CandidateCause } from './candidate.js';
import type { Explain, FailureMode, Inquiry, Lead, Symptom, TicketFacts } from './failure-mode.js';

/**
 * Returns the first symptom that matches the violations. Violations that are side effects of others are considered only
 * if no symptom matches without them.
 */
export function findSymptom<P>(symptoms: readonly Symptom<P>[], violations: readonly Violation[]): Lead | null {
  for (const considered of [listRootViolations(violations), violations])
    for (const symptom of symptoms) {
      const target = symptom.matches(considered);
      if (target !== null) return { symptom: symptom.name, target };
    }
  return null;
}

/**
 * Sets a failing check's priority to the index of the first symptom that matches it. Medic compares priorities to
 * decide whether a later failure is a new fault or a side effect of the one that it is already handling.
 */
export function withPriority<P>(symptoms: readonly Symptom<P>[], violation: Violation): Violation {
  const priority = symptoms.findIndex((symptom) => symptom.matches([violation]) !== null);
  return priority < 0 ? violation : { ...violation, priority };
}

/** Lists a ticket's hypotheses: those of the modes that explain its symptom, then those that can explain anything. */
export function listCandidates<P>(ticket: TicketFacts<P>): readonly CandidateCause<P>[] {
  const { symptoms, contributions, modes } = ticket.service;
  const lead = findSymptom(symptoms, ticket.violations);
  if (!lead) return [];
  const inquiry = { ...ticket, ...lead, rivals: [] };
  const explain: Explain<P> = (other) => explainSymptom({ ...inquiry, ...other });
  const overruled = contributions.map((one) => one.overrule?.(inquiry, explain)).find((candidates) => candidates);
  const general = modes.filter(({ explains }) => explains === 'any');
  return addModes(general, { ...inquiry, rivals: overruled ?? explain(lead) }, explain);
}

/** Lists the queries that tell apart the hypotheses for a ticket's symptom, as a service's `initialQueries`. */
export function listSymptomQueries<P>(ticket: TicketFacts<P>): readonly Call[] {
  const lead = findSymptom(ticket.service.symptoms, ticket.violations);
  // Fallback evidence would crowd out the service's own, because only the first few queries run.
  const service = { ...ticket.service, contributions: [] };
  return lead ? explainSymptom({ ...ticket, ...lead, service, rivals: [] }).flatMap(({ queries }) => queries) : [];
}

/** Ends a chain of leads that never repeats, because each names a new target. */
const MAX_LEAD_DEPTH = 8;

/**
 * Returns the inquiry's rivals, followed by the hypotheses for its symptom. Contributions do not know of each other, so
 * their symptoms can lead in a circle. Each lead is therefore followed once, and no hook that runs here gets `Explain`.
 */
function explainSymptom<P>(inquiry: Inquiry<P>, followed = new Set<string>(), depth = 0): readonly CandidateCause<P>[] {
  const { service, symptom: name, target } = inquiry;
  const key = JSON.stringify([name, target]);
  if (followed.has(key) || depth > MAX_LEAD_DEPTH) return inquiry.rivals;
  followed.add(key);
  const symptom = service.symptoms.find((one) => one.name === name);
  const led = (symptom?.leadsTo?.(inquiry) ?? []).reduce(
    (rivals, lead) => explainSymptom({ ...inquiry, ...lead, rivals }, followed, depth + 1),
    inquiry.rivals,
  );
  const modes = service.modes.filter(
    ({ check, explains }) => check?.name === name || (explains !== 'any' && explains?.includes(name)),
  );
  const explained = { ...inquiry, rivals: addModes(modes, { ...inquiry, rivals: led }) };
  return addCandidates(symptom?.alternatives?.(explained) ?? [], explained);
}

const addModes = <P>(
  modes: readonly FailureMode<P>[],
  inquiry: Inquiry<P>,
  explain?: Explain<P>,
): readonly CandidateCause<P>[] =>
  modes.reduce((rivals, mode) => {
    const cause = { class: mode.id, target: inquiry.target };
    const found = [mode.diagnose?.({ ...inquiry, rivals }, explain) ?? []].flat().map((one) => ({ cause, ...one }));
    return addCandidates(found, { ...inquiry, rivals });
  }, inquiry.rivals);

/** Appends the hypotheses that are not listed yet, each with its mode's advice and any fallback evidence. */
function addCandidates<P>(found: readonly CandidateCause<P>[], inquiry: Inquiry<P>): readonly CandidateCause<P>[] {
  const { rivals, service } = inquiry;
  const listed = new Set(rivals.map(({ cause }) => formatCause(cause)));
  const added = found
    .filter(({ cause }) => !listed.has(formatCause(cause)))
    .map((one) => ({ advice: service.modes.find(({ id }) => id === one.cause.class)?.advice, ...one }));
  const refine = (own: CandidateCause<P>) =>
    service.contributions.reduce((candidate, one) => one.refineCandidate?.(candidate, inquiry) ?? candidate, own);
  return [...rivals, ...added.map((one) => addFallbacks(refine(one), inquiry))];
}

function addFallbacks<P>(candidate: CandidateCause<P>, ticket: TicketFacts<P>): CandidateCause<P> {
  const fallbacks = ticket.service.contributions.flatMap((one) => one.findFallback?.(candidate, ticket) ?? []);
  return {
    ...candidate,
    queries: [...candidate.queries, ...fallbacks.flatMap(({ queries }) => queries)],
    assess: (facts) =>
      fallbacks.reduce(
        (assessment, fallback) => (assessment.status === 'open' ? fallback.assess(assessment, facts) : assessment),
        candidate.assess(facts),
      ),
  };
}
