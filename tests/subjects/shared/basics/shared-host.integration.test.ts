import { tmpdir } from 'node:os';
import { expect, it } from '@jest/globals';
import type { Host } from '../../../../src/host/host.js';
import { createLocalHost } from '../../../../src/host/local.js';
import { createLoginPool } from '../../../../src/host/logins.js';
import { createResourceReader } from '../../../../subjects/shared/basics/resources.js';

const NODE = {
  role: 'app',
  host: 'here',
  sudo: false,
  runner: { kind: 'unknown' },
  isUp: true,
  addresses: [],
} as const;

it('measures a shared disk with one command for all the nodes of two services', async () => {
  const share = createLoginPool();
  const local = createLocalHost({ name: 'here', path: '/usr/bin:/bin' });
  let [nowMs, commands] = [0, 0];
  const run: Host['run'] = (request) => {
    commands += 1;
    return local.run(request);
  };
  const reads = [['db'], ['app-1', 'app-2']].flatMap((names) => {
    const hosts = new Map([['here', { name: 'here', run }]]);
    share([{ name: 'here', address: '127.0.0.1', transport: 'local', services: names, sudo: false }], hosts);
    const observer = { http: async () => ({ status: null, body: '', node: null }) };
    const read = createResourceReader({ open: { hosts, observer }, sources: [], env: {}, now: () => nowMs });
    const nodes = names.map((name) => ({ ...NODE, name, dataDirs: [tmpdir()], parameters: {} }));
    const request = { timeoutMs: 30_000, intervalMs: 30_000, signal: new AbortController().signal };
    return nodes.map((node) => () => read({ ...request, node }, nodes));
  });
  for (const read of reads) await read();

  [nowMs, commands] = [30_000, 0];
  for (const read of reads) {
    expect(await read()).toMatchObject({ atMs: 30_000, value: { disk: { freeBytes: expect.any(Number) } } });
    nowMs += 1_000;
  }
  expect(commands).toBe(1);
});
