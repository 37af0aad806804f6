import { formatTarget } from '../diagnosis/cause.js';
import { getSupportedHypothesis, hasSeveralCauses } from '../diagnosis/hypotheses.js';
import { getTargetScope } from '../dispatch/alert-scope.js';
import { getWorkloadName } from '../dispatch/correlation.js';
import { getCauseKey } from '../episodes/episodes.js';
import { describeCause, describeRequest, describeStep, listRootSymptoms, toSigns } from '../fleet/incident.js';
import type { Effect } from '../fleet/members.js';
import { isImplicitSubject, type Target } from '../ids.js';
import { isUrgent, toSymptomId, type Violation } from '../monitor/violation.js';
import { listWaitingEffects } from '../summary/incident.js';
import { shortHash } from '../text/short-hash.js';
import { isHandled } from '../ticket/reopening.js';
import { listAllViolations, type Ticket } from '../ticket/ticket.js';
import type { PageFacts } from './decide.js';

/** The request of a page that asks for no approval. */
export const HELP = 'help';

export const toSymptomTopic = ({ fingerprint, invariant, target, node }: Violation): string =>
  shortHash(node === 'replaceable' && target ? `${invariant} ${getWorkloadName(target)}` : fingerprint);

export const toEffectTopic = ({ ticket }: Pick<Effect, 'ticket'>): string => `effect ${ticket}`;

/** A ticket can need a person between two episodes. Its page is then about the symptoms that it has had. */
export const listPagedSymptoms = (ticket: Ticket): readonly Violation[] =>
  ticket.violations.length > 0 ? ticket.violations : listAllViolations(ticket);

/** Describes the page that a ticket would send now. */
export function describePage(ticket: Ticket): PageFacts {
  const symptoms = listPagedSymptoms(ticket).map(toSymptomTopic);
  return {
    audience: describeAudience(ticket),
    severity: ticket.severity,
    symptoms: [...new Set([...symptoms, ...listWaitingEffects(ticket).map(toEffectTopic)])],
    cause: toCauseTopic(ticket),
    request: toRequestTopic(ticket),
  };
}

/** Teams route pages by environment and cluster, and send those that are not urgent elsewhere. */
function describeAudience(ticket: Ticket): string {
  const { environment, severity, subject } = ticket;
  // One implicit subject takes the alerts of every cluster.
  const scopes = isImplicitSubject(subject)
    ? listPagedSymptoms(ticket).map((one) => getTargetScope(one.target ?? ''))
    : [];
  return `${environment}@${scopes.find(Boolean) ?? ''} ${isUrgent(severity) ? 'urgent' : severity}`;
}

/** That a symptom stands although its earlier cause is gone is news, even if no other has been found. */
function toCauseTopic(ticket: Ticket): string | null {
  const { comparison, restartedAt = [] } = ticket.episodes ?? {};
  const isOtherFault = comparison?.likeness === 'different' && ticket.violations.length > 0;
  return getCauseKey(ticket) || (isOtherFault ? `unknown cause ${restartedAt.length}` : null);
}

/** A plan is known by its steps. Each further approver is another person to ask. */
function toRequestTopic({ phase, pending }: Ticket): string {
  if (phase !== 'awaiting-approval' || !pending) return HELP;
  const steps = pending.proposal.steps.map((step) => [step.service, step.target, describeStep(step)]);
  return shortHash(JSON.stringify([steps, pending.approvals?.length ?? 0]));
}

/** Checks whether the diagnosis says that a symptom follows from its cause. */
export function isExplained(ticket: Ticket, symptom: Violation): boolean {
  const { hypotheses, pending } = ticket;
  const found = getSupportedHypothesis(hypotheses);
  if (!found) return false;
  const isOnCause = symptom.target === formatTarget(found.cause);
  if (isOnCause && pending?.expectedChecks?.includes(symptom.invariant)) return true;
  const isNamed = (one: Violation) => found.explains?.includes(toSymptomId(one)) === true;
  if (listAllViolations(ticket).some(isNamed)) return isNamed(symptom);
  return isHandled(ticket, symptom) && !hasSeveralCauses(hypotheses);
}

/** Lists the symptoms and effects that the diagnosis explains. */
export function listExplainedTopics(ticket: Ticket): readonly string[] {
  const symptoms = listPagedSymptoms(ticket).filter((one) => isExplained(ticket, one));
  const effects = getSupportedHypothesis(ticket.hypotheses) ? listWaitingEffects(ticket) : [];
  return [...symptoms.map(toSymptomTopic), ...effects.map(toEffectTopic)];
}

/** A page in words, so that another service's page can be compared with it once the names have been removed. */
export interface PageWords extends PageFacts {
  readonly cause: string;
  /** The nodes that fail. */
  readonly targets: readonly Target[];
}

export function describePageInWords(ticket: Ticket): PageWords {
  const roots = listRootSymptoms(ticket);
  return {
    audience: describeAudience(ticket),
    severity: ticket.severity,
    symptoms: roots.map(({ invariant, message }) => `check ${invariant}: ${message}`),
    cause: describeCause(ticket),
    request: describeRequest(ticket) + '\nfurther approver'.repeat(ticket.pending?.approvals?.length ?? 0),
    targets: [...new Set(roots.flatMap(({ target }) => target ?? []))],
  };
}

/**
 * Returns facts that are the same for every service of one kind with the same fault.
 *
 * @param names - The names of the service and its hosts.
 */
export function removeNames(words: PageWords, kind: string, names: readonly string[]): PageFacts {
  const mask = (...texts: readonly string[]) => toSigns(texts, [...names, ...words.targets]);
  return {
    audience: words.audience,
    severity: words.severity,
    symptoms: [`kind ${kind}`, ...mask(...words.symptoms)],
    cause: mask(words.cause).join(),
    request: mask(words.request).join(),
  };
}
