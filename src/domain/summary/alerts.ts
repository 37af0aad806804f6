import { describeAlertReading, findAlertReading, isAlertQuery } from '../diagnosis/alert-reading.js';
import type { AlertGraph, Evidence } from '../diagnosis/evidence.js';
import { type Instant, msBetween } from '../ids.js';
import { type AlertFacts, sortBySeverity } from '../monitor/violation.js';
import { listAllViolations, type Ticket } from '../ticket/ticket.js';
import { withAge } from './symptoms.js';

const MAX_ALERTS = 2;

interface ShownAlert extends AlertFacts {
  readonly name: string;
  readonly message: string;
  readonly fingerprint: string;
  readonly evidence?: Evidence;
}

/** Lists a ticket's main alerts, each with the latest reading of its expression for the current diagnosis. */
export function listShownAlerts(ticket: Ticket): ShownAlert[] {
  const violations = new Map(sortBySeverity(listAllViolations(ticket)).map((one) => [one.fingerprint, one]));
  const current = ticket.evidence.slice(ticket.episodes?.investigation.evidence);
  return [...violations.values()]
    .flatMap(({ fingerprint, alert, message }) => {
      if (!alert) return [];
      const evidence = findAlertReading(fingerprint, current);
      return { ...alert, name: alert.labels.alertname ?? 'unnamed', message, fingerprint, evidence };
    })
    .sort((a, b) => Number(!a.evidence) - Number(!b.evidence))
    .slice(0, MAX_ALERTS);
}

/** Lists the values of an alert's graphed condition that verification has measured since the graph was drawn. */
export function listLaterValues({ trail }: Ticket, fingerprint: string, graph: AlertGraph) {
  const drawnAt = graph.fromMs + (graph.values.length - 1) * graph.stepMs;
  return trail.events.flatMap((event) => {
    if (event.type !== 'sampled') return [];
    const check = event.sample.alerts?.find((one) => one.fingerprint === fingerprint);
    const [at, value] = [Date.parse(event.sample.at), check?.values?.[graph.term ?? -1]];
    return value === undefined || at <= drawnAt ? [] : { at, value, isPast: check?.state === 'firing' };
  });
}

/** Gives each main alert's value, expression, related alerts and runbook, or says what is missing. */
export function summariseAlerts(ticket: Ticket, now?: Instant): string[] {
  const alerts = listShownAlerts(ticket);
  const lines = alerts.flatMap((alert, index) => [
    ...describeValue(ticket, alert, index === 0, now),
    ...(Object.keys(alert.labels).every((name) => GENERIC_LABELS.includes(name))
      ? [`${alert.name} has no label that says what it is about, such as instance or namespace`]
      : []),
    ...(alert.runbook ? [`Runbook: ${alert.runbook}`] : []),
  ]);
  // Prometheus knows the related alerts only if it evaluates the rules.
  const listing =
    alerts.some(({ evidence }) => evidence?.alert?.expression?.from !== 'rule') &&
    ticket.evidence.findLast(
      ({ call, exit }) =>
        exit === 200 && call?.kind === 'http' && call.api === 'alertmanager' && call.path.startsWith('/api/v2/alerts?'),
    );
  return [
    ...new Set(lines),
    ...describeStanding(ticket, now),
    ...(listing ? [withAge(`${listing.id} Alertmanager has ${listing.line}`, listing.at, now)] : []),
  ];
}

const DAY_MS = 86_400_000;

/** Says why a standing alert gets no further investigation. */
function describeStanding(ticket: Ticket, now = ticket.openedAt): string[] {
  const isStanding = ticket.violations.some(({ alert, since }) => alert && msBetween(since, now) >= DAY_MS);
  if (ticket.phase !== 'escalated' || !isStanding) return [];
  const evidence = ticket.episodes ? 'the evidence changes, ' : '';
  return [
    `Firing for over a day. Medic investigates again if it becomes more severe, ${evidence}another alert joins it, or you run \`medic retry ${ticket.id}\``,
  ];
}

const GENERIC_LABELS = ['alertname', 'severity', 'grafana_folder'];

function describeValue(
  ticket: Ticket,
  { name, source, expression, evidence }: ShownAlert,
  listsRelated: boolean,
  now?: Instant,
): string[] {
  const missing = expression ? null : MISSING[source ?? 'none'];
  if (evidence?.alert) {
    const [value, ...rest] = describeAlertReading({ ...evidence.alert, ...(!listsRelated && { related: [] }) });
    const line = `${evidence.id} ${name}: ${value}`;
    return [evidence.alert.expression ? withAge(line, evidence.at, now) : `${line}, and ${missing}`, ...rest];
  }
  const asked = ticket.evidence.filter(({ call }) => isAlertQuery(call));
  const failed = asked.findLast(({ failure }) => failure);
  if (failed) return [`${failed.id} ${name}: no graph, because the query failed: ${failed.line}`];
  // An alert that joined after the first queries has not been looked up yet.
  const [first] = ticket.trail.events;
  const isFirst = first?.type === 'filed' && first.violations.some(({ alert }) => alert?.labels.alertname === name);
  if (asked.length > 0 || !isFirst || ticket.spent.turns === 0 || ticket.cleared.length > 0) return [];
  return [`${name}: no graph, because ${source === 'grafana' ? missing : '`tools.prometheus` is not set'}`];
}

const MISSING = {
  grafana: "Grafana's alerts do not include their query",
  prometheus: 'the expression in its generatorURL was not kept',
  other: 'its generatorURL holds no expression',
  none: 'the alert has no generatorURL',
} as const;
