import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Tenures } from '../../../../app/worker/owners/tenures.js';

/** A worker whose services open one at a time, each when the test lets the store answer. */
function createWorker() {
  const waiting = [];
  const owners = { all: new Map(), term: 0, isOwn: () => true, getQueues: () => null, confirm: async () => true };
  const tenures = new Tenures({
    owners,
    subjectContexts: new Map(),
    isShared: true,
    reopen: () => new Promise((resolve) => waiting.push(resolve)),
    onChange() {},
    warn() {},
    now: Date.now,
  });
  const monitors = [];
  const begin = (subject) => void tenures.begin(subject).then((monitor) => monitors.push(monitor));
  return { tenures, owners, monitors, begin, answer: () => waiting.shift()() };
}

const pass = (seconds) => jest.advanceTimersByTimeAsync(seconds * 1_000);

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

describe('a service that changes worker', () => {
  it('is monitored while the store hangs, and with its stored state once the store answers', async () => {
    const { monitors, begin, answer } = createWorker();
    begin('shop');
    await pass(5);
    expect(monitors).toHaveLength(1);
    await pass(300);
    expect(monitors[0].isOver()).toBe(false);
    answer();
    await pass(1);
    expect(monitors[0].isOver()).toBe(true);
    await monitors[0].end(false);
    begin('shop');
    await pass(1);
    expect(monitors[1].isOver()).toBe(false);
  });

  it('is let go while the store hangs', async () => {
    const { tenures, owners, monitors, begin, answer } = createWorker();
    begin('shop');
    answer();
    await pass(1);
    owners.isOwn = () => false;
    void monitors[0].end(false);
    await pass(5);
    expect(tenures.isWatching('shop')).toBe(false);
  });

  it('waits for its stored state while the store answers for the services before it', async () => {
    const { monitors, begin, answer } = createWorker();
    for (const subject of 'abcdef') begin(subject);
    for (let opened = 0; opened < 6; opened += 1) {
      await pass(3);
      expect(monitors).toHaveLength(opened);
      answer();
    }
  });
});
