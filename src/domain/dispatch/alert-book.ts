import type { Target } from '../ids.js';
import { fingerprint, type Severity, type Violation } from '../monitor/violation.js';
import type { AlertReport } from './alert.js';

/** Alerts that make one violation: of one name, on one node. It is over when the last of them is. */
export interface Firing {
  readonly violation: Violation;
  readonly keys: readonly string[];
}

/**
 * All alerts of one subject that fire, the oldest first, by fingerprint. A storm may bring thousands, more than a desk or a ticket
 * can carry: they are told of the first, and how many more there are.
 */
export interface AlertBook {
  readonly firing: ReadonlyMap<string, Firing>;
  /** Fingerprints that the desk knows of. */
  readonly told: ReadonlySet<string>;
}

/** What the desk is told. */
export interface AlertNews {
  readonly active: readonly Violation[];
  readonly cleared: readonly string[];
}

export const NO_ALERTS: AlertBook = { firing: new Map(), told: new Set() };

/** More are not taken in; they come again as long as they fire. */
export const MOST_FIRING = 20_000;
/** Told one by one: of one severity on one node, or on none, and in all. */
const MOST_ALIKE = 10;
const MOST_TOLD = 100;
/** Names in the line that counts the others. */
const MOST_NAMES = 5;

/** The book after one report. */
export function takeAlerts(book: AlertBook, { firing, over }: AlertReport): AlertBook {
  const next = new Map(book.firing);
  for (const { key, violation } of firing) {
    const known = next.get(violation.fingerprint);
    if (!known && next.size >= MOST_FIRING) continue;
    const keys = known?.keys ?? [];
    next.set(violation.fingerprint, {
      violation: known?.violation ?? violation,
      keys: keys.includes(key) ? keys : [...keys, key],
    });
  }
  for (const { key, fingerprint: print } of over) {
    const known = next.get(print);
    const keys = known?.keys.filter((other) => other !== key) ?? [];
    if (known && keys.length > 0) next.set(print, { ...known, keys });
    else next.delete(print);
  }
  return { ...book, firing: next };
}

/** Some reports, and the book before and after them. */
export interface Taken {
  readonly before: AlertBook;
  readonly after: AlertBook;
  readonly reports: readonly AlertReport[];
}

/**
 * What the desk is to be told, and the book once it was. What fires is told again with each report of it, as the desk may have lost
 * it; what is over also where this book never knew that it fired.
 */
export function newsOf({ before, after, reports }: Taken): { readonly news: AlertNews; readonly told: AlertBook } {
  const shown = shownOf(after);
  const repeated = new Set(reports.flatMap(({ firing }) => firing.map(({ violation }) => violation.fingerprint)));
  const active = [...shown.values()].filter((one) => repeated.has(one.fingerprint) || !after.told.has(one.fingerprint));
  const over = reports.flatMap((report) => report.over.map((one) => one.fingerprint));
  const known = [...after.told, ...over.filter((print) => !before.firing.has(print))];
  const cleared = [...new Set(known)].filter((print) => !shown.has(print) && !after.firing.has(print));
  return { news: { active, cleared }, told: { ...after, told: new Set(shown.keys()) } };
}

/** The first of each kind, then a line that counts the others. As the oldest come first, nothing that was told is taken back. */
function shownOf({ firing }: AlertBook): Map<string, Violation> {
  const alike = new Map<string, number>();
  const shown = new Map<string, Violation>();
  const others: Violation[] = [];
  for (const { violation } of firing.values()) {
    const kind = `${violation.severity} ${violation.target}`;
    const count = alike.get(kind) ?? 0;
    alike.set(kind, count + 1);
    if (count < MOST_ALIKE && shown.size < MOST_TOLD) shown.set(violation.fingerprint, violation);
    else others.push(violation);
  }
  const line = lineOf(others);
  return line ? shown.set(line.fingerprint, line) : shown;
}

const SEVERITIES: readonly Severity[] = ['critical', 'high', 'medium', 'info'];

/** Told anew when there are ten times as many, as its words stay as they were told. */
function lineOf(others: readonly Violation[]): Violation | null {
  const [first] = others;
  if (!first) return null;
  const names = new Map<string, number>();
  for (const { invariant } of others) names.set(invariant, (names.get(invariant) ?? 0) + 1);
  const most = [...names].sort(([, a], [, b]) => b - a);
  const listed = most.slice(0, MOST_NAMES).map(([name, count]) => `${name.replace(/^alert:/, '')} (${count})`);
  const more = most.length > MOST_NAMES ? [`${most.length - MOST_NAMES} more names`] : [];
  const invariant = `alert:${10 ** Math.floor(Math.log10(others.length))}-more`;
  const subject = first.fingerprint.slice(0, first.fingerprint.indexOf(':'));
  return {
    invariant,
    target: sameTarget(others),
    severity: SEVERITIES.find((severity) => others.some((one) => one.severity === severity)) ?? 'medium',
    message: `${others.length} more alerts fire: ${[...listed, ...more].join(', ')}`,
    fingerprint: fingerprint(subject, invariant, null),
    since: first.since,
  };
}

const sameTarget = ([first, ...others]: readonly Violation[]): Target | null =>
  others.every(({ target }) => target === first?.target) ? (first?.target ?? null) : null;

/** Does it count others? */
export const isCount = ({ invariant }: Pick<Violation, 'invariant'>): boolean => /^alert:1\d*0?-more$/.test(invariant);
