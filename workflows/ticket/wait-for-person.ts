import { condition } from '@temporalio/workflow';
import { type Instant, msBetween } from '../../src/domain/ids.js';
import type { NoticeKind } from '../../src/domain/ticket/notification.js';
import { addMs, listUpcomingWaitEvents, type ScheduledWaitEvent } from '../../src/domain/ticket/waits.js';
import { bookkeepingActivities } from '../activity-options.js';
import { isHistoryTooLong } from './next-run.js';
import type { TicketRun } from './run.js';

export interface WaitForPersonOptions {
  /** `an answer to #2`, for timers and screens. */
  readonly what: string;
  /** `null`: as long as it takes. */
  readonly expiresAt: Instant | null;
  readonly woken: () => boolean;
  /** Whether it is waited on although it was woken. Default: it is not. */
  readonly goesOn?: () => Promise<boolean>;
  readonly remind: () => Promise<void>;
  /** How those of the escalation chain are told. */
  readonly telling: { readonly kind: NoticeKind; readonly text: string };
}

/**
 * Waits until it is woken or expires, or until the history is long, with reminders, and with the escalation chain that was recorded at its
 * start.
 */
export async function waitForPerson(run: TicketRun, awaited: WaitForPersonOptions): Promise<void> {
  try {
    await waitWithReminders(run, awaited);
  } finally {
    run.ahead = [];
  }
}

async function waitWithReminders(run: TicketRun, awaited: WaitForPersonOptions): Promise<void> {
  const { what, expiresAt, woken, goesOn = async () => false, remind, telling } = awaited;
  const since = run.now();
  const nextReminder = () => addMs(run.now(), run.times.remindMs);
  let chain = run.waitsOn ? [] : (run.times.escalation ?? []);
  let remindAt = nextReminder();
  for (;;) {
    if (woken()) {
      if (await goesOn()) continue;
      return;
    }
    if (isHistoryTooLong()) return;
    run.ahead = listUpcomingWaitEvents({ since, remindAt, expiresAt, chain });
    const [next] = run.ahead;
    if (!next || hasExpired(next, run.now())) return;
    const waitMs = Math.max(1, msBetween(run.now(), next.at));
    const woke = await condition(woken, waitMs, { summary: `awaiting ${what}` });
    // An answer and the expiry may be there at once, after a time without workers: it is weighed like any other.
    if (woke || woken()) continue;
    if (expiresAt && msBetween(run.now(), expiresAt) <= 0) return;
    if (next.what === 'tell') {
      chain = chain.slice(1);
      await notifyEscalationContacts(run, next.who, { what, ...telling });
    } else {
      await remind();
      remindAt = nextReminder();
    }
  }
}

const hasExpired = ({ what, at }: ScheduledWaitEvent, now: Instant): boolean =>
  what === 'expire' && msBetween(now, at) <= 0;

async function notifyEscalationContacts(
  run: TicketRun,
  who: readonly string[],
  { what, kind, text }: WaitForPersonOptions['telling'] & { readonly what: string },
): Promise<void> {
  run.happen({ type: 'told', who, waitingFor: what });
  await bookkeepingActivities.notify.executeWithOptions({ summary: `nobody answered: tell ${who.join(', ')}` }, [
    { ticket: run.ticket.id, kind, text: `nobody answered yet: ${text}`, severity: run.ticket.severity, to: who },
  ]);
}
