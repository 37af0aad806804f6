import { UNNAMED_SENDER } from '../../src/domain/render/workflow-details.js';
import type { Limits } from '../../src/domain/ticket/limits.js';
import { recordManualWork } from '../../src/domain/ticket/manual-fix.js';
import { getRetryRefusal, startOver } from '../../src/domain/ticket/retry.js';
import { buildCommonStatus } from '../../src/domain/ticket/status.js';
import type { Retry } from '../contract.js';
import { ATTRIBUTES } from '../ticket-start.js';
import { type DecisionState, recordIgnoredMessage } from './decisions.js';
import { dropProposal } from './pending.js';
import { isPartiallyApplied } from './remediate.js';
import type { TicketRun } from './run.js';

/** Several requests that arrive before the main loop handles them count as one. */
export function requestRetry(run: TicketRun, answers: DecisionState, data?: Partial<Retry> | string | null): void {
  const { by = UNNAMED_SENDER, text = '' } = typeof data === 'string' ? { text: data } : { ...data };
  const owner = run.stopRequest?.kind === 'take' ? run.stopRequest : run.ticket.taken;
  const refusal = getRetryRefusal({ ...buildCommonStatus(run.ticket), taken: owner }, { by, text });
  if (refusal) return recordIgnoredMessage(run, answers, { type: 'stale', message: 'retry', reason: refusal.message });
  const { retryRequest, phase } = run.ticket;
  const note = text || (retryRequest?.note ?? '');
  // A person who fixed the fault by hand would usually say so in the retry's note. If there is no note and Medic's own
  // repair is passing verification so far, postpone the retry, so that the repair can still resolve the ticket.
  const awaitsVerification =
    retryRequest?.awaitsVerification === true || phase === 'remediating' || (note === '' && isPassing(run));
  run.updateState({ retryRequest: { by, note, awaitsVerification } });
  if (run.isReasoning) run.interrupt();
}

function isPassing({ ticket }: TicketRun): boolean {
  const last = ticket.trail.events.findLast(({ type }) => type === 'sampled' || type === 'moved');
  return last?.type === 'sampled' && last.inRow > 0;
}

/**
 * Withdraws the pending proposal, discards the evidence and the diagnosis, and starts a new investigation. If part of
 * the plan has already run, this function only starts rolling that part back, and is called again after the rollback.
 */
export function applyRetry(run: TicketRun, allowance: Limits): void {
  const { retryRequest, pending } = run.ticket;
  if (!retryRequest) return;
  const { by, note } = retryRequest;
  if (pending?.ran && isPartiallyApplied(run, pending.ran)) {
    const reason = `${by} requested a retry after ${pending.ran} of the plan's steps had run`;
    dropProposal(run, { end: 'not-run', note: reason });
    return run.transition('interrupted', reason);
  }
  const work = { by, note, at: run.now() };
  const withdrawal = { end: 'expired', note: `the proposal was withdrawn because of a retry by ${by}` } as const;
  if (pending) dropProposal(run, withdrawal);
  // If the proposal is an amendment that policy has not accepted yet, also withdraw the original plan.
  if (pending?.amends) {
    run.updateState({ pending: pending.amends });
    dropProposal(run, withdrawal);
  }
  run.recordEvent({ type: 'retry', by, note, lastEvidence: run.ticket.evidence.at(-1)?.id ?? null });
  run.updateState({ ...recordManualWork(run.ticket, work), ...startOver(run.ticket, work, allowance) });
  run.publishAttributes([{ key: ATTRIBUTES.cause, value: null }]);
  run.transition('retried', `${by} asked Medic to investigate again`);
}
