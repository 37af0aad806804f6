import { hasSeveralCauses } from '../diagnosis/hypotheses.js';
import { type Instant, msBetween } from '../ids.js';
import { isAlert, isUrgent, sortBySeverity, type Violation } from '../monitor/violation.js';
import { buildOverviewParts, formatSectionsAsText } from '../render/overview.js';
import { getHeadline } from '../summary/diagnosis.js';
import { listWaitingEffects } from '../summary/incident.js';
import { shortHash } from '../text/short-hash.js';
import { type AlertReference, type Findings, isPage, type NoticeKind } from './notification.js';
import { listAllViolations, type Ticket } from './ticket.js';

/**
 * An alert waits for its `for`, so the checks of its own fault fail before it fires. A check that begins later than this
 * is news to whoever the alert paged. No one has investigated an effect's alert, so it must not precede its cause.
 */
const SAME_FAULT_MS = { own: 60_000, effect: 0 };
/** The histories of tickets without episodes were recorded with these limits. */
const SAME_FAULT_WITHOUT_EPISODES_MS = { own: 10 * 60_000, effect: 10 * 60_000 };
const MAX_REFERENCES = 10;

const findPagerDutyId = ({ invariant }: Violation): string | undefined =>
  /^alert:pagerduty-([A-Z\d]+)$/.exec(invariant)?.[1];

/** Teams route `warning` and `error` in many ways, so those are not taken to have woken anyone. */
const isPagingAlert = (one: Violation): boolean =>
  isAlert(one) && (findPagerDutyId(one) ? isUrgent(one.severity) : one.severity === 'critical');

export const findLastAlertPage = (violations: readonly Violation[]): Instant | null =>
  violations
    .filter(isPagingAlert)
    .map(({ since }) => since)
    .sort()
    .at(-1) ?? null;

/**
 * Says why a handover needs no page: an alert has `paged` someone for all of the incident, or it consists only of alerts,
 * which the team has `routed` as it sees fit. Nothing covers Medic's own repair.
 */
export function findAlertCover(ticket: Ticket): 'paged' | 'routed' | undefined {
  const { violations, firstActAt, returned, agentRun, openedAt } = ticket;
  if (firstActAt || returned || agentRun) return undefined;
  const symptoms = violations.length > 0 ? violations : listAllViolations(ticket);
  const effects = listWaitingEffects(ticket);
  const checks = symptoms.filter((one) => !isAlert(one));
  const withinMs = ticket.episodes ? SAME_FAULT_MS : SAME_FAULT_WITHOUT_EPISODES_MS;
  const covers = (at: Instant | null, ms: number) => at && checks.every(({ since }) => msBetween(at, since) <= ms);
  const isOneEvent =
    covers(findLastAlertPage(symptoms), withinMs.own) ||
    // Version 0.4 did not record when an effect's alert began, and its histories have to replay.
    effects.some(({ isAlert, severity, pagedAt = isAlert && severity === 'critical' ? openedAt : null }) =>
      covers(pagedAt, withinMs.effect),
    );
  // With several causes, nothing shows that the alert is about the cause of the failing checks.
  const mayBeUnrelated = checks.length > 0 && ticket.episodes && hasSeveralCauses(ticket.hypotheses);
  if (isOneEvent && !mayBeUnrelated) return 'paged';
  return checks.length === 0 && effects.every((one) => one.isAlert) ? 'routed' : undefined;
}

export const listAlertReferences = (violations: readonly Violation[]): readonly AlertReference[] =>
  sortBySeverity(violations)
    .flatMap((one): AlertReference | [] => {
      const incident = findPagerDutyId(one);
      return incident ? { incident } : one.alert ? { labels: one.alert.labels, since: one.since } : [];
    })
    .slice(0, MAX_REFERENCES);

/** Lists the alerts and effects that may each have an incident of their own in PagerDuty. */
export const listUrgentAlerts = (ticket: Ticket): readonly string[] =>
  [
    ...ticket.violations.flatMap((one) => (isAlert(one) && isUrgent(one.severity) ? one.fingerprint : [])),
    ...listWaitingEffects(ticket).flatMap((one) => (one.isAlert && isUrgent(one.severity) ? one.ticket : [])),
  ].slice(0, MAX_REFERENCES);

/** Returns nothing unless the incident has an alert, and the notice reports a conclusion. */
export function describeFindings(ticket: Ticket, kind: NoticeKind): Findings | undefined {
  const symptoms = listAllViolations(ticket);
  const effects = listWaitingEffects(ticket);
  const hasAlert = symptoms.some(isAlert) || effects.some((one) => one.isAlert);
  if (!hasAlert || !(isPage(kind) || (kind === 'closed' && ticket.phase === 'resolved'))) return undefined;
  const { problem, diagnosis, response } = buildOverviewParts(ticket);
  // A long text is cut at its end, so what Medic did or proposes comes before the evidence.
  const sections = [...problem, ...response, ...diagnosis].filter(
    ([, , role]) => !['next', 'usage', 'history', 'other-causes'].includes(role?.id ?? ''),
  );
  const cause = ticket.hypotheses.length > 0 && getHeadline(ticket);
  return {
    id: shortHash(JSON.stringify([ticket.openedAt, kind, cause, ticket.pending?.proposal.title, ticket.lastActAt])),
    text: formatSectionsAsText(sections).join('\n'),
    alerts: listAlertReferences(symptoms),
    effects: effects.slice(0, MAX_REFERENCES).map((one) => one.ticket),
  };
}
