import type { HealthCheck } from '../../../src/subject/health-check.js';
import { broken, buildCheck, checkEach, type Finding, PASSED, UNKNOWN } from '../../shared/verdicts/check.js';
import { PROFILES } from '../profiles.js';
import { isTiFlashStore } from '../state/engine.js';
import { getFreeRatio, getMinFreeRatio } from '../state/free-space.js';
import { getPdStoreView } from '../state/pd-store-view.js';
import type { PdStore, TikvState } from '../state.js';

/**
 * Checks that leader counts are balanced across the stores. It opens no tickets and serves only as evidence, because PD
 * can harmlessly leave the counts uneven after a repair.
 */
export const leadersBalancedCheck: HealthCheck<TikvState> = {
  name: 'leaders-balanced',
  title: 'leaders are balanced across the stores',
  use: 'evidence',
  check: (state) => buildCheck('leaders-balanced', null, checkLeaderBalance(state)),
};

/**
 * Checks each store's free space. Below the threshold PD moves no more regions to the store, and TiKV stops writing
 * well before the disk is full.
 */
export const storeHasSpaceCheck: HealthCheck<TikvState> = {
  name: 'store-has-space',
  title: 'every store has free disk space',
  use: 'evidence',
  optional: true,
  check: (state) =>
    checkEach('store-has-space', state.health.stores, (store) => {
      const pdView = getPdStoreView(state, store);
      if (pdView.kind === 'unlisted') return PASSED;
      return pdView.kind === 'listed' ? checkFreeSpace(store.name, pdView.store, state) : UNKNOWN;
    }),
};

function checkLeaderBalance(state: TikvState): Finding {
  const opinions = state.health.stores
    .filter((store) => !isTiFlashStore(store))
    .map((store) => getPdStoreView(state, store));
  const counts = opinions.flatMap((pdView) => (pdView.kind === 'listed' ? [pdView.store.leaders] : []));
  if (counts.length < opinions.length || counts.length === 0) return UNKNOWN;
  const [max, min] = [Math.max(...counts), Math.min(...counts)];
  if (max - min <= PROFILES[state.profile].thresholds.leaderSpread) return PASSED;
  return broken('info', `leaders per store range from ${min} to ${max}`);
}

/** TiKV reserves 5% of a disk by default, and refuses writes when no more than that is free. */
const RESERVED_RATIO = 0.05;

function checkFreeSpace(name: string, store: PdStore, state: TikvState): Finding {
  const ratio = getFreeRatio(store);
  if (ratio === null) return UNKNOWN;
  if (ratio >= getMinFreeRatio(state)) return PASSED;
  const severity = ratio < 2 * RESERVED_RATIO ? 'high' : 'medium';
  return broken(severity, `${name} has ${store.available} of ${store.capacity} disk space free`);
}
