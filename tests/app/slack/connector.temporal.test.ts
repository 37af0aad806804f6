import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { createQuestionActivities } from '../../../activities/question.js';
import { createTicketRepository } from '../../../app/client/ticket-repository.js';
import { type SlackConnector, startSlackConnector } from '../../../app/slack/connector.js';
import { createIdentity } from '../../../src/config/identity.js';
import type { TicketId } from '../../../src/domain/ids.js';
import { createArchive } from '../../../src/evidence/archive.js';
import { openFolder } from '../../../src/evidence/folder.js';
import { openQuestions } from '../../../src/evidence/questions.js';
import { openRatings } from '../../../src/evidence/ratings.js';
import { MESSAGES } from '../../../workflows/contract.js';
import { ROLES } from '../../src/policy/people.js';
import {
  CHANNEL,
  getShownText,
  listButtons,
  listRatingButtons,
  type MockElement,
  type MockMessage,
} from '../../support/slack.js';
import { withTemporal } from '../../support/temporal.js';
import { until } from '../../support/until.js';
import { createLampHarness, type LampHarness } from '../../workflows/lamp-harness.js';
import { type AllActivities, ticketInput } from '../../workflows/ticket-double.js';
import {
  queryStatus,
  queryTimeline,
  type TicketHandle,
  waitForApprovalRequest,
  waitForPhase,
  withTicket,
} from '../../workflows/ticket-run.js';
import { buildNotification, ENV, withMockSlack } from './fixtures.js';

const temporal = withTemporal();
const setup = withMockSlack();
const PEOPLE = [
  { name: 'ana', slack: 'U0ANA', roles: ['oncall'] },
  { name: 'ben', slack: 'U0BEN', roles: ['lead'] },
  { name: 'eva', slack: 'U0EVA', roles: ['lead'] },
  { name: 'max', slack: 'U0MAX', roles: ['other'] },
];

const ANSWER = 'Yes <!channel>, see <http://example.com|this> (e2).';

let lamp: LampHarness;
let connectors: SlackConnector[];
let warnings: unknown[];
let taskQueue: string;
beforeEach(() => {
  lamp = createLampHarness();
  lamp.authority = { people: PEOPLE, roles: ROLES, anonymous: null, autonomy: {}, slackKey: setup.app.key };
  connectors = [];
  warnings = [];
});
afterEach(async () => {
  await Promise.all(connectors.map((connector) => connector.close()));
  lamp.close();
});

const openTickets = () =>
  createTicketRepository({ client: temporal.client, archive: createArchive({ home: setup.home }) });

async function connect(): Promise<SlackConnector> {
  const { client } = temporal;
  const connector = startSlackConnector({
    getConfig: async () => ({ slack: setup.app, authority: lamp.authority }),
    client,
    tickets: openTickets(),
    objects: openFolder(setup.home),
    ratings: openRatings(openFolder(setup.home)),
    questions: openQuestions(openFolder(setup.home)),
    taskQueue,
    secrets: [],
    env: ENV,
    log: { info: () => {}, warn: (message: unknown) => void warnings.push(message) },
    now: Date.now,
    pauseMs: 10,
  });
  connectors.push(connector);
  await until('a connection', () => setup.slack.sockets.length === connectors.length || undefined);
  return connector;
}

interface OpenThread {
  readonly ticket: TicketHandle;
  readonly id: TicketId;
  readonly connector: SlackConnector;
  readonly first: MockMessage;
  readonly approve: MockElement | undefined;
  readonly deny: MockElement | undefined;
}

