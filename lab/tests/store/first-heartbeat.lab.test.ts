import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { PROFILES } from '../../../subjects/tikv/profiles.js';
import { until } from '../../../tests/support/until.js';
import { createLog } from '../../store/log.js';
import { type Store, startStore } from '../../store/store.js';
import { openStoreFiles } from '../../store/store-files.js';
import { type MiniPd, startMiniPd } from './mini-pd.js';

const STARTED_AT_MS = Date.UTC(2026, 0, 1);

let dataDir: string;
let pd: MiniPd;
let store: Store | undefined;

beforeEach(async () => {
  jest.useFakeTimers({
    now: STARTED_AT_MS,
    doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate', 'clearImmediate', 'performance'],
  });
  dataDir = mkdtempSync(join(tmpdir(), 'medic-first-heartbeat-'));
  pd = await startMiniPd();
});

afterEach(async () => {
  await store?.close();
  await pd.close();
  jest.useRealTimers();
  rmSync(dataDir, { recursive: true });
});

it('sends the first heartbeat of a restarted store one interval after it starts', async () => {
  // A store counts as restarted if its data directory has a list of regions.
  openStoreFiles(dataDir).saveRegions([]);
  store = await startStore({
    args: {
      name: 'tikv-0',
      dataDir,
      address: '127.0.0.1:0',
      statusAddress: '127.0.0.1:0',
      pd: [pd.url],
      profile: PROFILES.real,
      seeds: [],
      regions: 1,
      regionMib: 0,
      ownVolume: false,
    },
    clock: { monotonicMs: () => Date.now(), now: () => new Date() },
    log: createLog({ now: () => new Date(), write: () => undefined }),
    onFatal: (error) => {
      throw error;
    },
  });
  await until('the store to connect to PD', () => pd.streams > 0 || undefined, { seen: () => pd.calls });

  const { storeHeartbeatMs } = PROFILES.real.cluster;
  jest.advanceTimersByTime(storeHeartbeatMs);
  const { stats } = await until('the first heartbeat', () => pd.heartbeats[0]);
  expect(stats).toMatchObject({
    is_busy: true,
    interval: { end_timestamp: String((STARTED_AT_MS + storeHeartbeatMs) / 1_000) },
  });
});
