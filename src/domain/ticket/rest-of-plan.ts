import type { ApprovalFacts } from '../approval/proposal.js';
import type { PreparedChange } from '../changes/prepared.js';
import type { ProposalId } from '../ids.js';
import type { PendingProposal, Ticket } from './ticket.js';

/** Prefixes `step N: ` to each fact, so that the facts of all steps can share one list. */
export const prefixStepFacts = (number: number, approvalFacts: ApprovalFacts): ApprovalFacts =>
  approvalFacts.map((fact) => ({ ...fact, fact: `step ${number}: ${fact.fact}` }));

export function getStepApprovalFacts(approvalFacts: ApprovalFacts, number: number): ApprovalFacts {
  const prefix = `step ${number}: `;
  return approvalFacts
    .filter(({ fact }) => fact.startsWith(prefix))
    .map((fact) => ({ ...fact, fact: fact.fact.slice(prefix.length) }));
}

/**
 * Returns the remainder of a plan that stopped after `done` steps. Completed steps are dropped, because their
 * preconditions no longer hold. The remainder is renumbered from 1 and needs a new ID. Medic records finished steps by
 * plan ID and number, so under the old ID, the new step 1 would appear to have run already.
 */
export function getRemainingPlan(
  pending: PendingProposal,
  { done, id }: { readonly done: number; readonly id: ProposalId },
): PendingProposal {
  if (done === 0) return pending;
  const { proposal, drafts, approvalFacts, steps, ran = 0 } = pending;
  const left = proposal.steps.slice(done);
  return {
    ...pending,
    proposal: { ...proposal, id, steps: left },
    drafts: drafts.slice(done),
    approvalFacts: left.flatMap((_, index) =>
      prefixStepFacts(index + 1, getStepApprovalFacts(approvalFacts, done + index + 1)),
    ),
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

export const prependStepsRun = (
  plan: Pick<PendingProposal, 'ran' | 'drafts'>,
  messages: readonly string[],
): readonly string[] => [describeStepsRun(plan), ...messages].filter((text) => text !== '');
