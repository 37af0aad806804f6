import { writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createReasoningActivities } from '../../activities/reasoning.js';
import type { SubjectContext } from '../../activities/subject-context.js';
import { readLedger } from '../../app/budget/budget-client.js';
import { createInstanceBudget } from '../../app/budget/instance-budget.js';
import { fetchHistoryText } from '../../app/client/history.js';
import { contentFiles } from '../../app/config/content.js';
import { withBuiltInPlaybooks } from '../../app/config/playbooks.js';
import { openInstance } from '../../app/instance/process/instance.js';
import { createLiveClaude } from '../../app/worker/claude.js';
import { buildRating } from '../../src/domain/ticket/rating.js';
import { createArchive } from '../../src/evidence/archive.js';
import { createFileStore } from '../../src/evidence/file-store.js';
import { createRulesReasoner } from '../../src/reasoner/rules.js';
import { TIKV } from '../../subjects/tikv/lab.js';
import { BUDGET_ID, MESSAGES } from '../../workflows/contract.js';
import { createCommandRunner } from '../app/cli/command-runner.js';
import { createTemporaryFolder } from '../app/instance/process/temporary.js';
import {
  buildToolCall,
  type MessagesApi,
  type ReceivedModelRequest,
  respondWith,
  type ScriptedResponse,
  serveMessagesApi,
} from '../support/messages-api.js';
import { withTemporal } from '../support/temporal.js';
import { createArchiveActivity } from './archiving.js';
import { type AllActivities, createActivityCalls, createMockActivities, ticketInput } from './ticket-double.js';
import { startTicket, waitForPhase } from './ticket-run.js';

/*
 * Tests rerunning a ticket that Claude investigated through a mock API. CLI commands rerun the ticket's turns
 * (investigation rounds), and their cost is charged to an instance's real budget ledger.
 */

const temporal = withTemporal();
const home = createTemporaryFolder();
const files = contentFiles();
const ID = 'tikv/1';
/** Cost of 100 input and 50 output tokens at the prices in agents/models.yaml. */
const COST = { use: 0.0007, 'claude-opus-5': 0.00175 } as const;

/**
 * A scripted model that queries once and then escalates. It escalates immediately if the request is for `claude-opus-5`
 * or the system prompt says to be brief.
 */
function script({ model, system, messages }: ReceivedModelRequest): ScriptedResponse {
  const isOther = model === 'claude-opus-5' || system.some(({ text }) => text.includes('Be brief.'));
  const call = { kind: 'http', api: 'pd', node: null, path: '/pd/api/v1/stores' };
  if (!isOther && !JSON.stringify(messages).includes(call.path))
    return respondWith(buildToolCall('look', { why: 'dead or frozen?', calls: [call] }));
  return respondWith(buildToolCall('escalate', { why: 'I give up' }));
}

let api: MessagesApi;
const KEYS = ['ANTHROPIC_API_KEY', 'ANTHROPIC_BASE_URL'] as const;
const originalEnv = KEYS.map((key) => [key, process.env[key]] as const);
beforeAll(async () => {
  api = await serveMessagesApi(script);
  process.env.ANTHROPIC_API_KEY = 'test-key-of-nobody';
  process.env.ANTHROPIC_BASE_URL = api.origin;
});
afterAll(async () => {
  for (const [key, value] of originalEnv)
    if (value === undefined) delete process.env[key];
    else process.env[key] = value;
  await api?.close();
});

/** Builds activities that use the real Claude client, evidence store and budget accounting. */
async function createModelActivities(queue: string): Promise<AllActivities> {
  const subject = await withBuiltInPlaybooks(TIKV, 'tikv');
  const evidence = createFileStore({ home });
  const shared = { client: temporal.client, home, now: Date.now };
  const reasoner = createLiveClaude({
    model: null,
    files,
    subject,
    hosts: [],
    rules: createRulesReasoner(subject),
    evidence,
    secrets: [],
    now: Date.now,
    budget: createInstanceBudget({ ...shared, taskQueue: queue, budgetFile: files.budgetFile }).port,
  });
  const subjectContexts = new Map([['tikv', { reasoner } as unknown as SubjectContext]]);
  return {
    ...createMockActivities(createActivityCalls()),
    ...createReasoningActivities({ subjectContexts, evidence }),
    ...createArchiveActivity({
      home,
      fetchHistory: (workflowId, run) => fetchHistoryText(temporal.client, workflowId, run),
    }),
  };
}

const runCli = createCommandRunner(['backtest', 'whatif']);

