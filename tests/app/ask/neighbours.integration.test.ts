import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { getSubjectContext } from '../../../activities/subject-context.js';
import { type Inquiry, withInquiry } from '../../../app/ask/inquiry.js';
import { contentFiles } from '../../../app/config/content.js';
import { currentPrompt } from '../../../app/worker/claude.js';
import type { Call } from '../../../src/domain/diagnosis/query.js';
import { buildReasonerInput, createTestReasoner, runTurn } from '../../src/reasoner/claude/fixtures.js';
import { buildToolCall, getLastMessageText, respondWith, serveMessagesApi } from '../../support/messages-api.js';

const folder = mkdtempSync(join(tmpdir(), 'medic-neighbours-'));
const cleanups: (() => unknown)[] = [() => rmSync(folder, { recursive: true, force: true })];
afterAll(async () => void (await Promise.all(cleanups.map((cleanup) => cleanup()))));

async function listen(body: string) {
  const seen = { port: 0, connections: 0 };
  const server = createServer((_, response) => response.end(body)).on('connection', () => seen.connections++);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  cleanups.push(() => server.close().closeAllConnections());
  return Object.assign(seen, { port: (server.address() as AddressInfo).port });
}

async function inEstate<T>(services: Record<string, object>, use: (inquiry: Inquiry) => Promise<T>, log = '') {
  const { port } = await listen(log);
  const subjects = Object.entries(services).map(([name, settings]) => ({
    name,
    type: 'service',
    environment: 'staging',
    hosts: [{ name: 'web-1', address: '127.0.0.1', transport: 'local' }],
    port,
    queries: { [`${name}-log`]: { description: 'The log.', http: 'http://{{address}}/status' } },
    ...settings,
  }));
  const configFile = join(folder, 'medic.yaml');
  writeFileSync(configFile, JSON.stringify({ version: 1, subjects }));
  return withInquiry({ home: join(folder, 'home'), configFile, warn: () => {} }, use);
}

const get = (api: string, path: string, more = {}): Call => ({ kind: 'http', method: 'GET', api, path, ...more });

const buildPrompt = ({ subjectContexts }: Inquiry, name = 'shop') =>
  currentPrompt({ files: contentFiles(), subject: getSubjectContext(subjectContexts, name).subject, hosts: ['web-1'] });

it("never contacts an address that a model copies from an alert or a neighbour's log", async () => {
  const stranger = await listen('');
  const address = `127.0.0.1:${stranger.port}`;
  const use = async ({ query, evidence }: Inquiry) => {
    const description = await query('shop', get('estate', '/services/links'));
    expect(await evidence.get(description.sha256)).toContain('/links-log: The log.');
    expect((await query('shop', get('queries', '/links-log', { service: 'links' }))).head).toContain(address);
    for (const service of [undefined, 'links', address]) {
      const calls: Call[] = [
        { kind: 'shell', service, host: address, command: 'uptime' },
        { kind: 'shell', service, host: 'web-1', command: `curl http://${address}/health` },
        get('queries', '/links-log', { service, node: address }),
        get(address, '/health', { service }),
        get('estate', `/services/${address}`, { service }),
      ];
      for (const call of calls) expect(await query('shop', call)).toMatchObject({ exit: null });
    }
  };
  await inEstate({ shop: {}, links: {} }, use, `cannot reach ${address}`);
  expect(stranger.connections).toBe(0);
});

it('offers no neighbour that is private or in another environment', () =>
  inEstate({ shop: {}, links: { private: true }, live: { environment: 'production' } }, async (inquiry) => {
    for (const service of ['links', 'live'])
      expect((await inquiry.query('shop', get('queries', `/${service}-log`, { service }))).exit).toBeNull();
    expect((await buildPrompt(inquiry)).text).not.toContain('NEIGHBOURS');
    expect((await buildPrompt(inquiry, 'links')).text).toContain('NEIGHBOURS');
  }));

it('lets a model plan across services, with a cached prompt that names no neighbour', async () => {
  const prompt = await inEstate({ shop: {}, shortener: {} }, buildPrompt);
  expect(prompt.text).not.toContain('shortener');
  const restart = { kind: 'change', target: 'web-1', change: { kind: 'control-unit', operation: 'restart' } };
  const cause = { class: 'connection-leak', target: 'web-1', service: 'shortener' };
  const call = { kind: 'http', service: 'cache', api: 'redis', path: '/INFO' };
  const command = { kind: 'call', service: 'cache', describe: 'x', host: 'db-1', command: 'sync', target: 'db-1' };
  const proposal = {
    title: 'x',
    effect: 'x',
    risk: 'x',
    cause,
    evidence: ['e1'],
    probe: { call, faultWhen: { result: 'fails' } },
    steps: [restart, { ...restart, service: 'shop' }, command],
  };
  const api = await serveMessagesApi(() => respondWith(buildToolCall('propose', proposal)));
  cleanups.push(() => api.close());
  const reasoner = createTestReasoner({ api, changes: { prompt } });
  const { nextStep } = await runTurn(reasoner, buildReasonerInput({ subject: 'shop', neighbours: ['shortener: x'] }));
  expect(api.requests.map(getLastMessageText)).toEqual([expect.stringContaining('- shortener: x')]);
  expect(nextStep).toMatchObject({ proposal: { cause, probe: { call } } });
  const steps = nextStep.kind === 'propose' ? nextStep.proposal.steps : [];
  expect(steps.map(({ service }) => service)).toEqual(['shortener', undefined, 'cache']);
});
