import type { Basis } from '../approval/proposal.js';
import type { ProposalId } from '../ids.js';
import type { Pending } from './ticket.js';

/** The facts of step `number` as they stand in the basis of the whole plan. */
export const ofStep = (number: number, basis: Basis): Basis =>
  basis.map((fact) => ({ ...fact, fact: `step ${number}: ${fact.fact}` }));

/** The facts of one step out of the basis of the whole plan. */
export function basisOfStep(basis: Basis, number: number): Basis {
  const prefix = `step ${number}: `;
  return basis
    .filter(({ fact }) => fact.startsWith(prefix))
    .map((fact) => ({ ...fact, fact: fact.fact.slice(prefix.length) }));
}

/**
 * What is left of a plan that stopped after its first `done` steps. A step that ran must not be judged again: what it cures
 * is no more. The steps left count from 1 again, and the host's journal knows a step by the plan's id and its number: so the
 * rest needs an id of its own.
 */
export function restOf(pending: Pending, { done, id }: { readonly done: number; readonly id: ProposalId }): Pending {
  if (done === 0) return pending;
  const { proposal, drafts, basis, steps, ran = 0 } = pending;
  const left = proposal.steps.slice(done);
  return {
    ...pending,
    proposal: { ...proposal, id, steps: left },
    drafts: drafts.slice(done),
    basis: left.flatMap((_, index) => ofStep(index + 1, basisOfStep(basis, done + index + 1))),
    steps: steps?.slice(done),
    ran: ran + done,
  };
}

/** `1 of 3 steps ran`; empty when none did. */
export const ranWords = ({ ran = 0, drafts }: Pick<Pending, 'ran' | 'drafts'>): string =>
  ran === 0 ? '' : `${ran} of ${ran + drafts.length} steps ran`;

/** How much of the plan ran, if anything did, before what else is said of its end. */
export const afterRan = (plan: Pick<Pending, 'ran' | 'drafts'>, words: readonly string[]): readonly string[] =>
  [ranWords(plan), ...words].filter((said) => said !== '');
