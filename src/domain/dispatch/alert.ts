import type { Instant, Target } from '../ids.js';
import { ALERT_PREFIX, type AlertOrigin, fingerprint, type Severity, type Violation } from '../monitor/violation.js';
import { isOwnAlert, OWN_ALERT_REASON } from './own-notification.js';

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
  /** Set if the status is `resolved` only because the sender has not repeated the alert for too long. */
  readonly expired?: true;
}

export const MAX_ALERT_DETAILS = 4_000;

export interface AlertReport {
  readonly subject: string;
  readonly firing: readonly { readonly key: string; readonly violation: Violation }[];
  readonly over: readonly ({ readonly key: string } & AlertEnd)[];
}

type AlertEnd = Pick<Violation, 'fingerprint' | 'expired'>;

export interface GroupedAlerts {
  readonly reports: readonly AlertReport[];
  /** Firing alerts that match no service get their own tickets. Resolved ones may close those tickets. */
  readonly unmatched: readonly Alert[];
  readonly ignored: readonly { readonly alert: string; readonly why: string }[];
}

export interface AlertMatcher {
  /** Returns the node at an address, or `null` if no node or several nodes match. */
  readonly findNodeAt?: (address: string) => Target | null;
  /** Matches the names of the usual alerts for this type of service. */
  readonly alertNames?: RegExp;
  /** Checks whether an address, with any port, is on one of the service's hosts. */
  readonly isOnHost?: (address: string) => boolean;
  readonly environment?: string;
}

export type AlertMatchers = ReadonlyMap<string, AlertMatcher>;

/** Labels that may identify a node. The first match is used. */
const TARGET_LABELS = ['medic_target', 'instance', 'address', 'store'] as const;
const SUBJECT_LABELS = ['medic_subject', 'cluster', 'tidb_cluster', 'service', 'job'] as const;
/** Maps values of the `severity` and `level` labels. Unlisted values are `medium`. */
const SEVERITIES: Readonly<Record<string, Severity>> = {
  emergency: 'critical',
  critical: 'critical',
  page: 'critical',
  error: 'high',
  high: 'high',
  major: 'high',
  info: 'info',
  none: 'info',
  debug: 'info',
};

/** Ignores the monitoring system's own fingerprints, because they change whenever a label is added. */
export function groupAlertsBySubject(alerts: readonly Alert[], subjects: AlertMatchers): GroupedAlerts {
  const ignored: { alert: string; why: string }[] = [];
  const unmatched: Alert[] = [];
  const groups = new Map<string, { firing: Map<string, Violation>; over: Map<string, AlertEnd> }>();
  for (const alert of alerts) {
    const why = getReasonToIgnore(alert);
    if (why !== null) {
      ignored.push({ alert: getAlertName(alert), why });
      continue;
    }
    const matched = findSubject(alert, subjects);
    // Add a resolved alert to `unmatched` even if it matches a service. The alert may have opened its own ticket before
    // that service was configured, and that ticket must learn that the alert has resolved.
    if (matched === null || alert.status === 'resolved') unmatched.push(alert);
    // If only one service was configured, version 0.1 assigned every alert to it. After an upgrade, an unmatched alert
    // may therefore still be active on that service, so its resolution is reported there too.
    const subject = matched ?? (alert.status === 'resolved' ? getOnly([...subjects.keys()]) : null);
    if (subject === null) continue;
    const group = groups.get(subject) ?? { firing: new Map(), over: new Map() };
    groups.set(subject, group);
    const violation = toViolation(alert, subject, findNode(alert, subjects.get(subject) ?? {}));
    if (alert.status === 'resolved')
      group.over.set(alert.key, { fingerprint: violation.fingerprint, ...(alert.expired && { expired: true }) });
    else group.firing.set(alert.key, violation);
  }
  const reports = [...groups].map(([subject, { firing, over }]) => ({
    subject,
    firing: [...firing].map(([key, violation]) => ({ key, violation })),
    over: [...over].flatMap(([key, end]) => (firing.has(key) ? [] : [{ key, ...end }])),
  }));
  return { reports, unmatched, ignored };
}

