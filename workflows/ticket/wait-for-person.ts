import { condition } from '@temporalio/workflow';
import { type Instant, msBetween } from '../../src/domain/ids.js';
import { isAlert } from '../../src/domain/monitor/violation.js';
import { getNextPageDecision, isLeftToAlert } from '../../src/domain/paging/record.js';
import { refreshHandoffSummary } from '../../src/domain/render/report.js';
import type { NoticeKind } from '../../src/domain/ticket/notification.js';
import { listUrgentAlerts } from '../../src/domain/ticket/second-responder.js';
import { addMs, listUpcomingWaitEvents, type ScheduledWaitEvent } from '../../src/domain/ticket/waits.js';
import { checkNextRun, isNextRunDue, startNextRun } from './next-run.js';
import { notify, pageAgain } from './notify.js';
import { isPlaceOutdated, updatePlace } from './place.js';
import type { TicketRun } from './run.js';

export interface WaitForPersonOptions {
  /** Description of what is awaited, such as `a decision on #2`. Used in timer summaries and displays. */
  readonly what: string;
  readonly expiresAt: Instant | null;
  readonly isWoken: () => boolean;
  /** Decides whether to keep waiting after being woken. If omitted, the wait ends. */
  readonly shouldKeepWaiting?: () => Promise<boolean>;
  readonly remind: () => Promise<void>;
  readonly notice: { readonly kind: NoticeKind; readonly text: string };
}

/**
 * Waits until `isWoken` returns true or the wait expires, if need be in a later workflow run. Sends reminders and
 * follows the escalation chain that was recorded when the ticket started.
 */
export async function waitForPerson(run: TicketRun, awaited: WaitForPersonOptions): Promise<void> {
  try {
    await waitWithReminders(run, awaited);
  } finally {
    run.ahead = [];
  }
}

async function waitWithReminders(run: TicketRun, awaited: WaitForPersonOptions): Promise<void> {
  const { what, expiresAt, isWoken, shouldKeepWaiting = async () => false, remind, notice } = awaited;
  const started = run.now();
  const resumed = run.takeBookmark().person;
  let since = resumed?.since ?? started;
  const noted = new Set(resumed?.noted ?? listUrgentAlerts(run.ticket));
  const nextReminder = () => addMs(run.now(), run.times.remindMs);
  let chain = resumed?.chain ?? (run.waitsOn ? [] : (run.times.escalation ?? []));
  let remindAt = resumed?.remindAt ?? nextReminder();
  const isInterrupted = () => isWoken() || run.gateNews.has('uncovered') || isPlaceOutdated(run) || isNextRunDue(run);
  const getPageTime = () => getNextPageDecision(run.ticket);
  for (;;) {
    if (isWoken()) {
      if (await shouldKeepWaiting()) continue;
      return;
    }
    if (checkNextRun(run)) {
      await startNextRun(run, { person: { since, remindAt, chain, noted: [...noted] } }, started);
      continue;
    }
    if (isPlaceOutdated(run)) {
      await updatePlace(run);
      continue;
    }
    const { withheldPage } = run.ticket;
    if (withheldPage?.isLeftToAlert && !run.ticket.taken) {
      await waitBehindAlert(run, isWoken, noted);
      since = run.now();
      remindAt = nextReminder();
      continue;
    }
    if (run.gateNews.delete('uncovered') && withheldPage) {
      await remind();
      continue;
    }
    const pageAt = getPageTime();
    if (pageAt && pageAt <= run.now()) {
      await pageAgain(run);
      continue;
    }
    // The ticket that paged follows the escalation chain for those that it covers.
    run.ahead = listUpcomingWaitEvents({ since, remindAt, expiresAt, chain: withheldPage ? [] : chain });
    const [next] = run.ahead;
    if (!next || hasExpired(next, run.now())) return;
    const isPageFirst = pageAt !== null && pageAt < next.at;
    const waitMs = Math.max(1, msBetween(run.now(), isPageFirst ? pageAt : next.at));
    const woke = await condition(() => isInterrupted() || getPageTime() !== pageAt, waitMs, {
      summary: `awaiting ${what}: see the User Metadata tab`,
    });
    // After a worker outage, an operator's decision and the expiry timer may be delivered together. The decision takes
    // precedence and is validated as usual.
    if (woke || isWoken() || isPageFirst) continue;
    if (expiresAt && msBetween(run.now(), expiresAt) <= 0) return;
    if (next.what === 'tell') {
      chain = chain.slice(1);
      await notifyEscalationContacts(run, next.who, { what, ...notice });
    } else {
      await remind();
      remindAt = nextReminder();
    }
  }
}

/**
 * Waits without reminders or escalation, which the alert's own route provides. Pages once no alert covers the ticket.
 *
 * @param noted - The alerts for which the findings have been sent.
 */
async function waitBehindAlert(run: TicketRun, isWoken: () => boolean, noted: Set<string>): Promise<void> {
  const isInterrupted = () => isWoken() || isNextRunDue(run) || isPlaceOutdated(run);
  const isUncovered = () => !isLeftToAlert(run.ticket, run.now());
  const listNew = () => listUrgentAlerts(run.ticket).filter((alert) => !noted.has(alert));
  run.ahead = [];
  await condition(() => isInterrupted() || isUncovered() || listNew().length > 0);
  // After a fix, the alert may resolve a little sooner than Medic's own check passes.
  if (!isInterrupted() && isUncovered() && !run.ticket.violations.some(isAlert))
    await condition(isWoken, run.times.stabilityMs, { summary: 'the alert has ended: waiting for the checks to pass' });
  if (isInterrupted()) return;
  for (const alert of listNew()) noted.add(alert);
  const text = refreshHandoffSummary(run.ticket);
  if (isUncovered()) await notify(run, 'ask a person for help: no alert covers this', { kind: 'escalated', text });
  else await notify(run, 'add the findings to a further alert', { kind: 'reminder', text });
}

const hasExpired = ({ what, at }: ScheduledWaitEvent, now: Instant): boolean =>
  what === 'expire' && msBetween(now, at) <= 0;

async function notifyEscalationContacts(
  run: TicketRun,
  who: readonly string[],
  { what, kind, text }: WaitForPersonOptions['notice'] & { readonly what: string },
): Promise<void> {
  run.recordEvent({ type: 'told', who, waitingFor: what });
  await notify(run, `no response: notify ${who.join(', ')}`, { kind, text: `no response yet: ${text}`, to: who });
}
