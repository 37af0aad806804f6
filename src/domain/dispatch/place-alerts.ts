import { isImplicitSubject, type Target } from '../ids.js';
import { ALERT_PREFIX, fingerprint } from '../monitor/violation.js';
import { getAlertName, listPartLabels, readServiceLabel } from './alert-labels.js';
import { type AlertEstate, resolveAlert } from './resolve-alert.js';

/** Where an alert was reported. Its end must be reported there too, even if its labels now resolve to something else. */
export interface TrackedAlert {
  readonly subject: string;
  readonly fingerprint: string;
  readonly target?: Target | null;
  /** The alert's own host or workload, if it shares its target with the same alert of many others. */
  readonly on?: string;
}

interface LabelledAlert {
  readonly key: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** The number of hosts or workloads from which one alert on all of them is one ticket. */
const MIN_WIDESPREAD = 5;

/**
 * Places alerts that arrived together, and returns the places by key. Those with one target share a ticket. A host or
 * workload that has nothing but widespread alerts is placed under the most widespread of them.
 */
export function placeAlerts(alerts: readonly LabelledAlert[], estate: AlertEstate): ReadonlyMap<string, TrackedAlert> {
  const placed = alerts.map((alert) => ({ ...alert, name: getAlertName(alert), place: placeAlert(alert, estate) }));
  const getId = ({ subject, target }: TrackedAlert) => `${subject} ${target}`;
  const namesByPlace = new Map<string, Set<string>>();
  for (const { name, place } of placed)
    if (isImplicitSubject(place.subject))
      namesByPlace.set(getId(place), (namesByPlace.get(getId(place)) ?? new Set<string>()).add(name));
  const spread = new Map<string, number>();
  const count = (name: string) => (name === 'unnamed' ? 0 : (spread.get(name) ?? 0));
  for (const names of namesByPlace.values()) for (const name of names) spread.set(name, count(name) + 1);
  const shared = new Map(
    [...namesByPlace]
      .filter(([, names]) => [...names].every((name) => count(name) >= MIN_WIDESPREAD))
      .map(([id, names]) => [id, [...names].sort().sort((a, b) => count(b) - count(a))[0]]),
  );
  const subject = estate.catchAll;
  return new Map(
    placed.map(({ key, name, place }) => {
      const [target, on] = [shared.get(getId(place)), `${place.target}`];
      return [
        key,
        target
          ? { subject, target, on, fingerprint: fingerprint(subject, ALERT_PREFIX + name, `${target} ${on}`) }
          : place,
      ];
    }),
  );
}

/** Ignores the monitoring system's own fingerprints, because they change whenever a label is added. */
export function placeAlert(alert: LabelledAlert, estate: AlertEstate): TrackedAlert {
  const { labels, key } = alert;
  const { kind, subject, target: resolved } = resolveAlert(alert, estate);
  const place = (target: Target | null, identity?: string) => ({
    subject,
    target,
    fingerprint: fingerprint(subject, ALERT_PREFIX + getAlertName(alert), identity ?? null),
  });
  if (kind === 'service')
    return place(resolved, resolved ?? labels.medic_target ?? labels.instance ?? labels.address ?? labels.store);
  const target = resolved ?? readServiceLabel(labels);
  // An alert without a target would join any recent ticket.
  return target
    ? place(target, [target, ...listPartLabels(labels)].join(' '))
    : place(labels.alertname || `unnamed-${key}`, key);
}
