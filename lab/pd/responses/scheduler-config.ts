import { BALANCE_BATCH, EVICT_BATCH } from '../schedule/running.js';
import { getScheduleTimings } from '../schedule/times.js';
import { findEnabledEntry, type SchedulerEntry } from '../scheduler-entries.js';
import type { PdView } from '../view.js';
import { json, NOT_FOUND, type PdResponse } from './response.js';

const FULL_KEY_RANGE = [{ 'end-key': '', 'start-key': '' }];

/** PD's defaults for the hot region scheduler (`hot_region_config.go` in PD). */
const HOT_REGION_DEFAULTS = {
  'min-hot-byte-rate': 100,
  'min-hot-key-rate': 10,
  'min-hot-query-rate': 10,
  'max-zombie-rounds': 3,
  'max-peer-number': 1000,
  'byte-rate-rank-step-ratio': 0.05,
  'key-rate-rank-step-ratio': 0.05,
  'query-rate-rank-step-ratio': 0.05,
  'count-rank-step-ratio': 0.01,
  'great-dec-ratio': 0.95,
  'minor-dec-ratio': 0.99,
  'src-tolerance-ratio': 1.05,
  'dst-tolerance-ratio': 1.05,
  'write-leader-priorities': ['query', 'byte'],
  'write-peer-priorities': ['byte', 'key'],
  'read-priorities': ['query', 'byte'],
  'strict-picking-store': 'true',
  'enable-for-tiflash': 'true',
  'rank-formula-version': 'v2',
  'split-thresholds': 0.2,
  'history-sample-duration': '5m0s',
  'history-sample-interval': '30s',
};

/**
 * Functions that build the configuration response, by scheduler type. A type that is missing from this table has no
 * configuration route.
 */
const CONFIG_BUILDERS: Readonly<Record<string, (entry: SchedulerEntry, view: PdView) => object>> = {
  'balance-leader-scheduler': ({ batch = BALANCE_BATCH }) => ({ ranges: FULL_KEY_RANGE, batch }),
  'balance-hot-region-scheduler': () => HOT_REGION_DEFAULTS,
  'evict-slow-store-scheduler': buildEvictSlowStoreConfig,
  'evict-leader-scheduler': ({ storeIds, batch = EVICT_BATCH }) => ({
    'store-id-ranges': buildStoreRanges(storeIds),
    batch,
  }),
  'grant-leader-scheduler': ({ storeIds }) => ({ 'store-id-ranges': buildStoreRanges(storeIds) }),
};

/** Handles `GET /scheduler-config/{name}/list`. Returns 404 if the scheduler is not running. */
export function handleGetSchedulerConfig(view: PdView, name: string): PdResponse {
  const entry = findEnabledEntry(view.state.schedulers, name);
  const list = CONFIG_BUILDERS[name];
  return entry === undefined || list === undefined ? NOT_FOUND : json(list(entry, view));
}

/**
 * Returns the evict-slow-store configuration, including the evicted store. Slow network connections never cause an
 * eviction, because PD's `enable-network-slow-store` is false.
 */
function buildEvictSlowStoreConfig(
  { storeIds = [], recoverySeconds, batch = EVICT_BATCH }: SchedulerEntry,
  view: PdView,
): object {
  return {
    disabled: false,
    'recovery-duration': recoverySeconds ?? getScheduleTimings(view.times).recoveryMs / 1_000,
    'evict-stores': storeIds,
    'enable-network-slow-store': false,
    'paused-network-slow-stores': [],
    'evicted-network-slow-stores': [],
    batch,
  };
}

function buildStoreRanges(storeIds: readonly number[] = []): object {
  return Object.fromEntries(storeIds.map((id) => [id, FULL_KEY_RANGE]));
}
