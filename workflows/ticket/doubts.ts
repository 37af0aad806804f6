import { listUpstreamDoubts } from '../../src/domain/approval/justification.js';
import type { Proposal } from '../../src/domain/approval/proposal.js';
import { formatCause } from '../../src/domain/diagnosis/cause.js';
import { isPlanByModel } from '../../src/domain/summary/risk.js';
import { listCurrentProposals } from '../../src/domain/ticket/retry.js';
import type { PolicyEvaluation } from '../activity-contract.js';
import type { TicketRun } from './run.js';

/*
 * A plan with a doubt never runs unattended. If a person has to approve it anyway, they read the doubt on its card. If
 * the policy would pre-approve it, it goes back to the model once, because another turn is quicker than waking someone.
 */

type Evaluation = Pick<PolicyEvaluation, 'ruling' | 'proposal' | 'upstream'>;

/** Checks whether a model or a person wrote the pending plan. The rules get every doubt back as an objection. */
export function allowsDoubts({ ticket }: TicketRun): boolean {
  const { by, doubts } = ticket.pending?.proposal ?? {};
  // The timeline is trimmed, so it may no longer say who wrote a plan that already has doubts.
  return by !== undefined || doubts !== undefined || isPlanByModel(ticket);
}

/** Only the policy's evaluation tells whether the steps could hide another cause. */
export function listNewDoubts(run: TicketRun, { ruling, proposal, upstream = [] }: Evaluation): string[] {
  if (!allowsDoubts(run) || ruling.kind === 'forbidden') return [];
  const doubts = listUpstreamDoubts({ ...run.ticket, upstream, cause: proposal.cause });
  return doubts.filter((doubt) => !proposal.doubts?.includes(doubt));
}

/** Returns why the policy must not pre-approve the plan, or `null` if it has no doubts or can still go back. */
export function explainDoubts({ ticket }: TicketRun, { doubts, by, cause }: Proposal): string | null {
  const wentBack = listCurrentProposals(ticket).some(
    (past) => past.end === 'returned' && formatCause(past.cause) === formatCause(cause),
  );
  const canGoBack = by === undefined && !ticket.pending?.ruling && !wentBack;
  return doubts && !canGoBack ? "the plan's cause is in doubt" : null;
}

export const listDoubtObjections = ({ ruling, proposal: { doubts } }: Evaluation): string[] =>
  doubts && ruling.kind === 'pre-approved'
    ? [`the plan cannot run unattended: ${doubts.join('; ')}. Settle that, or propose it again for a person to approve`]
    : [];
