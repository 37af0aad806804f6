import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { modelFinding } from '../../../../app/cli/doctor/model.js';
import { instant } from '../../../../src/domain/ids.js';
import { createSpendingJournal } from '../../../../src/evidence/spending-journal.js';
import { refusingServer } from '../../../support/http-server.js';
import {
  buildToolCall,
  type MessagesApi,
  respondWith,
  type ScriptedResponse,
  serveMessagesApi,
} from '../../../support/messages-api.js';
import { createTemporaryFolder } from '../../instance/process/temporary.js';

const KEYS = ['ANTHROPIC_API_KEY', 'ANTHROPIC_BASE_URL'] as const;
const home = createTemporaryFolder();
let originalEnv: readonly (readonly [string, string | undefined])[];
let api: MessagesApi;
let scriptedResponse: ScriptedResponse;
beforeEach(async () => {
  originalEnv = KEYS.map((key) => [key, process.env[key]] as const);
  scriptedResponse = respondWith(buildToolCall('escalate', { why: 'ready' }));
  api = await serveMessagesApi(() => scriptedResponse);
  process.env.ANTHROPIC_API_KEY = 'test-key-of-nobody';
  process.env.ANTHROPIC_BASE_URL = api.origin;
});
afterEach(async () => {
  for (const [key, value] of originalEnv)
    if (value === undefined) delete process.env[key];
    else process.env[key] = value;
  await api.close();
});

const readSpendingJournal = () => createSpendingJournal({ home }).read(instant(Date.now()));

describe('doctor on the model', () => {
  it('makes one call as a ticket would, reports its cost, and records it in the home directory', async () => {
    const booked = (await readSpendingJournal()).length;
    expect(await modelFinding(home, null)).toEqual({
      check: 'model',
      state: 'ok',
      seen: expect.stringMatching(/^claude-sonnet-5-5 responded in \d+\.\d s, cost \$0\.0007$/),
    });
    expect(api.requests).toHaveLength(1);
    expect(api.requests[0]?.tools.map(({ name }) => name)).toContain('propose');
    expect((await readSpendingJournal()).slice(booked)).toMatchObject([
      { reserved: { model: 'claude-sonnet-5-5' } },
      { settled: { outcome: { kind: 'used', micros: 700 } } },
    ]);
  });

  it("reports the API's error, and which reasoner is used in the meantime", async () => {
    scriptedResponse = { kind: 'fails', status: 404, type: 'not_found_error', message: 'model: claude-opus-5' };
    expect(await modelFinding(home, 'claude-opus-5')).toEqual({
      check: 'model',
      state: 'fix',
      seen: expect.stringMatching(
        /^claude-opus-5: HTTP 404: model: claude-opus-5 .*; until this error is fixed, tickets use the fallback model or the built-in rules$/,
      ),
    });
  });

  it('distinguishes an unreachable API from a problem that needs fixing', async () => {
    process.env.ANTHROPIC_BASE_URL = (await refusingServer()).origin;
    expect(await modelFinding(home, null)).toMatchObject({
      state: 'unreachable',
      seen: expect.stringContaining('claude-sonnet-5-5: the connection failed'),
    });
    expect(await modelFinding(home, 'claude-unheard-of')).toMatchObject({
      state: 'fix',
      seen: expect.stringContaining('has no price for claude-unheard-of'),
    });
  });

  it('makes no call without a key', async () => {
    delete process.env.ANTHROPIC_API_KEY;
    expect(await modelFinding(home, null)).toEqual({
      check: 'model',
      state: 'fix',
      seen: 'ANTHROPIC_API_KEY is not set, so Medic diagnoses with its built-in rules',
    });
    expect(api.requests).toHaveLength(0);
  });
});
