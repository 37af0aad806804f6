import { expect, it, jest } from '@jest/globals';
import { startLoad } from '../../clients/load.js';

it('counts a stale route as a failure only after the first successful request', async () => {
  jest.useFakeTimers();
  const stale = { kind: 'failed', why: 'stale' };
  const answers = [stale, { kind: 'failed', why: 'refused' }, { kind: 'ok' }, stale];
  const none = Buffer.alloc(0);
  const route = { id: '2', epoch: {}, startKey: none, endKey: none, peers: [{ address: 'kv:1' }], leader: 'kv:1' };
  const counted: (string | null)[] = [];
  const end = startLoad({
    client: { request: async () => answers.shift() ?? { kind: 'ok' } },
    readRoutes: async () => [route],
    tally: { add: ({ failure }) => counted.push(failure) },
    perSecond: 40,
  });
  await jest.advanceTimersByTimeAsync(500);
  end();
  jest.useRealTimers();
  expect(counted.slice(0, 4)).toEqual(['refused', null, 'stale', null]);
});
