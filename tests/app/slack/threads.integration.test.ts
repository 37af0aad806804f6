import { beforeEach, describe, expect, it } from '@jest/globals';
import { createRefreshQueue } from '../../../app/slack/connector.js';
import { deliverToChannel, refreshThreads, type ThreadDeps } from '../../../app/slack/threads.js';
import { ticketId } from '../../../src/domain/ids.js';
import type { NotificationKind } from '../../../src/domain/ticket/notification.js';
import type { Ticket } from '../../../src/domain/ticket/ticket.js';
import { openFolder } from '../../../src/evidence/folder.js';
import { openRatings } from '../../../src/evidence/ratings.js';
import { BOT_TOKEN, CHANNEL, getShownText, listButtons } from '../../support/slack.js';
import { buildNotification, buildWaitingTicket, ENV, RESOLVED_TICKET, withMockSlack } from './fixtures.js';

const setup = withMockSlack();
let ticket: Ticket;
let aheadMs: number;
beforeEach(() => {
  ticket = buildWaitingTicket();
  aheadMs = 0;
});

/** Creates new dependencies that share only the object store with earlier ones, like a restarted or second worker. */
const createDeps = (part: Partial<ThreadDeps> = {}): ThreadDeps => ({
  getApp: async () => setup.app,
  env: ENV,
  objects: openFolder(setup.home),
  ratings: openRatings(openFolder(setup.home)),
  tickets: { ticket: async () => ticket },
  now: () => Date.now() + aheadMs,
  ...part,
});

const deliver = (kind: NotificationKind) => deliverToChannel(buildNotification(kind), CHANNEL, createDeps());
const getFirst = () => setup.slack.messages[0] ?? { ts: '', blocks: [] };
const countCalls = (name: string) => setup.slack.calls.filter(({ method }) => method === name).length;

describe('notifications to a channel', () => {
  it("add an alert's findings to the thread, as text and without a broadcast", async () => {
    await deliver('reminder');
    const findings = { id: 'a', text: 'Cause <!channel> the disk is full', alerts: [], effects: [] };
    await deliverToChannel({ ...buildNotification('filed'), text: findings.text, findings }, CHANNEL, createDeps());
    expect(setup.slack.messages[1]).toMatchObject({
      thread_ts: getFirst().ts,
      isBroadcast: false,
      text: 'tikv/7 filed',
    });
    expect(JSON.stringify(setup.slack.messages[1])).toContain(JSON.stringify({ type: 'text', text: findings.text }));
  });

  it('create one thread per ticket, and update its first message as the ticket changes', async () => {
    for (const kind of ['filed', 'needs-you'] as const) await deliver(kind);
    expect(listButtons(getFirst())).toHaveLength(2);
    ticket = RESOLVED_TICKET;
    await deliver('closed');
    expect(listButtons(getFirst())).toEqual([]);
    expect(JSON.stringify(getFirst())).toContain('"url":"https://medic.example.com/tickets/7"');
    expect(setup.slack.messages).toMatchObject([
      { thread_ts: undefined, text: expect.stringContaining('RESOLVED') },
      { thread_ts: getFirst().ts, text: 'tikv/7 needs-you', isBroadcast: true },
      { thread_ts: getFirst().ts, text: 'tikv/7 closed', isBroadcast: false },
    ]);
    for (const { args } of setup.slack.calls) expect(args).toMatchObject({ parse: 'none', link_names: 'false' });
  });

  it('are posted only once, even when delivered concurrently or repeatedly', async () => {
    const kinds = ['filed', 'needs-you', 'filed', 'needs-you'] as const;
    await Promise.all(kinds.map(deliver));
    for (const kind of kinds) expect(await deliver(kind)).toMatchObject({ outcome: 'delivered' });
    expect(setup.slack.messages.map(({ thread_ts }) => thread_ts)).toEqual([undefined, getFirst().ts]);
  });

  it("find a message or reply that was posted although Slack's response was lost", async () => {
    await deliverToChannel(buildNotification('budget', null), CHANNEL, createDeps());
    for (const kind of ['filed', 'needs-you', 'reminder'] as const) {
      setup.slack.fail('chat.postMessage', 'lost');
      expect(await deliver(kind)).toMatchObject({ outcome: 'again' });
      aheadMs += 60_000;
      expect(await deliver(kind)).toMatchObject({ outcome: 'delivered' });
    }
    expect(setup.slack.messages).toHaveLength(4);
  });

  it('post again after a server error only when the first attempt can no longer arrive', async () => {
    setup.slack.fail('chat.postMessage', 'down');
    expect([await deliver('filed'), await deliver('filed')]).toMatchObject([
      { outcome: 'again' },
      { outcome: 'again' },
    ]);
    expect(countCalls('chat.postMessage')).toBe(1);
    aheadMs = 60_000;
    expect(await deliver('filed')).toMatchObject({ outcome: 'delivered' });
    expect(setup.slack.messages).toHaveLength(1);
  });

  it('are retried after the time that a rate limit names', async () => {
    setup.slack.fail('chat.postMessage', 'rate-limit');
    expect(await deliver('filed')).toMatchObject({ outcome: 'again', afterMs: 1_000 });
    expect(await deliver('filed')).toMatchObject({ outcome: 'delivered' });
    expect(setup.slack.messages).toHaveLength(1);
  });

  it('fail permanently, with advice, if the app is not in the channel', async () => {
    expect(await deliverToChannel(buildNotification('filed'), 'C0OTHER', createDeps())).toEqual({
      outcome: 'refused',
      why: 'Slack returned not_in_channel: invite the app to the channel',
    });
  });

  it('never report a token, even if it is malformed or the response repeats it', async () => {
    setup.slack.fail('chat.postMessage', { error: `bad header ${BOT_TOKEN}` });
    const malformed = createDeps({ env: { BOT: `${BOT_TOKEN}\nsecond line` } });
    const results = [
      await deliver('filed'),
      await deliverToChannel(buildNotification('budget', null), CHANNEL, malformed),
    ];
    expect(results).toMatchObject([{ outcome: 'again' }, { outcome: 'again' }]);
    expect(JSON.stringify(results)).not.toContain(BOT_TOKEN);
  });

  it('drop the Approve button if Slack finds the card too long', async () => {
    ticket = buildWaitingTicket(`echo ${'x'.repeat(4_000)}`);
    setup.slack.maxBlocksLength = 4_000;
    expect(await deliver('needs-you')).toMatchObject({ outcome: 'delivered' });
    expect(listButtons(getFirst())).toMatchObject([{ action_id: 'deny' }]);
  });
});

