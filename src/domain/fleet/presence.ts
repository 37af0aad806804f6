import { getSupportedHypothesis } from '../diagnosis/hypotheses.js';
import type { Hypothesis } from '../diagnosis/hypothesis.js';
import { isAboutRisk } from '../dispatch/cause-groups.js';
import { listUndoneSteps } from '../episodes/reopen.js';
import { CLUSTER } from '../ids.js';
import { listRootViolations } from '../monitor/consequences.js';
import { isAlert, sortBySeverity, toSymptomId, type Violation } from '../monitor/violation.js';
import { truncateText } from '../text/plain-text.js';
import { hasUnexplainedSymptoms } from '../ticket/reopening.js';
import { findLastAlertPage } from '../ticket/second-responder.js';
import { listAllViolations, type Ticket } from '../ticket/ticket.js';
import { listLastPlanSteps } from '../ticket/undo.js';
import { getFailureStart } from './incident.js';
import {
  ALONE,
  type Effect,
  MAX_EFFECTS,
  type Outline,
  type Place,
  type Presence,
  type SharedDiagnosis,
  type SharedPlan,
} from './members.js';
import { describePlacedChange, type PlacedChange } from './same-change.js';

const MAX_NAMES = 20;
const MAX_SYMPTOMS = 5;
const MAX_TEXT_CHARACTERS = 200;

const toNames = (names: readonly string[]): readonly string[] => [...new Set(names)].sort().slice(0, MAX_NAMES);
const shorten = (text: string): string => truncateText(text, MAX_TEXT_CHARACTERS);

/** `hosts` has the host of each failing node or, if that is not known, the node's own name. */
export type LocalOutline = Outline & { readonly hosts: readonly string[] };

/** A presence in its service's own names for hosts, which only a worker can translate. */
export interface LocalPresence extends LocalOutline, Omit<Presence, 'plan'> {
  readonly plan?: Omit<SharedPlan, 'changes'> & { readonly changes: readonly PlacedChange[] };
}

export function describePresence(ticket: Ticket, unitMs: number): LocalPresence {
  const symptoms = sortBySeverity(listRootViolations(ticket.violations));
  const explainedBy = hasUnexplainedSymptoms(ticket) ? undefined : ticket.explainedBy;
  const diagnosis = describeDiagnosis(ticket);
  return {
    ...describeOutline(ticket, unitMs, explainedBy ? 'open' : getStage(ticket, diagnosis)),
    symptoms: symptoms.slice(0, MAX_SYMPTOMS).map((one) => ({
      id: toSymptomId(one),
      severity: one.severity,
      message: shorten(one.message),
      since: one.since,
    })),
    ...(symptoms.length > MAX_SYMPTOMS && { hasFurtherSymptoms: true }),
    diagnosis,
    plan: describePlan(ticket) ?? describeRepair(ticket),
    explainedBy,
  };
}

function describeOutline(ticket: Ticket, unitMs: number, stage: Outline['stage']): LocalOutline {
  const { violations, pending, applied, proposals, proof, phase } = ticket;
  const symptoms = listAllViolations(ticket);
  const onNodes = symptoms.flatMap(({ target, host }) => (target && target !== CLUSTER ? { target, host } : []));
  const steps = [...(pending?.proposal.steps ?? []), ...applied];
  const ran =
    (phase === 'verifying' && !ticket.gitWait) || phase === 'resolved'
      ? proposals.findLast(({ end }) => end === 'ran')
      : undefined;
  return {
    ticket: ticket.id,
    environment: ticket.environment,
    since: getFailureStart(ticket),
    severity: ticket.severity,
    symptom: shorten(ticket.symptom),
    sign: getSign(violations.length > 0 ? violations : symptoms),
    ...(symptoms.some(({ isStopped }) => isStopped) && { isStopped: true }),
    checks: toNames(symptoms.map(({ invariant }) => invariant)),
    nodes: toNames(onNodes.map(({ target }) => target)),
    hosts: toNames(onNodes.map(({ target, host }) => host ?? target)),
    stage,
    planned: toNames(steps.map(({ service = ticket.subject, target }) => `${service}/${target}`)),
    ...(ran && { repair: shorten(ran.title) }),
    pagedAt: findLastAlertPage(violations),
    hasRecovered: violations.length === 0 || proof?.result === 'healthy',
    unitMs,
  };
}

