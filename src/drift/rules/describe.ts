import { type Difference, REPLACED_DATA } from '../../domain/drift/comparison.js';
import { quoteError, shortenLine } from '../../domain/drift/recorded.js';
import type { RankedDifference } from '../rank/rank.js';
import type { Suspect } from './explain.js';

const MAX_VALUE_CHARS = 80;
const MAX_REASONS = 2;

/** Returns the cause class for a difference, such as `owner-changed` or `route-added`. */
export function getCauseClass({ kind, healthy, current }: Difference): string {
  if (kind === 'listener' || kind === 'lock') return `${kind === 'lock' ? 'lock' : 'port'}-taken`;
  if (current === REPLACED_DATA) return 'data-missing';
  const noun = kind === 'entry' ? 'file' : kind;
  return `${noun}-${healthy === null ? 'added' : current === null ? 'missing' : 'changed'}`;
}

/** Describes what changed in one sentence, with the deciding values. */
export function describeSuspect([first, ...others]: Suspect): string {
  return describeDifference(first) + (others.length > 0 ? ` (and ${others.length} related)` : '');
}

function describeDifference({ difference, lines }: RankedDifference): string {
  const { kind, name, healthy, current, movedTo, basis } = difference;
  if (kind === 'listener' || kind === 'lock') return `${name} is held by ${current}`;
  if (current === REPLACED_DATA) return `the data of the last healthy run is missing: ${name} was emptied or replaced`;
  const subject =
    kind === 'file' || kind === 'entry'
      ? name
      : name.startsWith('/')
        ? `the ${kind} of ${name}`
        : `${kind} \`${name}\``;
  if (current === null) return movedTo ? `${subject} was moved to ${movedTo}` : `${subject} is missing`;
  const quote = (side: 'healthy' | 'current') =>
    `\`${shortenLine(kind === 'file' ? lines.flatMap((line) => line[side]).join(' ') : (difference[side] ?? ''), MAX_VALUE_CHARS)}\``;
  if (healthy === null)
    return kind === 'file' && lines.length > 0
      ? `${subject} was added, with ${quote('current')}`
      : `${subject} was added`;
  const [before, after] = [quote('healthy'), quote('current')];
  if (before === '``') return `${after} was added to ${subject}`;
  if (after === '``') return `${before} was removed from ${subject}`;
  if (before === after) return `line ${(lines[0]?.hunk.line ?? 1) + (lines[0]?.offset ?? 0)} of ${subject} changed`;
  return basis === 'peers'
    ? `${subject} has ${after}, but ${before} on healthy peers`
    : `${subject} changed from ${before} to ${after}`;
}

/** Says why a suspect explains the failure, quoting the message that points at it. */
export const describeLink = ([{ reasons, message }]: Suspect): string =>
  reasons.slice(0, MAX_REASONS).join(', and ') + (message === null ? '' : `: ${quoteError(message)}`);
