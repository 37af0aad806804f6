/** A scheduler as stored in PD's configuration (PD: `schedulers-v2`). */
export interface SchedulerEntry {
  /** PD's internal name for the scheduler. {@link getSchedulerName} converts it to the API name. */
  readonly type: string;
  /** True for a default scheduler that was removed. Such a scheduler stays in the configuration. */
  readonly disable: boolean;
  /**
   * The stores that an evict or grant scheduler applies to, in the order in which they were added. For
   * evict-slow-store, the list contains the evicted store.
   */
  readonly storeIds?: readonly number[];
  /** Number of leaders that an evict scheduler or balance-leader moves per batch, if explicitly set. */
  readonly batch?: number;
  /** Minimum duration of a slow store's eviction, if explicitly set. */
  readonly recoverySeconds?: number;
}

/** The schedulers that PD creates by default, in configuration order. */
export const DEFAULT_SCHEDULERS: readonly SchedulerEntry[] = [
  'balance-region',
  'balance-leader',
  'hot-region',
  'evict-slow-store',
  'evict-stopping-store',
].map((type) => ({ type, disable: false }));

/** The two schedulers that take store IDs. Each has a single entry for all of its stores. */
export const STORE_SCHEDULERS = ['evict-leader-scheduler', 'grant-leader-scheduler'] as const;
export type StoreSchedulerName = (typeof STORE_SCHEDULERS)[number];

/** API names of the schedulers that take no arguments. */
const NO_ARG_SCHEDULERS = [
  'balance-leader-scheduler',
  'balance-region-scheduler',
  'balance-hot-region-scheduler',
  'evict-slow-store-scheduler',
  'evict-slow-trend-scheduler',
  'evict-stopping-store-scheduler',
  'label-scheduler',
  'random-merge-scheduler',
  'shuffle-leader-scheduler',
  'shuffle-region-scheduler',
];

/** Returns the API name of a scheduler type. This is the type plus `-scheduler`, except for `hot-region`. */
export function getSchedulerName(type: string): string {
  return type === 'hot-region' ? 'balance-hot-region-scheduler' : `${type}-scheduler`;
}

/** Returns the scheduler type for an API name. */
export function getSchedulerType(name: string): string {
  return name === 'balance-hot-region-scheduler' ? 'hot-region' : name.replace(/-scheduler$/, '');
}

export function isNoArgScheduler(name: string): boolean {
  return NO_ARG_SCHEDULERS.includes(name);
}

export function isStoreScheduler(name: string): name is StoreSchedulerName {
  return (STORE_SCHEDULERS as readonly string[]).includes(name);
}

/** Returns the entry of the named scheduler, or `undefined` if it is missing or disabled. */
export function findEnabledEntry(entries: readonly SchedulerEntry[], name: string): SchedulerEntry | undefined {
  return entries.find(({ type, disable }) => !disable && getSchedulerName(type) === name);
}

/** Replaces the entry of the same type, or appends the entry if there is none. */
export function upsertEntry(entries: readonly SchedulerEntry[], entry: SchedulerEntry): SchedulerEntry[] {
  const known = entries.some(({ type }) => type === entry.type);
  return known ? entries.map((each) => (each.type === entry.type ? entry : each)) : [...entries, entry];
}
