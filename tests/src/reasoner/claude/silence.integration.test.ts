import type { ServerResponse } from 'node:http';
import { afterEach, describe, expect, it } from '@jest/globals';
import { ClaudeSection } from '../../../../src/config/claude.js';
import type { ClaudeDeps } from '../../../../src/reasoner/claude/claude.js';
import { openPlatform } from '../../../../src/reasoner/claude/platforms/open.js';
import { ModelFailure, ModelTimeout } from '../../../../src/reasoner/model-failure.js';
import { AWS_REGION, DUMMY_CREDENTIALS, toEventStreamFrame } from '../../../support/cloud-apis.js';
import { serveHttp, type TestServer } from '../../../support/http-server.js';
import { allowOnlyLoopback } from '../../../support/loopback-only.js';
import { until } from '../../../support/until.js';
import { buildQueryCall, buildReasonerInput, createMockBudget, createTestReasoner, runTurn } from './fixtures.js';

allowOnlyLoopback();

const IDLE_MS = 500;
const PING_MS = 25;
const SECRET = { env: 'BEARER' };
const PLATFORMS = {
  anthropic: () => ({ type: 'anthropic', apiKey: SECRET }),
  gateway: (url: string) => ({ type: 'gateway', url }),
  bedrock: (url: string) => ({ type: 'bedrock', region: AWS_REGION, inferenceProfile: 'eu', apiKey: SECRET, url }),
  mantle: (url: string) => ({ type: 'bedrock', region: AWS_REGION, endpoint: 'mantle', apiKey: SECRET, url }),
  vertex: (url: string) => ({ type: 'vertex', project: 'lamp-project', region: 'global', accessToken: SECRET, url }),
};
type PlatformName = keyof typeof PLATFORMS;

const MESSAGE = { role: 'assistant', content: [{ ...buildQueryCall(), id: 't1' }], stop_reason: 'tool_use' };
const START = { type: 'message_start', message: MESSAGE };
const REST = [
  { type: 'content_block_start', index: 0, content_block: MESSAGE.content[0] },
  { type: 'content_block_stop', index: 0 },
  { type: 'message_delta', delta: { stop_reason: 'tool_use' } },
  { type: 'message_stop' },
];

let server: TestServer;
afterEach(() => server.close());

async function setUp(name: PlatformName, respond: (response: ServerResponse) => void) {
  const responses: ServerResponse[] = [];
  server = await serveHttp((request, response) => {
    request.resume();
    responses.push(response);
    respond(response);
  });
  const config = ClaudeSection.parse({ platform: PLATFORMS[name](server.origin) });
  const platform = await openPlatform(config.platform, { ...DUMMY_CREDENTIALS, ANTHROPIC_BASE_URL: server.origin });
  const budget = createMockBudget();
  return {
    platform,
    responses,
    listOutcomes: () => budget.settlements.map(({ outcome }) => outcome.kind),
    allClosed: () => until('the connection to close', () => responses.every(({ closed }) => closed) || undefined),
    run(changes: Partial<ClaudeDeps> = {}, signal?: AbortSignal) {
      const claude = createTestReasoner({
        api: server,
        budget,
        changes: { platform, idleTimeoutMs: IDLE_MS, ...changes },
      });
      return runTurn(claude, buildReasonerInput(), { signal });
    },
  };
}

