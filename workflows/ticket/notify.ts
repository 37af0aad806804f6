import { getEpisodes } from '../../src/domain/episodes/episodes.js';
import { describeIncident } from '../../src/domain/fleet/incident.js';
import { describePage, describePageInWords } from '../../src/domain/paging/facts.js';
import { listEntries, recordPage } from '../../src/domain/paging/record.js';
import { formatUtcTime } from '../../src/domain/render/format-time.js';
import { formatPlanTitle } from '../../src/domain/render/proposal-lines.js';
import { getHeadline } from '../../src/domain/summary/diagnosis.js';
import { listWaitingEffects } from '../../src/domain/summary/incident.js';
import { isInquiry } from '../../src/domain/ticket/inquiry.js';
import { isPage } from '../../src/domain/ticket/notification.js';
import { describeFindings } from '../../src/domain/ticket/second-responder.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import { listOpenTodos } from '../../src/domain/ticket/todo.js';
import type { NoticeAnswer, TicketNotice } from '../activity-contract.js';
import { bookkeepingActivities } from '../activity-options.js';
import { isPlaceOutdated, updatePlace } from './place.js';
import type { TicketRun } from './run.js';

type Notice = Pick<TicketNotice, 'kind' | 'text' | 'to' | 'isRepeat'>;

/**
 * Sends a notice about the ticket. One that calls for a person pages unless `decidePage` finds that people know already.
 * While an alert or another ticket stands in for its page, the ticket offers that page again in place of each reminder.
 *
 * @param summary - The activity's row in the Temporal UI.
 */
export async function notify(run: TicketRun, summary: string, given: Notice): Promise<void> {
  if (isInquiry(run.ticket.id)) return;
  if (run.openPhase && isPlaceOutdated(run)) await updatePlace(run);
  const { ticket } = run;
  const { id, severity, agentRun, withheldPage, taken } = ticket;
  const isRepeat = withheldPage !== undefined && given.kind === 'reminder' && !taken;
  const notice = isRepeat ? { kind: withheldPage.kind, text: withheldPage.text, isRepeat } : given;
  // Whoever the escalation chain names, or has given an agent its task, is told in any case.
  const facts = isPage(notice.kind) && !given.to && !agentRun ? describePage(ticket) : undefined;
  const answer = await bookkeepingActivities.notify.executeWithOptions({ summary }, [
    {
      ticket: id,
      ...notice,
      text: facts ? addEffects(ticket, notice.text) : notice.text,
      severity,
      incident: agentRun ? undefined : describeIncident(ticket),
      page: facts && {
        facts,
        at: run.now(),
        record: listEntries(ticket),
        words: taken ? undefined : describePageInWords(ticket),
      },
      todo: notice.kind === 'closed' ? listOpenTodos(ticket) : undefined,
      findings: given.to ? undefined : describeFindings(ticket, notice.kind),
    },
  ]);
  if (!facts) return;
  const { coveredBy, isLeftToAlert, isAlreadyTold } = answer ?? {};
  const isWithheld = Boolean(coveredBy || isLeftToAlert);
  if (!isWithheld && !isAlreadyTold) run.updateState({ paged: recordPage(ticket, facts, run.now()) });
  const page = { kind: notice.kind, text: notice.text, severity, ...(isLeftToAlert && { isLeftToAlert }) };
  run.updateState({ withheldPage: isWithheld ? page : undefined });
  recordCover(run, withheldPage, answer);
}

/** A lead's page stands for its effects, so it names each of them. */
function addEffects(ticket: Ticket, text: string): string {
  const missing = listWaitingEffects(ticket).filter((one) => !text.split(/[^\w/-]+/).includes(one.ticket));
  const lines = missing.map((one) => `- ${one.ticket}: ${one.symptom}`);
  return lines.length > 0 ? [text, '', 'Effects:', ...lines].join('\n') : text;
}

function recordCover(run: TicketRun, before: Ticket['withheldPage'], answer?: NoticeAnswer): void {
  const former = before?.isLeftToAlert ? 'alert covers this ticket' : 'other ticket covers this one';
  const text = answer?.related ?? (before && `No ${former} any more, so it has paged.`);
  const last = run.ticket.trail.events.findLast((event) => event.type === 'related');
  if (text && text !== last?.text) run.recordEvent({ type: 'related', text });
}

/** Repeats a waiting ticket's request, because the fault has outlasted the last page or has become more severe. */
export function pageAgain(run: TicketRun): Promise<void> {
  const { id, phase, pending, brief, severity } = run.ticket;
  const { since, count } = getEpisodes(run.ticket);
  const plan = phase === 'awaiting-approval' && pending?.proposal;
  const state = count > 1 ? `has been failing again since ${formatUtcTime(since)}` : 'still needs a person';
  const request = plan ? `Plan #${plan.number} ${formatPlanTitle(plan)} awaits approval.` : (brief ?? '');
  return notify(run, 'ask a person for help: the last page no longer covers this', {
    kind: plan ? 'needs-you' : 'escalated',
    text: `${id} ${state}: ${getHeadline(run.ticket)}\n\nSeverity: ${severity}.\n\n${request}`,
  });
}
