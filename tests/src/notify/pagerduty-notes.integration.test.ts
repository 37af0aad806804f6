import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { isListening } from '../../../app/client/outbox.js';
import { readAlerts } from '../../../src/agents/events/alertmanager.js';
import { instant } from '../../../src/domain/ids.js';
import { addNotes, checkNotesAccess } from '../../../src/notify/pagerduty-notes.js';
import { buildWebhookBody } from '../../../src/notify/request.js';
import { type Receiver, startReceiver } from '../../support/receiver.js';

const labels = { alertname: 'DiskFull', instance: 'db-1' };
const TEXT = 'Labels:\n - alertname = DiskFull\n - instance = db-1\nAnnotations:\n - summary = full\nSource: \n';
const findings = { id: 'f1', text: 'Cause password=hunter2secret', alerts: [{ labels, since: instant(0) }] };
const NOTICE = {
  ticket: 'db/1',
  kind: 'filed',
  at: instant(0),
  text: '',
  url: 'https://medic.example.com/1',
  findings,
};

let server: Receiver;
let firing: Record<string, unknown>;
let logged: Record<string, unknown>;
let notes: { id: string; content: string }[];
let statuses: Record<string, number>;
beforeEach(async () => {
  [firing, logged, notes, statuses] = [{}, {}, [], {}];
  server = await startReceiver((response, nth) => {
    const { path, body } = server.received[nth - 1];
    const id = path.split('/')[2];
    if (body) notes.push({ id, ...JSON.parse(body).note });
    response.writeHead(statuses[response.req.method] ?? 200).end(
      JSON.stringify({
        incidents: Object.keys(firing).map((key) => ({ id: key })),
        alerts: [{ body: null }, { body: { details: { firing: firing[id] } } }],
        log_entries: [{ channel: { type: 'auto' } }, { channel: { details: { firing: logged[id] } } }],
        notes: notes.filter((note) => note.id === id),
        users: [{ email: 'ana@example.com' }],
      }),
    );
  });
});
afterEach(() => server.close());

const getAccess = () => ({
  url: server.url,
  from: 'ana@example.com',
  token: 'key',
  signal: new AbortController().signal,
});
const add = async (now = 0, notice = NOTICE) => (await addNotes(notice, getAccess(), now)).outcome;

it.each([[TEXT], [JSON.stringify([{ labels }])], [[{ labels }]]])(
  'adds a redacted note to the incident of %j',
  async (sent) => {
    firing = { P1: TEXT.replace('db-1', 'db-10'), P2: sent, P3: [{ labels: { ...labels, env: 'staging' } }] };
    expect(await add()).toBe('delivered');
    expect(notes).toEqual([{ id: 'P2', content: expect.stringContaining(NOTICE.url) }]);
    expect(notes[0].content).not.toContain('hunter2');
    expect(server.received.at(-1)?.headers).toMatchObject({
      authorization: 'Token token=key',
      from: 'ana@example.com',
    });
  },
);

it('finds an alert that joined its group after the first event', async () => {
  firing = { P1: TEXT.replace('db-1', 'db-2'), P2: TEXT.replace('db-1', 'db-3') };
  logged = { P2: TEXT };
  expect([await add(), notes]).toMatchObject(['delivered', [{ id: 'P2' }]]);
});

it('finds an alert whose label was shortened on arrival', async () => {
  const sent = { labels: { ...labels, id: '/kubepods/burstable'.repeat(9) }, annotations: {}, generatorURL: '' };
  const alerts = await readAlerts([{ ...sent, status: 'firing', startsAt: instant(0) }], { known: [] });
  firing = { P1: [sent] };
  expect((await addNotes({ ...NOTICE, findings: { ...findings, alerts } }, getAccess(), 0)).outcome).toBe('delivered');
});

it('does not choose between two incidents', async () => {
  firing = { P1: TEXT, P2: TEXT };
  expect([await add(), notes]).toEqual(['skipped', []]);
});

it('waits a few minutes for the incident to be created', async () => {
  expect([await add(), await add(600_000)]).toEqual(['again', 'skipped']);
});

it("adds one note to a webhook's incident, although the answer is lost and deliveries overlap", async () => {
  const notice = { ...NOTICE, findings: { ...findings, alerts: [{ incident: 'P7' }] } };
  statuses.POST = 502;
  expect(await Promise.all([add(0, notice), add(0, notice)])).toEqual(['again', 'delivered']);
  expect(notes).toMatchObject([{ id: 'P7' }]);
});

it('finds a wrong user or key without writing', async () => {
  expect((await checkNotesAccess(getAccess())).state).toBe('ok');
  expect((await checkNotesAccess({ ...getAccess(), from: 'a@example.com' })).state).toBe('fix');
  statuses.GET = 401;
  expect([(await checkNotesAccess(getAccess())).state, notes]).toEqual(['fix', []]);
});

it("keeps findings from pagers, and out of a webhook's body", () => {
  const types = ['webhook', 'pagerduty', 'slack', 'slack-app', 'pagerduty-notes'];
  const list = (notice) => types.filter((type) => isListening({ type, on: ['escalated'] }, notice));
  expect(list(NOTICE)).toEqual(['slack', 'slack-app', 'pagerduty-notes']);
  expect(list({ ...NOTICE, isNoteOnly: true })).toEqual(['pagerduty-notes']);
  expect(JSON.parse(buildWebhookBody(NOTICE)).value).not.toHaveProperty('findings');
});
