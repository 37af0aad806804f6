import { uuid4 } from '@temporalio/workflow';
import { type AmendmentResult, describeAmendment } from '../../src/domain/approval/amendment.js';
import { resetIdleTurns } from '../../src/domain/diagnosis/progress.js';
import type { PastProposal } from '../../src/domain/diagnosis/reasoner-input.js';
import { proposalId } from '../../src/domain/ids.js';
import type { PendingProposal } from '../../src/domain/ticket/ticket.js';
import type { PolicyEvaluation } from '../activity-contract.js';
import type { Inbox, PendingAmendment } from './inbox.js';
import { createPendingProposal } from './pending.js';
import type { TicketRun } from './run.js';

/**
 * Replaces the pending steps with an operator's steps. The amendment is a new proposal with its own number and ID, and
 * gets a fresh policy decision. The original plan is kept until the policy engine has decided.
 */
export function amendPending(run: TicketRun, { asked, signed }: PendingAmendment): void {
  const { pending, proposals } = run.ticket;
  if (!pending) return run.transition('expired', 'no proposal is pending');
  const number = proposals.length + 1;
  const old = pending.proposal;
  const { by, note, steps, isAssistant } = asked;
  const own = describeAmendment(asked);
  const proposal = {
    ...old,
    id: proposalId(uuid4()),
    number,
    at: run.now(),
    ...own,
    by,
    signed,
    isAssistant,
    steps: [],
  };
  const past: PastProposal = { number, title: own.title, by, cause: old.cause, ruling: null, end: null, note: '' };
  const { isOwnPlan } = proposals.find((earlier) => earlier.number === old.number) ?? {};
  const changes = steps.filter((step) => step.kind === 'change');
  const isTyped = old.probe && changes.length === steps.length;
  run.updateState({
    proposals: [
      ...proposals,
      { ...past, isOwnPlan, isAssistant, ...(old.probe && { probe: old.probe }), ...(isTyped && { changes }) },
    ],
    progress: resetIdleTurns(run.ticket.progress),
    pending: { ...createPendingProposal(proposal, steps), amends: clearApprovalRequest(pending) },
  });
  // `amended` is a person's verdict on the old plan, which the reasoner and the trust score rely on.
  if (isAssistant) run.recordEvent({ type: 'planned', proposal: number, by, note, isAssistant });
  else run.recordEvent({ type: 'amended', proposal: old.number, to: number, by, note, signed });
  run.transition('amended', `#${old.number} amended by ${by}: ${note}`);
}

const clearApprovalRequest = (pending: PendingProposal): PendingProposal => ({
  ...pending,
  expiresAt: null,
  approvedBy: null,
});

/**
 * Reports the policy decision on an amendment to the operator. An accepted amendment replaces the original plan. An
 * amendment is refused if the policy forbids it or cannot reach a decision. The original plan then becomes pending
 * again and is re-evaluated, with the refusal shown next to it. If the refused plan was one that a person submitted to
 * an escalated ticket, the ticket stays with that person.
 *
 * @returns Whether the amendment was refused.
 */
export function resolveAmendment(
  run: TicketRun,
  inbox: Inbox,
  { judged, missing }: { readonly judged: Omit<PolicyEvaluation, 'basis'>; readonly missing: readonly string[] },
): boolean {
  const { pending } = run.ticket;
  if (!pending?.amends && !pending?.isNewOwnPlan) return false;
  const { proposal, amends } = pending;
  const policyDecision =
    missing.length > 0 ? { kind: 'forbidden' as const, reason: missing.join('; ') } : judged.ruling;
  const { number } = proposal;
  if (ACCEPTED_DECISIONS.includes(policyDecision.kind)) {
    if (amends)
      recordProposalEnd(run, amends.proposal.number, { end: 'amended', note: `by ${proposal.by}, as #${number}` });
    else run.updateState({ brief: null, taken: undefined });
    run.updateState({ pending: { ...pending, amends: undefined, isNewOwnPlan: undefined } });
    replyToAmendment(inbox, {
      kind: 'stands',
      number,
      proposal: proposal.id,
      basisHash: pending.basisHash,
      ruling: policyDecision,
    });
    return false;
  }
  const decisionText = `${policyDecision.kind}: ${policyDecision.reason}`;
  recordProposalEnd(run, number, { end: 'refused', note: decisionText });
  const changes = [`amendment #${number} by ${proposal.by} was refused (${decisionText})`];
  run.updateState({ pending: amends ? { ...amends, changes } : null });
  replyToAmendment(inbox, { kind: 'refused', number, ruling: policyDecision });
  return true;
}

const ACCEPTED_DECISIONS: readonly string[] = ['read', 'pre-approved', 'needs-approval'];

function recordProposalEnd(run: TicketRun, number: number, part: Pick<PastProposal, 'end' | 'note'>): void {
  run.updateState({ proposals: run.ticket.proposals.map((p) => (p.number === number ? { ...p, ...part } : p)) });
}

function replyToAmendment(inbox: Inbox, amendmentResult: AmendmentResult): void {
  if (inbox.amendment) inbox.amendment.answer = amendmentResult;
  inbox.amendment = null;
}
