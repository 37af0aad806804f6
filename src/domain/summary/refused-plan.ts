import type { ManualStep } from '../approval/proposal.js';
import { formatCause } from '../diagnosis/cause.js';
import { toSentence } from '../render/format-values.js';
import { isAdviceOver } from '../ticket/inquiry.js';
import { listCurrentProposals } from '../ticket/retry.js';
import type { Ticket } from '../ticket/ticket.js';

/** A plan that Medic may not run, and that a person can carry out instead. */
export interface RefusedPlan {
  readonly number: number;
  readonly title: string;
  /** Why the policy refused it. */
  readonly reason: string;
  readonly steps: readonly ManualStep[];
}

/** Returns the latest refused plan, unless a later plan got past the policy or its cause has been ruled out. */
export function findRefusedPlan(ticket: Ticket): RefusedPlan | null {
  if (ticket.pending || isAdviceOver(ticket)) return null;
  const last = listCurrentProposals(ticket).findLast(
    ({ byHand, end }) => byHand || (end !== 'refused' && end !== 'returned'),
  );
  if (!last?.byHand) return null;
  const cause = ticket.hypotheses.find((one) => formatCause(one.cause) === formatCause(last.cause));
  return cause?.status === 'refuted' ? null : { number: last.number, title: last.title, ...last.byHand };
}

/** A plan that the policy would have let a person approve is plain advice: Medic was only asked to explain. */
function wasAllowed({ number }: RefusedPlan, { proposals }: Ticket): boolean {
  const ruling = proposals.find((one) => one.number === number)?.ruling;
  return ruling === 'needs-approval' || ruling === 'pre-approved';
}

/** Without the prefix, the title of an unsafe plan would read as an instruction. */
export const nameRefusedPlan = (plan: RefusedPlan, ticket: Ticket): string =>
  wasAllowed(plan, ticket) ? plan.title : `Refused plan: ${plan.title}`;

export const explainRefusal = (plan: RefusedPlan, ticket: Ticket): string =>
  wasAllowed(plan, ticket)
    ? toSentence(`do this by hand, because ${plan.reason}`)
    : `${toSentence(`the policy refused it: ${plan.reason}`)} Do it by hand only if you judge it safe.`;
