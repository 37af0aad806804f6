import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { createQuestionActivities } from '../../../activities/question.js';
import { createReasoningActivities } from '../../../activities/reasoning.js';
import { waitForAnswer } from '../../../app/client/questions.js';
import { getTicketPath } from '../../../app/web/links.js';
import type { TicketId } from '../../../src/domain/ids.js';
import { createReasonerChain } from '../../../src/reasoner/chain.js';
import { createRulesReasoner } from '../../../src/reasoner/rules.js';
import { MESSAGES } from '../../../workflows/contract.js';
import { createMockBudget, createTestReasoner } from '../../src/reasoner/claude/fixtures.js';
import {
  buildToolCall,
  type MessagesApi,
  respondWith,
  type ScriptedResponse,
  serveMessagesApi,
} from '../../support/messages-api.js';
import { withTemporal } from '../../support/temporal.js';
import { until } from '../../support/until.js';
import { createLampHarness, type LampHarness } from '../../workflows/lamp-harness.js';
import { type AllActivities, evidence, ticketInput } from '../../workflows/ticket-double.js';
import { queryTimeline, startTicket, type TicketHandle, waitForApprovalRequest } from '../../workflows/ticket-run.js';
import { runCli } from '../cli/command-runner.js';
import { type TestWeb, withTestWeb } from '../web/test-web.js';

const temporal = withTemporal();
const createWeb = withTestWeb();

let lamp: LampHarness;
let api: MessagesApi;
/** Gets the whole conversation as JSON. */
let reply: (conversation: string) => ScriptedResponse;
beforeEach(async () => {
  lamp = createLampHarness();
  lamp.authority = { ...lamp.authority, anonymous: { approve: ['reversible'], subjects: ['all'] } };
  api = await serveMessagesApi(({ messages }) => reply(JSON.stringify(messages)));
});
afterEach(async () => {
  lamp.close();
  await api.close();
});

const answer = (text: string, more = {}) => respondWith(buildToolCall('answer', { answer: text, ...more }));
const LOOK = respondWith(
  buildToolCall('look', { why: 'to see', calls: [{ kind: 'shell', host: 'hall', command: 'uptime' }] }),
);

interface Setup {
  readonly id: TicketId;
  readonly ticket: TicketHandle;
  readonly web: TestWeb;
  readonly budget: ReturnType<typeof createMockBudget>;
  /** The tickets in whose name the questions have read. */
  readonly readers: readonly string[];
  /** Asks through the API, and returns the question as the API shows it once it is settled. */
  ask(text: string): Promise<{ number: number; status: string; answer: string; evidence: { id: string }[] }>;
}

/** Runs a ticket until it asks for approval. Its questions go to the real client for Claude, and to a mock API. */
async function withPendingPlan({ hasModel = true, usd = 1 }, work: (setup: Setup) => Promise<void>): Promise<void> {
  const input = ticketInput({}, { usd });
  const { id } = input.filing;
  const [budget, readers] = [createMockBudget(), [] as string[]];
  let web: TestWeb;
  const reasoner = createReasonerChain({
    models: [createTestReasoner({ api, budget })],
    rules: createRulesReasoner(lamp.subjectContext.subject),
    triesEach: 1,
    resting: new Map(),
    now: Date.now,
  });
  const { think } = createReasoningActivities({
    subjectContexts: { get: () => ({ reasoner }) },
    evidence: { put: (body) => web.evidence.put(body), get: (sha) => web.evidence.get(sha), has: async () => true },
  });
  const activities = {
    ...lamp.activities,
    ...createQuestionActivities({
      hasModel,
      readTicket: (ticket) => web.repository.ticket(ticket),
      questions: {
        list: (ticket) => web.archive.questions.list(ticket),
        add: (question) => web.archive.questions.add(question),
        saveAnswer: (...saved) => web.archive.questions.saveAnswer(...saved),
      },
      getOwnerQueue: () => undefined,
      secrets: [],
      now: Date.now,
    }),
    think: (turn) => (turn.digest.followUp ? think(turn) : lamp.activities.think(turn)),
    async look(read) {
      if (read.call.kind !== 'shell' || read.call.command !== 'uptime') return lamp.activities.look(read);
      readers.push(read.ticket);
      return evidence(read.id, { call: read.call, line: 'up 3 days', ...(await web.evidence.put('up 3 days')) });
    },
  } satisfies AllActivities;
  await temporal.withWorker(activities, async (queue) => {
    web = await createWeb({ client: temporal.client, taskQueue: queue });
    const ticket = await startTicket(temporal, { input, queue });
    await waitForApprovalRequest(ticket);
    async function ask(text: string) {
      const { number } = (await web.post(`${getTicketPath(id)}/questions`, { text })).json;
      await waitForAnswer(temporal.client, { ticket: id, openedAt: input.filing.at, number });
      return (await web.get(`/api/v1${getTicketPath(id)}`)).json.questions[number - 1];
    }
    await work({ id, ticket, web, budget, readers, ask });
    await ticket.terminate().catch(() => undefined);
  });
}

