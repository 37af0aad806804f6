import { isAlertSummary } from '../dispatch/alert-tracker.js';
import { getTicketSubject, isImplicitSubject, msBetween } from '../ids.js';
import { type Applicant, LINKS, type Link } from './members.js';

/** Tickets begin together if their first symptoms are at most this many stability windows apart. */
const TOGETHER_UNITS = 2;
/** Services are sampled at different times, so one event is seen up to this many stability windows apart. */
const SAME_MOMENT_UNITS = 0.5;

const overlap = (a: readonly string[], b: readonly string[]): boolean => a.some((one) => b.includes(one));
const getHops = (from: Applicant, to: Applicant): number => from.upstream.indexOf(getTicketSubject(to.ticket));
const dependsOn = (from: Applicant, to: Applicant): boolean => getHops(from, to) >= 0;
const beganWithin = (units: number, a: Applicant, b: Applicant): boolean =>
  Math.abs(msBetween(a.since, b.since)) <= units * Math.max(a.unitMs, b.unitMs);

/** Says what `other` is to `own`, or returns `null` if nothing suggests that they are one incident. */
export function findLink(own: Applicant, other: Applicant): Link | null {
  if (own.ticket === other.ticket || own.environment !== other.environment) return null;
  if (!beganWithin(TOGETHER_UNITS, own, other)) return null;
  const onHost = overlap(own.machines, other.machines) ? 'host' : null;
  // Standing risks are all found when Medic starts, so their timing says nothing.
  if (own.sign === 'risk' && other.sign === 'risk') return overlap(own.checks, other.checks) ? onHost : null;
  if (isImplicitSubject(own.ticket) && isImplicitSubject(other.ticket)) return onHost ?? findLinkOfAlerts(own, other);
  if (getTicketSubject(own.ticket) === getTicketSubject(other.ticket)) return findLinkInService(own, other);
  if (dependsOn(own, other)) return 'upstream';
  return dependsOn(other, own) ? 'downstream' : onHost;
}

/** Alerts of no service are linked only by their workload, or by being the same alerts. */
function findLinkOfAlerts(a: Applicant, b: Applicant): Link | null {
  if (overlap(a.nodes.map(getWorkload), b.nodes.map(getWorkload))) return 'service';
  const listNames = ({ checks }: Applicant) => checks.filter((invariant) => !isAlertSummary({ invariant })).join();
  return listNames(a) === listNames(b) && listNames(a) !== 'alert:unnamed' ? 'peer' : null;
}

/** Reduces both `shop/pod/db-0` and `shop/statefulset/db` to `shop/db`. */
const getWorkload = (target: string): string =>
  target.replace(/\/pod\/(.+)-(\d+|[^aeiou-]{5})$/, '/$1').replace(/\/\w+\//, '/');

function findLinkInService(a: Applicant, b: Applicant): Link | null {
  const signs = [a.sign, b.sign];
  if (a.relatesOwnChecks && !signs.includes('alert')) return null;
  const isServiceWide = a.nodes.length === 0 || b.nodes.length === 0;
  if (overlap(a.nodes, b.nodes) || (isServiceWide && overlap(signs, ['alert', 'down']))) return 'service';
  if (overlap(a.checks, b.checks)) return 'peer';
  // A replica's checks fail when its primary dies.
  return signs.includes('check') && (a.isStopped || b.isStopped) ? 'service' : null;
}

/** In one place, any check says more than an alert. Along a dependency, an alert is a failure like another. */
const RANKS = {
  inPlace: { down: 0, check: 1, risk: 2, alert: 3 },
  alongDependency: { down: 0, check: 1, alert: 1, risk: 2 },
} as const;

/** Negative if `a` is the better ticket to investigate from. A dead process comes first, because it can be repaired. */
export function compareAsLead(a: Applicant, b: Applicant): number {
  const ranks = dependsOn(a, b) || dependsOn(b, a) ? RANKS.alongDependency : RANKS.inPlace;
  return ranks[a.sign] - ranks[b.sign] || Number(dependsOn(a, b)) - Number(dependsOn(b, a));
}

/** Checks whether `own` can leave its investigation to `other`. */
export function canWaitBehind(own: Applicant, other: Applicant, link: Link): boolean {
  if (own.stage !== 'open' || isLeftOut(own, other, link)) return false;
  // Alerts and slow checks can arrive after a quick repair.
  if (other.hasRecovered) return other.repair !== undefined && own.sign !== 'down' && !isDoubtful(own, other, link);
  // A plan is not dropped for a better starting point, unless that is a dead process.
  return compareAsLead(other, own) <= 0 || (other.stage === 'planned' && own.sign !== 'down' && other.sign !== 'risk');
}

/** A stopped process is a fault in itself, unless its neighbour went down at the same moment, as in a reboot. */
export function hasOwnFault(own: Applicant, other: Applicant | undefined, link: Link): boolean {
  const isOneEvent = other?.sign === 'down' && beganWithin(SAME_MOMENT_UNITS, own, other);
  return link === 'host' && own.isStopped === true && !isOneEvent;
}

/** A critical alert that begins long after the ticket's first symptom may be an outage of its own. */
export const hasLaterAlert = ({ since, pagedAt, unitMs }: Applicant): boolean =>
  msBetween(since, pagedAt ?? since) > TOGETHER_UNITS * unitMs;

/** A ticket needs a repair of its own if its peer or neighbour has none for it. */
export function isLeftOut(own: Applicant, other: Applicant, link: Link): boolean {
  if (hasOwnFault(own, other, link)) return true;
  if (link !== 'peer' && link !== 'host') return false;
  // A stopped neighbour may be a dependency that Medic has not learned yet.
  const mayRecoverToo = other.isStopped || !isDoubtful(own, other, link);
  if (own.sign !== 'down' && mayRecoverToo) return false;
  const { stage, planned } = other;
  // After a rollback, the peer is working on its next plan.
  if (link === 'peer' && stage === 'planned' && planned.length === 0) return false;
  const nodes = own.nodes.map((node) => `${getTicketSubject(own.ticket)}/${node}`);
  return stage === 'planned' ? !overlap(nodes, planned) : stage === 'handed-over' && link === 'peer';
}

export function isDoubtful(own: Applicant, other: Applicant, link: Link): boolean {
  if (own.sign === 'alert') return false;
  if (link === 'host') return own.sign === 'down' || !overlap(own.checks, other.checks);
  if (link === 'service') return own.nodes.length > 0 && other.nodes.length > 0 && !overlap(own.nodes, other.nodes);
  return link === 'downstream' && other.sign === 'down';
}

/** Orders the tickets that `own` could wait behind. The lowest is the most closely linked. */
export const getDistance = (own: Applicant, other: Applicant, link: Link): number =>
  LINKS.indexOf(link) + (link === 'upstream' ? getHops(own, other) / own.upstream.length : 0);