/** Runs a ticket until it asks for approval, and posts the ticket's Slack thread. */
function withThread(work: (thread: OpenThread) => Promise<void>): Promise<void> {
  const input = ticketInput();
  const think: AllActivities['think'] = async (turn) => {
    if (!turn.digest.followUp) return lamp.activities.think(turn);
    const nextStep = {
      kind: 'escalate',
      why: ANSWER,
      answer: { text: ANSWER, evidence: [], isUnknown: false },
    } as const;
    const usage = { inputTokens: 1, outputTokens: 1, usd: 0.01 };
    return { nextStep, hypotheses: [], reasoner: 'claude', model: 'mock', requestId: null, promptSha: '', usage };
  };
  const questions = createQuestionActivities({
    hasModel: true,
    readTicket: openTickets().ticket,
    questions: openQuestions(openFolder(setup.home)),
    getOwnerQueue: () => undefined,
    postToSlack: async (question) => connectors[0]?.postAnswer(question),
    secrets: [],
    now: Date.now,
  });
  return withTicket(temporal, { activities: { ...lamp.activities, ...questions, think }, input }, async (ticket) => {
    ({ taskQueue } = await ticket.describe());
    const { id } = input.filing;
    await waitForApprovalRequest(ticket);
    const connector = await connect();
    await connector.deliver(buildNotification('needs-you', id), CHANNEL);
    const [first] = setup.slack.messages;
    if (!first) throw new Error('nothing was posted');
    const [approve, deny] = listButtons(first);
    await work({ ticket, id, connector, first, approve, deny });
    await Promise.all(connectors.map((each) => each.close()));
    await ticket.terminate().catch(() => undefined);
  });
}

/** Sends a payload from the mock Slack, and returns the ephemeral reply that the Slack user sees. */
async function send(payload: { readonly type: string }): Promise<string> {
  const before = setup.slack.ephemerals.length;
  const envelope = setup.slack.send(payload);
  await until('the acknowledgement', () => setup.slack.acknowledged.includes(envelope) || undefined);
  return until('a response', () => setup.slack.ephemerals[before]?.text, { seen: () => warnings });
}

const click = (member: string, first: MockMessage, button: Partial<MockElement> | undefined) =>
  send(setup.slack.buildClick(member, first, button));
const waitForText = (message: MockMessage, text: string) =>
  until(text, () => getShownText(message).includes(text) || undefined, { seen: () => getShownText(message) });

async function waitForAnswerMessage(id: TicketId): Promise<MockMessage> {
  await temporal.client.workflow.getHandle(`question/${id}/1`).result();
  return setup.slack.messages.at(-1)!;
}

