import type { Client } from '@temporalio/client';
import { instant } from '../../src/domain/ids.js';
import { maskSecrets } from '../../src/domain/text/clean.js';
import {
  type AskedQuestion,
  checkQuestion,
  QUESTION_TIMEOUT_MS,
  type QuestionKey,
} from '../../src/domain/ticket/question.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import type { Questions } from '../../src/evidence/questions.js';
import { TASK_PRIORITIES, WORKFLOWS } from '../../workflows/contract.js';

export interface QuestionAccess {
  readonly client: Client;
  readonly taskQueue: string;
  readonly questions: Questions;
  readonly secrets: readonly string[];
}

const getWorkflowId = ({ ticket, number }: QuestionKey): string => `question/${ticket}/${number}`;

/** Records a question and starts its workflow, without waiting for the answer. Throws `MEDIC_QUESTION_REFUSED`. */
export async function askQuestion(
  { client, taskQueue, questions, secrets }: QuestionAccess,
  ticket: Ticket,
  request: Pick<AskedQuestion, 'by' | 'text' | 'thread'>,
): Promise<AskedQuestion> {
  const text = request.text.trim();
  checkQuestion(ticket, text);
  const question = await questions.add({
    ...request,
    ticket: ticket.id,
    openedAt: ticket.openedAt,
    text: maskSecrets(text, { known: secrets }),
    at: instant(Date.now()),
  });
  // If this fails, the workflow may still have started. If it has not, the question is shown as unanswered in time.
  await client.workflow.start(WORKFLOWS.question, {
    workflowId: getWorkflowId(question),
    taskQueue,
    args: [question],
    workflowExecutionTimeout: QUESTION_TIMEOUT_MS,
    priority: TASK_PRIORITIES.ticket,
    staticSummary: `question ${question.number} about ${ticket.id}`,
  });
  return question;
}

/** Returns once the question's workflow has ended, with or without a stored answer. */
export async function waitForAnswer(client: Client, question: QuestionKey): Promise<void> {
  const { WorkflowFailedError } = await import('@temporalio/client');
  try {
    await client.workflow.getHandle(getWorkflowId(question)).result();
  } catch (error) {
    if (!(error instanceof WorkflowFailedError)) throw error;
  }
}
