import { ApplicationFailure } from '@temporalio/workflow';
import { getCardCode } from '../../src/domain/approval/card-code.js';
import { UNNAMED_SENDER } from '../../src/domain/render/workflow-details.js';
import { type CardAnswer, type Decision, MESSAGES } from '../contract.js';
import type { Handlers } from '../messages/handlers.js';
import * as payloads from '../messages/payloads.js';
import {
  type DecisionState,
  handleDecisionSignal,
  handleDecisionUpdate,
  type IncomingDecision,
  type Refusal,
  recordIgnoredMessage,
  toApplicationFailure,
} from './decisions.js';
import type { TicketRun } from './run.js';

const WHERE_TO_LOOK = 'read the Current Details on the User Metadata tab';

/**
 * Registers the `approve` and `deny` messages, with which a user can answer a proposal from the Temporal UI, without a
 * signature. The updates are checked in their handler, because a validator could not record why an answer was refused
 * in the workflow details that the UI shows.
 *
 * @param toIncoming - Wraps a decision with the standard check that it still matches the pending proposal.
 */
export function registerCardAnswers(
  handlers: Handlers,
  run: TicketRun,
  answers: DecisionState,
  toIncoming: (decision: Decision) => IncomingDecision,
): void {
  for (const answer of [MESSAGES.approve, MESSAGES.deny]) {
    const form = {
      shapes: [payloads.cardAnswer],
      help: {
        description: `Use this to ${answer} the pending plan without a signature.`,
        data: 'the code that the User Metadata tab shows above the plan, in double quotes, or {"code":"CODE","by":"NAME","note":"TEXT"}',
      },
    };
    const read = (data: CardAnswer): Decision | Refusal => {
      const result = toDecision(run, answer, data);
      if ('code' in result)
        recordIgnoredMessage(run, answers, { type: 'stale', message: answer, reason: result.message });
      return result;
    };
    const handleSignal = (data: CardAnswer) => {
      const decision = read(data);
      if (!('code' in decision)) handleDecisionSignal(run, answers, toIncoming(decision));
    };
    const handleUpdate = async (data: CardAnswer) => {
      const decision = read(data);
      if ('code' in decision) throw toApplicationFailure(decision);
      try {
        return await handleDecisionUpdate(run, answers, toIncoming(decision));
      } catch (error) {
        throw addAdvice(error);
      }
    };
    handlers.signal(answer, { ...form, handle: handleSignal });
    handlers.update(answer, { ...form, showsRejection: true, handle: handleUpdate });
  }
}

function toDecision({ ticket }: TicketRun, answer: Decision['answer'], data: CardAnswer): Decision | Refusal {
  const { pending, phase } = ticket;
  const { code, by = UNNAMED_SENDER, note = '' } = typeof data === 'string' ? { code: data } : data;
  if (!pending || phase !== 'awaiting-approval')
    return {
      code: 'MEDIC_DECIDE_NOTHING_PENDING',
      message: `no plan is waiting for approval, because the ticket's phase is \`${phase}\`; ${WHERE_TO_LOOK}`,
    };
  if (code.trim() !== getCardCode(pending))
    return {
      code: 'MEDIC_DECIDE_STALE',
      message: `the code does not match the plan that is waiting for approval; reload the User Metadata tab, read the plan and copy the code again`,
    };
  return { proposal: pending.proposal.id, basisHash: pending.basisHash, answer, by, note };
}

/** Adds advice on what to do next to a failure's message, because the Temporal UI shows only the message. */
function addAdvice(error: unknown): unknown {
  if (!(error instanceof ApplicationFailure)) return error;
  const advice =
    error.type === 'MEDIC_DECIDE_UNSIGNED'
      ? "approve on Medic's web page or with `medic approve`, or send a signed approval as the data of the `decide` update"
      : WHERE_TO_LOOK;
  return ApplicationFailure.create({
    type: error.type ?? undefined,
    message: `${error.message}; ${advice}`,
    nonRetryable: true,
  });
}
