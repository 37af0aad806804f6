import { type Instant, isImplicitSubject } from '../ids.js';
import { ALERT_PREFIX, type AlertOrigin, type Severity, sortBySeverity, type Violation } from '../monitor/violation.js';
import { describeAlert } from './alert-identity.js';
import { getAlertName } from './alert-labels.js';
import { readSeverity } from './alert-severity.js';
import { isOwnAlert, OWN_ALERT_REASON } from './own-notification.js';
import { placeAlert, placeAlerts, type TrackedAlert } from './place-alerts.js';
import type { AlertEstate } from './resolve-alert.js';

export interface Alert {
  /** Unique key, derived from all of the alert's labels. */
  readonly key: string;
  readonly status: 'firing' | 'resolved';
  readonly labels: Readonly<Record<string, string>>;
  /** The alert's own description, in one line. */
  readonly text: string;
  /** All of its annotations and labels, in at most `MAX_ALERT_DETAILS` characters. */
  readonly details?: string;
  readonly origin?: AlertOrigin;
  readonly since: Instant;
  /** Set by `rateAlert`. Until then, only the usual words are understood. */
  readonly severity?: Severity;
  /** Set if the status is `resolved` only because the sender has not repeated the alert for too long. */
  readonly expired?: true;
  readonly tracked?: TrackedAlert;
}

export const MAX_ALERT_DETAILS = 4_000;

export interface AlertReport {
  readonly subject: string;
  readonly firing: readonly { readonly key: string; readonly violation: Violation }[];
  readonly over: readonly ({ readonly key: string } & AlertEnd)[];
}

type AlertEnd = Pick<Violation, 'fingerprint' | 'expired'>;

export interface GroupedAlerts {
  /** The most severe first, which is the order in which their tickets open. */
  readonly reports: readonly AlertReport[];
  readonly ignored: readonly { readonly alert: string; readonly why: string }[];
}

/** These always fire, to show that alerting works. */
const HEARTBEAT = /^(Watchdog|InfoInhibitor)$|Dead_?Man'?s?_?S(w|n)itch/i;

/** Gives an alert the severity that its labels have for this team. */
export const rateAlert = (alert: Alert, { severities }: AlertEstate): Alert => ({
  ...alert,
  severity: readSeverity(alert.labels, severities),
});

export function groupAlertsBySubject(given: readonly Alert[], estate: AlertEstate): GroupedAlerts {
  const alerts = given.map((alert) => rateAlert(alert, estate));
  const ignored: { alert: string; why: string }[] = [];
  const places = placeAlerts(
    alerts.filter((one) => !one.tracked && !getReasonToIgnore(one)),
    estate,
  );
  const groups = new Map<string, { firing: Map<string, Violation>; over: Map<string, AlertEnd> }>();
  for (const { alert } of sortBySeverity(alerts.map((one) => ({ alert: one, severity: getAlertSeverity(one) })))) {
    const { key, status, tracked, expired } = alert;
    const why = getReasonToIgnore(alert);
    const place = tracked ?? places.get(key) ?? placeAlert(alert, estate);
    if (why && status === 'firing') ignored.push({ alert: getAlertName(alert), why });
    // The ticket of a service may still list an alert that an earlier version did not ignore.
    if (why && (status === 'firing' || (!tracked && isImplicitSubject(place.subject)))) continue;
    const group = groups.get(place.subject) ?? { firing: new Map(), over: new Map() };
    groups.set(place.subject, group);
    if (status === 'resolved') group.over.set(key, { fingerprint: place.fingerprint, ...(expired && { expired }) });
    else group.firing.set(key, toViolation(alert, place));
  }
  const reports = [...groups].map(([subject, { firing, over }]) => ({
    subject,
    firing: [...firing].map(([key, violation]) => ({ key, violation })),
    over: [...over].flatMap(([key, end]) => (firing.has(key) ? [] : [{ key, ...end }])),
  }));
  return { reports, ignored };
}

const getAlertSeverity = ({ severity, labels }: Alert): Severity => severity ?? readSeverity(labels);

export function getReasonToIgnore(alert: Alert): string | null {
  if (isOwnAlert(alert.text)) return OWN_ALERT_REASON;
  if (getAlertSeverity(alert) === 'info') return "the alert's severity is only informational";
  const isHeartbeat = HEARTBEAT.test(getAlertName(alert)) || isAlwaysTrue(alert.origin?.expression);
  return isHeartbeat ? 'the alert always fires, to show that alerting works' : null;
}

/** Checks for the expression of a heartbeat, which always fires to show that alerting works. */
export const isAlwaysTrue = (expression = ''): boolean =>
  /^\(*vector\((1\)+(>0|==1)?|[\d.]+)\)*$/.test(expression.replace(/\s/g, ''));

const MAX_LABEL_CHARACTERS = 1_000;

/** Drops the longest labels if they do not all fit, because violations are stored in workflow histories. */
function limitLabels(labels: Alert['labels']): Alert['labels'] {
  let left = MAX_LABEL_CHARACTERS;
  const bySize = Object.entries(labels).sort((a, b) => a.join().length - b.join().length);
  return Object.fromEntries(
    bySize.filter((pair) => {
      left -= pair.join().length;
      return left >= 0;
    }),
  );
}

function toViolation(alert: Alert, { fingerprint, target = null }: TrackedAlert): Violation {
  return {
    invariant: ALERT_PREFIX + getAlertName(alert),
    target,
    severity: getAlertSeverity(alert),
    message: describeAlert(alert),
    ...(alert.details && { details: alert.details }),
    alert: { ...alert.origin, labels: limitLabels(alert.labels) },
    fingerprint,
    since: alert.since,
  };
}
