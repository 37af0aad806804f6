import { isAboutRisk } from '../dispatch/cause-groups.js';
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
  /** For a ticket about a risk, the names of its checks. No other check is in its scope. */
  readonly risks?: readonly string[];
  /** Fingerprints of the violations that existed before the ticket's first action. */
  readonly before: readonly string[];
}

/**
 * Checks whether a violation is in scope: it is on one of the ticket's targets, has no target, or is critical and so
 * may explain everything. A risk is only in the scope of its own ticket.
 */
export function isInTicketScope(
  { targets, risks }: Pick<TicketScope, 'targets' | 'risks'>,
  { invariant, target, severity, risk }: Violation,
): boolean {
  if (targets.length === 0 && !risk) return true;
  if (risks || risk) return risks?.includes(invariant) ?? false;
  return target === null || severity === 'critical' || targets.includes(target);
}

/** Returns the part of the scope that limits a ticket about a risk to its own checks. It is empty for other tickets. */
export const getRiskScope = ({ violations }: Pick<Ticket, 'violations'>): Pick<TicketScope, 'risks'> =>
  isAboutRisk(violations) ? { risks: [...new Set(violations.map(({ invariant }) => invariant))] } : {};

/** Checks whether an action could have caused a violation, which is not the case if the violation existed before. */
export const isPossibleSideEffect = ({ before }: TicketScope, { fingerprint }: Violation): boolean =>
  !before.includes(fingerprint);

/** Returns the declared targets of all of a ticket's violations, including cleared ones. */
export const listTicketTargets = (ticket: Pick<Ticket, 'violations' | 'cleared'>): readonly Target[] => [
  ...new Set(listAllViolations(ticket).flatMap(({ target }) => target ?? [])),
];
