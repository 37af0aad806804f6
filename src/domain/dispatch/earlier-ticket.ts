import { MAX_INVESTIGATIONS } from '../episodes/response.js';
import { type Instant, msBetween, type Target, type TicketId } from '../ids.js';
import type { Violation } from '../monitor/violation.js';
import { needsOwnTicket } from './cause-groups.js';
import { type DispatcherState, HOUR_MS } from './dispatcher.js';

interface NewFault {
  readonly target: Target | null;
  readonly violations: readonly Violation[];
  readonly at: Instant;
}

/** What the dispatcher remembers of a symptom. Only fresh evidence can say whether its cause is the same. */
interface EarlierTicket {
  /** The latest ticket that had one of its violations, and ended in a recovery within the last hour. */
  readonly earlier: TicketId | undefined;
  /** That ticket, if it was resolved within `recurrenceMs`. */
  readonly recurrenceOf: TicketId | null;
  /** True if too many tickets were counted under `flappingKey` in the last hour. */
  readonly flapping: boolean;
  /**
   * Normally the target. Violations that each need their own ticket, such as failed cluster-wide YAML checks, are
   * unrelated even on one target, so they are counted by fingerprint.
   */
  readonly flappingKey: Target | null;
}

export function findEarlierTicket(
  { resolved, filed }: Pick<DispatcherState, 'resolved' | 'filed'>,
  { target, violations, at }: NewFault,
  recurrenceMs: number,
): EarlierTicket {
  const failing = new Set(violations.map(({ fingerprint }) => fingerprint));
  const last = resolved.findLast(
    (one) => msBetween(one.at, at) < HOUR_MS && one.fingerprints.some((each) => failing.has(each)),
  );
  const [first] = violations;
  const flappingKey = first && needsOwnTicket(first) ? first.fingerprint : target;
  const lastHour = filed.filter((one) => one.target === flappingKey && msBetween(one.at, at) < HOUR_MS);
  return {
    earlier: last?.ticket,
    recurrenceOf: last && !last.isUnrepaired && msBetween(last.at, at) < recurrenceMs ? last.ticket : null,
    flapping: lastHour.length >= MAX_INVESTIGATIONS.perHour,
    flappingKey,
  };
}
