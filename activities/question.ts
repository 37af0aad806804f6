import { ApplicationFailure } from '@temporalio/activity';
import { MedicError } from '../src/domain/errors.js';
import { instant, type TicketId } from '../src/domain/ids.js';
import { maskSecrets } from '../src/domain/text/clean.js';
import { buildFollowUpInput, NEEDS_MODEL } from '../src/domain/ticket/follow-up.js';
import type { QuestionKey } from '../src/domain/ticket/question.js';
import type { Ticket } from '../src/domain/ticket/ticket.js';
import { getCheckScope, listTicketTargets } from '../src/domain/ticket/ticket-scope.js';
import type { Questions } from '../src/evidence/questions.js';
import type { QuestionActivities } from '../workflows/activity-contract.js';

export interface QuestionDeps {
  readonly hasModel: boolean;
  readonly readTicket: (id: TicketId) => Promise<Ticket>;
  readonly questions: Questions;
  readonly getOwnerQueue: (subject: string) => string | undefined;
  /** Omitted if this worker has no Slack app. */
  readonly postToSlack?: (question: QuestionKey) => Promise<void>;
  readonly secrets: readonly string[];
  readonly now: () => number;
}

const refuse = (message: string) => ApplicationFailure.nonRetryable(message, 'MEDIC_QUESTION_REFUSED');

/** A worker that is slow to answer may recover, but an unknown or stuck ticket does not. */
function throwUnreadable(error: unknown): never {
  throw error instanceof MedicError && error.code !== 'MEDIC_WORKER_SILENT' ? refuse(error.message) : error;
}

export function createQuestionActivities(deps: QuestionDeps): QuestionActivities {
  const { questions } = deps;
  return {
    async openQuestion(question) {
      if (!deps.hasModel) throw refuse(NEEDS_MODEL);
      const ticket = await deps.readTicket(question.ticket).catch(throwUnreadable);
      const input = buildFollowUpInput(ticket, question, await questions.list(ticket), instant(deps.now()));
      if (input.left.usd <= 0)
        throw refuse(`${ticket.id} has reached its spending limit of ${ticket.limits.usd.toFixed(2)} USD`);
      const scope = { about: listTicketTargets(ticket), ...getCheckScope(ticket) };
      return { input, scope, ownerQueue: deps.getOwnerQueue(ticket.subject) };
    },
    saveAnswer: ({ question, answer }) =>
      questions.saveAnswer(question, { ...answer, text: maskSecrets(answer.text, { known: deps.secrets }) }),
    postAnswer: async (question) => deps.postToSlack?.(question),
  };
}
