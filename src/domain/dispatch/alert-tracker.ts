import { isImplicitSubject, msBetween, type Target } from '../ids.js';
import { ALERT_PREFIX, findWorst, fingerprint, isMoreSevere, type Violation } from '../monitor/violation.js';
import type { AlertReport } from './alert.js';

/** Alerts with the same fingerprint form one violation, which clears when the last of them resolves. */
export interface FiringGroup {
  readonly violation: Violation;
  readonly keys: readonly string[];
}

/**
 * All firing alerts of one service, keyed by fingerprint, oldest first. An alert storm can bring thousands of alerts,
 * more than the dispatcher (the workflow that opens tickets) or a ticket can store. The dispatcher therefore receives
 * only the oldest alerts and a count of the rest.
 */
export interface AlertTracker {
  readonly firing: ReadonlyMap<string, FiringGroup>;
  /** Fingerprints of the alerts already reported to the workflow that opens tickets. */
  readonly told: ReadonlySet<string>;
}

export interface AlertUpdate {
  readonly active: readonly Violation[];
  readonly cleared: readonly string[];
  /** The alerts in `cleared` that were not seen to end. Omitted if there are none. */
  readonly expired?: readonly string[];
}

export const NO_ALERTS: AlertTracker = { firing: new Map(), told: new Set() };

/** Maximum number of tracked alerts. Further alerts are dropped, but the sender repeats them while they fire. */
export const MAX_FIRING = 20_000;
/** A group is a combination of severity and node. Alerts without a node are grouped by severity alone. */
const MAX_REPORTED_PER_GROUP = 10;
/** A full group still takes this many alerts that are unlike its others, so that standing ones hide no new fault. */
const MAX_UNLIKE_PER_GROUP = 20;
const LATER_MS = 5 * 60_000;
const MAX_REPORTED = 100;
const RESERVED_FOR_CRITICAL = 20;
/** Further alerts keep only their one-line message and labels, so that a storm fits in a workflow's history. */
const MAX_WITH_DETAILS = 20;
const MAX_NAMES = 5;
/** For each severity, so that standing warnings leave room for an outage. */
const MAX_UNRELATED_TARGETS = 40;

/** Gives each firing alert the fingerprint that its ticket knows, which an earlier version may have built differently. */
export function keepFingerprints(tracker: AlertTracker, reports: readonly AlertReport[]): AlertReport[] {
  const known = new Map([...tracker.firing].flatMap(([print, { keys }]) => keys.map((key) => [key, print] as const)));
  const keep = <T extends { readonly fingerprint: string }>(key: string, one: T): T => ({
    ...one,
    fingerprint: known.get(key) ?? one.fingerprint,
  });
  return reports.map(({ subject, firing, over }) => ({
    subject,
    firing: firing.map(({ key, violation }) => ({ key, violation: keep(key, violation) })),
    over: over.map((end) => keep(end.key, end)),
  }));
}

export function applyAlertReport(tracker: AlertTracker, { subject, firing, over }: AlertReport): AlertTracker {
  const targets = new Set([...tracker.firing.values()].map(({ violation }) => violation.target));
  const next = new Map(tracker.firing);
  // Copy each group's keys once per report rather than once per alert, because thousands of alerts can share one
  // fingerprint.
  const changed = new Map<string, Set<string>>();
  const getKeys = (print: string) => {
    const keys = changed.get(print) ?? new Set(next.get(print)?.keys);
    changed.set(print, keys);
    return keys;
  };
  for (const { key, violation } of firing) {
    const known = next.get(violation.fingerprint);
    if (!known && next.size >= MAX_FIRING) continue;
    const { details: _, alert, ...rest } = violation;
    const short = { ...rest, ...(alert && { alert: { labels: alert.labels, source: alert.source } }) };
    const opensTicket = isImplicitSubject(subject) && !targets.has(violation.target);
    const kept = next.size < MAX_WITH_DETAILS || opensTicket ? violation : short;
    targets.add(violation.target);
    if (!known || isMoreSevere(violation.severity, known.violation.severity))
      next.set(violation.fingerprint, { violation: kept, keys: known?.keys ?? [] });
    else if (hasFiredAgain(known, key, violation))
      next.set(violation.fingerprint, { ...known, violation: { ...known.violation, firedAgainAt: violation.since } });
    getKeys(violation.fingerprint).add(key);
  }
  for (const { key, fingerprint: print } of over) getKeys(print).delete(key);
  for (const [print, keys] of changed) {
    const known = next.get(print);
    if (known && keys.size > 0) next.set(print, { ...known, keys: [...keys] });
    else next.delete(print);
  }
  return { ...tracker, firing: next };
}

/** The replicas of a Prometheus server disagree on an alert's start by up to an evaluation interval. */
const SAME_START_MS = 60_000;

const hasFiredAgain = ({ violation: known, keys }: FiringGroup, key: string, { since }: Violation): boolean =>
  keys.length === 1 && keys[0] === key && msBetween(known.firedAgainAt ?? known.since, since) > SAME_START_MS;

export interface AlertBatch {
  readonly before: AlertTracker;
  readonly after: AlertTracker;
  readonly reports: readonly AlertReport[];
}

