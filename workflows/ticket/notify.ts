import { describeIncident } from '../../src/domain/fleet/incident.js';
import { isInquiry } from '../../src/domain/ticket/inquiry.js';
import { isPage } from '../../src/domain/ticket/notification.js';
import type { TicketNotice } from '../activity-contract.js';
import { bookkeepingActivities } from '../activity-options.js';
import { isPlaceOutdated, updatePlace } from './place.js';
import type { TicketRun } from './run.js';

type Notice = Pick<TicketNotice, 'kind' | 'text' | 'to'>;

/**
 * Sends a notice about the ticket. The fleet's gate withholds a page if another ticket has paged for the same fault.
 * In place of each reminder, the ticket then offers that page again.
 *
 * @param summary - The activity's row in the Temporal UI.
 */
export async function notify(run: TicketRun, summary: string, given: Notice): Promise<void> {
  if (isInquiry(run.ticket.id)) return;
  if (run.openPhase && isPlaceOutdated(run)) await updatePlace(run);
  const { id: ticket, severity, agentRun, withheldPage, taken } = run.ticket;
  const isRepeat = withheldPage !== undefined && given.kind === 'reminder';
  const notice = isRepeat ? { kind: withheldPage.kind, text: withheldPage.text, isRepeat } : given;
  // Whoever has taken a ticket or is named by the escalation chain is told in any case.
  const mayBeShared = isPage(notice.kind) && !given.to && !taken;
  const incident = agentRun ? undefined : describeIncident(run.ticket, mayBeShared);
  const answer = await bookkeepingActivities.notify.executeWithOptions({ summary }, [
    { ticket, ...notice, severity, incident },
  ]);
  if (!mayBeShared) return;
  run.updateState({ withheldPage: answer?.coveredBy ? { kind: notice.kind, text: notice.text } : undefined });
  const text = answer?.related ?? (withheldPage && 'No other ticket covers this one any more, so it has paged.');
  const last = run.ticket.trail.events.findLast((event) => event.type === 'related');
  if (text && text !== last?.text) run.recordEvent({ type: 'related', text });
}
