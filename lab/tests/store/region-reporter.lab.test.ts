import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { PeerMeta } from '../../store/layout.js';
import { type RegionReport, type RegionReporter, startRegionReporter } from '../../store/region-reporter.js';

const voter = (id: number, storeId: number): PeerMeta => ({ id, storeId, role: 'Voter' });
const report = (id: number, overrides: Partial<RegionReport> = {}): RegionReport => ({
  meta: { id, startKey: '', endKey: '', confVer: 3, version: 24, peers: [voter(id + 1, 1)] },
  leaderPeer: voter(id + 1, 1),
  term: 6,
  pending: [],
  down: [],
  approximateBytes: 0,
  approximateKeys: 0,
  ...overrides,
});

let now = 0;
let ledRegions: RegionReport[];
let sent: number[];
let reporter: RegionReporter;

beforeEach(() => {
  jest.useFakeTimers();
  now = 0;
  ledRegions = [report(10), report(20)];
  sent = [];
  reporter = startRegionReporter({
    clock: { monotonicMs: () => now, now: () => new Date(now) },
    intervalMs: 12_000,
    ledRegions: () => ledRegions,
    send: ({ meta }) => sent.push(meta.id),
  });
});

afterEach(() => {
  reporter.stop();
  jest.useRealTimers();
});

function advanceTime(ms: number): void {
  for (let step = 0; step < ms / 100; step += 1) {
    now += 100;
    jest.advanceTimersByTime(100);
  }
}

describe('region heartbeats', () => {
  it('are sent once per region at the start, and then once per interval', () => {
    advanceTime(1_000);
    expect(sent).toEqual([10, 20]);
    advanceTime(11_000);
    expect(sent).toEqual([10, 20]);
    advanceTime(1_000);
    expect(sent).toEqual([10, 20, 10, 20]);
  });

  it('are sent shortly after a change, only for the changed region, and once for a burst of changes', () => {
    advanceTime(1_000);
    sent = [];
    ledRegions = [report(10, { pending: [voter(12, 2)] }), report(20)];
    for (let i = 0; i < 5; i += 1) reporter.notifyChange();
    advanceTime(100);
    expect(sent).toEqual([10]);
  });

  it('are sent immediately for a change that PD is waiting for, and not repeated afterwards', () => {
    advanceTime(1_000);
    sent = [];
    reporter.notifyChange();
    ledRegions = [report(10, { meta: { ...report(10).meta, confVer: 4 } }), report(20)];
    reporter.notifyUrgentChange();
    expect(sent).toEqual([10]);
    advanceTime(1_000);
    expect(sent).toEqual([10]);
  });

  it('are not sent for a notification without changes', () => {
    advanceTime(1_000);
    sent = [];
    reporter.notifyChange();
    advanceTime(500);
    expect(sent).toEqual([]);
  });

  it('are sent immediately for every led region on a new stream', () => {
    advanceTime(1_000);
    sent = [];
    reporter.resendAll();
    expect(sent).toEqual([10, 20]);
  });

  it('are sent immediately for a region whose leadership was lost and regained', () => {
    advanceTime(1_000);
    ledRegions = [report(20)];
    advanceTime(1_000);
    sent = [];
    ledRegions = [report(10), report(20)];
    reporter.notifyChange();
    advanceTime(100);
    expect(sent).toEqual([10]);
  });
});
