import { patched } from '@temporalio/workflow';
import { validateConclusion } from '../../src/domain/diagnosis/conclusion.js';
import type { NextStep } from '../../src/domain/diagnosis/next-step.js';
import { trackRejectedConclusion } from '../../src/domain/diagnosis/progress.js';
import type { OtherTicket } from '../../src/domain/diagnosis/reasoner-input.js';
import { listCurrentEvidence } from '../../src/domain/ticket/retry.js';
import { getTicketTarget } from '../../src/domain/ticket/ticket.js';
import type { StateObservation } from '../activity-contract.js';
import { listBlockingAlerts } from './await-alerts.js';
import type { TicketRun } from './run.js';

/** The cluster state and the service's other open tickets, collected before each call to the model or the rules. */
export interface TurnObservation {
  readonly observation: StateObservation;
  readonly others: readonly OtherTicket[];
}

/**
 * Ends a ticket without a repair if Medic's own checks confirm the conclusion that the model or the rules reached.
 * Otherwise rejects the conclusion and records why for the next investigation round.
 */
export function conclude(
  run: TicketRun,
  step: Extract<NextStep, { kind: 'conclude' }>,
  { observation, others }: TurnObservation,
): void {
  const { ticket } = run;
  const { broken, unknown, expected } = observation;
  const isMerge = step.conclusion === 'duplicate' && patched('duplicates-are-merged');
  const supported = isMerge ? ticket.board.filter(({ status }) => status === 'supported') : [];
  const validation = validateConclusion(step, {
    ticket: ticket.id,
    target: getTicketTarget(ticket),
    evidence: listCurrentEvidence(ticket),
    firstActAt: ticket.firstActAt,
    broken: step.conclusion === 'duplicate' ? broken : [...broken, ...listBlockingAlerts(run)],
    unknown,
    expected,
    others,
    causeTargets: supported.map(({ cause }) => cause.target),
  });
  if (!validation.accepted) {
    run.rejectStep('conclusion', validation.reason);
    return run.recordProgress(trackRejectedConclusion(run.ticket.progress, step));
  }
  const why = `${step.why} (checked: ${validation.because})`;
  run.recordEvent({ type: 'concluded', conclusion: step.conclusion, why, evidence: [...new Set(step.evidence)] });
  if (isMerge) run.updateState({ duplicateOf: step.of });
  run.transition(step.conclusion === 'duplicate' ? 'duplicated' : 'noFault', `${step.conclusion}: ${why}`);
}
