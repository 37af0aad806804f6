import { beforeEach, describe, expect, it } from '@jest/globals';
import type { ProfileName } from '../../../src/domain/profile.js';
import { PROFILES } from '../../../subjects/tikv/profiles.js';
import { createInspector, type Inspector } from '../../store/inspector.js';
import { createStoreMetrics } from '../../store/metrics.js';
import { getProbeTimings } from '../../store/timings.js';
import type { LinkState } from '../../store/transport.js';

let now = 0;
let state: LinkState;
let onPing: (seq: number) => void;
let inspector: Inspector;
const metrics = createStoreMetrics({ version: 'test' });

beforeEach(() => {
  now = 0;
  state = 'up';
  onPing = (seq) => inspector.onPong(2, seq);
  inspector = createTestInspector('real');
});

function createTestInspector(profile: ProfileName): Inspector {
  return createInspector({
    storeId: 1,
    listOtherStores: () => [2],
    ping: (_, seq) => onPing(seq),
    linkState: () => state,
    times: getProbeTimings(PROFILES[profile].cluster),
    monotonicMs: () => now,
    metrics,
  });
}

function advanceSeconds(count: number): void {
  runRounds(count, 1_000);
}

function runRounds(count: number, everyMs: number): void {
  for (let round = 0; round < count; round += 1) {
    now += everyMs;
    inspector.runRound();
  }
}

describe('the network inspection', () => {
  it('reports no score for a responsive store', () => {
    advanceSeconds(30);
    expect(inspector.networkSlowScores()).toEqual({});
    expect(inspector.slowScore()).toBe(1);
  });

  it('scores a connected but silent store 100 within nine seconds', () => {
    onPing = () => undefined;
    advanceSeconds(9);
    expect(inspector.networkSlowScores()).toEqual({ 2: 100 });
  });

  it('clears a score within ten minutes', () => {
    onPing = () => undefined;
    advanceSeconds(9);
    onPing = (seq) => inspector.onPong(2, seq);
    advanceSeconds(590);
    expect(inspector.networkSlowScores()).toEqual({ 2: 2 });
    advanceSeconds(10);
    expect(inspector.networkSlowScores()).toEqual({});
  });

  it('reports no score for a store that refuses connections', () => {
    onPing = () => undefined;
    advanceSeconds(1);
    inspector.onDown(2);
    state = 'refused';
    advanceSeconds(60);
    expect(inspector.networkSlowScores()).toEqual({});
  });

  it('does not blame other stores for its own pause', () => {
    const unanswered: number[] = [];
    onPing = (seq) => unanswered.push(seq);
    advanceSeconds(1);
    onPing = (seq) => inspector.onPong(2, seq);
    now += 60_000;
    advanceSeconds(1);
    advanceSeconds(5);
    expect(inspector.networkSlowScores()).toEqual({});
  });

  it('records only responses slower than 100 ms, labelled with both stores', async () => {
    const late: number[] = [];
    onPing = (seq) => late.push(seq);
    advanceSeconds(1);
    now += 150;
    inspector.onPong(2, late[0]!);
    const text = await metrics.registry.getSingleMetricAsString('tikv_raftstore_inspect_network_duration_seconds');
    expect(text).toContain('tikv_raftstore_inspect_network_duration_seconds_count{source="1",target="2"} 1');
  });
});

describe('the network inspection in the fast profile', () => {
  beforeEach(() => {
    inspector = createTestInspector('fast');
  });

  const fifths = (count: number) => runRounds(count, 200);

  it('scores a connected but silent store 100 within two seconds, and clears the score within two minutes', () => {
    onPing = () => undefined;
    fifths(10);
    expect(inspector.networkSlowScores()).toEqual({ 2: 100 });
    onPing = (seq) => inspector.onPong(2, seq);
    fifths(590);
    expect(inspector.networkSlowScores()).toEqual({ 2: 2 });
    fifths(10);
    expect(inspector.networkSlowScores()).toEqual({});
  });

  it('reports no score for a store that was delayed by half a second', () => {
    const late: number[] = [];
    onPing = (seq) => late.push(seq);
    fifths(3);
    for (const seq of late) inspector.onPong(2, seq);
    onPing = (seq) => inspector.onPong(2, seq);
    fifths(5);
    expect(inspector.networkSlowScores()).toEqual({});
  });

  it('does not rate itself slow after one long pause', () => {
    now += 12_000;
    fifths(100);
    expect(inspector.slowScore()).toBe(1);
  });

  it('raises its own score no faster than in the real profile, reaching 8 after half a minute of late rounds', () => {
    for (let round = 0; round < 39; round += 1) {
      now += 600;
      runRounds(1, 200);
    }
    expect(inspector.slowScore()).toBe(8);
  });
});
