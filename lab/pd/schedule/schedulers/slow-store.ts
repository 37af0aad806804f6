import { runningEntry } from '../../scheduler-entries.js';
import { isStaying, type StoreSight, type Survey } from '../survey.js';

/** The scheduler's name in PD. */
export const EVICT_SLOW_STORE = 'evict-slow-store-scheduler';
/** Slow score thresholds at which a store counts as slow, has its leaders evicted, and counts as recovered. */
const SLOW = 80;
const EVICTED = 100;
const WELL = 1;

/** Returns the slow store that the configuration records as evicted, or `null` if there is none. */
export function heldStore({ scene }: Survey): number | null {
  return runningEntry(scene.state.schedulers, EVICT_SLOW_STORE)?.storeIds?.[0] ?? null;
}

/**
 * Decides which slow store should have its leaders evicted (PD: `evict_slow_store.go`). Only one store is evicted at a
 * time, and only if no other store is slow, since that would suggest a shared cause. The eviction ends once the store
 * has recovered and the recovery duration has passed.
 */
export function storeToHold(survey: Survey, { hasRested }: { readonly hasRested: boolean }): number | null {
  const held = heldStore(survey);
  if (held === null) return slowAlone(survey);
  const store = survey.store(held);
  if (store === undefined || store.meta.state === 'Tombstone') return null;
  return scoreOf(store) <= WELL && hasRested ? null : held;
}

function slowAlone({ stores }: Survey): number | null {
  const slow = stores.filter((store) => isStaying(store) && scoreOf(store) >= SLOW);
  const [store] = slow;
  return store !== undefined && slow.length === 1 && scoreOf(store) >= EVICTED ? store.id : null;
}

function scoreOf({ stats }: StoreSight): number {
  return stats?.slowScore ?? 0;
}
