import { findEnabledEntry } from '../../scheduler-entries.js';
import { type ClusterSnapshot, isInService, type StoreSnapshot } from '../cluster-snapshot.js';

/** The scheduler's name in PD. */
export const EVICT_SLOW_STORE = 'evict-slow-store-scheduler';
/** Slow score thresholds at which a store counts as slow, has its leaders evicted, and counts as recovered. */
const SLOW_SCORE = 80;
const EVICTION_SCORE = 100;
const RECOVERED_SCORE = 1;

/** Returns the slow store that the configuration records as evicted, or `null` if there is none. */
export function getEvictedSlowStore({ scene }: ClusterSnapshot): number | null {
  return findEnabledEntry(scene.state.schedulers, EVICT_SLOW_STORE)?.storeIds?.[0] ?? null;
}

/**
 * Decides which slow store should have its leaders evicted (PD: `evict_slow_store.go`). Only one store is evicted at a
 * time, and only if no other store is slow, since several slow stores suggest a shared cause. The eviction ends once
 * the store has recovered and the recovery duration has passed.
 */
export function selectSlowStoreToEvict(
  survey: ClusterSnapshot,
  { hasRested }: { readonly hasRested: boolean },
): number | null {
  const held = getEvictedSlowStore(survey);
  if (held === null) return findOnlySlowStore(survey);
  const store = survey.store(held);
  if (store === undefined || store.meta.state === 'Tombstone') return null;
  return getSlowScore(store) <= RECOVERED_SCORE && hasRested ? null : held;
}

function findOnlySlowStore({ stores }: ClusterSnapshot): number | null {
  const slow = stores.filter((store) => isInService(store) && getSlowScore(store) >= SLOW_SCORE);
  const [store] = slow;
  return store !== undefined && slow.length === 1 && getSlowScore(store) >= EVICTION_SCORE ? store.id : null;
}

function getSlowScore({ stats }: StoreSnapshot): number {
  return stats?.slowScore ?? 0;
}
