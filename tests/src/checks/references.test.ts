import { expect, it } from '@jest/globals';
import { createEvaluator } from '../../../src/checks/evaluator.js';
import { HistoryKeeper } from '../../../src/checks/history-keeper.js';
import { fromSample } from '../../../src/checks/samples.js';
import { loadChecks } from './fixtures.js';

const NODE = { name: 'a', role: 'primary', parameters: {} };
const TICKET = { active: [{ invariant: 'it', target: 'a' }] };

/** Workers that share a clock, a store and the tickets. */
async function createService(when) {
  const set = await loadChecks(
    JSON.stringify({ sources: { data: { http: 'http://{{address}}/' } }, checks: [{ id: 'it', when }] }),
  );
  const [check] = set.checks;
  let [nowMs, stored] = [0, 'null'];
  const service = { tickets: [], startWorker };
  function startWorker({ monitors = true } = {}) {
    const evaluator = createEvaluator();
    const write = async (value) => {
      stored = JSON.stringify(value);
    };
    const keeper = new HistoryKeeper(evaluator.history, [check], {
      historyMemory: { read: async () => JSON.parse(stored), write },
      listTickets: async () => service.tickets,
      now: () => nowMs,
      warn: (why) => expect(why).toBeUndefined(),
    });
    return {
      verify: () => evaluator.history.restartWindows(check, 'a', nowMs + 1),
      /** Returns the last verdict after `minutes` at one value. */
      async see(value, minutes = 1) {
        let verdict: string;
        for (let count = 0; count < 3 * minutes; count += 1) {
          nowMs += 20_000;
          await keeper.load(() => ['a']);
          const reading = {
            ...fromSample({ n: value }, set.sources.get('data'), NODE),
            atMs: nowMs,
            intervalMs: 20_000,
          };
          [{ verdict }] = evaluator.evaluate(check, { nodes: [NODE], nowMs, getReading: () => reading });
          if (monitors) keeper.onSample();
          await keeper.close();
        }
        return verdict;
      },
    };
  }
  return service;
}

const COMPARISONS = [
  "peak(data.n, '10m') > data.n",
  "data.n < 0.8 * peak( data.n , '10m')",
  "peak(data.n, '10m') >= 4 && data.n < 4",
  "data.n < 0.8 * baseline(data.n, '10m')",
];

it.each(COMPARISONS)('keeps `%s` failing through its window, a repair, a restart and a second worker', async (when) => {
  const service = await createService(when);
  const first = service.startWorker();
  expect([await first.see(4, 10), await first.see(2, 30)]).toEqual(['passing', 'failing']);
  first.verify();
  expect(await first.see(2)).toBe('failing');
  expect(await service.startWorker({ monitors: false }).see(2)).toBe('failing');
  const next = service.startWorker();
  expect([await next.see(2, 30), await next.see(4), await next.see(2)]).toEqual(['failing', 'passing', 'failing']);
});

it.each(COMPARISONS)('notices with `%s` a fault that began during a restart', async (when) => {
  const service = await createService(when);
  await service.startWorker().see(4, 12);
  expect(await service.startWorker().see(2)).toBe('failing');
});

it.each(COMPARISONS)('lets `%s` adopt the new value once a person has closed the ticket', async (when) => {
  const service = await createService(when);
  const worker = service.startWorker();
  await worker.see(4, 10);
  await worker.see(2, 30);
  service.tickets = [{ ...TICKET, quiet: true }];
  expect(await worker.see(2, 3)).toBe('passing');
});

it.each(COMPARISONS)('does not pass `%s` under a ticket from a version that stored no past', async (when) => {
  const service = Object.assign(await createService(when), { tickets: [TICKET] });
  expect([await service.startWorker().see(2, 30), await service.startWorker().see(2, 30)]).toEqual([
    'unknown',
    'unknown',
  ]);
  service.tickets = [];
  expect(await service.startWorker().see(2, 5)).toBe('passing');
});

it.each(["peak(data.n, '10m') > 5", "peak(data.n, '10m') > 5 && data.n > 0"])(
  'forgets the bad peak of `%s` after a repair',
  async (when) => {
    const worker = (await createService(when)).startWorker();
    expect([await worker.see(1), await worker.see(9), await worker.see(1)]).toEqual(['passing', 'failing', 'failing']);
    worker.verify();
    expect(await worker.see(1)).toBe('passing');
  },
);
