import type { Evidence } from '../diagnosis/evidence.js';
import type { Call } from '../diagnosis/query.js';
import type { EvidenceId, Instant } from '../ids.js';
import type { RelatedChanges } from './related-changes.js';

/** The API that lists the logged changes of a ticket's environment. */
export const CHANGES_API = 'changes';

export const isChangesQuery = (call: Call | null): boolean => call?.kind === 'http' && call.api === CHANGES_API;

/** A logged change is a lead. It takes other evidence to link it to a symptom. */
export const listChangesEvidence = (evidence: readonly Evidence[]): EvidenceId[] =>
  evidence.flatMap(({ id, call }) => (isChangesQuery(call) ? id : []));

/** What a ticket last read from the change log. */
export interface TicketChanges extends RelatedChanges {
  /** When the latest read began. Omitted until then. */
  readonly readAt?: Instant;
  /** The start of the symptom for which the list was chosen. */
  readonly symptomAt?: Instant;
}

export const UNREAD_CHANGES: TicketChanges = { list: [], omitted: 0 };

/** What a model is told about the log. With `listed`, the changes are in its evidence. */
export type ChangeLogState = 'listed' | 'empty' | 'unreadable' | 'searchable';

export const describeUnreadableLog = (why: string): string => `the change log could not be read: ${why}`;
