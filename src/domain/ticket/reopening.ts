import { formatTarget } from '../diagnosis/cause.js';
import { getLeadingHypothesis, getSupportedHypothesis } from '../diagnosis/hypotheses.js';
import { INITIAL_PROGRESS } from '../diagnosis/progress.js';
import { getWorkloadName } from '../dispatch/correlation.js';
import { CLUSTER, type Instant, msBetween } from '../ids.js';
import {
  findWorst,
  isAlert,
  isMoreSevere,
  mergeViolations,
  refreshViolations,
  sortBySeverity,
  takesPriority,
  toSymptomId,
  type Violation,
} from '../monitor/violation.js';
import type { Limits } from './limits.js';
import type { SymptomLog, Ticket } from './ticket.js';
import { listAllViolations } from './ticket.js';

const EMPTY_LOG: SymptomLog = { handled: {}, unhandled: [], reopenCount: 0 };

export const getLog = ({ symptomLog }: Ticket): SymptomLog => symptomLog ?? EMPTY_LOG;

export const getNewSymptoms = (ticket: Ticket): readonly Violation[] => getLog(ticket).unhandled;

export const isHandled = (ticket: Ticket, { fingerprint }: Violation): boolean =>
  getLog(ticket).handled[fingerprint] !== undefined;

export const hasUnexplainedSymptoms = (ticket: Ticket): boolean => getNewSymptoms(ticket).length > 0;

/** Lists the symptoms that are more severe than any that the reasoner has seen. */
export function listWorseSymptoms(ticket: Ticket): readonly Violation[] {
  const seen = Object.values(getLog(ticket).handled);
  return ticket.violations.filter(
    ({ severity }) => seen.length > 0 && seen.every((one) => isMoreSevere(severity, one)),
  );
}

/** A known symptom is new again if fresh evidence calls for a response. */
export const hasNewSymptoms = (ticket: Ticket): boolean =>
  hasUnexplainedSymptoms(ticket) || ticket.episodes?.due !== undefined;

export interface SymptomChange {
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
  { added, cleared }: SymptomChange,
): Pick<Ticket, 'severity' | 'symptom' | 'symptomLog'> {
  const log = getLog(ticket);
  const replaced = new Set([...added, ...cleared].map(({ fingerprint }) => fingerprint));
  const fresh = [...added.filter((symptom) => needsLook(ticket, symptom)), ...listUndiagnosed(ticket, cleared)];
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
 * A symptom needs a look unless the reasoner has seen it, or a failure mode knows it as a consequence of another. So does
 * one that has become worse, unless a plan for it is already waiting.
 */
export function needsLook(ticket: Ticket, symptom: Violation): boolean {
  const seenAs = getLog(ticket).handled[symptom.fingerprint];
  if (!ticket.pending && isMoreSevere(symptom.severity, seenAs ?? ticket.severity)) return true;
  return seenAs === undefined && !isOnReplacement(ticket, symptom) && !isKnownConsequence(ticket, symptom);
}

/** Lists the symptoms that no reasoner has seen, and that follow from none of those that it has seen and still stand. */
export function listOutlasting(ticket: Ticket): readonly Violation[] {
  // A symptom that arrived after the first turn is not marked as handled, but a diagnosis may still name it.
  const { explains = [] } = getSupportedHypothesis(ticket.hypotheses) ?? {};
  const isSeen = (one: Violation) => isHandled(ticket, one) || explains.includes(toSymptomId(one));
  const diagnosed = { ...ticket, violations: ticket.violations.filter(isSeen), cleared: [] };
  return ticket.violations.filter(
    (one) => !isSeen(one) && !isOnReplacement(ticket, one) && !isKnownConsequence(diagnosed, one),
  );
}

function isKnownConsequence({ violations, cleared, pending }: Ticket, symptom: Violation): boolean {
  const { invariant, target, isStopped, explains } = symptom;
  // A stopped process is a cause in itself, and so is a failure that lists its own effects, such as a node's removal.
  const isExpected =
    pending?.expectedChecks?.includes(invariant) &&
    target === formatTarget(pending.proposal.cause) &&
    !isStopped &&
    !explains;
  // An alert can arrive after the failure that raised it has been repaired.
  const atItsStart = cleared.flatMap(({ violation, at }) => (isAlert(symptom) && symptom.since <= at ? violation : []));
  return isExpected || [...violations, ...atItsStart].some((known) => followsFrom(known, symptom));
}

function followsFrom(known: Violation, symptom: Violation): boolean {
  if (known.fingerprint === symptom.fingerprint || known.fingerprint === symptom.causedBy) return true;
  // A failure that explains a known one is a deeper cause, unless it is the deadline that the known one warned of.
  if (known.causedBy === symptom.fingerprint) return known.risk === 'deadline' || known.isStopped === true;
  if (known.risk && known.invariant === symptom.invariant) return true;
  if (![known.target, CLUSTER, null].includes(symptom.target)) return false;
  if (known.isStopped || symptom.isStopped) return known.isStopped === true;
  // All YAML checks share one rank, however unrelated they are, and so do all alerts.
  if (known.measure || symptom.measure) return known.measure === symptom.measure && known.target === symptom.target;
  const isRanked = (one: Violation) => one.priority !== undefined && !isAlert(one);
  return isRanked(known) && isRanked(symptom) && !takesPriority(symptom, [known]);
}

/** Lists the symptoms that a plan's diagnosis has seen and left out. One that names none of the ticket's leaves none out. */
export function listLeftOut({ hypotheses, pending, violations }: Ticket): readonly Violation[] {
  const { explains = [] } = hypotheses.find(({ id }) => id === pending?.proposal.hypothesis) ?? {};
  const named = violations.filter((one) => explains.includes(toSymptomId(one)));
  return named.length > 0 ? violations.filter((one) => !named.some((known) => followsFrom(known, one))) : [];
}

/** Takes symptoms off a ticket, once they have gone to another. The ticket is then as severe as what remains. */
export function withoutSymptoms(ticket: Ticket, gone: readonly Violation[]): Partial<Ticket> {
  const fingerprints = gone.map(({ fingerprint }) => fingerprint);
  const stays = ({ fingerprint }: Violation) => !fingerprints.includes(fingerprint);
  const log = getLog(ticket);
  const rest = {
    violations: ticket.violations.filter(stays),
    cleared: ticket.cleared.filter(({ violation }) => stays(violation)),
  };
  const worst = findWorst(listAllViolations(rest));
  const [{ severity } = ticket] = sortBySeverity([
    ...(worst ? [worst] : []),
    ...(ticket.incident?.effects ?? []).filter(({ state }) => state !== 'separate'),
  ]);
  return {
    ...rest,
    severity,
    symptom: worst?.message ?? ticket.symptom,
    symptomLog: {
      ...log,
      handled: Object.fromEntries(Object.entries(log.handled).filter(([key]) => !fingerprints.includes(key))),
      unhandled: log.unhandled.filter(stays),
    },
    elsewhere: [...new Set([...(ticket.elsewhere ?? []), ...fingerprints])].slice(-MAX_ELSEWHERE),
    brokenBefore: [...new Set([...ticket.brokenBefore, ...fingerprints])],
  };
}

const MAX_ELSEWHERE = 200;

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
    explainedBy: undefined,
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
