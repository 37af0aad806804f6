import { condition } from '@temporalio/workflow';
import type { Amendment, AmendmentResult } from '../../src/domain/approval/amendment.js';
import { checkAssistantTurn } from '../../src/domain/approval/assistant.js';
import { BUSY, checkProposalPending, type Refusal, toApplicationFailure } from './decisions.js';
import type { Inbox, PendingAmendment } from './inbox.js';
import { checkOwnPlan, getOwnPlanSlot } from './own-plan.js';
import type { TicketRun } from './run.js';

export function refuseUnlessAmendable(run: TicketRun, inbox: Inbox, amendment: Amendment): void {
  const fault = (amendment.isAssistant && checkAssistantTurn(run.ticket)) ?? checkAmendable(run, inbox, amendment);
  if (fault) throw toApplicationFailure(fault);
}

function checkAmendable(run: TicketRun, inbox: Inbox, amendment: Amendment): Refusal | null {
  if (getOwnPlanSlot(run)) return inbox.amendment?.isOwnPlan ? BUSY : checkOwnPlan(run, amendment);
  return (inbox.decision ?? inbox.amendment) ? BUSY : checkProposalPending(run, amendment);
}

/** Waits for the policy decision, so that the reply says whether the operator's edit was accepted. */
export async function handleAmendment(run: TicketRun, inbox: Inbox, amendment: Amendment): Promise<AmendmentResult> {
  const pendingAmendment: PendingAmendment = {
    asked: amendment,
    isOwnPlan: getOwnPlanSlot(run) !== undefined,
    answer: null,
  };
  inbox.amendment = pendingAmendment;
  const isInProgress = () =>
    pendingAmendment.isOwnPlan && !pendingAmendment.isProposed
      ? run.ticket.phase === 'escalated'
      : run.ticket.phase === 'awaiting-approval' || run.ticket.phase === 'proposing';
  await condition(() => pendingAmendment.answer !== null || !isInProgress());
  if (pendingAmendment.isOwnPlan && inbox.amendment === pendingAmendment) inbox.amendment = null;
  if (pendingAmendment.answer && 'code' in pendingAmendment.answer) throw toApplicationFailure(pendingAmendment.answer);
  return pendingAmendment.answer ?? { kind: 'overtaken', phase: run.ticket.phase };
}
