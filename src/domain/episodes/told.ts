import type { Instant } from '../ids.js';
import { isMoreSevere } from '../monitor/violation.js';
import type { NoticeKind } from '../ticket/notification.js';
import type { Ticket } from '../ticket/ticket.js';
import { getCauseKey, getLatest } from './episodes.js';
import { getOverdueTime, isWaitingForPerson } from './response.js';
import type { Told } from './state.js';

export const describePage = (ticket: Ticket, kind: NoticeKind, at: Instant): Told => ({
  at,
  severity: ticket.severity,
  cause: getCauseKey(ticket) || (ticket.episodes?.told?.cause ?? ''),
  wasApproval: kind === 'needs-you',
});

/** After one of these, people expect to hear what came of it. */
const AWAITS_ANSWER: readonly string[] = ['acted', 'decided', 'amended', 'planned', 'hint', 'retry'];

/** Checks whether a page would only repeat what the ticket said about an earlier episode of the same fault. */
export function hasPagedBefore(ticket: Ticket, kind: NoticeKind, at: Instant): boolean {
  const { episodes, severity, violations, trail } = ticket;
  if (!episodes?.told) return false;
  const { told, since, restartedAt, comparison } = episodes;
  const cause = getCauseKey(ticket);
  const isNews =
    (cause !== told.cause && (cause !== '' || comparison?.likeness === 'different')) ||
    isMoreSevere(severity, told.severity) ||
    (kind === 'needs-you' && !told.wasApproval) ||
    (told.isClosed && violations.some(({ isDown }) => isDown)) ||
    (told.at < since && violations.length > 0 && at >= getOverdueTime(episodes)) ||
    trail.events.some((event) => event.at > told.at && AWAITS_ANSWER.includes(event.type));
  return !isNews && told.at < getLatest(since, restartedAt.at(-1));
}

/** Returns when the page for an earlier episode stops covering the current one, or `null` if none covers it. */
export function getPageExpiry(ticket: Ticket): Instant | null {
  const { episodes, violations, taken } = ticket;
  if (!episodes?.told || episodes.told.at >= episodes.since || episodes.isUnchecked || episodes.due) return null;
  return violations.length > 0 && !taken && isWaitingForPerson(ticket) ? getOverdueTime(episodes) : null;
}
