import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { readWithInspection } from '../../../../subjects/tikv/observe/observer.js';

it.each([
  ['keeps the cluster state after a quick inspection', { readMs: 100, inspectionMs: 9_000 }, 0],
  ['reads the cluster again after a slow inspection', { readMs: 100, inspectionMs: 16_000 }, 16_000],
  ['does not repeat a read that was as slow as the inspection', { readMs: 15_000, inspectionMs: 16_000 }, 0],
])('%s', async (_, { readMs, inspectionMs }, readAt) => {
  let now = 0;
  const hosts = { 'kv-1': { known: true } };
  const state = await readWithInspection({
    maxAgeMs: 10_000,
    clock: () => now,
    async readCluster() {
      now += readMs;
      return { at: now - readMs };
    },
    async inspectHosts() {
      await nextTurn();
      now = inspectionMs;
      return hosts;
    },
  });
  expect(state).toEqual({ at: readAt, hosts });
});
