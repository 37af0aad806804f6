import type { Evidence } from '../diagnosis/evidence.js';
import { MedicError } from '../errors.js';
import { type EvidenceId, evidenceId, type Instant, type TicketId } from '../ids.js';
import { truncateText } from '../text/plain-text.js';
import { MAX_NOTE_LENGTH } from './interventions.js';
import type { Ticket } from './ticket.js';

export const MAX_QUESTION_LENGTH = 1_000;
export const MAX_QUESTIONS = 30;
/** A question is given up after this time, for example if no worker is running. */
export const QUESTION_TIMEOUT_MS = 15 * 60_000;

/** A ticket's ID alone is not enough, because a home directory that was wiped reuses it. */
export interface QuestionKey {
  readonly ticket: TicketId;
  readonly openedAt: Instant;
  readonly number: number;
}

export interface AskedQuestion extends QuestionKey {
  readonly by: string;
  readonly text: string;
  readonly at: Instant;
  /** The Slack thread in which it was asked, which also gets the answer. */
  readonly thread?: { readonly channel: string; readonly ts: string };
}

export interface TicketAnswer {
  /** With `unknown`, the model says that it cannot tell. With `failed`, `text` says why there is no answer. */
  readonly status: 'answered' | 'unknown' | 'failed';
  readonly text: string;
  /** The evidence that the answer cites, whether the ticket or a question read it. */
  readonly cited: readonly Evidence[];
  /** What was read for this question. */
  readonly reads: readonly Evidence[];
  readonly usd: number;
}

export interface TicketQuestion extends AskedQuestion {
  /** `null` while Medic is working on it. */
  readonly answer: TicketAnswer | null;
}

export const toFailedAnswer = (text: string): TicketAnswer => ({
  status: 'failed',
  text,
  cited: [],
  reads: [],
  usd: 0,
});

/** Throws `MEDIC_QUESTION_REFUSED`. */
export function checkQuestion({ id, agentRun }: Ticket, text: string): void {
  const refuse = (why: string) => new MedicError('MEDIC_QUESTION_REFUSED', why);
  if (agentRun) throw refuse(`${id} analyses a file or an event, so it has no service to ask about`);
  if (text === '') throw refuse('the question is empty');
  if (text.length > MAX_QUESTION_LENGTH)
    throw refuse(`a question can have at most ${MAX_QUESTION_LENGTH} characters, and this one has ${text.length}`);
}

const READS_FROM = 10_000;
const IDS_PER_QUESTION = 100;

/** The ticket and each question number their evidence independently. `e10203` is the third read of question 2. */
export const getReadId = (question: number, read: number): EvidenceId =>
  evidenceId(READS_FROM + question * IDS_PER_QUESTION + read);

export const listQuestionReads = (questions: readonly TicketQuestion[]): readonly Evidence[] =>
  questions.flatMap(({ answer }) => answer?.reads ?? []);

/** A reset gives the ticket's evidence IDs to new results, so an ID that an earlier answer cites may be another's now. */
export function isStillCitable(cited: Evidence, { evidence }: Pick<Ticket, 'evidence'>): boolean {
  const isRead = Number(cited.id.slice(1)) > READS_FROM;
  return isRead || evidence.some(({ id, sha256 }) => id === cited.id && sha256 === cited.sha256);
}

/** Returns the question and its answer as the text of a hint. Throws `MEDIC_QUESTION_REFUSED`. */
export function toHintText(questions: readonly TicketQuestion[], number: number): string {
  const question = questions.find((one) => one.number === number);
  if (!question) throw new MedicError('MEDIC_QUESTION_REFUSED', `the ticket has no question ${number}`);
  const { text, answer } = question;
  if (!answer) throw new MedicError('MEDIC_QUESTION_REFUSED', `question ${number} is still being answered`);
  if (answer.status !== 'answered') return text;
  // The ticket's own investigation cannot cite what only a question read.
  const reads = new Set<string>(listQuestionReads(questions).map(({ id }) => id));
  const said = answer.text.replace(/\be\d+\b/g, (id) => (reads.has(id) ? 'a separate read' : id));
  return truncateText(`${text} Medic answered: ${said}`.replace(/\s+/g, ' '), MAX_NOTE_LENGTH);
}
