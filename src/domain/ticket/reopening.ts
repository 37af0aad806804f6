import { formatTarget } from '../diagnosis/cause.js';
import { getLeadingHypothesis } from '../diagnosis/hypotheses.js';
import { INITIAL_PROGRESS } from '../diagnosis/progress.js';
import { getWorkloadName, SYMPTOM_WINDOW_MS } from '../dispatch/correlation.js';
import { CLUSTER, type Instant, msBetween } from '../ids.js';
import {
  findWorst,
  isAlert,
  isMoreSevere,
  isUrgent,
  mergeViolations,
  refreshViolations,
  takesPriority,
  type Violation,
} from '../monitor/violation.js';
import type { Limits } from './limits.js';
import type { SymptomLog, Ticket } from './ticket.js';
import { listAllViolations } from './ticket.js';

const EMPTY_LOG: SymptomLog = { handled: {}, unhandled: [], reopenCount: 0 };

/* These two limits apply only to tickets without episodes, whose recorded histories need them in order to replay. */
const MAX_MINOR_REOPENINGS = 3;

export const FLAP_WINDOW_MS = 3_600_000;

const getLog = ({ symptomLog }: Ticket): SymptomLog => symptomLog ?? EMPTY_LOG;

export const getNewSymptoms = (ticket: Ticket): readonly Violation[] => getLog(ticket).unhandled;

/** Lists the standing symptoms that joined without an investigation, and that no other symptom explains. */
export const listUnseenSymptoms = (ticket: Ticket): readonly Violation[] =>
  ticket.violations.filter(({ fingerprint, causedBy }) => !causedBy && !getLog(ticket).handled[fingerprint]);

/** A known symptom is new again if fresh evidence calls for a response. */
export const hasNewSymptoms = (ticket: Ticket): boolean =>
  getNewSymptoms(ticket).length > 0 || ticket.episodes?.due !== undefined;

/**
 * Checks whether the new symptoms leave the pending plan as it is: each is on the node that the plan repairs, and ranks
 * below a symptom of that node, as failing queries do on a node that is down.
 */
export function isPlanStillCurrent(ticket: Ticket): boolean {
  const node = ticket.pending ? formatTarget(ticket.pending.proposal.cause) : undefined;
  const known = ticket.violations.filter(({ target }) => target === node);
  return getNewSymptoms(ticket).every(
    (symptom) => symptom.target === node && known.some((one) => takesPriority(one, [symptom])),
  );
}

/**
 * Checks whether the new symptoms are only the diagnosed fault getting worse: a known check has crossed a second
 * threshold, or one more check of the same symptom fails in the same place, or a known failure has a further effect,
 * or the cause that the pending plan removes explains them.
 */
export function isSameFaultWorse(ticket: Ticket): boolean {
  const { handled, unhandled } = getLog(ticket);
  const hasRisen = ({ fingerprint, severity }: Violation) => isMoreSevere(severity, handled[fingerprint] ?? severity);
  const isNew = (one: Violation) =>
    !hasRisen(one) && unhandled.some(({ fingerprint }) => fingerprint === one.fingerprint);
  const diagnosed = ticket.violations.filter((one) => !isNew(one));
  const expected = ticket.violations.filter((one) => isExpected(ticket, one));
  const isExplained = (symptom: Violation) =>
    isExpected(ticket, symptom) ||
    expected.some((one) => symptom.causedBy === one.fingerprint && followsFrom(one, symptom));
  return unhandled.every(
    (symptom) => hasRisen(symptom) || isExplained(symptom) || diagnosed.some((one) => followsFrom(one, symptom)),
  );
}

/** A stopped process is a cause in itself, and so is a failure that lists its own effects, such as a node's removal. */
function isExpected({ pending }: Ticket, { invariant, target, isStopped, explains }: Violation): boolean {
  if (!pending?.expectedChecks?.includes(invariant) || isStopped || explains) return false;
  return target === formatTarget(pending.proposal.cause);
}

function followsFrom(known: Violation, { fingerprint, target, priority, causedBy, measure }: Violation): boolean {
  if (causedBy === known.fingerprint) return [known.target, CLUSTER, null].includes(target);
  if (target !== known.target) return false;
  // A failure that explains a known one is a deeper cause, unless it is the deadline that the known one warned of.
  if (known.causedBy === fingerprint) return known.risk === 'deadline';
  // All YAML checks share one priority, however unrelated they are.
  if (measure || known.measure) return measure === known.measure;
  return priority !== undefined && priority === known.priority;
}

