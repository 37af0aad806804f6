import { expect, it, jest } from '@jest/globals';
import { startLoad } from '../../clients/load.js';

/** Runs a load against one region on a fake clock, and returns the failure of each request, or `null` for a success. */
async function runLoad({ perSecond, forMs, answers = [] }) {
  jest.useFakeTimers();
  const none = Buffer.alloc(0);
  const route = { id: '2', epoch: {}, startKey: none, endKey: none, peers: [{ address: 'kv:1' }], leader: 'kv:1' };
  const counted: (string | null)[] = [];
  const end = startLoad({
    client: { request: async () => answers.shift() ?? { kind: 'ok' } },
    readRoutes: async () => [route],
    tally: { add: ({ failure }) => counted.push(failure) },
    perSecond,
  });
  await jest.advanceTimersByTimeAsync(forMs);
  end();
  jest.useRealTimers();
  return counted;
}

it('counts a stale route as a failure only after the first successful request', async () => {
  const stale = { kind: 'failed', why: 'stale' };
  const answers = [stale, { kind: 'failed', why: 'refused' }, { kind: 'ok' }, stale];
  const counted = await runLoad({ perSecond: 40, forMs: 500, answers });
  expect(counted.slice(0, 4)).toEqual(['refused', null, 'stale', null]);
});

it.each([1, 2, 3, 40])('counts no failure on a healthy store at %d requests a second', async (perSecond) => {
  expect(new Set(await runLoad({ perSecond, forMs: 20_000 }))).toEqual(new Set([null]));
});
