import { adviseApprovingAlone, getSignatureKind, getSignedAnswerId } from '../../src/domain/approval/approval.js';
import type { ErrorCode } from '../../src/domain/errors.js';
import { escapeMarkdown } from '../../src/domain/text/markdown.js';
import type { PendingProposal } from '../../src/domain/ticket/ticket.js';
import type { Authorisation } from '../activity-contract.js';
import { authoriseActivities } from '../activity-options.js';
import type { Decision } from '../contract.js';
import { type DecisionState, formatAccepted, recordIgnoredMessage } from './decisions.js';
import type { TicketRun } from './run.js';
import { describeApprovalRun } from './signed-run.js';

/**
 * The state of a wait for approval. `waiting` means that it continues, `answered` that it is over (with or without a
 * decision), and `left` that the ticket has moved to another phase.
 */
export type ApprovalWaitResult = 'waiting' | 'answered' | 'left';

/**
 * Validates a person's decision on a proposed repair against the current configuration. An invalid decision is recorded
 * and reported to its sender, and the ticket keeps waiting. The ticket also keeps waiting if a second approver is
 * required.
 */
export async function authoriseDecision(run: TicketRun, answers: DecisionState): Promise<ApprovalWaitResult> {
  const { decision } = answers;
  const { pending } = run.ticket;
  if (!decision || !pending || run.stopRequest) return 'answered';
  const answerId = getSignedAnswerId(decision);
  if (answerId && pending.usedSignatures?.includes(answerId))
    return rejectDecision(run, answers, {
      kind: 'refused',
      code: 'MEDIC_DECIDE_STALE',
      reason: 'this signature has already been used',
    });
  const authorisation = await requestAuthorisation(run, pending, decision);
  if (run.stopRequest) return 'answered';
  switch (authorisation.kind) {
    case 'counts':
      return acceptDecision(run, answers, { decision, authorisation });
    case 'more':
      return awaitMoreApprovals(run, answers, { decision, authorisation });
    case 'refused':
      return rejectDecision(run, answers, authorisation);
    case 'reset':
      return requestApprovalAgain(run, answers, authorisation.reason);
  }
}

const requestAuthorisation = (run: TicketRun, pending: PendingProposal, decision: Decision): Promise<Authorisation> =>
  authoriseActivities.authorise.executeWithOptions(
    { summary: `check that ${escapeMarkdown(decision.by)} may ${decision.answer} the plan` },
    [
      {
        ticket: run.ticket.id,
        proposal: pending.proposal,
        ruling: pending.ruling?.kind ?? 'needs-approval',
        basisHash: pending.basisHash,
        basis: pending.approvalFacts,
        ...describeApprovalRun(run, pending.run),
        decision,
        approvals: pending.approvals ?? [],
      },
    ],
  );

interface CheckedDecision<K extends Authorisation['kind']> {
  readonly decision: Decision;
  readonly authorisation: Extract<Authorisation, { kind: K }>;
}

function acceptDecision(
  run: TicketRun,
  answers: DecisionState,
  { decision, authorisation }: CheckedDecision<'counts'>,
): ApprovalWaitResult {
  storeApprovals(run, decision, authorisation.approvals);
  answers.replies.set(decision, { accepted: formatAccepted(run, decision) });
  return 'answered';
}

function awaitMoreApprovals(
  run: TicketRun,
  answers: DecisionState,
  { decision, authorisation }: CheckedDecision<'more'>,
): ApprovalWaitResult {
  const before = run.ticket.pending?.approvals ?? [];
  const isNew = !before.some(({ by, alone }) => by === decision.by && !alone === !decision.alone);
  const count = { have: authorisation.approvals.length, need: authorisation.need.people };
  storeApprovals(run, decision, authorisation.approvals);
  const { need, waitsFor } = authorisation;
  if (run.ticket.pending && (waitsFor || need.alone || run.ticket.pending.need?.alone))
    run.updateState({ pending: { ...run.ticket.pending, need } });
  const number = run.ticket.pending?.proposal.number ?? 0;
  const { answer, by, note } = decision;
  if (isNew)
    run.recordEvent({ type: 'decided', proposal: number, answer, by, note, ...describeSignature(decision), count });
  const progressText = `#${number} ${answer}: ${count.have} of ${count.need}, needs another approver${waitsFor ? ` for ${waitsFor.join(', ')}` : ''}`;
  const reply = isNew ? progressText : `${progressText}; ${by} has already approved and counts only once`;
  const couldGoAlone = !decision.alone && (need.alone?.includes(by) ?? run.ticket.pending?.ruling?.kind !== 'unproven');
  const advice = couldGoAlone ? adviseApprovingAlone(need) : [];
  answers.replies.set(decision, { accepted: [reply, ...advice].join('. ') });
  answers.decision = null;
  run.publishRejection(undefined);
  run.publishStatus(`waiting for a second approver: #${number}`);
  return 'waiting';
}

function storeApprovals(run: TicketRun, decision: Decision, approvals: PendingProposal['approvals']): void {
  const { pending } = run.ticket;
  if (!pending) return;
  const used = pending.usedSignatures ?? [];
  const answerId = getSignedAnswerId(decision);
  run.updateState({ pending: { ...pending, approvals, usedSignatures: answerId ? [...used, answerId] : used } });
}

function rejectDecision(
  run: TicketRun,
  answers: DecisionState,
  { code, reason }: Extract<Authorisation, { kind: 'refused' }>,
): ApprovalWaitResult {
  const { decision } = answers;
  if (!decision) return 'waiting';
  const { answer, by } = decision;
  const proposal = run.ticket.pending?.proposal.number ?? 0;
  recordIgnoredMessage(run, answers, { type: 'unauthorised', proposal, answer, by, code, reason });
  answers.replies.set(decision, { code: code as ErrorCode, message: reason });
  answers.decision = null;
  return 'waiting';
}

/**
 * Refuses a person's answer to an approval request that was made before the Temporal workflow was reset. The proposed
 * repair is then evaluated again and gets a new ID, so that no earlier approval applies to it.
 */
function requestApprovalAgain(run: TicketRun, answers: DecisionState, reason: string): ApprovalWaitResult {
  rejectDecision(run, answers, { kind: 'refused', code: 'MEDIC_DECIDE_STALE', reason });
  const { pending } = run.ticket;
  if (pending) run.updateState({ pending: { ...pending, approvals: [] } });
  run.transition('basisChanged', reason);
  return 'left';
}

const describeSignature = ({ signature, alone }: Decision) =>
  signature === undefined
    ? { signed: false }
    : { signed: true, signedWith: getSignatureKind(signature), ...(alone && { alone }) };

/** Returns timeline fields for an approval or denial: whether it was signed and, for an approval, the count so far. */
export function getDecisionDetails(run: TicketRun, decision: Decision) {
  const { approvals = [], need } = run.ticket.pending ?? {};
  const count =
    need && decision.answer === 'approve' && !decision.alone
      ? { have: approvals.length, need: need.people }
      : undefined;
  return { ...describeSignature(decision), ...(count ? { count } : {}) };
}

export const formatApprovers = ({ ticket }: TicketRun): string =>
  (ticket.pending?.approvals ?? []).map(({ by }) => by).join(' and ');
