import { type Instant, msBetween } from '../ids.js';
import type { TicketUsage } from '../ticket/limits.js';

/** Shows verification progress, such as `●●○○○○`: the consecutive good samples so far, out of those needed. */
export const dots = (filled: number, of: number): string =>
  '●'.repeat(Math.min(filled, of)) + '○'.repeat(Math.max(0, of - filled));

/** Formats a ticket's usage, such as `2 turns · 5 queries · 1 action · 0.00 $`. */
export const formatTicketUsage = ({ turns, looks, acts, usd }: TicketUsage): string =>
  `${formatCountWithNoun(turns, 'turn')} · ${formatCountWithNoun(looks, 'query')} · ${formatCountWithNoun(acts, 'action')} · ${usd.toFixed(2)} $`;

export const formatCountWithNoun = (count: number, noun: string): string =>
  `${count} ${count === 1 ? noun : `${noun}s`.replace(/([^aeiou])ys$/, '$1ies').replace(/(tch|sh|ss|x)s$/, '$1es')}`;

/** Formats `a, b and c`. */
export const joinWithAnd = (names: readonly string[]): string =>
  [names.slice(0, -1).join(', '), ...names.slice(-1)].filter(Boolean).join(' and ');

export const formatMsAsSeconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

/** Formats the seconds elapsed since `start`, such as `t+3.2`. */
export const formatTimeSinceStart = (at: Instant, start: Instant): string =>
  `t+${(msBetween(start, at) / 1000).toFixed(1)}`;

export const capitalise = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Leaves the first word alone if it may be a name, such as `tikv-0` or `max_connections`. */
export const startSentence = (text: string): string => (/^[a-z]+[ ,]/.test(text) ? capitalise(text) : text);

export const toSentence = (text: string): string => `${startSentence(text)}${/[.!?]$/.test(text) ? '' : '.'}`;

/** Lists the first `max` items and counts the rest, as in `a, b and 3 more`. */
export const formatFirst = (items: readonly string[], max = 3): string =>
  items.slice(0, max).join(', ') + (items.length > max ? ` and ${items.length - max} more` : '');