export interface SymptomChange {
  readonly at: Instant;
  /** New symptoms, and known ones whose severity rose. */
  readonly added: readonly Violation[];
  readonly cleared: readonly Violation[];
}

/**
 * Raises a ticket's severity to that of its worst symptom, and queues the symptoms that need a new investigation.
 *
 * @param ticket - The ticket before `change` is applied to its violations.
 */
export function triageSymptoms(
  ticket: Ticket,
  { at, added, cleared }: SymptomChange,
): Pick<Ticket, 'severity' | 'symptom' | 'symptomLog'> {
  const log = getLog(ticket);
  const replaced = new Set([...added, ...cleared].map(({ fingerprint }) => fingerprint));
  const fresh = [
    ...added.filter((symptom) => needsInvestigation(ticket, symptom, at)),
    ...listUndiagnosed(ticket, cleared),
  ];
  const worst = findWorst(added);
  const isWorse = worst !== undefined && isMoreSevere(worst.severity, ticket.severity);
  return {
    severity: isWorse ? worst.severity : ticket.severity,
    symptom: isWorse ? worst.message : ticket.symptom,
    symptomLog: { ...log, unhandled: [...log.unhandled.filter((v) => !replaced.has(v.fingerprint)), ...fresh] },
  };
}

/** Queues failures that verification found for a new investigation, without waiting for the monitor to report them. */
export function queueSymptoms(ticket: Ticket, symptoms: readonly Violation[]): Pick<Ticket, 'severity' | 'symptomLog'> {
  const log = getLog(ticket);
  const worst = findWorst(symptoms)?.severity ?? ticket.severity;
  return {
    severity: isMoreSevere(worst, ticket.severity) ? worst : ticket.severity,
    symptomLog: { ...log, unhandled: mergeViolations(log.unhandled, symptoms) },
  };
}

/** Lists the severe symptoms left on other nodes after the diagnosed node has recovered. */
function listUndiagnosed(
  { hypotheses, violations, firstActAt }: Ticket,
  cleared: readonly Violation[],
): readonly Violation[] {
  const cause = getLeadingHypothesis(hypotheses)?.cause;
  const diagnosed = cause && formatTarget(cause);
  const left = violations.filter(({ fingerprint }) => !cleared.some((one) => one.fingerprint === fingerprint));
  const isOnDiagnosed = ({ target }: Violation) => target === diagnosed;
  if (firstActAt !== null || !cleared.some(isOnDiagnosed) || left.some(isOnDiagnosed)) return [];
  return left.filter(
    ({ target, severity }) => target !== null && target !== CLUSTER && isMoreSevere(severity, 'medium'),
  );
}

export function refreshSymptoms(
  { violations, symptom }: Ticket,
  refreshed: readonly Violation[],
): Pick<Ticket, 'violations' | 'symptom'> {
  const current = refreshViolations(violations, refreshed);
  const headline = current[violations.findIndex(({ message }) => message === symptom)];
  return { violations: current, symptom: headline?.message ?? symptom };
}

/**
 * Checks whether a symptom needs a new investigation.
 * - One fault usually breaks several checks within seconds. A symptom that is no worse than the known symptoms
 *   therefore counts as a separate fault only if it started later and a different diagnosis rule covers it.
 * - A symptom that is the cause of a known symptom always needs an investigation.
 * - A symptom that is a consequence of a known symptom needs an investigation only if it is severe and appears later on
 *   another node.
 */
function needsInvestigation(ticket: Ticket, symptom: Violation, at: Instant): boolean {
  if (isEcho(ticket, symptom)) return false;
  if (isMoreSevere(symptom.severity, ticket.severity)) return true;
  if (isHandled(ticket, symptom, at) || isOnReplacement(ticket, symptom)) return false;
  const { violations, openedAt } = ticket;
  const isKnown = violations.some(({ fingerprint }) => fingerprint === symptom.fingerprint);
  if (isKnown || violations.some(({ causedBy }) => causedBy === symptom.fingerprint)) return true;
  const { reopenCount, reopenedAt = openedAt } = getLog(ticket);
  const isLate = msBetween(reopenedAt, symptom.since) > SYMPTOM_WINDOW_MS;
  if (violations.some(({ fingerprint }) => fingerprint === symptom.causedBy))
    return isLate && isSevereOnAnotherNode(symptom, violations);
  if (takesPriority(symptom, violations)) return true;
  const hasSameRule = symptom.priority !== undefined && violations.some((v) => v.priority === symptom.priority);
  // All YAML checks share one rule, however unrelated they are, and so do all alerts.
  if (ticket.episodes)
    return (
      isLate &&
      (!hasSameRule || isAlert(symptom) || !violations.some((one) => one.isDown || one.measure === symptom.measure))
    );
  // A standing alert keeps its ticket open for weeks, and must not keep later ones from being investigated.
  const isLaterAlert = symptom.alert !== undefined && msBetween(reopenedAt, symptom.since) > FLAP_WINDOW_MS;
  return isLaterAlert || (isLate && !hasSameRule && reopenCount < MAX_MINOR_REOPENINGS);
}

