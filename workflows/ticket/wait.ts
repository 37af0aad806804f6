import { condition } from '@temporalio/workflow';
import { MAX_WAIT_MS, type NextStep } from '../../src/domain/diagnosis/next-step.js';
import { trackWait } from '../../src/domain/diagnosis/progress.js';
import { escapeMarkdown } from '../../src/domain/text/markdown.js';
import { isInquiry, MAX_INQUIRY_WAIT_MS } from '../../src/domain/ticket/inquiry.js';
import { getRemainingLimits } from '../../src/domain/ticket/limits.js';
import { addMs } from '../../src/domain/ticket/waits.js';
import type { Inbox } from './inbox.js';
import type { TicketRun } from './run.js';

type Wait = Pick<Extract<NextStep, { kind: 'wait' }>, 'why' | 'forMs'>;

/** Pauses the investigation after a round that chose to wait, and records the wait in the ticket's progress. */
export async function runWaitStep(run: TicketRun, inbox: Inbox, wait: Wait): Promise<void> {
  await waitWithinLimits(run, inbox, wait);
  run.recordProgress(trackWait(run.ticket.progress));
}

/** The ticket's time limit, an operator's message or a change in the violations ends the wait early. */
export async function waitWithinLimits(run: TicketRun, inbox: Inbox, { why, forMs }: Wait): Promise<void> {
  const { limits, spent } = run.ticket;
  const { symptomChanges } = run;
  const mostMs = isInquiry(run.ticket.id) ? MAX_INQUIRY_WAIT_MS : MAX_WAIT_MS;
  const waitMs = Math.max(1, Math.min(forMs, mostMs, getRemainingLimits(limits, spent).wallMs));
  const until = addMs(run.now(), waitMs);
  run.recordEvent({ type: 'waited', why, until });
  run.publishStatus(`waiting until ${until}: ${why}`);
  const isDisturbed = () =>
    run.stopRequest !== null ||
    inbox.hinted ||
    run.ticket.retryRequest !== undefined ||
    run.symptomChanges !== symptomChanges;
  await condition(isDisturbed, waitMs, { summary: run.describeRow(`wait: ${escapeMarkdown(why)}`) });
}
