import { isAboutRisk } from '../dispatch/cause-groups.js';
import { CLUSTER } from '../ids.js';
import { isAlert, sortBySeverity, type Violation } from '../monitor/violation.js';
import { truncateText } from '../text/plain-text.js';
import { findLastAlertPage } from '../ticket/second-responder.js';
import { listAllViolations, type Ticket } from '../ticket/ticket.js';
import { MAX_EFFECTS } from './grouping.js';
import { getFailureStart } from './incident.js';
import { ALONE, type Effect, type Place, type Presence } from './members.js';

const MAX_NAMES = 20;
const MAX_TEXT_CHARACTERS = 200;

const toNames = (names: readonly string[]): readonly string[] => [...new Set(names)].sort().slice(0, MAX_NAMES);

/** `hosts` has the host of each failing node or, if that is not known, the node's own name. */
export function describePresence(ticket: Ticket, unitMs: number): Presence & { readonly hosts: readonly string[] } {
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
    symptom: truncateText(ticket.symptom, MAX_TEXT_CHARACTERS),
    sign: getSign(violations.length > 0 ? violations : symptoms),
    ...(symptoms.some(({ isStopped }) => isStopped) && { isStopped: true }),
    checks: toNames(symptoms.map(({ invariant }) => invariant)),
    nodes: toNames(onNodes.map(({ target }) => target)),
    hosts: toNames(onNodes.map(({ target, host }) => host ?? target)),
    stage: getStage(ticket),
    planned: toNames(steps.map(({ service = ticket.subject, target }) => `${service}/${target}`)),
    ...(ran && { repair: truncateText(ran.title, MAX_TEXT_CHARACTERS) }),
    pagedAt: findLastAlertPage(violations),
    hasRecovered: violations.length === 0 || proof?.result === 'healthy',
    unitMs,
  };
}

function getSign(violations: readonly Violation[]): Presence['sign'] {
  const checks = violations.filter((one) => !isAlert(one));
  if (checks.length === 0) return 'alert';
  if (isAboutRisk(checks)) return 'risk';
  return checks.some(({ isDown }) => isDown) ? 'down' : 'check';
}

function getStage({ phase, pending, firstActAt, hints, retry }: Ticket): Presence['stage'] {
  if (phase === 'escalated') return 'handed-over';
  if (pending?.ruling || firstActAt) return 'planned';
  return hints.length > 0 || retry ? 'directed' : 'open';
}

/** The gate forgets the tickets that close, but a lead's record keeps them. A lead is as urgent as its worst effect. */
export function takePlace(ticket: Ticket, place: Place): Pick<Ticket, 'incident' | 'severity'> {
  const before = ticket.incident ?? ALONE;
  const former = before.effects
    .filter((old) => !place.lead && place.effects.every((one) => one.ticket !== old.ticket))
    .map((old): Effect => (old.state === 'waiting' ? { ...old, state: 'separate' } : old));
  const keepsPath = place.lead?.ticket === before.lead?.ticket && before.path.length > place.path.length;
  const effects = [...place.effects, ...former].slice(0, MAX_EFFECTS);
  return {
    incident: { ...place, effects, ...(keepsPath && { path: before.path }) },
    severity: sortBySeverity([ticket, ...place.effects])[0]?.severity ?? ticket.severity,
  };
}