/**
 * Returns the update for the dispatcher (the workflow that opens tickets), and the alert state after sending it. A
 * firing alert is sent again whenever its source repeats it, in case the dispatcher lost it. A resolved alert is sent
 * even if it was never seen firing.
 */
export function buildAlertUpdate({ before, after, reports }: AlertBatch): {
  readonly news: AlertUpdate;
  readonly told: AlertTracker;
} {
  const shown = selectReportedAlerts(after);
  const repeated = new Set(reports.flatMap(({ firing }) => firing.map(({ violation }) => violation.fingerprint)));
  const active = [...shown.values()].filter((one) => repeated.has(one.fingerprint) || !after.told.has(one.fingerprint));
  const over = reports.flatMap((report) => report.over.map((one) => one.fingerprint));
  const known = [...after.told, ...over.filter((print) => !before.firing.has(print))];
  const cleared = [...new Set(known)].filter((print) => !shown.has(print) && !after.firing.has(print));
  const aged = new Set(reports.flatMap((report) => report.over.flatMap((one) => (one.expired ? one.fingerprint : []))));
  const expired = cleared.filter((print) => aged.has(print) && after.told.has(print));
  return {
    news: { active, cleared, ...(expired.length > 0 && { expired }) },
    told: { ...after, told: new Set(shown.keys()) },
  };
}

const getSubject = ({ fingerprint: print }: Violation): string => print.slice(0, print.indexOf(':'));

/**
 * Selects the oldest alerts for each severity and node, and never withdraws a reported one. The targets of an implicit
 * subject are unrelated, so each is reported, and has its own count of the rest.
 */
function selectReportedAlerts({ firing, told }: AlertTracker): Map<string, Violation> {
  const counts = new Map<string, number>();
  const count = (key: string) => counts.set(key, (counts.get(key) ?? 0) + 1).get(key) ?? 0;
  const shown = new Map<string, Violation>();
  const targets = new Set<Target | null>();
  const groups = new Map<string, readonly Violation[]>();
  const others = new Map<Target | null, Violation[]>();
  for (const { violation } of firing.values()) {
    const { severity, target, fingerprint: print } = violation;
    const isImplicit = isImplicitSubject(getSubject(violation));
    const rank = count(`${severity} ${target}`);
    const peers = groups.get(`${severity} ${target}`) ?? [];
    const limit = MAX_REPORTED - (severity === 'critical' ? 0 : RESERVED_FOR_CRITICAL);
    const hasRoom = shown.size < limit && fitsGroup(violation, peers) && (!isImplicit || targets.has(target));
    if ((isImplicit && rank === 1 && count(severity) <= MAX_UNRELATED_TARGETS) || hasRoom || told.has(print)) {
      shown.set(print, violation);
      targets.add(target);
      groups.set(`${severity} ${target}`, [...peers, violation]);
      continue;
    }
    const group = isImplicit ? (targets.has(target) ? target : 'further-alerts') : null;
    if (!others.get(group)?.push(violation)) others.set(group, [violation]);
  }
  for (const line of [...others].flatMap(([group, rest]) => buildSummaryViolation(rest, group) ?? []))
    shown.set(line.fingerprint, line);
  return shown;
}

function fitsGroup({ invariant, since }: Violation, peers: readonly Violation[]): boolean {
  if (peers.length < MAX_REPORTED_PER_GROUP) return true;
  if (peers.length >= MAX_REPORTED_PER_GROUP + MAX_UNLIKE_PER_GROUP) return false;
  const names = new Set(peers.map((one) => one.invariant));
  const hasNewName = !names.has(invariant) && names.size < MAX_REPORTED_PER_GROUP;
  return hasNewName || peers.every((one) => msBetween(one.since, since) > LATER_MS);
}

/** A reported message cannot change, so a new violation is issued when the count reaches a power of ten. */
function buildSummaryViolation(others: readonly Violation[], group: Target | null): Violation | null {
  const [first] = others;
  if (!first) return null;
  const names = new Map<string, number>();
  for (const { invariant } of others) names.set(invariant, (names.get(invariant) ?? 0) + 1);
  const byFrequency = [...names].sort(([, a], [, b]) => b - a);
  const listed = byFrequency.slice(0, MAX_NAMES).map(([name, count]) => `${name.replace(/^alert:/, '')} (${count})`);
  const more = byFrequency.length > MAX_NAMES ? [`${byFrequency.length - MAX_NAMES} more alert names`] : [];
  const checkName = `${ALERT_PREFIX}${10 ** Math.floor(Math.log10(others.length))}-more`;
  return {
    invariant: checkName,
    target: group ?? getCommonTarget(others),
    severity: findWorst(others)?.severity ?? 'medium',
    message: `${others.length} more alerts are firing: ${[...listed, ...more].join(', ')}`,
    fingerprint: fingerprint(getSubject(first), checkName, group),
    since: first.since,
  };
}

const getCommonTarget = ([first, ...others]: readonly Violation[]): Target | null =>
  others.every(({ target }) => target === first?.target) ? (first?.target ?? null) : null;

/** Checks whether a violation stands for the alerts that were too many to list individually. */
export const isAlertSummary = ({ invariant }: Pick<Violation, 'invariant'>): boolean =>
  /^alert:1\d*0?-more$/.test(invariant);
