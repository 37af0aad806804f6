import type { Target } from '../ids.js';
import type { Violation } from '../monitor/violation.js';
import { listAllViolations, type Ticket } from './ticket.js';

/** Defines which violations belong to one ticket. Any other violation gets its own ticket. */
export interface TicketScope {
  /**
   * Declared targets of the ticket's violations and of the cause that was acted on. If empty, every violation is in
   * scope.
   */
  readonly targets: readonly Target[];
  /** Fingerprints of the violations that existed before the ticket's first action. */
  readonly before: readonly string[];
}

/**
 * Checks whether a violation is in scope: it is on one of the ticket's targets, has no target, or is critical and so
 * may explain everything.
 */
export const isInTicketScope = ({ targets }: Pick<TicketScope, 'targets'>, { target, severity }: Violation): boolean =>
  targets.length === 0 || target === null || severity === 'critical' || targets.includes(target);

/** Checks whether an action could have caused a violation, which is not the case if the violation existed before. */
export const isPossibleSideEffect = ({ before }: TicketScope, { fingerprint }: Violation): boolean =>
  !before.includes(fingerprint);

/** Returns the declared targets of all of a ticket's violations, including cleared ones. */
export const listTicketTargets = (ticket: Pick<Ticket, 'violations' | 'cleared'>): readonly Target[] => [
  ...new Set(listAllViolations(ticket).flatMap(({ target }) => target ?? [])),
];
