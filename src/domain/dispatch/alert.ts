import type { Instant, Target } from '../ids.js';
import { fingerprint, type Severity, type Violation } from '../monitor/violation.js';
import { isOwnAlert, OWN_ALERT_REASON } from './own-notification.js';

/** One alert from an external monitoring system. */
export interface Alert {
  /** Unique key, derived from all of the alert's labels. */
  readonly key: string;
  readonly status: 'firing' | 'resolved';
  readonly labels: Readonly<Record<string, string>>;
  /** The alert's own description, in one line. */
  readonly text: string;
  readonly since: Instant;
}

/** The firing and resolved alerts of one subject. */
export interface AlertReport {
  readonly subject: string;
  readonly firing: readonly { readonly key: string; readonly violation: Violation }[];
  readonly over: readonly { readonly key: string; readonly fingerprint: string }[];
}

export interface GroupedAlerts {
  readonly reports: readonly AlertReport[];
  /** Alerts that open no ticket, with the reasons. */
  readonly ignored: readonly { readonly alert: string; readonly why: string }[];
}

/**
 * Maps each of a worker's subjects to a function that resolves an address to one of its nodes, or to `null` if none
 * matches.
 */
export type NodeResolvers = ReadonlyMap<string, (address: string) => Target | null>;

/** Labels that may identify a node. The first match is used. */
const TARGET_LABELS = ['medic_target', 'instance', 'address', 'store'] as const;
const SUBJECT_LABELS = ['medic_subject', 'cluster', 'tidb_cluster'] as const;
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

/**
 * Converts alerts to violations, fingerprinted by subject, alert name and node. The monitoring system's own
 * fingerprints are not used, because they change whenever a label is added.
 */
export function groupAlertsBySubject(alerts: readonly Alert[], nodes: NodeResolvers): GroupedAlerts {
  const ignored: { alert: string; why: string }[] = [];
  const alertsBySubject = new Map<string, { firing: Map<string, Violation>; over: Map<string, string> }>();
  for (const alert of alerts) {
    const subject = findSubject(alert, nodes);
    const why =
      subject === null
        ? `the alert matches no subject; known subjects: ${[...nodes.keys()].join(', ')}`
        : getReasonToIgnore(alert);
    if (subject === null || why !== null) {
      ignored.push({ alert: getAlertName(alert), why: why ?? '' });
      continue;
    }
    const subjectAlerts = alertsBySubject.get(subject) ?? { firing: new Map(), over: new Map() };
    alertsBySubject.set(subject, subjectAlerts);
    const violation = toViolation(alert, subject, nodes.get(subject) ?? (() => null));
    const { key } = alert;
    if (alert.status === 'resolved') subjectAlerts.over.set(key, violation.fingerprint);
    else subjectAlerts.firing.set(key, violation);
  }
  const reports = [...alertsBySubject].map(([subject, { firing, over }]) => ({
    subject,
    firing: [...firing].map(([key, violation]) => ({ key, violation })),
    over: [...over].flatMap(([key, fingerprint]) => (firing.has(key) ? [] : [{ key, fingerprint }])),
  }));
  return { reports, ignored };
}

function findSubject({ labels }: Alert, nodes: NodeResolvers): string | null {
  const named = SUBJECT_LABELS.map((label) => labels[label]).find((name) => name !== undefined && nodes.has(name));
  if (named !== undefined) return named;
  // An explicit subject name that is unknown here refers to another cluster.
  if (labels.medic_subject !== undefined) return null;
  const [only] = nodes.keys();
  return nodes.size === 1 ? (only ?? null) : null;
}

const getSeverity = ({ labels: { severity, level } }: Alert): Severity =>
  SEVERITIES[(severity ?? level ?? '').toLowerCase()] ?? 'medium';

/** Returns why a firing alert opens no ticket, or `null`. A resolved alert is always passed on, so that it can clear an earlier one. */
function getReasonToIgnore(alert: Alert): string | null {
  if (alert.status === 'resolved') return null;
  if (isOwnAlert(alert.text)) return OWN_ALERT_REASON;
  return getSeverity(alert) === 'info' ? "the alert's severity is only informational" : null;
}

const getAlertName = ({ labels }: Alert): string => labels.alertname ?? 'unnamed';

function toViolation(alert: Alert, subject: string, nodeAt: (address: string) => Target | null): Violation {
  const given = TARGET_LABELS.flatMap((label) => alert.labels[label] ?? []);
  const target = given.map(nodeAt).find((node) => node !== null) ?? null;
  const checkName = `alert:${getAlertName(alert)}`;
  return {
    invariant: checkName,
    target,
    severity: getSeverity(alert),
    message: alert.text,
    fingerprint: fingerprint(subject, checkName, target ?? given[0] ?? null),
    since: alert.since,
  };
}
