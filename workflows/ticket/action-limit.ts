import { getPolicyActionName, type Step } from '../../src/domain/approval/proposal.js';
import type { TicketRun } from './run.js';

/**
 * Checks whether a step counts towards the ticket's action limit. A named action or a playbook counts as one action,
 * however many plan steps it takes. A plan's file edits and other structured changes together also count as one.
 * Each free-form command counts separately.
 *
 * @param earlier - The steps that precede `step` in the pending plan.
 */
export function isNewAction({ ticket }: TicketRun, step: Step, earlier: readonly Step[]): boolean {
  if (step.isCheck || (step.publish && earlier.length > 0)) return false;
  const kinds = (ticket.pending?.drafts ?? []).map(({ kind }) => kind);
  if (kinds[earlier.length] === 'change') return kinds.indexOf('change') === earlier.length;
  const action = getPolicyActionName(step.action);
  const isRepeat =
    action !== null && earlier.some((other) => !other.isCheck && getPolicyActionName(other.action) === action);
  return !isRepeat;
}

export function checkActionLimit(run: TicketRun, steps: readonly Step[]): string | null {
  const { spent, limits } = run.ticket;
  const acts = steps.filter((step, at) => isNewAction(run, step, steps.slice(0, at))).length;
  if (spent.acts + acts <= limits.acts) return null;
  return spent.acts >= limits.acts
    ? `the ticket has reached its limit of ${limits.acts} actions`
    : `the plan needs ${acts} actions, but the ticket has only ${limits.acts - spent.acts} left of its limit of ${limits.acts} actions`;
}
