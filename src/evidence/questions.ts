import { MedicError } from '../domain/errors.js';
import { parseJsonOrUndefined } from '../domain/text/json.js';
import {
  type AskedQuestion,
  MAX_QUESTIONS,
  QUESTION_TIMEOUT_MS,
  type QuestionKey,
  type TicketAnswer,
  type TicketQuestion,
  toFailedAnswer,
} from '../domain/ticket/question.js';
import type { Ticket } from '../domain/ticket/ticket.js';
import type { ObjectStore } from './object-store.js';

/** Questions are kept outside the ticket's workflow, so they cannot change it, and a closed ticket can have them too. */
export interface Questions {
  /** Oldest first. A damaged question is left out, and a damaged answer counts as none. */
  list(ticket: Pick<Ticket, 'id' | 'openedAt'>): Promise<readonly TicketQuestion[]>;
  /** Gives the question the ticket's next number. Throws `MEDIC_QUESTION_REFUSED` if the ticket has too many. */
  add(question: Omit<AskedQuestion, 'number'>): Promise<AskedQuestion>;
  /** The first answer to a question stands. */
  saveAnswer(question: QuestionKey, answer: TicketAnswer): Promise<void>;
  /** Adds an exported ticket's questions under their own numbers, except those that are already here. */
  restore(ticket: Pick<Ticket, 'id' | 'openedAt'>, questions: readonly TicketQuestion[]): Promise<void>;
}

const getFolder = ({ ticket, openedAt }: Omit<QuestionKey, 'number'>): string =>
  `questions/${ticket.replace('/', '-')}.${Date.parse(openedAt)}`;

const TIMED_OUT = toFailedAnswer(`no answer was recorded within ${QUESTION_TIMEOUT_MS / 60_000} minutes. Ask again.`);

/** Stores `questions/<subject>-<n>.<opened>/<number>.json` and `<number>.answer.json`. No file is ever replaced. */
export function openQuestions(objects: ObjectStore): Questions {
  async function read<T extends { readonly text: string }>(name: string): Promise<T | null> {
    const record = parseJsonOrUndefined(String(await objects.read(name))) as T | null | undefined;
    return typeof record?.text === 'string' ? record : null;
  }

  return {
    async list({ id, openedAt }) {
      const folder = getFolder({ ticket: id, openedAt });
      const names = (await objects.list(folder)).filter((name) => /^\d+\.json$/.test(name));
      const questions = await Promise.all(
        names.map(async (name): Promise<TicketQuestion[]> => {
          const question = await read<AskedQuestion>(`${folder}/${name}`);
          if (!question) return [];
          const answer = await read<TicketAnswer>(`${folder}/${question.number}.answer.json`);
          const isLate = Date.now() - Date.parse(question.at) >= QUESTION_TIMEOUT_MS;
          return [{ ...question, answer: answer ?? (isLate ? TIMED_OUT : null) }];
        }),
      );
      return questions.flat().sort((a, b) => a.number - b.number);
    },
    async add(asked) {
      const folder = getFolder(asked);
      const taken = new Set(await objects.list(folder));
      for (let number = 1; number <= MAX_QUESTIONS; number += 1) {
        const [name, question] = [`${number}.json`, { ...asked, number }];
        if (!taken.has(name) && (await objects.create(`${folder}/${name}`, JSON.stringify(question)))) return question;
      }
      throw new MedicError(
        'MEDIC_QUESTION_REFUSED',
        `${asked.ticket} has had ${MAX_QUESTIONS} questions, which is the limit`,
        'Ask about the service with `./medic service ask`.',
      );
    },
    async saveAnswer(question, answer) {
      await objects.create(`${getFolder(question)}/${question.number}.answer.json`, JSON.stringify(answer));
    },
    async restore({ id, openedAt }, questions) {
      const key = { ticket: id, openedAt };
      for (const { number, by, text, at, answer } of questions) {
        const name = `${getFolder(key)}/${number}`;
        await objects.create(`${name}.json`, JSON.stringify({ ...key, number, by, text, at }));
        // The number may have been given to another question here since an earlier import.
        const isSame = (await read<AskedQuestion>(`${name}.json`))?.at === at;
        if (answer && isSame) await objects.create(`${name}.answer.json`, JSON.stringify(answer));
      }
    },
  };
}
