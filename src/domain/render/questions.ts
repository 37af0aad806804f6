import { formatUsd, usdToMicros } from '../budget/money.js';
import { toOneLine } from '../text/plain-text.js';
import { isStillCitable, type TicketQuestion } from '../ticket/question.js';
import type { Ticket } from '../ticket/ticket.js';
import type { Section } from './card.js';
import { formatEvidenceLine } from './narrative.js';

const MAX_CITATION_LENGTH = 160;

/** Describes a question for every screen, and for `--json`. */
export function describeQuestion(ticket: Ticket, { number, by, at, text, answer }: TicketQuestion) {
  const cited = answer?.cited ?? [];
  const current = cited.filter((one) => isStillCitable(one, ticket));
  const lost = cited.filter((one) => !current.includes(one)).map(({ id }) => id);
  const notes: readonly string[] = [
    ...(answer?.status === 'answered' && cited.length === 0 ? ['This answer cites no evidence.'] : []),
    ...(lost.length > 0 ? [`The ticket has been reset since, and no longer has the cited ${lost.join(', ')}.`] : []),
  ];
  return {
    number,
    by,
    at,
    question: text,
    status: answer?.status ?? ('pending' as const),
    answer: answer?.text ?? null,
    evidence: current.map((one) => {
      const line = formatEvidenceLine(one.host === 'picture' ? { ...one, host: 'cluster state' } : one);
      return { id: one.id as string, line: toOneLine(line.slice(one.id.length + 1), MAX_CITATION_LENGTH) };
    }),
    notes,
    usd: answer?.usd ?? 0,
  };
}

export type QuestionView = ReturnType<typeof describeQuestion>;

export const formatAnswer = ({ status, answer }: QuestionView): string =>
  answer === null ? 'Medic is working on the answer.' : status === 'failed' ? `Not answered: ${answer}` : answer;

export const formatQuestionCost = ({ usd }: QuestionView): string => formatUsd(usdToMicros(usd));

const MAX_SHOWN = 3;

/** Lists the latest questions for `medic show`. */
export function buildQuestionSections(ticket: Ticket, questions: readonly TicketQuestion[] = []): readonly Section[] {
  const earlier = questions.length - MAX_SHOWN;
  const rest: Section[] =
    earlier > 0 ? [['Questions', [`${earlier} earlier; list all with ./medic ticket ask ${ticket.id}`]]] : [];
  const latest = questions.slice(-MAX_SHOWN).flatMap((question): Section[] => {
    const view = describeQuestion(ticket, question);
    return [
      [`Q${view.number}`, [`${view.by}: ${view.question}`.replace(/\s+/g, ' ')]],
      ['  Answer', [formatAnswer(view).replace(/\s+/g, ' '), ...view.notes]],
    ];
  });
  return [...rest, ...latest];
}
