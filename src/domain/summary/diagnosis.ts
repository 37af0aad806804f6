import { isChangesQuery } from '../change-log/ticket-changes.js';
import { formatTarget } from '../diagnosis/cause.js';
import { getLeadingHypothesis, isUntested } from '../diagnosis/hypotheses.js';
import { type Hypothesis, type KeyFact, MAX_KEY_FACTS } from '../diagnosis/hypothesis.js';
import { describeAnsweredCall } from '../diagnosis/query.js';
import { isKnowledgeQuery } from '../diagnosis/runbook.js';
import { type EvidenceId, getTicketSubject, isImplicitSubject, type Target, type TicketId } from '../ids.js';
import { getLastDiagnosis } from '../ticket/manual-fix.js';
import { isClosed } from '../ticket/phases.js';
import { listCurrentEvidence } from '../ticket/retry.js';
import type { Ticket, Upstream } from '../ticket/ticket.js';
import { describeCurrentSymptom } from './symptoms.js';

export interface Diagnosis {
  /** The most likely cause. It is `confirmed` only once its repair has been verified. */
  readonly cause: (ListedCause & { readonly certainty: 'confirmed' | 'supported' | 'suspected' }) | null;
  /** The facts that decide the cause or, if none is supported, the results of the latest queries. */
  readonly facts: readonly ShownFact[];
  readonly alsoSupported: readonly ListedCause[];
  readonly ruledOut: readonly ListedCause[];
  /** Possible causes with no evidence for or against them. */
  readonly notChecked: readonly ListedCause[];
}

export interface ListedCause {
  /** Such as `process-dead`. */
  readonly name: string;
  readonly target: Target;
  readonly claim: string;
  readonly because: string;
  readonly evidence: readonly EvidenceId[];
}

export interface ShownFact extends Omit<KeyFact, 'evidence'> {
  readonly evidence: readonly EvidenceId[];
}

export function getHeadline(ticket: Ticket): string {
  if (ticket.agentRun) return ticket.report?.summary ?? ticket.symptom;
  const upstream = findBlamedUpstream(ticket);
  if (upstream) return describeUpstream(ticket.subject, upstream);
  const leading = findLeadingCause(ticket);
  return leading && leading.status !== 'open' ? leading.claim : (describeCurrentSymptom(ticket) ?? ticket.symptom);
}

/**
 * Lists the other services that a ticket's supported cause names, or that its plan changes. A host's ticket also lists
 * the unit that it blames, which may be the name of a service. A ticket that blames none gets no field.
 */
export function getBlameField(ticket: Ticket): { blames?: readonly string[] } {
  const { subject, upstream, pending } = ticket;
  const leading = findLeadingCause(ticket);
  const cause = leading && leading.status !== 'open' && !isOnlySymptom(leading) ? leading.cause : null;
  const unit = isImplicitSubject(subject) && subject !== `host.${cause?.target}` ? cause?.target : undefined;
  const named = [
    cause?.service ?? unit?.replace(/\.service$/, ''),
    upstream?.state === 'down' ? upstream.service : undefined,
    ...(pending?.proposal.steps.map(({ service }) => service) ?? []),
  ];
  const blames = [...new Set(named.flatMap((name) => (name && name !== subject ? name : [])))];
  return blames.length > 0 ? { blames } : {};
}

/** Lists those of the open tickets that belong to a service, or blame it. */
export const listBlamingTickets = (
  open: readonly { readonly ticket: TicketId; readonly blames?: readonly string[] }[],
  service: string,
): TicketId[] =>
  open.flatMap(({ ticket, blames }) =>
    getTicketSubject(ticket) === service || blames?.includes(service) ? ticket : [],
  );

export const findBlamedUpstream = ({ upstream }: Ticket): Upstream | undefined =>
  upstream?.state === 'over' ? undefined : upstream;

const describeUpstream = (subject: string, { service, ticket, state }: Upstream): string =>
  `${subject} depends on ${service}, which ${state === 'down' ? 'is' : 'was'} down${ticket ? ` (${ticket})` : ''}`;

