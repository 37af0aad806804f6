import type { EvidenceId } from '../ids.js';
import type { Evidence } from './evidence.js';
import { type Call, type HttpCall, isSameQuery } from './query.js';

/** The API that searches and opens the team's documents. */
export const KNOWLEDGE_API = 'knowledge';

export const isKnowledgeQuery = (call: Call | null): boolean => call?.kind === 'http' && call.api === KNOWLEDGE_API;

/** A runbook that one of a ticket's alerts or checks names. */
export interface NamedRunbook {
  /** The document's name or, if it was not found, the reference to it. */
  readonly name: string;
  readonly namedBy: 'alert' | 'check';
  /** Why there is no document. */
  readonly failure?: string;
  /** Opens the document. Omitted for the rules, which cannot read it. */
  readonly call?: HttpCall;
}

export const RUNBOOK_VERDICTS = ['follows', 'departs', 'outdated'] as const;

/** How a model says that its plan or handover relates to a runbook. It is shown to people, and decides nothing. */
export interface RunbookUse {
  readonly evidence: EvidenceId;
  readonly verdict: (typeof RUNBOOK_VERDICTS)[number];
  readonly note: string;
}

/** A repair does not outdate a runbook, so each is opened only once. */
export const listRunbookQueries = (runbooks: readonly NamedRunbook[], evidence: readonly Evidence[]): Call[] =>
  runbooks.flatMap(({ name, call }) =>
    call && !evidence.some((one) => one.document === name || (one.call && isSameQuery(one.call, call))) ? call : [],
  );

/** A document says what was true once, and shows nothing about the service now. */
export const listKnowledgeEvidence = (evidence: readonly Evidence[]): EvidenceId[] =>
  evidence.flatMap(({ id, call }) => (isKnowledgeQuery(call) ? id : []));
