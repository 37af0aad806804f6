import { isImplicitSubject, type Target } from '../ids.js';
import { ALERT_PREFIX, fingerprint } from '../monitor/violation.js';
import { identifyAlert } from './alert-identity.js';
import { getAlertName, listHostLabels, readServiceLabel, readWorkload } from './alert-labels.js';
import { addScope } from './alert-scope.js';
import { type AlertEstate, resolveAlert } from './resolve-alert.js';

/** Where an alert was reported. Its end must be reported there too, even if its labels now resolve to something else. */
export interface TrackedAlert {
  readonly subject: string;
  readonly fingerprint: string;
  readonly target?: Target | null;
}

interface LabelledAlert {
  readonly key: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** The number of hosts or workloads from which their alerts share a ticket. */
const MIN_WIDESPREAD = 5;

type Placed = LabelledAlert & { readonly place: TrackedAlert };

const getId = ({ subject, target }: TrackedAlert): string => `${subject} ${target}`;

/** Places alerts that arrived together, and returns the places by key. Those with one target share a ticket. */
export function placeAlerts(alerts: readonly LabelledAlert[], estate: AlertEstate): ReadonlyMap<string, TrackedAlert> {
  const all = alerts.map(({ key, labels }) => ({ key, labels, place: placeAlert({ key, labels }, estate) }));
  const implicit = all.filter(({ place }) => isImplicitSubject(place.subject));
  const grouped = groupByName(groupByHost(implicit, estate), estate);
  return new Map([...all, ...grouped].map(({ key, place }) => [key, place]));
}

/** Moves the alerts of many workloads to the host that runs them, if that host has an alert too. */
function groupByHost(alerts: readonly Placed[], estate: AlertEstate): readonly Placed[] {
  const hosted = alerts.map((alert) => {
    const labels = Object.fromEntries(Object.entries(alert.labels).filter(([name]) => !name.includes('namespace')));
    const isHosted = readWorkload(alert.labels) && listHostLabels(labels).length > 0;
    return { alert, host: isHosted ? placeAlert({ ...alert, labels }, estate) : alert.place };
  });
  const placesByHost = collect(hosted.map(({ alert, host }) => [getId(host), getId(alert.place)]));
  return hosted.map(({ alert, host }) => {
    const places = placesByHost.get(getId(host));
    return places?.has(getId(host)) && places.size > MIN_WIDESPREAD ? move(alert, host) : alert;
  });
}

/** Moves a host or workload that has nothing but widespread alerts under the most widespread of them. */
function groupByName(alerts: readonly Placed[], { catchAll: subject }: AlertEstate): readonly Placed[] {
  const getName = (alert: Placed) =>
    alert.labels.alertname ? addScope(alert.labels.alertname, alert.labels) : 'unnamed';
  const placesByName = collect(alerts.map((alert) => [getName(alert), getId(alert.place)]));
  const count = (name: string) => (name === 'unnamed' ? 0 : (placesByName.get(name)?.size ?? 0));
  const targets = new Map(
    [...collect(alerts.map((alert) => [getId(alert.place), getName(alert)]))]
      .filter(([, names]) => [...names].every((name) => count(name) >= MIN_WIDESPREAD))
      .map(([id, names]) => [id, [...names].sort().sort((a, b) => count(b) - count(a))[0]]),
  );
  return alerts.map((alert) => {
    const target = targets.get(getId(alert.place));
    return target ? move(alert, { subject, target }) : alert;
  });
}

const move = (alert: Placed, place: Omit<TrackedAlert, 'fingerprint'>): Placed => ({
  ...alert,
  place: track(alert, place),
});

function track(alert: LabelledAlert, { subject, target }: Omit<TrackedAlert, 'fingerprint'>): TrackedAlert {
  const identity = [target, identifyAlert(alert.labels)].filter(Boolean).join(' ');
  return { subject, target, fingerprint: fingerprint(subject, ALERT_PREFIX + getAlertName(alert), identity || null) };
}

function collect(pairs: readonly (readonly [string, string])[]): ReadonlyMap<string, ReadonlySet<string>> {
  const sets = new Map<string, Set<string>>();
  for (const [key, value] of pairs) sets.set(key, (sets.get(key) ?? new Set<string>()).add(value));
  return sets;
}

/** The target decides which ticket an alert joins, and the fingerprint which symptom it is there. */
export function placeAlert(alert: LabelledAlert, estate: AlertEstate): TrackedAlert {
  const { labels, key } = alert;
  const { kind, subject, target } = resolveAlert(alert, estate);
  if (kind === 'service' || target) return track(alert, { subject, target });
  // Grafana gives one `alertname` to the alerts of all rules that have no data.
  const name = readServiceLabel(labels) || labels.rulename || labels.alertname || `unnamed-${key}`;
  // An alert without a target would join any recent ticket.
  return track(alert, { subject, target: addScope(name, labels) });
}