describe.each(Object.keys(PLATFORMS) as PlatformName[])('a stream from %s', (name) => {
  function send(response: ServerResponse, ...events: readonly { readonly type: string }[]): void {
    const contentType = name === 'bedrock' ? 'application/vnd.amazon.eventstream' : 'text/event-stream';
    if (!response.headersSent) response.writeHead(200, { 'content-type': contentType }).flushHeaders();
    for (const event of events) {
      const json = JSON.stringify(event);
      response.write(name === 'bedrock' ? toEventStreamFrame(json) : `event: ${event.type}\ndata: ${json}\n\n`);
    }
  }

  const hasPings = name !== 'bedrock' && name !== 'mantle';

  it.each<[string, (response: ServerResponse) => void, boolean]>([
    ['before its headers', () => {}, true],
    ['after its headers', (response) => send(response), hasPings],
    ['after its first event', (response) => send(response, START), hasPings],
  ])('is closed and charged if it falls silent %s', async (_, respond, isIdleLimit) => {
    const { run, listOutcomes, allClosed } = await setUp(name, respond);
    const turn = run(isIdleLimit ? {} : { callTimeoutMs: 3 * IDLE_MS });
    await expect(turn).rejects.toBeInstanceOf(ModelTimeout);
    expect(String(await turn.catch((error) => error)).includes('idleTimeout')).toBe(isIdleLimit);
    expect(listOutcomes()).toEqual(['unknown']);
    await allClosed();
  });

  if (!hasPings)
    it('goes on while the model thinks in silence', async () => {
      const { run } = await setUp(name, (response) => {
        send(response, START);
        setTimeout(() => {
          send(response, ...REST);
          response.end();
        }, 3 * IDLE_MS);
      });
      const turn = run({ idleTimeoutMs: 2 * IDLE_MS, callTimeoutMs: 60_000 });
      expect(await turn).toMatchObject({ nextStep: { kind: 'look' } });
    });

  it('is closed if it falls silent in the middle of an error', async () => {
    const { run, allClosed } = await setUp(name, (response) => response.writeHead(503).write('{"error":'));
    await expect(run({ callTimeoutMs: 3_600_000 })).rejects.toMatchObject({ kind: 'retry' });
    await allClosed();
  });

  it('goes on while it sends only pings', async () => {
    const idleTimeoutMs = 2 * IDLE_MS;
    const { run, responses } = await setUp(name, (response) => {
      send(response, START);
      let pingsLeft = (1.2 * idleTimeoutMs) / PING_MS;
      const timer = setInterval(() => {
        if (pingsLeft-- > 0) return send(response, { type: 'ping' });
        clearInterval(timer);
        send(response, ...REST);
        response.end();
      }, PING_MS);
    });
    expect(await run({ idleTimeoutMs, callTimeoutMs: 60_000 })).toMatchObject({ nextStep: { kind: 'look' } });
    expect(responses[0]?.req.headers['x-stainless-timeout']).toBe('60');
  });

  it('is closed and charged when its turn is cancelled', async () => {
    const abort = new AbortController();
    const { run, responses, listOutcomes, allClosed } = await setUp(name, (response) => send(response, START));
    const turn = run({ idleTimeoutMs: 3_600_000, callTimeoutMs: 3_600_000 }, abort.signal);
    await until('the request', () => responses[0]);
    abort.abort();
    await expect(turn).rejects.toThrow('aborted');
    expect(listOutcomes()).toEqual(['unknown']);
    await allClosed();
  });
});

it('waits longer than `idleTimeout` for a response that is not streamed', async () => {
  const { run } = await setUp('gateway', (response) => {
    response.setHeader('content-type', 'application/json');
    setTimeout(() => response.end(JSON.stringify(MESSAGE)), PING_MS);
  });
  expect(await run({ stream: false, idleTimeoutMs: 1 })).toMatchObject({ nextStep: { kind: 'look' } });
});

describe('a turn that is cancelled before its request', () => {
  it('stops waiting for credentials', async () => {
    const abort = new AbortController();
    const { run, platform, listOutcomes } = await setUp('gateway', () => {});
    const connect = () => new Promise<never>(() => setImmediate(() => abort.abort()));
    await expect(run({ platform: { ...platform, connect } }, abort.signal)).rejects.toThrow('aborted');
    expect(listOutcomes()).toEqual([]);
  });

  it('releases its reservation, and sends nothing', async () => {
    const abort = new AbortController();
    const { run, responses, listOutcomes } = await setUp('gateway', () => {});
    const reserve: ClaudeDeps['reserve'] = async () => {
      abort.abort();
      return { granted: true };
    };
    await expect(run({ reserve }, abort.signal)).rejects.toBeInstanceOf(ModelFailure);
    expect([listOutcomes(), responses]).toEqual([['released'], []]);
  });
});
