import type { Inverse, Step } from '../approval/proposal.js';
import { describeCall } from '../diagnosis/query.js';
import type { Instant } from '../ids.js';
import type { Applied, Permit, Ticket } from './ticket.js';

/** Remembers a step that ran, and once for each plan what it ran under. */
export function noteApplied(
  { applied, permits = [] }: Pick<Ticket, 'applied' | 'permits'>,
  { permit, step, number, at }: { permit: Permit; step: Step; number: number; at: Instant },
): Pick<Ticket, 'applied' | 'permits'> {
  const { id } = permit.proposal;
  const isKnown = permits.some(({ proposal }) => proposal.id === id);
  return {
    applied: [...applied, { ...step, ran: { proposal: id, step: number, at } }],
    permits: isKnown ? permits : [...permits, permitOf(permit)],
  };
}

/** A pending proposal holds far more than its permit. */
const permitOf = ({ proposal: { id, number, cause }, basis, rate, approvedBy, approvals, run }: Permit): Permit => ({
  proposal: { id, number, cause },
  ...{ basis, rate, approvedBy, approvals, run },
});

/** The step that takes an applied one back. */
export const inverseOf = (
  { action, target, timeoutMs }: Step,
  { describe, call }: Extract<Inverse, { kind: 'restore' }>,
): Step => ({
  ...{ describe, action, target, call, timeoutMs },
  inverse: { kind: 'none', why: 'it puts back what was there' },
});

/** Numbers of the plans of which something is in effect that can be taken back. */
export const plansInEffect = ({ applied, permits = [] }: Pick<Ticket, 'applied' | 'permits'>): readonly number[] =>
  permits
    .filter(({ proposal: { id } }) =>
      applied.some(({ ran, inverse }) => ran?.proposal === id && inverse.kind !== 'none'),
    )
    .map(({ proposal }) => proposal.number);

/** The past proposals, with what became of those whose effect is gone again. */
export const markUndone = (
  { proposals }: Pick<Ticket, 'proposals'>,
  { plans, note }: { readonly plans: readonly number[]; readonly note: string },
): Ticket['proposals'] =>
  proposals.map((past) => (plans.includes(past.number) ? { ...past, end: 'undone', note } : past));

/** Why its repair is taken back. */
export function whyUndoing({ trail }: Pick<Ticket, 'trail'>): string {
  const moved = trail.events.findLast((event) => event.type === 'moved' && event.to === 'undoing');
  return moved?.type === 'moved' ? moved.because : '';
}

/** How a person takes back what is in effect, the last step first; empty when nothing is. */
export const remainderOf = (applied: readonly Applied[]): string =>
  applied
    .filter(({ inverse }) => inverse.kind !== 'none')
    .map(({ describe, inverse }) =>
      inverse.kind === 'restore' ? describeCall(inverse.call) : `${describe} (irreversible)`,
    )
    .reverse()
    .join('; ');
