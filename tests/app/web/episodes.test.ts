import { expect, it } from '@jest/globals';
import { openEpisodes } from '../../../src/domain/episodes/episodes.js';
import { buildArchivedTicket } from '../../support/killed-store.js';
import { withTestWeb } from './test-web.js';

const createWeb = withTestWeb();

it.each([
  [1, undefined],
  [3, 'episode 3'],
])("counts a symptom that occurred %d times in the page's heading as %s", async (count, expected) => {
  const [web, record] = [await createWeb(), buildArchivedTicket()];
  const episodes = { ...openEpisodes(record.ticket.openedAt), count };
  await web.archive.save({ ...record, ticket: { ...record.ticket, episodes } });
  const { text } = await web.get(`/tickets/${record.ticket.id}`);
  expect(/id="heading".*(episode \d+).*<h1>/s.exec(text)?.[1]).toBe(expected);
});