describe('the Approve button', () => {
  it('runs the plan once, and only for a listed member with the role, on the card that is pending', () =>
    withThread(async ({ ticket, id, first, approve, deny }) => {
      expect(await click('U0ZOE', first, approve)).toContain('MEDIC_DECIDE_UNKNOWN_PERSON');
      expect(await click('U0ZOE', first, deny)).toContain('MEDIC_DECIDE_UNKNOWN_PERSON');
      expect(await click('U0MAX', first, approve)).toContain('MEDIC_DECIDE_NOT_ALLOWED');
      const parts = approve?.value?.split(' ') ?? [];
      for (const index of parts.keys()) {
        const value = parts.with(index, 'other').join(' ');
        expect(await click('U0ANA', first, { ...approve, value })).toContain('MEDIC_DECIDE_STALE');
      }
      const { app } = setup;
      const identity = join(setup.home, 'forger.json');
      setup.app = { ...app, identity, key: (await createIdentity({ path: identity, name: 'slack' })).publicKey };
      expect(await click('U0ANA', first, approve)).toContain('MEDIC_DECIDE_FORGED');
      setup.app = app;
      expect(await queryStatus(ticket)).toMatchObject({ phase: 'awaiting-approval', pending: { approvals: [] } });
      expect(lamp.commandCount()).toBe(0);

      expect(await click('U0ANA', first, approve)).toBe(`${id} #1 approve: accepted`);
      expect(await ticket.result()).toMatchObject({ phase: 'resolved' });
      expect(await click('U0ANA', first, approve)).toContain('MEDIC_DECIDE_NOTHING_PENDING');
      await waitForText(first, 'RESOLVED');
      expect(listButtons(first)).toEqual([]);
      expect((await queryTimeline(ticket)).filter(({ type }) => type === 'decided')).toMatchObject([
        { by: 'ana', signed: true },
      ]);
      expect(lamp.commandCount()).toBe(1);
    }));

  it('needs a role that allows Slack, and two people, for an irreversible plan', () => {
    lamp.inverse = { kind: 'irreversible', why: 'the bulb burns out' };
    return withThread(async ({ ticket, id, connector, first, approve }) => {
      expect(await click('U0BEN', first, approve)).toContain('ben is not allowed to use Slack');
      const lead = { approve: ['irreversible'], slack: ['irreversible'], subjects: ['all'] };
      lamp.authority = { ...lamp.authority, roles: { lead } };
      expect(await click('U0BEN', first, approve)).toContain('1 of 2');
      expect(await click('U0BEN', first, approve)).toContain('counts only once');
      connector.onTicketEvent(id, { type: 'decided' });
      await waitForText(first, 'approved by ben');
      expect(lamp.commandCount()).toBe(0);
      expect(await click('U0EVA', first, approve)).toContain('accepted');
      expect(await ticket.result()).toMatchObject({ phase: 'resolved' });
    });
  });

  it('is refused for a card that was too long to show, which can still be denied', () => {
    lamp.inverse = { kind: 'none', why: 'long '.repeat(3_000) };
    return withThread(async ({ first }) => {
      const [deny, ...others] = listButtons(first);
      expect([deny?.action_id, ...others]).toEqual(['deny']);
      expect(await click('U0ANA', first, { ...deny, action_id: 'approve' })).toContain('too long for Slack');
      expect(await click('U0ANA', first, deny)).toContain('#1 deny: accepted');
      expect(lamp.commandCount()).toBe(0);
    });
  });
});

describe('a reply in the thread', () => {
  it("is one question if it is a listed member's, even at two workers, and a hint only after a click", () =>
    withThread(async ({ ticket, id, first, approve }) => {
      const { slack } = setup;
      await connect();
      expect(await send(slack.buildReply('U0ZOE', first, 'restart everything'))).toContain('UNKNOWN_PERSON');
      expect(await send(slack.buildReply('U0ANA', first, 'x'.repeat(1_001)))).toContain('at most 1000 characters');
      slack.send(slack.buildReply('U0ANA', first, 'from an app', { bot_id: 'B0OTHER' }));
      slack.send(slack.buildReply('U0ANA', first, 'an edit', { subtype: 'message_changed' }));
      slack.send(slack.buildReply('U0ANA', { ts: '1.000001' }, 'in another thread'));
      const reply = slack.buildReply('U0ANA', first, 'disk &gt; 90% on <http://kv.example.com|kv.example.com>');
      slack.send(reply, slack.sockets[0]);
      slack.fail('chat.postMessage', 'lost');
      const timeline = await queryTimeline(ticket);
      expect(await send(reply)).toContain('will answer');
      const answer = await waitForAnswerMessage(id);
      expect(slack.messages).toEqual([first, answer]);
      expect(getShownText(answer)).toContain(ANSWER);
      expect(answer.text).not.toContain('<!channel>');
      expect(await queryTimeline(ticket)).toEqual(timeline);

      const [hint] = listButtons(answer);
      expect(await click('U0ZOE', answer, hint)).toContain('UNKNOWN_PERSON');
      expect(await click('U0ANA', answer, hint)).toContain('as a hint');
      await until('a new card', async () => (await waitForApprovalRequest(ticket)).proposal.number > 1 || undefined);
      expect(await click('U0ANA', first, approve)).toContain('MEDIC_DECIDE_STALE');
      await waitForText(first, 'Approve #2');
      expect((await queryTimeline(ticket)).filter(({ type }) => type === 'hint')).toMatchObject([
        { by: 'ana', text: `disk > 90% on kv.example.com Medic answered: ${ANSWER}` },
      ]);
      expect(slack.ephemerals.map(({ user }) => user)).toEqual(['U0ZOE', 'U0ANA', 'U0ANA', 'U0ZOE', 'U0ANA', 'U0ANA']);
      expect(lamp.commandCount()).toBe(0);
    }));

  it('does not hand back a ticket that its author has taken over', () =>
    withThread(async ({ ticket, id, first }) => {
      await ticket.signal(MESSAGES.take, { by: 'ana', reason: 'replacing the disk' });
      await waitForPhase(ticket, 'escalated');
      expect(await send(setup.slack.buildReply('U0ANA', first, 'still working on it'))).toContain('will answer');
      const answer = await waitForAnswerMessage(id);
      expect(listButtons(answer)).toEqual([]);
      expect(await click('U0ANA', answer, { action_id: 'hint', value: '1' })).toContain('has taken over');
      expect((await queryTimeline(ticket)).filter(({ type }) => type === 'hint')).toEqual([]);
    }));
});