async function medic(...argv: string[]) {
  const requestsBefore = api.requests.length;
  const cliResult = await runCli(...argv, '--home', home);
  return { ...cliResult, asked: api.requests.slice(requestsBefore).map(({ model }) => model) };
}

const spentUsd = async () => {
  const [month] = Object.values((await readLedger(temporal.client))?.books.months ?? {});
  return (month?.spent ?? 0) / 1e6;
};

describe("a model's turns", () => {
  it('are rerun for free when nothing changed, and within the budget when something did', async () => {
    const queue = 'claude-again';
    const activities = { ...(await createModelActivities(queue)), tellBudget: async () => {} };
    const work = async () => {
      const ticket = await startTicket(temporal, { input: ticketInput(), queue });
      await waitForPhase(ticket, 'escalated');
      await ticket.signal(MESSAGES.abort, { by: 'ana', reason: 'enough' });
      await ticket.result();
      expect(await spentUsd()).toBeCloseTo(2 * COST.use, 9);
      const instance = openInstance({ home });
      const { address } = temporal;
      instance.publish({ address, namespace: temporal.namespace, taskQueuePrefix: queue, ports: {}, processes: {} });
      try {
        await rerunReasoning();
      } finally {
        instance.close();
        await temporal.client.workflow.getHandle(BUDGET_ID).terminate('the test is over');
      }
    };
    await temporal.withWorker(activities, work, { queue });
  });

  async function rerunReasoning(): Promise<void> {
    const same = await medic('whatif', ID, '--at', '1', '--reasoner', 'claude');
    const expectedLines = [expect.stringContaining('no commands were run')];
    expect(same).toEqual({ code: 0, asked: [], out: expect.any(Array), err: expectedLines });
    expect(same.out.slice(0, 2)).toEqual([
      'Turn 2 went wrong, and no decision would change.',
      expect.stringContaining('ends as aborted'),
    ]);

    const other = await medic('whatif', ID, '--at', '1', '--reasoner', 'claude:claude-opus-5');
    expect(other).toMatchObject({ code: 3, asked: ['claude-opus-5'] });
    expect(other.out[0]).toBe('Turn 1 would go differently: the response of the model or rules changes.');
    expect(other.out[2]).toMatch(/^Now +A person has to take over/);
    expect(other.err.at(-1)).toContain(`model calls cost $${COST['claude-opus-5'].toFixed(4)}`);
    expect(await spentUsd()).toBeCloseTo(2 * COST.use + COST['claude-opus-5'], 9);

    const prompt = join(home, 'system.md');
    writeFileSync(prompt, `${await readFile(files.systemPromptFile, 'utf8')}\nBe brief.\n`);
    const refused = await medic('backtest', '--prompt', prompt, '--ceiling', '0.01');
    expect(refused).toMatchObject({ code: 0, asked: [] });
    expect(refused.out.map((row) => row.split('\t')[4])).toEqual(['cannot tell', 'cannot tell']);
    expect(refused.out.join('\n')).toContain('not enough is left of the');

    const tested = await medic('backtest', '--prompt', prompt, '--ceiling', '0.50');
    expect(tested).toMatchObject({ code: 3, asked: ['claude-sonnet-5-6', 'claude-sonnet-5-6'] });
    expect(tested.out.map((row) => row.split('\t').slice(0, 5))).toEqual([
      [ID, '1', 'next step', expect.stringMatching(/^look /), expect.stringMatching(/^escalate/)],
    ]);
    expect(tested.err).toContain(
      `2 decisions in 1 ticket: 1 would change, 0 undetermined, 1 unchanged; cost $${(2 * COST.use).toFixed(4)}`,
    );
    expect(await spentUsd()).toBeCloseTo(4 * COST.use + COST['claude-opus-5'], 9);

    const unchanged = await medic('backtest', '--prompt', files.systemPromptFile);
    expect(unchanged).toMatchObject({ code: 0, asked: [], out: [] });

    const onRated = () => medic('backtest', '--model', 'claude-opus-5', '--rated');
    expect(await onRated()).toMatchObject({ code: 0, asked: [] });
    const archive = createArchive({ home });
    const [{ ticket, closedAt }] = await archive.list();
    const request = { verdict: 'wrong', correction: 'the disk was full', by: 'ana', at: closedAt } as const;
    await archive.ratings.save(buildRating(ticket, request, { known: [] }));
    const rated = await onRated();
    expect(rated.asked).toEqual(['claude-opus-5', 'claude-opus-5']);
    expect(rated.err).toEqual(
      expect.arrayContaining([`${ID}: repeated a wrong diagnosis`, '  Correction  the disk was full']),
    );
  }
});