/** A failure of the pod that replaced a failing one is the same symptom again. Fresh evidence says whose fault it is. */
const isOnReplacement = (ticket: Ticket, { invariant, target, node }: Violation): boolean =>
  ticket.episodes !== undefined &&
  node === 'replaceable' &&
  listAllViolations(ticket).some(
    (one) =>
      one.invariant === invariant &&
      target &&
      one.target &&
      one.target !== target &&
      getWorkloadName(one.target) === getWorkloadName(target),
  );

/** An alert that began with the ticket's failure reports that failure again. It matters only if it makes it urgent. */
const isEcho = ({ incident, openedAt, severity, violations }: Ticket, symptom: Violation): boolean =>
  incident !== undefined &&
  isAlert(symptom) &&
  violations.length > 0 &&
  msBetween(openedAt, symptom.since) <= SYMPTOM_WINDOW_MS &&
  (isUrgent(severity) || !isUrgent(symptom.severity));

const isSevereOnAnotherNode = ({ target, severity }: Violation, known: readonly Violation[]): boolean =>
  target !== null && target !== CLUSTER && isMoreSevere(severity, 'medium') && known.every((v) => v.target !== target);

function isHandled(ticket: Ticket, { fingerprint, severity }: Violation, at: Instant): boolean {
  const handledAs = getLog(ticket).handled[fingerprint];
  if (handledAs === undefined || isMoreSevere(severity, handledAs)) return false;
  const recovery = ticket.cleared.findLast(({ violation }) => violation.fingerprint === fingerprint);
  return recovery === undefined || ticket.episodes !== undefined || msBetween(recovery.at, at) < FLAP_WINDOW_MS;
}

/** A symptom is handled once Medic starts to investigate it or a person is notified of it. */
export function markHandled(ticket: Ticket, symptoms: readonly Violation[]): SymptomLog {
  const log = getLog(ticket);
  const handled = { ...log.handled };
  for (const { fingerprint, severity } of [...symptoms, ...log.unhandled]) {
    const before = handled[fingerprint];
    if (before === undefined || isMoreSevere(severity, before)) handled[fingerprint] = severity;
  }
  return { ...log, handled, unhandled: [] };
}

/**
 * Discards a diagnosis that new symptoms have made outdated, and renews the limits on turns (investigation rounds),
 * queries and time for a new investigation. The limits on actions and cost still apply to the ticket as a whole.
 *
 * @param allowance - The limits that the ticket was opened with.
 */
export function discardDiagnosis(ticket: Ticket, at: Instant, allowance: Limits): Partial<Ticket> {
  const { violations, brokenBefore } = ticket;
  const log = markHandled(ticket, violations);
  const symptoms = getNewSymptoms(ticket);
  const headline = findWorst([...symptoms, ...violations]);
  return {
    symptom: headline?.message ?? ticket.symptom,
    symptomLog: { ...log, reopenCount: log.reopenCount + 1, reopenedAt: at },
    hypotheses: [],
    memory: undefined,
    proof: ticket.proof?.blockedBy ? ticket.proof : null,
    refusals: [],
    objections: [],
    progress: INITIAL_PROGRESS,
    brokenBefore: [...new Set([...brokenBefore, ...symptoms.map(({ fingerprint }) => fingerprint)])],
    limits: renewLimits(ticket, at, allowance),
  };
}

/** The new limits on turns, queries and time are what the ticket has used so far plus `allowance`. */
export const renewLimits = ({ limits, spent, openedAt, waitedMs }: Ticket, at: Instant, allowance: Limits): Limits => ({
  ...limits,
  turns: spent.turns + allowance.turns,
  looks: spent.looks + allowance.looks,
  wallMs: msBetween(openedAt, at) - waitedMs + allowance.wallMs,
});
