import { type Instant, msBetween } from '../ids.js';
import { formatFirst } from '../render/format-values.js';
import { formatAge } from '../text/age.js';
import type { RelatedChange, RelatedChanges } from './related-changes.js';

/** For example, `orders: release 102 -> 104, and a restart (web-1)`, or `flag gift-notes on (reported by ana)`. */
export function describeChange(change: Omit<RelatedChange, 'id' | 'at'>): string {
  const { service, hosts, summary, hasRestart, restarts, ticket } = change;
  const where = formatFirst(hosts);
  const owner = service ?? where;
  const notes = [service && where, describeSource(change), ticket && !summary.includes(ticket) && `for ${ticket}`];
  return [
    owner && !`${summary} `.startsWith(`${owner} `) && !summary.startsWith(`${owner}:`) && `${owner}: `,
    restarts ? `${restarts} restarts from then on` : summary,
    hasRestart && ', and a restart',
    notes.some(Boolean) && ` (${notes.filter(Boolean).join('; ')})`,
  ]
    .filter(Boolean)
    .join('');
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
