import { expect, it } from '@jest/globals';
import { planSources } from '../../../src/checks/sources/plan.js';
import { createPoller } from '../../../src/checks/sources/poller.js';
import { loadChecks } from './fixtures.js';

const SAMPLE_MS = 5_000;
const NODES = Array.from({ length: 6 }, (_, index) => ({ name: `n${index}`, role: 'primary', parameters: {} }));

/** Simulates ten minutes of polling, and returns how many times the data source was read in each polling round. */
async function countReads(settings: string, bytes: number): Promise<number[]> {
  const set = await loadChecks(`sources: { s: { http: "http://db/"${settings} } }\nchecks: [{ id: a, when: s > 1 }]`);
  const reads: number[] = [];
  let sample = 0;
  const poller = createPoller({
    plan: planSources(set, set.checks),
    sampleMs: SAMPLE_MS,
    now: () => 1 + sample * SAMPLE_MS,
    async read() {
      reads[sample] = (reads[sample] ?? 0) + 1;
      return { kind: 'response', value: 1, bytes };
    },
  });
  for (; sample < 120; sample++) await Promise.all(poller.poll(NODES).map(({ done }) => done));
  return Array.from({ length: 120 }, (_, index) => reads[index] ?? 0);
}

it('reads a small source in every sample', async () => {
  expect(new Set(await countReads('', 1_000))).toEqual(new Set([NODES.length]));
});

it.each([
  ['a large source', '', 1_280 * 1024],
  ['a source with `every`', ', every: 30s', 1_000],
])('reads %s less often, and one node after another', async (_, settings, bytes) => {
  const [first, ...later] = await countReads(settings, bytes);
  expect(first).toBe(NODES.length);
  expect(new Set(later)).toEqual(new Set([1]));
});

it('paces scheduled reads, but reads immediately for a ticket and then skips the scheduled read', async () => {
  const set = await loadChecks('sources: { s: { http: "http://db/" } }\nchecks: [{ id: a, when: s > 1 }]');
  const turns: (() => void)[] = [];
  let reads = 0;
  const poller = createPoller({
    plan: planSources(set, set.checks),
    sampleMs: SAMPLE_MS,
    now: () => 1,
    pacer: { schedule: (_, start) => void turns.push(start), getDelayMs: () => 0 },
    async read() {
      reads += 1;
      return { kind: 'response', value: 1 };
    },
  });
  const node = NODES.slice(0, 1);
  expect([poller.poll(node), poller.poll(node), turns.length]).toEqual([[], [], 1]);
  await Promise.all(poller.poll(node, () => 1).map(({ done }) => done));
  turns[0]?.();
  expect([poller.poll(node), reads]).toEqual([[], 1]);
});

it.each([
  ['times out', 3_000, 2],
  ['is refused at once', 0, 12],
])('spaces the retries of a scrape that %s', async (_, tookMs, readsPerMinute) => {
  const set = await loadChecks('sources: { s: { http: "http://db/" } }\nchecks: [{ id: a, when: s > 1 }]');
  const plan = planSources(set, set.checks);
  for (const variant of plan.flatMap(({ source }) => source.variants)) Object.assign(variant, { isScraped: true });
  let [nowMs, reads] = [0, 0];
  const read = async () => {
    [nowMs, reads] = [nowMs + tookMs, reads + 1];
    return { kind: 'failed', reason: 'no response' } as const;
  };
  const poller = createPoller({ plan, sampleMs: SAMPLE_MS, now: () => nowMs, read });
  for (let sample = 0; sample < 12; sample++) {
    nowMs = sample * SAMPLE_MS;
    await Promise.all(poller.poll(NODES.slice(0, 1)).map(({ done }) => done));
  }
  expect(reads).toBe(readsPerMinute);
});
