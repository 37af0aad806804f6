import { expect, it } from '@jest/globals';
import { formatHit } from '../../../src/domain/diagnosis/memory.js';
import { ticketId } from '../../../src/domain/ids.js';
import { buildRating, type Rating } from '../../../src/domain/ticket/rating.js';
import { listAllViolations } from '../../../src/domain/ticket/ticket.js';
import { openFolder } from '../../../src/evidence/folder.js';
import { openRatings } from '../../../src/evidence/ratings.js';
import { createKnowledgeBase } from '../../../src/knowledge/knowledge.js';
import { getDraftName } from '../../../src/knowledge/post-mortem.js';
import { answerKnowledgeQuery } from '../../../src/knowledge/query.js';
import { buildArchivedTicket, TIMELINE } from '../../support/killed-store.js';
import { withHome } from '../evidence/home.js';

const { ticket } = buildArchivedTicket();
const cause = { class: 'process-dead', target: 'tikv-0' };
const correction = 'the backup job used all the memory';

/** Recalls three post-mortems of one fault, which all have the same rating. */
const recall = (part: Partial<Rating> = {}) =>
  withHome(async (home) => {
    const ratings = openRatings(openFolder(home));
    const knowledge = createKnowledgeBase(async () => home, { ratings });
    const evidence = TIMELINE.flatMap((event) => (event.type === 'looked' ? event.evidence : []));
    const hypotheses = ticket.hypotheses.slice(0, 1).map((one) => ({ ...one, status: 'confirmed' as const }));
    for (const number of [5, 6, 7]) {
      const past = { ...ticket, evidence, hypotheses, id: ticketId('tikv', number) };
      await knowledge.draftPostMortem(past);
      const rating = buildRating(past, { verdict: 'wrong', correction, by: 'ana', at: ticket.openedAt }, { known: [] });
      await ratings.save({ ...rating, ...part });
    }
    const paths = ['/search?q=tikv-0', `/open?name=${getDraftName(ticket)}&section=2`];
    const reader = { knowledge, subject: 'tikv', secrets: [] };
    return {
      ...(await knowledge.recall({
        subject: 'tikv',
        violations: listAllViolations(ticket),
        causes: [{ ...cause, title: '' }],
        now: ticket.openedAt,
      })),
      settings: [],
      answers: await Promise.all(paths.map((path) => answerKnowledgeQuery(reader, path))),
    };
  });

it('offers the correction instead of a cause that was rated wrong', async () => {
  const { hits, likely, answers } = await recall();
  expect([likely, hits.length]).toEqual([undefined, 3]);
  expect(JSON.stringify(hits)).not.toContain(cause.class);
  for (const text of [...hits.map(formatHit), ...answers.map(({ body }) => body)]) expect(text).toContain(correction);
});

it('still counts a repair that did not last, although its diagnosis was rated wrong', async () => {
  const memory = await recall();
  expect(memory.recurring).toMatchObject([{ cause, ratedWrong: 3 }]);
  expect(memory.recurring).toMatchObject((await recall({ verdict: 'right' })).recurring.map((one) => ({ ...one })));
});

it.each<[string, Partial<Rating>, boolean]>([
  ['is partly right', { verdict: 'partly' }, true],
  ['concerns another cause', { diagnosis: { cause: 'disk-full/tikv-0', claim: 'full' } }, true],
  ['concerns another ticket with the same ID', { openedAt: '2020-01-01T00:00:00.000Z' }, false],
  [
    'concerns another ticket with the same ID and day',
    { openedAt: `${ticket.openedAt.slice(0, 10)}T23:59:59.000Z` },
    false,
  ],
])('keeps the cause if the rating %s', async (_what, part, isShown) => {
  const { hits, likely } = await recall(part);
  expect([likely, hits[0]?.cause, hits[0]?.rating !== undefined]).toEqual([
    cause.class,
    'process-dead/tikv-0',
    isShown,
  ]);
});
