import { isInquiry } from '../../src/domain/ticket/inquiry.js';
import { findLastHandover } from '../../src/domain/ticket/manual-fix.js';
import type { StateObservation } from '../activity-contract.js';
import type { TicketInput } from '../contract.js';
import { escalate } from './escalate.js';
import { dropProposal } from './pending.js';
import { recallPastIncidents } from './recall.js';
import type { TicketRun } from './run.js';

/** Phase handlers for a ticket that only explains. It closes where another would act or wait for a person. */
export const createInquiryStages = ({ by, question }: NonNullable<TicketInput['inquiry']>) => ({
  async filed(run: TicketRun): Promise<void> {
    await recallPastIncidents(run);
    if (question) run.updateState({ hints: [{ by, text: question, at: run.now() }] });
    run.transition('dispatched', run.ticket.symptom);
  },
  'awaiting-approval': leavePlanAsAdvice,
  remediating: leavePlanAsAdvice,
  async escalated(run: TicketRun): Promise<void> {
    const reason = findLastHandover(run.ticket)?.because ?? run.ticket.symptom;
    run.stopRequest = { kind: 'close', by, reason };
    run.transition('closedByPerson', `${by} asked only for an explanation, so nothing was changed`);
  },
});

/** An inquiry has only just begun to sample its service, so checks of rates and heartbeats may not have a result. */
export const noteUnknownChecks = ({ ticket }: TicketRun, { unknown, asksEarly }: StateObservation): string[] =>
  isInquiry(ticket.id) && asksEarly && unknown.length > 0
    ? [`Checks without a result, which may need more samples: ${unknown.join(', ')}`]
    : [];

const NEVER_ACTS = '`medic investigate` changes nothing';

async function leavePlanAsAdvice(run: TicketRun): Promise<void> {
  const { pending } = run.ticket;
  if (pending?.ruling) run.updateState({ pending: { ...pending, ruling: { ...pending.ruling, reason: NEVER_ACTS } } });
  dropProposal(run, { end: 'refused', note: NEVER_ACTS });
  await escalate(run, `the plan was not run, because ${NEVER_ACTS}`, { advice: pending?.proposal.title });
}