describe('a question on a ticket', () => {
  it('is answered from the ticket and new reads, beside another, and leaves the plan approvable', () =>
    withPendingPlan({}, async ({ id, ticket, web, budget, readers, ask }) => {
      const path = getTicketPath(id);
      const before = await web.repository.ticket(id);
      const { proposal, basisHash } = (await web.get(`/api/v1${path}`)).json.card;
      reply = (conversation) => {
        const read = /(e10\d02) /.exec(conversation)?.[1];
        return read ? answer(`Three days (e2, ${read}, e777).`) : LOOK;
      };
      const both = await Promise.all([ask('how long has it been up?'), ask('and db-9 of the service billing?')]);

      expect(both.map(({ number }) => number).sort()).toEqual([1, 2]);
      for (const { number, status, evidence: cited } of both) {
        expect([status, cited.map((one) => one.id)]).toEqual(['answered', ['e2', `e10${number}02`]]);
        expect((await web.get(`/api/v1${path}/evidence/e10${number}02`)).json.text).toBe('up 3 days');
      }
      expect(JSON.stringify(api.requests[0]?.messages)).toContain('start the store tikv-2');
      expect(readers).toEqual([id, id]);
      expect(budget.reservations.map((one) => one.ticket)).toEqual([id, id, id, id]);
      expect(await web.repository.ticket(id)).toEqual(before);

      expect((await web.post(`${path}/decision`, { answer: 'approve', proposal, basisHash })).status).toBe(200);
      expect(await ticket.result()).toMatchObject({ phase: 'resolved' });
      reply = () => answer('No log says who did it.', { unknown: true });
      expect(await ask('who stopped it?')).toMatchObject({ number: 3, status: 'unknown' });
      expect(JSON.stringify(api.requests.at(-1)?.messages)).toMatch(/how long has it been up\? ANSWER: Three days/);
      expect((await web.post(`${path}/questions/hint`, { number: 3 })).code).toBe('MEDIC_TICKET_CLOSED');
    }));

  it('stays text, opens its reads without Temporal, and becomes a hint only when asked to', () =>
    withPendingPlan({}, async ({ id, ticket, web, ask }) => {
      const path = getTicketPath(id);
      reply = (conversation) => (conversation.includes('e10102') ? answer('<b>Yes</b>\u001b[2J (e10102)\nPlan') : LOOK);
      await ask('<i>reload? a-known-secret-value');
      const page = (await web.get(path)).text;
      expect(page).toMatch(/&lt;i&gt;reload\?.*&lt;b&gt;Yes/s);
      expect(page).not.toContain('known-secret');

      expect((await web.post(`${path}/questions/hint`, { number: 2 })).code).toBe('MEDIC_QUESTION_REFUSED');
      expect((await web.post(`${path}/questions/hint`, { number: 1 })).status).toBe(200);
      const hint = await until('the hint', async () =>
        (await queryTimeline(ticket)).find(({ type }) => type === 'hint'),
      );
      expect(hint).toMatchObject({ text: expect.stringMatching(/^<i>reload\?.*answered: <b>Yes.*a separate read/) });

      await ticket.signal(MESSAGES.close, { by: 'ana', reason: 'done' });
      await ticket.result();
      const closed = await web.repository.ticket(id);
      const { phase, trail, openedAt: closedAt } = closed;
      await web.archive.save({ ticket: closed, closedAt, phase, trail: trail.events, report: '', history: null });
      const print = async (...args: string[]) => (await runCli(...args, '--home', web.home)).out.join('\n');
      expect(await print('ticket', 'evidence', id, 'e10102')).toBe('up 3 days');
      expect(await print('show', id)).toMatch(/Q1 +\w+: <i>reload\?.*\n +Answer +<b>Yes<\/b>\\u001b/);
      expect(await print('ticket', 'ask', id)).toMatch(/\\u001b.*\n +Plan\nEvidence +e10102 .*up 3 days/);
    }));

  it.each([
    ['there is no model', { hasModel: false }, 0, /only a model.*--reasoner claude/],
    ['the budget is spent', { usd: 0 }, 0, /spending limit/],
    ['the model never stops reading', {}, 6, /no answer after 6 turns/],
  ])('says why it has no answer if %s', (_, options, calls, why) =>
    withPendingPlan(options, async ({ ask }) => {
      reply = () => {
        const call = { kind: 'shell', host: 'hall', command: `cat /${api.requests.length}` };
        return respondWith(buildToolCall('look', { why: 'more', calls: [call] }));
      };
      expect(await ask('why?')).toMatchObject({ status: 'failed', answer: expect.stringMatching(why) });
      expect(api.requests).toHaveLength(calls);
    }),
  );
});
