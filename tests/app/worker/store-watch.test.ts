import { describe, expect, it } from '@jest/globals';
import { createStoreWatch } from '../../../app/worker/store-watch.js';
import { until } from '../../support/until.js';

describe("a worker's probe of the shared store", () => {
  it('tolerates a brief restart, and reports a longer outage until a write succeeds', async () => {
    let [nowMs, tries, isAway] = [0, 0, true];
    const write = async () => {
      tries += 1;
      if (isAway) throw new Error('connection refused');
    };
    const store = createStoreWatch({ place: 's3://medic', write, now: () => nowMs, everyMs: 5 });
    const end = new AbortController();
    const running = store.run(end.signal);
    const waitForNextPoll = async () => {
      const before = tries;
      await until('another look', () => (tries > before + 1 ? true : undefined));
    };
    await waitForNextPoll();
    nowMs = 29_000;
    await waitForNextPoll();
    expect(store.getProblem()).toBeNull();
    nowMs = 30_000;
    await waitForNextPoll();
    expect(store.getProblem()).toMatchObject({ about: 'store', text: expect.stringContaining('connection refused') });
    isAway = false;
    await waitForNextPoll();
    expect(store.getProblem()).toBeNull();
    end.abort();
    await running;
  });
});
