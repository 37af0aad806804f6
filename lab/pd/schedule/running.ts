import { findEnabledEntry, getSchedulerName, type SchedulerEntry } from '../scheduler-entries.js';
import type { StoreSnapshot } from './cluster-snapshot.js';
import type { Scheduler } from './scheduler.js';
import { BALANCE_LEADER, balanceLeaders } from './schedulers/balance-leader.js';
import { BALANCE_REGION, balanceRegions } from './schedulers/balance-region.js';
import { evictLeaders } from './schedulers/evict-leaders.js';
import { GRANT_LEADER, grantLeaders } from './schedulers/grant-leaders.js';

/**
 * Default number of leaders that a scheduler moves per batch (PD: `EvictLeaderBatchSize`, `BalanceLeaderBatchSize`).
 */
export const EVICT_BATCH = 3;
export const BALANCE_BATCH = 4;

/** An active scheduler, with the schedule limit that applies to it. */
export interface RunningScheduler {
  readonly name: string;
  readonly counts: 'leader' | 'region';
  /**
   * With `when-idle`, the scheduler runs less and less often while it finds no work. With `never`, it does not back
   * off.
   */
  readonly rests: 'never' | 'when-idle';
  readonly run: Scheduler;
}

/**
 * Returns the configured schedulers that the simulator implements. The hot-region, label, merge and shuffle schedulers
 * do nothing.
 */
export function buildRunningSchedulers(entries: readonly SchedulerEntry[]): readonly RunningScheduler[] {
  return entries
    .map(({ type }) => findEnabledEntry(entries, getSchedulerName(type)))
    .map((entry) => (entry === undefined ? undefined : createScheduler(entry)))
    .filter((scheduler) => scheduler !== undefined);
}

function createScheduler(entry: SchedulerEntry): RunningScheduler | undefined {
  const name = getSchedulerName(entry.type);
  const { storeIds = [], batch } = entry;
  const evict =
    (ids: readonly number[]): Scheduler =>
    (round) =>
      evictLeaders(round, { desc: name, storeIds: ids, batch: batch ?? EVICT_BATCH });
  switch (name) {
    case BALANCE_LEADER:
      return {
        name,
        counts: 'leader',
        rests: 'when-idle',
        run: (round) => balanceLeaders(round, { batch: batch ?? BALANCE_BATCH }),
      };
    case BALANCE_REGION:
      return { name, counts: 'region', rests: 'when-idle', run: balanceRegions };
    case GRANT_LEADER:
      return { name, counts: 'leader', rests: 'never', run: (round) => grantLeaders(round, storeIds) };
    case 'evict-leader-scheduler':
    case 'evict-slow-store-scheduler':
      return { name, counts: 'leader', rests: 'never', run: evict(storeIds) };
    case 'evict-stopping-store-scheduler':
      return {
        name,
        counts: 'leader',
        rests: 'never',
        run: (round) => evict(listStoppingStoreIds(round.survey.stores))(round),
      };
    default:
      return undefined;
  }
}

function listStoppingStoreIds(stores: readonly StoreSnapshot[]): number[] {
  return stores.filter(({ stats }) => stats?.isStopping === true).map(({ id }) => id);
}
