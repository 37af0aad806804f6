import type { ApprovalFacts } from '../approval/proposal.js';
import type { PreparedChange } from '../changes/prepared.js';
import type { ProposalId } from '../ids.js';
import type { PendingProposal, Ticket } from './ticket.js';

/** Adds a step's number to each fact that policy checked for it, so that all steps' facts can share one list. */
export const prefixStepFacts = (number: number, approvalFacts: ApprovalFacts): ApprovalFacts =>
  approvalFacts.map((fact) => ({ ...fact, fact: `step ${number}: ${fact.fact}` }));

/** Extracts the facts that policy checked for one step from the list for the whole plan. */
export function getStepApprovalFacts(approvalFacts: ApprovalFacts, number: number): ApprovalFacts {
  const prefix = `step ${number}: `;
  return approvalFacts
    .filter(({ fact }) => fact.startsWith(prefix))
    .map((fact) => ({ ...fact, fact: fact.fact.slice(prefix.length) }));
}

/**
 * Returns the remainder of a plan that stopped after `done` steps. Completed steps must not be evaluated again, because
 * the fault that they repair is gone. The remainder needs a new ID, because its steps are renumbered from 1 and the
 * host's journal identifies a step by plan ID and number.
 */
export function getRemainingPlan(
  pending: PendingProposal,
  { done, id }: { readonly done: number; readonly id: ProposalId },
): PendingProposal {
  if (done === 0) return pending;
  const { proposal, drafts, basis, steps, ran = 0 } = pending;
  const left = proposal.steps.slice(done);
  return {
    ...pending,
    proposal: { ...proposal, id, steps: left },
    drafts: drafts.slice(done),
    basis: left.flatMap((_, index) => prefixStepFacts(index + 1, getStepApprovalFacts(basis, done + index + 1))),
    steps: steps?.slice(done),
    ran: ran + done,
  };
}

/** Lists the changes, such as file edits, that plan `number` has made and that are still in effect. */
export function listAppliedChanges(
  { applied, permits = [] }: Pick<Ticket, 'applied' | 'permits'>,
  number: number,
): readonly PreparedChange[] {
  const ids = permits.filter(({ proposal }) => proposal.number === number).map(({ proposal }) => proposal.id);
  return applied.flatMap(({ ran, change }) => (change && ran && ids.includes(ran.proposal) ? [change] : []));
}

/** Returns text such as `1 of 3 steps ran`, or an empty string if none did. */
export const describeStepsRun = ({ ran = 0, drafts }: Pick<PendingProposal, 'ran' | 'drafts'>): string =>
  ran === 0 ? '' : `${ran} of ${ran + drafts.length} steps ran`;

/** Prepends the number of completed steps, if any, to the notes on a plan's outcome. */
export const prependStepsRun = (
  plan: Pick<PendingProposal, 'ran' | 'drafts'>,
  messages: readonly string[],
): readonly string[] => [describeStepsRun(plan), ...messages].filter((text) => text !== '');