describe('an update of the first message', () => {
  it('is skipped if nothing changed, or if the ticket has no thread', async () => {
    await deliver('filed');
    const before = setup.slack.calls.length;
    for (const id of [ticket.id, ticketId('tikv', 8)]) await refreshThreads(id, false, createDeps());
    expect(setup.slack.calls).toHaveLength(before);
  });

  it("corrects itself if it overwrote another worker's newer update", async () => {
    await deliver('filed');
    const readSlowly = async () => {
      const outdated = ticket;
      ticket = RESOLVED_TICKET;
      await refreshThreads(ticket.id, false, createDeps());
      return outdated;
    };
    await refreshThreads(ticket.id, true, createDeps({ tickets: { ticket: readSlowly } }));
    expect(getShownText(getFirst())).toContain('RESOLVED');
  });

  it('does not hold up replies if someone deleted the message', async () => {
    await deliver('filed');
    setup.slack.messages.length = 0;
    ticket = RESOLVED_TICKET;
    expect(await deliver('closed')).toMatchObject({ outcome: 'delivered' });
    expect(setup.slack.messages).toMatchObject([{ text: 'tikv/7 closed' }]);
  });

  it('merges a burst of changes, and is retried after a failure', async () => {
    await deliver('filed');
    const before = countCalls('chat.update');
    const updates = createRefreshQueue({
      refresh: (id, isForced) => refreshThreads(id, isForced, createDeps()),
      pauseMs: 1,
      warn: () => {},
      signal: new AbortController().signal,
    });
    ticket = RESOLVED_TICKET;
    setup.slack.fail('chat.update', 'down');
    for (let i = 0; i < 20; i++) updates.schedule(ticket.id, true);
    await updates.waitUntilIdle();
    expect(getShownText(getFirst())).toContain('RESOLVED');
    expect(countCalls('chat.update') - before).toBe(2);
  });
});
