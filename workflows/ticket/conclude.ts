import { formatTarget } from '../../src/domain/diagnosis/cause.js';
import { checkCitedEvidence, validateConclusion } from '../../src/domain/diagnosis/conclusion.js';
import type { NextStep } from '../../src/domain/diagnosis/next-step.js';
import { trackRejectedConclusion } from '../../src/domain/diagnosis/progress.js';
import type { OtherTicket } from '../../src/domain/diagnosis/reasoner-input.js';
import { isCauseShown } from '../../src/domain/episodes/known-fault.js';
import type { TicketId } from '../../src/domain/ids.js';
import { listUnclearedAlerts } from '../../src/domain/ticket/alerts.js';
import { listStoppedNodes } from '../../src/domain/ticket/observed-work.js';
import { hasUnexplainedSymptoms } from '../../src/domain/ticket/reopening.js';
import { listCurrentEvidence } from '../../src/domain/ticket/retry.js';
import { getTicketTarget, listAllViolations } from '../../src/domain/ticket/ticket.js';
import { addTodoNotes } from '../../src/domain/ticket/todo.js';
import type { StateObservation } from '../activity-contract.js';
import type { TicketRun } from './run.js';
import { followTicket } from './wait-for-lead.js';

type Conclusion = Extract<NextStep, { kind: 'conclude' }>;

/**
 * Ends a ticket without a repair if Medic's own checks confirm the conclusion that the model or the rules reached.
 * Otherwise rejects the conclusion and records why for the next investigation round.
 */
export async function conclude(
  run: TicketRun,
  step: Conclusion,
  { observation, others }: { readonly observation: StateObservation; readonly others: readonly OtherTicket[] },
): Promise<void> {
  const lead = run.related.find(({ ticket, cause }) => ticket === step.of && cause);
  if (step.conclusion === 'duplicate' && lead) return concludeEffect(run, step, lead.ticket);
  const { ticket } = run;
  const { broken, unknown, expected, outage, absent = [] } = observation;
  const permanent = listAllViolations(ticket).filter(({ node }) => node === 'permanent');
  const isMerge = step.conclusion === 'duplicate';
  const supported = isMerge ? ticket.hypotheses.filter(({ status }) => status === 'supported') : [];
  const validation = validateConclusion(step, {
    ticket: ticket.id,
    target: getTicketTarget(ticket),
    evidence: listCurrentEvidence(ticket),
    firstActAt: ticket.firstActAt,
    broken: isMerge ? broken : [...broken, ...listUnclearedAlerts(ticket)],
    unknown,
    expected,
    others,
    outage,
    removed: absent.filter((name) => permanent.some(({ target }) => target === name)),
    causeTargets: supported.map(({ cause }) => formatTarget(cause)),
  });
  if (!validation.accepted) return reject(run, step, validation.reason);
  if (step.conclusion !== 'duplicate' && isCauseShown(ticket))
    return reject(run, step, 'the symptoms have cleared, but the cause still shows, so they may return');
  const watched = observation.watched && step.conclusion !== 'duplicate' ? `; ${observation.watched}` : '';
  const why = `${step.why} (checked: ${validation.because}${watched})`;
  run.recordEvent({ type: 'concluded', conclusion: step.conclusion, why, evidence: [...new Set(step.evidence)] });
  const isLeftStopped = step.conclusion === 'expected' && step.expectation === 'planned-stop';
  run.updateState({ isLeftStopped: isLeftStopped || undefined });
  if (isLeftStopped) run.updateState(addTodoNotes(ticket.todoNotes, listStoppedNodes(ticket, expected, run.now())));
  if (isMerge) run.updateState({ duplicateOf: step.of });
  run.transition(isMerge ? 'duplicated' : 'noFault', `${step.conclusion}: ${why}`);
}

/** The reasoner's word cannot close a failing symptom, so the ticket stays open, and waits for the other. */
async function concludeEffect(run: TicketRun, step: Conclusion, lead: TicketId): Promise<void> {
  const [objection] = checkCitedEvidence(step, listCurrentEvidence(run.ticket));
  if (objection) return reject(run, step, objection);
  if (await followTicket(run, lead)) return;
  const reason = hasUnexplainedSymptoms(run.ticket)
    ? `a new symptom appeared during this answer: conclude again if ${lead} explains that one too`
    : `not a duplicate: ${lead} has recovered while these symptoms remain, or it waits for this ticket`;
  reject(run, step, reason);
}

function reject(run: TicketRun, step: Conclusion, reason: string): void {
  run.rejectStep('conclusion', reason);
  run.recordProgress(trackRejectedConclusion(run.ticket.progress, step));
}
