import type { StructuredAdvice } from '../../src/domain/diagnosis/advice.js';
import { filterGaps } from '../../src/domain/episodes/gaps.js';
import { describeReturn, type ReturnedChange } from '../../src/domain/lasting/origin.js';
import { refreshHandoffSummary, renderHandoffSummary } from '../../src/domain/render/report.js';
import { escapeMarkdown } from '../../src/domain/text/markdown.js';
import { findLastHandover } from '../../src/domain/ticket/manual-fix.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import { listLastPlanSteps } from '../../src/domain/ticket/undo.js';
import { notify } from './notify.js';
import type { TicketRun } from './run.js';

interface Handover extends StructuredAdvice, Pick<Ticket, 'awaitsStore'> {
  readonly summary?: string;
  readonly advice?: string;
}

/** The ticket does not hold the lease while it waits for an operator. */
export async function escalate(
  run: TicketRun,
  reason: string,
  { summary, advice, options, avoid, awaitsStore }: Handover = {},
): Promise<void> {
  const brief = renderHandoffSummary(run.ticket, reason);
  run.updateState({ brief });
  run.recordEvent({
    type: 'escalated',
    reason,
    brief,
    ...(summary && { summary }),
    ...(advice && { advice }),
    ...(options && { options }),
    ...(avoid && { avoid }),
  });
  run.transition('escalated', reason);
  // The advice belongs to the ticket only now that the handover is recorded.
  const text = advice ? refreshHandoffSummary(run.ticket) : brief;
  run.updateState({ brief: text, awaitsStore });
  await notify(run, run.describeRow(`ask a person for help: ${escapeMarkdown(reason)}`), {
    kind: 'escalated',
    text,
  });
}

/** Keeps the reason for the last handover and does not page anyone again. */
export function returnToPerson(run: TicketRun): void {
  run.transition('escalated', findLastHandover(run.ticket)?.because ?? run.ticket.symptom);
}

/** Hands over a fault whose repair something has undone. Its steps are no longer in effect, so none is rolled back. */
export function handOverReturn(run: TicketRun, returned: ReturnedChange): Promise<void> {
  const { episodes, proposals, violations, trail, applied } = run.ticket;
  // Unless they had cleared by themselves, these symptoms were away only because of the repair.
  const move = trail.events.findLast((event) => event.type === 'moved');
  const isKept = (key: string) => move?.from === 'self-cleared' || violations.every((one) => one.fingerprint !== key);
  const gaps = filterGaps(episodes?.gaps, (_, key) => isKept(key));
  const repair = proposals.findLast(({ end }) => end === 'ran');
  if (episodes)
    run.updateState({
      returned,
      origins: [returned],
      ...(applied.length > 0 && { undone: listLastPlanSteps(run.ticket) }),
      applied: [],
      permits: [],
      proof: null,
      proposals: proposals.map((plan) => (plan === repair ? { ...plan, note: 'the repair did not last' } : plan)),
      episodes: { ...episodes, isUnchecked: undefined, gaps },
    });
  return escalate(run, `${describeReturn(returned)}. The same repair would not last`);
}