function blameUpstream(subject: string, upstream: Upstream): Diagnosis {
  const { service: target, impact: because } = upstream;
  const claim = describeUpstream(subject, upstream);
  return {
    cause: { name: 'upstream-down', target, claim, because, evidence: [], certainty: 'supported' },
    facts: [{ text: `${target}: ${because}`, evidence: [] }],
    alsoSupported: [],
    ruledOut: [],
    notChecked: [],
  };
}

export function summariseDiagnosis(ticket: Ticket): Diagnosis {
  const upstream = findBlamedUpstream(ticket);
  if (upstream) return blameUpstream(ticket.subject, upstream);
  const leading = findLeadingCause(ticket);
  const others = listHypotheses(ticket).filter((one) => one !== leading);
  return {
    cause: leading && !isOnlySymptom(leading) ? { ...toListedCause(leading), certainty: getCertainty(leading) } : null,
    facts: leading && leading.status !== 'open' ? listKeyFacts(leading, ticket) : listLatestResults(ticket),
    // The class `alert` only restates the ticket's symptom.
    alsoSupported: others
      .filter(({ status, cause }) => status === 'supported' && cause.class !== 'alert')
      .map(toListedCause),
    ruledOut: others.filter(({ status }) => status === 'refuted').map(toListedCause),
    notChecked: others.filter(isUntested).map(toListedCause),
  };
}

function listHypotheses(ticket: Ticket): readonly Hypothesis[] {
  const { phase, episodes, violations, hypotheses } = ticket;
  // A retry clears the hypotheses. If the service then turns out to be fixed, they still describe the incident.
  if (isClosed(phase)) return getLastDiagnosis(ticket);
  // The cause of an earlier episode is not shown for this one until fresh evidence has confirmed it.
  const isInDoubt =
    episodes?.isUnchecked && violations.length > 0 && ['filed', 'investigating', 'escalated'].includes(phase);
  return isInDoubt ? [] : hypotheses;
}

/** While there is a plan, the cause is the one that the plan repairs. */
function findLeadingCause(ticket: Ticket): Hypothesis | null {
  const hypotheses = listHypotheses(ticket);
  const planned = hypotheses.find(
    ({ id, status }) => id === ticket.pending?.proposal.hypothesis && status !== 'refuted',
  );
  return planned ?? getLeadingHypothesis(hypotheses);
}

const isOnlySymptom = ({ isSymptom, status }: Hypothesis) => isSymptom && status !== 'confirmed';

const getCertainty = ({ status }: Hypothesis) =>
  status === 'confirmed' || status === 'supported' ? status : 'suspected';

const toListedCause = (hypothesis: Hypothesis): ListedCause => ({
  name: hypothesis.cause.class,
  target: formatTarget(hypothesis.cause),
  claim: hypothesis.claim,
  because: hypothesis.because,
  evidence: hypothesis.status === 'refuted' ? hypothesis.against : hypothesis.for,
});

const listKeyFacts = ({ facts = [], because, for: cited }: Hypothesis, { evidence }: Ticket): readonly ShownFact[] =>
  facts.length > 0
    ? facts.map((fact) => {
        const service = evidence.find(({ id }) => id === fact.evidence)?.service;
        return { ...fact, text: service ? `[${service}] ${fact.text}` : fact.text, evidence: [fact.evidence] };
      })
    : [{ text: because, evidence: cited }];

function listLatestResults(ticket: Ticket): readonly ShownFact[] {
  if (ticket.agentRun) return [];
  const current = isClosed(ticket.phase) ? ticket.evidence : listCurrentEvidence(ticket);
  return current
    .filter(
      ({ at, call }) => at >= (ticket.symptomLog?.reopenedAt ?? '') && !isKnowledgeQuery(call) && !isChangesQuery(call),
    )
    .flatMap(({ id, call, service, failure, line }) =>
      call ? [{ text: `${describeAnsweredCall(call, service)} -> ${failure ?? line}`, evidence: [id] }] : [],
    )
    .slice(-MAX_KEY_FACTS);
}
