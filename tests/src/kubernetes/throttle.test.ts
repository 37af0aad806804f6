import { expect, it } from '@jest/globals';
import { createThrottle, inRequestQueue } from '../../../src/kubernetes/throttle.js';

/** Returns a function that resolves to the simulated time at which a request may be sent. */
function open() {
  let nowMs = 0;
  const throttle = createThrottle({
    now: () => nowMs,
    async sleep(ms) {
      await new Promise(setImmediate);
      nowMs += ms;
    },
  });
  return (signal?: AbortSignal) => throttle(signal).then(() => nowMs);
}

it.each(['sample', 'step'] as const)('paces a flood of requests, and lets a %s pass it', async (queue) => {
  const send = open();
  const flood = Array.from({ length: 1_100 }, () => send());
  expect(await flood[99]).toBe(0);
  expect(await inRequestQueue(queue, send)).toBeLessThanOrEqual(40);
  expect(await flood.at(-1)).toBe(20_020);
});

it('gives no turn to a canceled request', async () => {
  const send = open();
  await Promise.all(Array.from({ length: 200 }, () => send(AbortSignal.abort())));
  expect(await send()).toBe(0);
});