function getSign(violations: readonly Violation[]): Outline['sign'] {
  const checks = violations.filter((one) => !isAlert(one));
  if (checks.length === 0) return 'alert';
  if (isAboutRisk(checks)) return 'risk';
  return checks.some(({ isDown }) => isDown) ? 'down' : 'check';
}

function getStage({ phase, firstActAt, hints, retry }: Ticket, diagnosis?: SharedDiagnosis): Outline['stage'] {
  if (diagnosis) return phase === 'escalated' ? 'handed-over' : 'planned';
  return hints.length > 0 || retry || firstActAt ? 'directed' : 'open';
}

/** A hypothesis is shared once the investigation has ended in a plan, in a handover, or at another ticket's cause. */
function describeDiagnosis(ticket: Ticket): SharedDiagnosis | undefined {
  const { phase, hypotheses, pending, proposals, explainedBy, trail, openedAt } = ticket;
  const thought = trail.events.findLast((event) => event.type === 'thought');
  const found = getSupportedHypothesis(hypotheses);
  const hasPlanned =
    pending?.ruling || proposals.some(({ cause, ruling }) => ruling && cause.class === found?.cause.class);
  if (!hasPlanned && !explainedBy && (phase === 'filed' || phase === 'investigating' || phase === 'proposing'))
    return undefined;
  const isByRules = hypotheses.length > 0 && thought?.model === null;
  return {
    at: thought?.at ?? openedAt,
    cause: describeFinding(ticket),
    explains: listHandledCauses(ticket).flatMap(({ explains = [] }) => explains),
    ...(isByRules && { isByRules }),
  };
}

/** A handover tells people of every cause that was found, but a plan removes only one. */
function listHandledCauses({ phase, hypotheses, pending, repairedCause }: Ticket): readonly Hypothesis[] {
  const found = hypotheses.filter(({ status }) => status !== 'open' && status !== 'refuted');
  const planned = phase === 'escalated' ? undefined : (pending?.proposal.hypothesis ?? repairedCause?.id);
  return found.some(({ id }) => id === planned) ? found.filter(({ id }) => id === planned) : found;
}

export function describeFinding({ hypotheses }: Ticket): string | undefined {
  const found = getSupportedHypothesis(hypotheses);
  return found && !found.isSymptom ? shorten(found.claim) : undefined;
}

/** A plan that is only advice makes no change, so no other ticket can rely on it. */
function describePlan({ pending, phase, subject }: Ticket): LocalPresence['plan'] {
  const { ruling, proposal } = pending ?? {};
  if (!proposal || !ruling || ruling.kind === 'forbidden' || ruling.code === 'MEDIC_POLICY_OBSERVE') return undefined;
  const changes = proposal.steps.flatMap((step) => (step.isCheck ? [] : describePlacedChange(step, subject)));
  const isPermitted = phase === 'remediating' || ruling.kind === 'pre-approved';
  return changes.length > 0 ? { title: shorten(proposal.title), changes, isPermitted } : undefined;
}

/**
 * A plan counts until it has been verified, because another ticket's reasoner may have read the service before it ran.
 * One that did not last counts while its fault is back, which keeps other tickets from making the same repair.
 */
function describeRepair(ticket: Ticket): LocalPresence['plan'] {
  const { phase, gitWait, violations, proposals, subject } = ticket;
  const repair = proposals.findLast(({ end }) => end === 'ran');
  if (!repair) return undefined;
  const describe = (title: string, steps: Ticket['applied']) => ({
    title: shorten(title),
    changes: steps.flatMap((step) => (step.isCheck ? [] : describePlacedChange(step, subject))),
    isPermitted: true,
  });
  if (phase === 'verifying' && !gitWait) return describe(repair.title, listLastPlanSteps(ticket));
  const undone = describe(`${repair.title} (it did not last)`, listUndoneSteps(ticket));
  return undone.changes.length > 0 && violations.length > 0 ? undone : undefined;
}

/** The gate forgets the tickets that close, but a lead's record keeps them. */
export function takePlace({ incident: before = ALONE }: Ticket, place: Place): Place {
  const former = before.effects
    .filter((old) => !place.lead && place.effects.every((one) => one.ticket !== old.ticket))
    .map((old): Effect => (old.state === 'waiting' ? { ...old, state: 'separate' } : old));
  const keepsPath = place.lead?.ticket === before.lead?.ticket && before.path.length > place.path.length;
  const effects = [...place.effects, ...former].slice(0, MAX_EFFECTS);
  return { ...place, effects, ...(keepsPath && { path: before.path }) };
}
