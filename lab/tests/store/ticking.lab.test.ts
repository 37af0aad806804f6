import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { PROFILES } from '../../../subjects/tikv/profiles.js';
import { createMultiRaft, type MultiRaftOptions } from '../../store/multi-raft.js';

const { raftTickMs } = PROFILES.fast.cluster;

beforeEach(() => {
  jest.useFakeTimers();
});
afterEach(() => {
  jest.useRealTimers();
});

it.each([0.005, 0.25, 0.99])('starts ticking at a random offset, and then ticks once per interval (%f)', (share) => {
  let ticks = 0;
  const onTick = () => {
    ticks += 1;
  };
  const options = {
    onTick,
    flush: () => undefined,
    random: () => share,
    monotonicMs: Date.now,
    times: PROFILES.fast.cluster,
  };
  const store = createMultiRaft({
    ...options,
    peers: [],
    gone: new Map(),
    metrics: { leaderMissing: { set: () => undefined } },
  } as unknown as MultiRaftOptions);
  const firstMs = Math.ceil(share * raftTickMs);
  jest.advanceTimersByTime(firstMs - 1);
  expect(ticks).toBe(0);
  jest.advanceTimersByTime(1);
  expect(ticks).toBe(1);
  jest.advanceTimersByTime(10 * raftTickMs);
  expect(ticks).toBe(11);
  store.stop();
  jest.advanceTimersByTime(10 * raftTickMs);
  expect(ticks).toBe(11);
});
