import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { contentFiles } from '../../../app/config/content.js';
import { openAgentReasoners } from '../../../app/worker/agent-reasoners.js';
import type { ReasonerInput } from '../../../src/domain/diagnosis/reasoner-input.js';
import { evidenceId, instant, ticketId } from '../../../src/domain/ids.js';
import { describeEvidence } from '../../../src/evidence/describe.js';
import { createMemoryStore, createMockBudget } from '../../src/reasoner/claude/fixtures.js';
import { readAgentFixture, runAgent } from '../../support/agent-input.js';
import { firstAttempt } from '../../support/first-attempt.js';
import {
  buildToolCall,
  getLastMessageText,
  type MessagesApi,
  respondWith,
  serveMessagesApi,
} from '../../support/messages-api.js';

const EXPLANATION = 'Gift wrapping is counted as an item since 9f2c1ab; revert it or mend the test.';

let api: MessagesApi;
const originalEnv = { ...process.env };
beforeEach(async () => {
  api = await serveMessagesApi(() => respondWith(buildToolCall('escalate', { why: EXPLANATION })));
  Object.assign(process.env, { ANTHROPIC_API_KEY: 'test-key', ANTHROPIC_BASE_URL: api.origin });
});
afterEach(async () => {
  process.env = originalEnv;
  await api.close();
});

/** Asks a mock of the paid model to explain the CI agent's findings. */
async function explainFindings(budget: ReturnType<typeof createMockBudget>) {
  const evidence = createMemoryStore();
  const inputFiles = await readAgentFixture('ci-health', 'surefire-broken');
  const at = instant(Date.now());
  const given = await describeEvidence(
    { id: evidenceId(1), at, host: 'given', call: null, exit: 0, durationMs: 0, body: JSON.stringify(inputFiles) },
    { store: evidence, known: [] },
  );
  const report = runAgent('ci-health', inputFiles);
  const call = { kind: 'shell', host: 'medic', command: 'agent run ci-health' } as const;
  const found = await describeEvidence(
    { id: evidenceId(2), at, host: 'ci-health', call, exit: 0, durationMs: 1, body: JSON.stringify(report, null, 2) },
    { store: evidence, known: [] },
  );
  const reasonerInput: ReasonerInput = {
    ticket: ticketId('ci-health', 1),
    subject: 'ci-health',
    environment: 'files',
    turn: 1,
    at,
    agent: 'ci-health',
    violations: [],
    cleared: [],
    expected: [],
    others: [],
    hypotheses: [],
    proposals: [],
    refusals: [],
    hints: [],
    picture: { evidence: given.id, lines: [] },
    evidence: [given, found],
    transcript: null,
    left: { turns: 2, looks: 0, acts: 0, tokens: 60_000, usd: 0.3, wallMs: 600_000 },
  };
  const deps = { evidence, budget: budget.port, secrets: [], now: Date.now, files: contentFiles() };
  const reasoners = await openAgentReasoners({ reasoner: { kind: 'claude' } }, deps);
  const body = (id: string) => evidence.get(id === 'e1' ? given.sha256 : found.sha256);
  return reasoners.get('ci-health')?.reasoner.reason(reasonerInput, { body, attempt: firstAttempt() });
}

describe('Claude as an agent', () => {
  it("explains the tool report, using the agent's own runbook", async () => {
    const reasonerResult = await explainFindings(createMockBudget());
    expect(reasonerResult).toMatchObject({
      nextStep: { kind: 'escalate', why: EXPLANATION },
      promptVersion: expect.stringContaining('ci-health@2'),
    });
    const [asked] = api.requests;
    expect(asked && getLastMessageText(asked)).toContain('broken: 1 test fails consistently in the latest runs');
    expect(JSON.stringify(asked?.system)).toContain('# CI health: broken or flaky');
  });

  it('is not called beyond the shared budget limit, and the tool report is used with a note', async () => {
    const reasonerResult = await explainFindings(createMockBudget(() => 'the month has 0.00 $ left'));
    expect(api.requests).toEqual([]);
    expect(reasonerResult).toMatchObject({
      nextStep: { kind: 'escalate', why: 'broken: 1 test fails consistently in the latest runs' },
      model: null,
      notes: [expect.stringContaining('the month has 0.00 $ left')],
    });
  });
});
