import type { Target } from '../ids.js';
import { isAlert, type Violation } from '../monitor/violation.js';
import { isInquiry } from './inquiry.js';
import type { Ticket } from './ticket.js';

export interface CheckedState {
  readonly broken: readonly Violation[];
  readonly unknown: readonly string[];
  readonly absent?: readonly Target[];
}

/**
 * Lists the fingerprints of a ticket's symptoms whose check has a result in a fresh state, and does not fail. The monitor
 * needs several samples to clear them. That state says nothing about an alert, or about a person's complaint.
 */
export function listPassing(
  { id, violations }: Pick<Ticket, 'id' | 'violations'>,
  { broken, unknown, absent = [] }: CheckedState,
): string[] {
  if (isInquiry(id)) return [];
  return violations
    .filter((one) => !isAlert(one) && !unknown.includes(one.invariant) && !absent.includes(one.target ?? ''))
    .map(({ fingerprint }) => fingerprint)
    .filter((fingerprint) => !broken.some((one) => one.fingerprint === fingerprint));
}
