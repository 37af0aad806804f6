import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { buildRating, isRatingCurrent, VERDICTS } from '../../../src/domain/ticket/rating.js';
import type { Ticket } from '../../../src/domain/ticket/ticket.js';
import { openRatings } from '../../../src/evidence/ratings.js';
import { buildArchivedTicket } from '../../support/killed-store.js';
import { runCli } from '../cli/command-runner.js';
import { PUBLIC, withTestWeb } from './test-web.js';

const createWeb = withTestWeb();
const ARCHIVED = { ...buildArchivedTicket(), history: null, run: 'run-1' };
const { ticket } = ARCHIVED;
const PATH = '/tickets/tikv/7';
const RATING = buildRating(ticket, { verdict: 'right', by: 'ana', at: ticket.openedAt }, { known: [] });

async function setUp(part: Partial<Ticket> = {}, options?: Parameters<typeof createWeb>[0]) {
  const web = await createWeb(options);
  await web.archive.save({ ...ARCHIVED, ticket: { ...ticket, ...part } });
  return {
    ...web,
    rate: (body: object) => web.post(`${PATH}/rating`, body),
    read: () => web.archive.ratings.read(ticket),
    medic: (...args: string[]) => runCli(...args, '--home', web.home),
  };
}

describe('rating a diagnosis', () => {
  it('needs no Temporal, can be changed, and is shown as text without secrets', async () => {
    const web = await setUp();
    expect((await web.medic('ticket', 'rate', '7', 'partly', '--by', 'ana')).code).toBe(0);
    const { rating, diagnosisId } = (await web.get(`/api/v1${PATH}`)).json;
    expect(rating).toMatchObject({ verdict: 'partly', by: 'ana', diagnosis: RATING.diagnosis, diagnosisId });
    await web.rate({
      verdict: 'wrong',
      diagnosisId,
      correction: '<i>DNS\n\u202e a-known-secret-value password=hunter2hunter2',
    });
    expect(JSON.stringify(await web.read())).not.toMatch(/known-secret|hunter2|\u202e|\\n/);
    expect((await web.get(PATH)).text).toContain('Correction: &lt;i&gt;DNS');
    expect((await web.medic('show', '7')).out.join(' ')).toMatch(/rated wrong.*<i>DNS/);
    expect(web.contacted).toEqual([]);
  });

  it('appears once in the report, also after it is rewritten, and in the published post-mortem', async () => {
    const web = await setUp();
    const readReport = async () => String(await web.objects.read('tickets/tikv-7.md')).match(/rated \w+|DNS/g);
    await web.rate({ verdict: 'right' });
    await web.rate({ verdict: 'wrong', correction: 'DNS' });
    expect(await readReport()).toEqual(['rated wrong', 'DNS']);
    await web.archive.save(ARCHIVED);
    expect(await readReport()).toEqual(['rated wrong', 'DNS']);
    const file = join(web.home, 'published.md');
    await web.objects.write('knowledge/outage.md', '---\nticket: tikv/7\n---\n# Outage\n');
    await web.medic('knowledge', 'publish', 'outage', '--to', 'markdown', '--file', file);
    expect(await readFile(file, 'utf8')).toMatch(/rated wrong.*DNS/);
  });

  it('records nothing for bad input, a changed diagnosis, another origin or a caller without a login', async () => {
    const web = await setUp();
    const right = { verdict: 'right' };
    for (const body of [{ verdict: 'fine' }, { ...right, by: 'ana' }, { ...right, correction: 'x'.repeat(501) }])
      expect((await web.rate(body)).code).toBe('MEDIC_WEB_REQUEST');
    expect((await web.rate({ ...right, diagnosisId: 'old' })).code).toBe('MEDIC_RATING_REFUSED');
    const headers = { origin: 'https://other.example.com' };
    expect((await web.post(`${PATH}/rating`, right, { headers })).code).toBe('MEDIC_WEB_ORIGIN');
    const { err } = await web.medic('ticket', 'rate', '7', 'wrong', '--correction', 'x'.repeat(5_000));
    expect(err.join()).toContain('MEDIC_RATING_REFUSED');
    const locked = await setUp({}, { settings: PUBLIC });
    expect((await locked.rate(right)).code).toBe('MEDIC_WEB_LOGIN');
    expect([await web.read(), await locked.read()]).toEqual([null, null]);
  });

  it.each([
    ['investigating', 409],
    ['duplicate', 409],
    ['escalated', 200],
  ] as const)('of a ticket that is %s without a cause gives %d', async (phase, status) => {
    const web = await setUp({ phase, hypotheses: [], trail: { ...ticket.trail, events: [] } });
    expect((await web.rate({ verdict: 'wrong' })).status).toBe(status);
  });

  it('does not carry over to another cause, or to another ticket with the same ID', async () => {
    const hypotheses = ticket.hypotheses.map((one) => ({ ...one, cause: { ...one.cause, class: 'disk-full' } }));
    expect([ticket, { ...ticket, hypotheses }].map((one) => isRatingCurrent(RATING, one))).toEqual([true, false]);
    const web = await setUp({ hypotheses });
    await web.archive.ratings.save(RATING);
    expect((await web.get(PATH)).text).toContain('An earlier diagnosis');
    expect(await web.archive.ratings.read({ ...ticket, openedAt: '2020-01-01T00:00:00.000Z' })).toBeNull();
  });

  it('keeps the ratings of concurrent workers, and can replace a damaged one', async () => {
    const { objects, archive, read, rate } = await setUp();
    await Promise.all(VERDICTS.map((verdict) => openRatings(objects).save({ ...RATING, verdict })));
    expect(await objects.list('ratings')).toHaveLength(3);
    expect([...(await openRatings(objects).list()).values()]).toEqual([await read()]);
    await objects.write('ratings/tikv-7.4.json', '{');
    const damaged: string[] = [];
    expect((await archive.ratings.list((one) => damaged.push(one.ticket))).size).toBe(0);
    expect([damaged, await read()]).toEqual([[ticket.id], null]);
    await rate({ verdict: 'partly' });
    expect(await read()).toMatchObject({ verdict: 'partly' });
  });

  it('travels with an exported ticket, and does not replace a newer rating', async () => {
    const [from, to] = [await setUp(), await createWeb()];
    await from.archive.ratings.save(RATING);
    const file = join(from.home, 'ticket.gz');
    await from.medic('history', 'export', '7', file);
    const importRating = async () => {
      expect((await runCli('history', 'import', file, '--home', to.home)).code).toBe(0);
      return to.archive.ratings.read(ticket);
    };
    expect(await importRating()).toEqual(RATING);
    await to.archive.ratings.save({ ...RATING, verdict: 'wrong', at: '2099-01-01T00:00:00.000Z' });
    expect(await importRating()).toMatchObject({ verdict: 'wrong' });
  });
});
