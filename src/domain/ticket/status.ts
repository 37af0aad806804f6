import { formatCause } from '../diagnosis/cause.js';
import { getConfidence, getLeadingHypothesis } from '../diagnosis/hypotheses.js';
import { formatRecalledKnowledge, isKnowledgeEmpty } from '../diagnosis/memory.js';
import { getBlameField, getHeadline } from '../summary/diagnosis.js';
import { getIncidentFields } from '../summary/incident.js';
import { REPAIRED_NOT_VERIFIED } from './alerts.js';
import { isAnsweredQuestion, isInquiry } from './inquiry.js';
import type { Ticket } from './ticket.js';

/** Builds the part of a ticket's status that is the same whether it comes from the workflow or from the archive. */
export function buildCommonStatus(ticket: Ticket) {
  return {
    ticket: ticket.id,
    subject: ticket.subject,
    phase: ticket.phase,
    severity: ticket.severity,
    symptom: ticket.symptom,
    headline: getHeadline(ticket),
    ...(ticket.memory && !isKnowledgeEmpty(ticket.memory) && { known: formatRecalledKnowledge(ticket.memory) }),
    openedAt: ticket.openedAt,
    belief: getLeadingCause(ticket),
    taken: ticket.taken,
    ...getIncidentFields(ticket),
    ...getBlameField(ticket),
    ...(ticket.retry && { retries: ticket.retry.count }),
    ...(ticket.fixedBy && { fixedBy: ticket.fixedBy }),
    violations: ticket.violations,
    spent: ticket.spent,
    proof: ticket.proof,
    ...(ticket.restoredAt && { restoredAt: ticket.restoredAt }),
    ...(ticket.isLeftStopped && { isLeftStopped: ticket.isLeftStopped }),
    ...(ticket.gitWait && { gitWait: { awaits: ticket.gitWait.awaits } }),
    brief: ticket.brief,
    ...(ticket.agentRun && { isErrand: true as const }),
    ...(isAnsweredQuestion(ticket) && { isAnswered: true as const }),
  };
}

export function getLeadingCause({
  hypotheses,
}: Pick<Ticket, 'hypotheses'>): { cause: string; confidence: number } | null {
  const first = getLeadingHypothesis(hypotheses);
  return first ? { cause: formatCause(first.cause), confidence: getConfidence(first) } : null;
}

interface StatusFacts {
  /** A ticket has its ID in `id`, and a row of a list in `ticket`. */
  readonly id?: string;
  readonly ticket?: string;
  readonly phase: string;
  readonly taken?: object;
  readonly isStuck?: true;
  readonly isLeftStopped?: true;
  readonly proof?: { readonly blockedBy?: string } | null;
  readonly restoredAt?: string;
  readonly gitWait?: { readonly awaits: string };
  readonly effectOf?: string;
}

/** The status of a ticket whose service works again while its verification goes on. */
export const SERVICE_RESTORED = 'service restored';

/** Describes a ticket's phase in terms of what it needs from the reader, such as `needs approval`. */
export function describeStatus({
  id,
  ticket,
  phase,
  taken,
  isStuck,
  isLeftStopped,
  proof,
  restoredAt,
  gitWait,
  effectOf,
}: StatusFacts): string {
  if (isStuck) return 'stuck';
  if (phase === 'verifying' && gitWait) return `awaiting ${gitWait.awaits}`;
  if (phase === 'verifying' && proof?.blockedBy === 'alert') return REPAIRED_NOT_VERIFIED;
  if (phase === 'verifying' && restoredAt) return SERVICE_RESTORED;
  if (phase === 'investigating' && effectOf) return `effect of ${effectOf}`;
  if (phase === 'no-fault' && isLeftStopped) return 'left stopped';
  if (phase === 'awaiting-approval') return 'needs approval';
  if (phase === 'escalated') return taken ? 'taken over' : 'needs you';
  return phase === 'closed-by-person' && isInquiry(id ?? ticket ?? '') ? 'investigated' : phase;
}

/** Above an account of what people or another ticket changed, `self-cleared` would claim that they had no part in it. */
export const toHeadingStatus = (status: string, observed: object | undefined): string =>
  status === 'self-cleared' && observed ? 'recovered' : status;
