import { type Instant, isImplicitSubject, msBetween } from '../ids.js';
import { formatCountWithNoun, formatFirst } from '../render/format-values.js';
import { formatAge } from '../text/age.js';
import type { RelatedChange, RelatedChanges } from './related-changes.js';

type Described = Omit<RelatedChange, 'id' | 'at'>;

/** For example, `orders on web-1: release 102 -> 104, and a restart`, or `flag gift-notes on (reported by ana)`. */
export function describeChange(change: Described): string {
  const { summary, hasRestart, ticket, earlier } = change;
  const notes = [describeSource(change), ticket && !summary.includes(ticket) && `for ${ticket}`].filter(Boolean);
  return [
    describeWithOwner(change),
    hasRestart && ', and a restart',
    notes.length > 0 && ` (${notes.join('; ')})`,
    earlier && `; and ${formatCountWithNoun(earlier.count, 'more change')} from Medic's earlier repairs`,
    earlier?.tickets[0] && ` (${formatFirst(earlier.tickets)})`,
  ]
    .filter(Boolean)
    .join('');
}

function describeWithOwner({ kind, service, hosts, summary, restarts }: Described): string {
  // A process can restart many times between two readings.
  const text = restarts ? `at least ${restarts} restarts from then on` : summary;
  const where = formatFirst(hosts);
  const name = service === undefined || (where && isImplicitSubject(service)) ? where : service;
  if (!name) return text;
  const owner = where && name !== where ? `${name} on ${where}` : name;
  const isSubject = `${text} `.startsWith(`${name} `) && (kind === 'restart' || owner === name);
  return isSubject || text.startsWith(`${name}:`) ? owner + text.slice(name.length) : `${owner}: ${text}`;
}

function describeSource({ kind, source, author }: Pick<RelatedChange, 'kind' | 'source' | 'author'>): string {
  const by = author ? `${kind === 'repair' ? 'approved ' : ''}by ${author}` : '';
  if (source === 'report') return `reported ${by}`.trim();
  return [source === 'Medic' ? '' : source, by].filter(Boolean).join(', ');
}

/** For example, `3 min before`. A change that is known only to lie around the symptom's start is on neither side. */
export function describeLead({ at, notBefore = at }: Pick<RelatedChange, 'at' | 'notBefore'>, symptomAt: Instant) {
  if (at <= symptomAt) return `${formatAge(msBetween(at, symptomAt))} before`;
  return notBefore <= symptomAt ? 'at about the same time' : `${formatAge(msBetween(symptomAt, at))} after`;
}

/** Returns `null` if nothing was left out. */
export function describeOmitted({ omitted, isCut }: Pick<RelatedChanges, 'omitted' | 'isCut'>): string | null {
  if (omitted > 0) return `and ${isCut ? 'at least ' : ''}${omitted} more`;
  return isCut ? 'and possibly more' : null;
}
