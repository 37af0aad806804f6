import { type ApplicationFailure, condition } from '@temporalio/workflow';
import type { ErrorCode } from '../../src/domain/errors.js';
import type { TimelineEventData } from '../../src/domain/ticket/timeline.js';
import type { Decision } from '../contract.js';
import { createRefusal } from '../messages/handlers.js';
import type { TicketRun } from './run.js';

export interface Refusal {
  readonly code: ErrorCode;
  readonly message: string;
}

/** The approval or denial being validated, and the replies for senders that are still waiting. */
export interface DecisionState {
  decision: Decision | null;
  readonly replies: Map<Decision, { readonly accepted: string } | Refusal>;
  /** Number of decisions ignored since the ticket requested approval. */
  ignored: number;
}

export const createDecisionState = (): DecisionState => ({
  decision: null,
  replies: new Map(),
  ignored: 0,
});

/** A decision can become outdated while it waits, so `getStaleReason` checks whether it still applies. */
export interface IncomingDecision {
  readonly decision: Decision;
  readonly getStaleReason: () => Refusal | null;
}

/** A signal has no reply, so a refusal is recorded in the timeline. Decisions are never queued for later. */
export function handleDecisionSignal(
  run: TicketRun,
  answers: DecisionState,
  { decision, getStaleReason }: IncomingDecision,
): void {
  const why = getStaleReason() ?? (answers.decision ? BUSY : null);
  if (why) return recordIgnoredMessage(run, answers, { type: 'stale', message: 'decide', reason: why.message });
  answers.decision = decision;
}

/** Error for an approval or denial that arrives while another is being validated. */
export const BUSY: Refusal = {
  code: 'MEDIC_DECIDE_STALE',
  message: 'another decision is being validated; check the ticket and try again',
};

/** Decisions are validated one at a time, before the reply, so the caller learns whether it was accepted. */
export async function handleDecisionUpdate(
  run: TicketRun,
  answers: DecisionState,
  { decision, getStaleReason }: IncomingDecision,
): Promise<string> {
  const isOver = () => run.stopRequest !== null || run.ticket.phase !== 'awaiting-approval';
  const isFree = () => answers.decision === null || isOver();
  // Check again after waking. Several handlers may wake at once, and only the first one may submit its decision.
  while (!isFree()) await condition(isFree);
  const why = getStaleReason();
  if (why) throw toApplicationFailure(why);
  answers.decision = decision;
  await condition(() => answers.replies.has(decision) || answers.decision !== decision || isOver());
  const reply = answers.replies.get(decision) ?? buildMovedOnRefusal(run);
  answers.replies.delete(decision);
  if ('code' in reply) throw toApplicationFailure(reply);
  return reply.accepted;
}

const buildMovedOnRefusal = ({ ticket, stopRequest }: TicketRun): Refusal => ({
  code: 'MEDIC_DECIDE_NOTHING_PENDING',
  message: `the ticket stopped waiting for approval before your decision was processed (${stopRequest ? `${stopRequest.kind} requested by ${stopRequest.by}` : `current phase: ${ticket.phase}`})`,
});

export const formatAccepted = ({ ticket }: TicketRun, { answer, alone }: Decision): string =>
  `#${ticket.pending?.proposal.number} ${answer}${alone ? ' alone' : ''}: accepted`;

export const toApplicationFailure = ({ code, message }: Refusal): ApplicationFailure => createRefusal(code, message);

/** Number of ignored decisions recorded in full. More would push important events out of the bounded timeline. */
const MAX_IGNORED_RECORDED = 10;

/** After the first ten, only the 100th, the 1,000th and so on are recorded, with the total count. */
export function recordIgnoredMessage(
  run: TicketRun,
  answers: DecisionState,
  eventData: Extract<TimelineEventData, { type: 'stale' | 'unauthorised' }>,
): void {
  const message = eventData.type === 'stale' ? eventData.message : eventData.answer;
  run.publishRejection({ message, reason: eventData.reason });
  answers.ignored += 1;
  const { ignored } = answers;
  if (ignored <= MAX_IGNORED_RECORDED) run.recordEvent(eventData);
  else if (/^10+$/.test(String(ignored)))
    run.recordEvent({ ...eventData, reason: `${eventData.reason} (${ignored} decisions ignored so far)` });
}

/** Refuses a decision unless it has the pending proposal's ID and the current hash of the facts behind it. */
export function checkProposalPending(
  run: TicketRun,
  decision: Pick<Decision, 'proposal' | 'basisHash'>,
): Refusal | null {
  const { pending, phase } = run.ticket;
  if (!pending || phase !== 'awaiting-approval' || run.stopRequest || run.ticket.retryRequest)
    return {
      code: 'MEDIC_DECIDE_NOTHING_PENDING',
      message: `no plan is awaiting approval (the ticket's phase is ${phase})`,
    };
  if (decision.proposal !== pending.proposal.id)
    return {
      code: 'MEDIC_DECIDE_STALE',
      message: `plan ${decision.proposal} is out of date; review the current plan, ${pending.proposal.id}, and decide again`,
    };
  if (decision.basisHash !== pending.basisHash)
    return {
      code: 'MEDIC_DECIDE_STALE',
      message: `the facts behind the plan have changed (you sent hash ${decision.basisHash}, the current hash is ${pending.basisHash}); review the plan and decide again`,
    };
  return null;
}
