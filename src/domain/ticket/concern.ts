import type { Target } from '../ids.js';
import type { Violation } from '../monitor/violation.js';
import { everyViolation, type Ticket } from './ticket.js';

/** What one ticket is about; everything else that is broken has a ticket of its own. */
export interface Concern {
  /** Declared targets of its violations and of the cause that was acted on; none: everything may belong to it. */
  readonly targets: readonly Target[];
  /** Fingerprints of what was broken before its first act. */
  readonly before: readonly string[];
}

/** Its own, a symptom without a target, or so grave that it may explain everything. */
export const isAbout = ({ targets }: Pick<Concern, 'targets'>, { target, severity }: Violation): boolean =>
  targets.length === 0 || target === null || severity === 'critical' || targets.includes(target);

/** What was broken elsewhere before an act, the act did not break. */
export const mayBeHarm = ({ before }: Concern, { fingerprint }: Violation): boolean => !before.includes(fingerprint);

/** Declared targets of all that a ticket ever had. */
export const targetsOf = (ticket: Pick<Ticket, 'violations' | 'cleared'>): readonly Target[] => [
  ...new Set(everyViolation(ticket).flatMap(({ target }) => target ?? [])),
];
