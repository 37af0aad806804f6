import { expect, it } from '@jest/globals';
import { evidenceId, instant } from '../../../src/domain/ids.js';
import {
  MAX_QUESTION_LENGTH,
  MAX_QUESTIONS,
  QUESTION_TIMEOUT_MS,
  toFailedAnswer,
} from '../../../src/domain/ticket/question.js';
import { openQuestions } from '../../../src/evidence/questions.js';
import { buildArchivedTicket } from '../../support/killed-store.js';
import { evidence } from '../../workflows/ticket-double.js';
import { PUBLIC, withTestWeb } from './test-web.js';

const createWeb = withTestWeb();
const ARCHIVED = { ...buildArchivedTicket(), history: null };
const [kept, replaced] = [evidence(evidenceId(1)), evidence(evidenceId(2))];
const ticket = { ...ARCHIVED.ticket, evidence: [kept, replaced] };
const PATH = '/tickets/tikv/7';
const buildQuestion = (agoMs = 0) => ({
  ticket: ticket.id,
  openedAt: ticket.openedAt,
  by: 'ana',
  text: 'why?',
  at: instant(Date.now() - agoMs),
});

async function setUp(options?: Parameters<typeof createWeb>[0]) {
  const web = await createWeb(options);
  await web.archive.save({ ...ARCHIVED, ticket });
  return { ...web, list: async () => (await web.get(`/api/v1${PATH}`)).json.questions };
}

it('records no question from a stranger, and none that is empty or too long', async () => {
  const [open, guarded] = [await setUp(), await setUp({ settings: PUBLIC })];
  expect((await guarded.post(`${PATH}/questions`, { text: 'why?' })).status).toBe(401);
  for (const text of [' ', 'x'.repeat(MAX_QUESTION_LENGTH + 1)])
    expect((await open.post(`${PATH}/questions`, { text })).status).toBe(400);
  for (const { archive } of [open, guarded]) expect(await archive.questions.list(ticket)).toEqual([]);
});

it('numbers the questions of several workers without a gap, up to the limit', async () => {
  const web = await setUp();
  await Promise.all(Array.from({ length: MAX_QUESTIONS }, () => openQuestions(web.objects).add(buildQuestion())));
  expect((await web.post(`${PATH}/questions`, { text: 'one more' })).code).toBe('MEDIC_QUESTION_REFUSED');
  expect(await web.list()).toMatchObject(Array.from({ length: MAX_QUESTIONS }, (_, at) => ({ number: at + 1 })));
  expect(await web.archive.questions.list({ id: ticket.id, openedAt: instant(0) })).toEqual([]);
});

it('shows a question that was lost as failed, and links no citation whose ID a reset has reused', async () => {
  const web = await setUp();
  const { questions } = web.archive;
  await questions.add(buildQuestion(QUESTION_TIMEOUT_MS));
  await questions.add(buildQuestion());
  const cited = [kept, { ...replaced, sha256: 'of the run before' }];
  await questions.saveAnswer(await questions.add(buildQuestion()), {
    ...toFailedAnswer('so'),
    status: 'answered',
    cited,
  });
  expect(await web.list()).toMatchObject([
    { status: 'failed' },
    { status: 'pending' },
    { evidence: [{ id: kept.id }], notes: [expect.stringContaining(replaced.id)] },
  ]);
});
