import { expect, it } from '@jest/globals';
import { collect } from '../../../src/drift/snapshot/collect.js';
import { EMPTY_OUTCOME, type Host } from '../../../src/host/host.js';

const NODE = { name: 'a', role: null, host: 'h', runner: { kind: 'unknown' }, isUp: true, addresses: [] } as const;

it.each([
  ["reuses a neighbour's reading of the host", { sudo: true, hostFactsAfterMs: 0 }, '1'],
  ['reads the host again if the node has recovered since', { sudo: true, hostFactsAfterMs: 150 }, '2'],
  ['reads the host again for a node without sudo', { sudo: false, hostFactsAfterMs: 0 }, '2'],
  ['reads the host again for a comparison', { sudo: true, hostFactsAfterMs: undefined }, '2'],
])('%s', async (_, { sudo, hostFactsAfterMs }, value) => {
  let reads = 0;
  const run: Host['run'] = async ({ command, sink }) => {
    const sysctl = /\npart=\W*node/.test(command) ? [] : ['out', 'sysctl', `vm/swappiness:${++reads}`];
    sink?.(Buffer.from([...sysctl, 'out', 'end', '', ''].join('\0')));
    return { ...EMPTY_OUTCOME, exitCode: 0 };
  };
  const http = async () => ({ status: null, body: '', node: null });
  const deps = { hosts: new Map([['h', { name: 'h', run }]]), http, secrets: [], now: () => 100 };
  await collect({ ...NODE, sudo: true }, { readsErrors: false, hostFactsAfterMs: 0 }, deps);
  const { snapshot } = await collect({ ...NODE, name: 'b', sudo }, { readsErrors: false, hostFactsAfterMs }, deps);
  expect(snapshot.facts['sysctl vm.swappiness']).toBe(value);
});
