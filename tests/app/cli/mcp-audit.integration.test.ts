import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { instant } from '../../../src/domain/ids.js';
import { listAssistantQueries } from '../../../src/evidence/assistant-queries.js';
import { openFolder } from '../../../src/evidence/folder.js';
import { STORE_FILE } from '../../../src/evidence/home.js';
import { startMcpServer, withAssistant } from '../../support/assistant.js';
import { createTemporaryFolder } from '../instance/process/temporary.js';

/** Starts a server in a new worker's home. */
function serve(store: string, name: string) {
  const folder = createTemporaryFolder();
  const [home, config] = [join(folder, 'home'), join(folder, 'medic.yaml')];
  const hosts = [{ name: 'web-1', address: '127.0.0.1', transport: 'local' }];
  const claude = { platform: { type: 'anthropic', apiKey: { file: 'key' } } };
  mkdirSync(home);
  writeFileSync(join(home, STORE_FILE), store);
  writeFileSync(join(folder, 'key'), 'canary-51f2a', { mode: 0o600 });
  writeFileSync(
    config,
    JSON.stringify({ version: 1, claude, services: [{ name: 'shop', type: 'service', hosts, unit: 'shop' }] }),
  );
  return startMcpServer(['--home', home, '--config', config, '--name', name]);
}

it("records answered, refused and invalid queries from two workers' homes, without secrets", async () => {
  const store = createTemporaryFolder();
  await withAssistant(serve(store, 'one'), async (call) => {
    await call('query', { query: 'knowledge GET /search?q=canary-51f2a' });
    await call('query', { subject: 'shop', query: 'web-1$ no-such-program --password=canary-77b' });
  });
  await withAssistant(serve(store, 'two'), async (call) => {
    await call('query', { query: 'x '.repeat(50_000) });
    await call('changes', { since: 'lately' });
    await call('node_diff', { subject: 'other', node: 'web-1' });
  });
  const period = { from: instant(0), to: instant(Date.now() + 1), limit: 9 };
  const { queries } = await listAssistantQueries(openFolder(store), period);
  expect(queries).toMatchObject([
    { by: 'assistant one', outcome: 'answered', commands: ['knowledge GET /search?q=[redacted]'] },
    { title: 'query on shop', outcome: 'refused', note: expect.stringContaining('MEDIC_POLICY_') },
    { by: 'assistant two', outcome: 'refused', note: expect.stringContaining('2000') },
    { title: 'changes', outcome: 'refused', commands: ['since: lately'] },
    { title: 'node_diff on other', outcome: 'failed' },
  ]);
  expect(JSON.stringify(queries)).not.toContain('canary');
  expect(JSON.stringify(queries).length).toBeLessThan(10_000);
}, 120_000);

it('answers no query that it cannot record', async () => {
  const store = createTemporaryFolder();
  writeFileSync(join(store, 'assistant-queries'), '');
  await withAssistant(serve(store, 'one'), async (call) =>
    expect(await call('query', { query: 'knowledge GET /search?q=x' })).toEqual({
      isError: true,
      text: expect.stringMatching(/^MEDIC_ASSISTANT_UNAUDITED [^\n]*$/),
    }),
  );
}, 60_000);

it('answers an unknown tool with a protocol error, and wrong arguments with a result', async () => {
  await withAssistant(serve(createTemporaryFolder(), 'one'), async (call) => {
    await expect(call('restart')).rejects.toMatchObject({ code: -32602 });
    expect(await call('show_ticket', { page: 'last' })).toMatchObject({ isError: true });
  });
}, 120_000);