describe('the connector', () => {
  it('reconnects on request and after an outage, and updates Slack when a ticket is answered elsewhere', () =>
    withThread(async ({ ticket, id, first, approve }) => {
      const { sockets } = setup.slack;
      const replace = async (close: (socket: (typeof sockets)[number]) => void) => {
        const [old] = sockets;
        if (old) close(old);
        await until('a new connection', () => (sockets.length === 1 && sockets[0] !== old) || undefined);
      };
      await replace((socket) => socket.send(JSON.stringify({ type: 'disconnect', reason: 'refresh_requested' })));
      setup.slack.fail('apps.connections.open', 'lost', 'down', { error: 'invalid_auth' });
      await replace((socket) => socket.terminate());
      expect(warnings).toEqual([expect.stringContaining('until Medic can connect')]);
      setup.slack.fail('chat.postEphemeral', 'rate-limit');
      expect(await click('U0MAX', first, approve)).toContain('MEDIC_DECIDE_NOT_ALLOWED');

      await connectors.pop()?.close();
      await ticket.signal(MESSAGES.take, { by: 'ana', reason: 'mine' });
      const tickets = openTickets();
      await until('the takeover', async () => (await tickets.listRunning()).find((row) => row.ticket === id)?.taken);
      const restarted = await connect();
      await waitForText(first, 'TAKEN OVER');
      await ticket.signal(MESSAGES.abort, { by: 'ana', reason: 'enough' });
      await ticket.result();
      restarted.onTicketEvent(id, { type: 'closed' });
      await waitForText(first, 'ABORTED');
      expect(listButtons(first)).toEqual([]);
    }));
});

it("records a listed member's rating without deciding the plan, and shows ratings from elsewhere", () =>
  withThread(async ({ ticket, id, first }) => {
    const ratings = openRatings(openFolder(setup.home));
    const [right, , wrong] = listRatingButtons(first);
    expect(await click('U0ZOE', first, right)).toContain('MEDIC_DECIDE_UNKNOWN_PERSON');
    expect(await click('U0ANA', first, { ...right, value: 'old' })).toContain('MEDIC_RATING_REFUSED');
    expect((await ratings.list()).size).toBe(0);
    for (const [button, value] of [
      [right, null],
      [wrong, 'the fuse blew'],
    ] as const) {
      const state = { values: { rating: { correction: { type: 'plain_text_input', value } } } };
      const payload = { ...setup.slack.buildClick('U0ANA', first, button), state };
      await send(payload);
      await waitForText(first, `rated ${button?.action_id} by ana`);
    }
    const rating = (await ratings.list()).get(id)!;
    expect(rating).toMatchObject({ verdict: 'wrong', correction: 'the fuse blew' });
    await ratings.save({ ...rating, by: 'ben', at: new Date().toISOString() });
    await waitForText(first, 'rated wrong by ben');
    expect(await queryStatus(ticket)).toMatchObject({ phase: 'awaiting-approval', pending: { approvals: [] } });
    expect(lamp.commandCount()).toBe(0);
  }));