/** If the labels name no service, matches by node or alert name, provided that exactly one service fits. */
function findSubject(alert: Alert, subjects: AlertMatchers): string | null {
  const { labels } = alert;
  const named = SUBJECT_LABELS.map((label) => labels[label]).find((name) => name !== undefined && subjects.has(name));
  if (named !== undefined) return named;
  // A `medic_subject` label that matches none of the configured services refers to another cluster.
  if (labels.medic_subject !== undefined) return null;
  const alertName = getAlertName(alert);
  const byNode = [...subjects].flatMap(([name, matcher]) => (findNode(alert, matcher) === null ? [] : [name]));
  const byName = [...subjects].flatMap(([name, { alertNames }]) =>
    startsWithName(alertName, name) || alertNames?.test(alertName) ? [name] : [],
  );
  // If several services share the alert's host, the alert's name decides between them.
  return (
    getOnly(byName.filter((name) => byNode.includes(name))) ??
    getOnly(byName.length > 0 ? byName : byNode) ??
    findOnSharedHost(alert, subjects, byName)
  );
}

/**
 * Gives an alert about a shared host to one of its services, whose ticket then joins the host's incident. The choice
 * depends only on the configuration, so that the alert's end reaches the same service.
 */
function findOnSharedHost(alert: Alert, subjects: AlertMatchers, byName: readonly string[]): string | null {
  const addresses = listAlertAddresses(alert);
  const sharing = [...subjects].filter(([, { isOnHost }]) => isOnHost && addresses.some(isOnHost));
  if (sharing.length < 2 || new Set(sharing.map(([, { environment }]) => environment)).size > 1) return null;
  const names = sharing.map(([name]) => name).sort();
  return names.find((name) => byName.length === 0 || byName.includes(name)) ?? null;
}

/** Compares whole words. For example, `PostgreSQLDown` matches `postgresql`. */
function startsWithName(alertName: string, subject: string): boolean {
  const [prefix] = new RegExp(`^${subject.split(/[\W_]+/).join('[-_]?')}`, 'i').exec(alertName) ?? [];
  return prefix !== undefined && !/[a-z]/.test(alertName.charAt(prefix.length));
}

const getOnly = (names: readonly string[]): string | null => (names.length === 1 ? (names[0] ?? null) : null);

/** Lists the values of the labels that may identify the alert's node, in order of preference. */
export const listAlertAddresses = ({ labels }: Alert): string[] =>
  TARGET_LABELS.flatMap((label) => labels[label] ?? []);

const findNode = (alert: Alert, { findNodeAt }: AlertMatcher): Target | null =>
  (findNodeAt &&
    listAlertAddresses(alert)
      .map(findNodeAt)
      .find((node) => node !== null)) ??
  null;

export const getAlertSeverity = ({ labels: { severity, level } }: Alert): Severity =>
  SEVERITIES[(severity ?? level ?? '').toLowerCase()] ?? 'medium';

/** A resolved alert is never ignored, because a ticket may still list it as firing. */
function getReasonToIgnore(alert: Alert): string | null {
  if (alert.status === 'resolved') return null;
  if (isOwnAlert(alert.text)) return OWN_ALERT_REASON;
  return getAlertSeverity(alert) === 'info' ? "the alert's severity is only informational" : null;
}

export const getAlertName = ({ labels }: Alert): string => labels.alertname ?? 'unnamed';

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

function toViolation(alert: Alert, subject: string, target: Target | null): Violation {
  const checkName = `${ALERT_PREFIX}${getAlertName(alert)}`;
  return {
    invariant: checkName,
    target,
    severity: getAlertSeverity(alert),
    message: alert.text,
    ...(alert.details && { details: alert.details }),
    alert: { ...alert.origin, labels: limitLabels(alert.labels) },
    fingerprint: fingerprint(subject, checkName, target ?? listAlertAddresses(alert)[0] ?? null),
    since: alert.since,
  };
}
