import type { Target } from '../../../src/domain/ids.js';
import { getValueOrNull, isUnavailable, type Reading } from '../../../src/domain/monitor/reading.js';
import type { Scheduling, TikvState } from '../state.js';
import { findPdStore, getAgeMs } from './lookup.js';

/** Schedulers that operators add temporarily. PD has none of them by default. */
const MANUAL_SCHEDULERS = /^(evict-leader|grant-leader|grant-hot-region|shuffle-|scatter-range|random-merge)/;

/**
 * Returns the manually added schedulers that move leaders or replicas, or `null` if PD did not report its schedulers.
 */
export const listForeignSchedulers = ({ schedulers }: Scheduling): readonly string[] | null =>
  schedulers.known ? schedulers.value.filter((name) => MANUAL_SCHEDULERS.test(name)) : null;

/** Returns the manually added schedulers, excluding an eviction that belongs to a restart in progress. */
export function listLeftoverSchedulers(state: TikvState): readonly string[] | null {
  const foreign = listForeignSchedulers(state.health.scheduling);
  return foreign && findStoreBeingRestarted(state)
    ? foreign.filter((name) => !name.startsWith('evict-leader'))
    : foreign;
}

/** PD v8.5 defaults for the limits that stop scheduling when they are set too low. */
export const DEFAULT_SCHEDULE_LIMITS = {
  'leader-schedule-limit': 4,
  'region-schedule-limit': 2048,
  'replica-schedule-limit': 64,
} as const;
export type LimitName = keyof typeof DEFAULT_SCHEDULE_LIMITS;

/** Default number of peers that a store may add or remove per minute. */
export const DEFAULT_STORE_LIMIT = 15;
/** Lowest usable store limit, in peers per minute. Below 10% of the default, peers move too slowly to be useful. */
const MIN_USABLE_STORE_LIMIT = DEFAULT_STORE_LIMIT / 10;

export const STORE_LIMITS = ['add-peer', 'remove-peer'] as const;
export type StoreLimitName = (typeof STORE_LIMITS)[number];

export const DEFAULT_WEIGHT = 1;

/** A setting that prevents PD from moving leaders or replicas. */
export type SchedulingBlocker =
  | { readonly kind: 'paused'; readonly scheduler: string }
  | { readonly kind: 'limit'; readonly limit: LimitName }
  | { readonly kind: 'halt' }
  /** A leader weight of 0, which makes PD move all leaders off the store and assign it none. */
  | { readonly kind: 'leader-weight'; readonly store: string }
  /** A store's add-peer or remove-peer limit that is too low. `store` is Medic's name for the store. */
  | {
      readonly kind: 'store-limit';
      readonly store: string;
      readonly limit: StoreLimitName;
      readonly rate: number;
    };

/** Returns `null` if none were found but part of the configuration could not be read. */
export function listSchedulingBlockers(state: TikvState): readonly SchedulingBlocker[] | null {
  const { paused, limits } = state.health.scheduling;
  const blockers: readonly SchedulingBlocker[] = [
    ...(paused.known ? paused.value.map((scheduler) => ({ kind: 'paused' as const, scheduler })) : []),
    ...listZeroLimits(state.health.scheduling),
    ...(limits.known && limits.value.halted ? [{ kind: 'halt' as const }] : []),
    ...listThrottledStores(state),
    ...listZeroWeightStores(state),
  ];
  // A setting that is unavailable because this PD version does not support it cannot block scheduling, so it does not
  // make the result unknown.
  const isKnownOrUnavailable = (reading: Reading<unknown>) => reading.known || isUnavailable(reading);
  return blockers.length === 0 && !(isKnownOrUnavailable(paused) && isKnownOrUnavailable(limits)) ? null : blockers;
}

export function describeSchedulingBlocker(blocker: SchedulingBlocker): string {
  switch (blocker.kind) {
    case 'paused':
      return `${blocker.scheduler} is paused`;
    case 'limit':
      return `${blocker.limit} is 0`;
    case 'halt':
      return 'halt-scheduling is on';
    case 'leader-weight':
      return `the leader weight of ${blocker.store} is 0`;
    case 'store-limit':
      return `the ${blocker.limit} limit of ${blocker.store} is ${blocker.rate} per minute`;
  }
}

export function getScheduleLimit({ limits }: Scheduling, name: LimitName): number | null {
  if (!limits.known) return null;
  const { leaders, regions, replicas } = limits.value;
  return { 'leader-schedule-limit': leaders, 'region-schedule-limit': regions, 'replica-schedule-limit': replicas }[
    name
  ];
}

/** Returns a store's limit in peers per minute, or `null` if PD did not report it. */
export function getStoreLimit(state: TikvState, store: string, name: StoreLimitName): number | null {
  const id = findPdStore(state, store)?.id;
  return (id && getValueOrNull(state.health.scheduling.limits)?.stores[id]?.[name]) || null;
}

export const isStoreLimitTooLow = (rate: number): boolean => rate < MIN_USABLE_STORE_LIMIT;

function listZeroLimits(scheduling: Scheduling): SchedulingBlocker[] {
  const names = Object.keys(DEFAULT_SCHEDULE_LIMITS) as LimitName[];
  return names.filter((name) => getScheduleLimit(scheduling, name) === 0).map((limit) => ({ kind: 'limit', limit }));
}

function listThrottledStores(state: TikvState): SchedulingBlocker[] {
  return state.health.stores.flatMap(({ name: store }) =>
    STORE_LIMITS.flatMap((limit): SchedulingBlocker[] => {
      const rate = getStoreLimit(state, store, limit);
      return rate !== null && isStoreLimitTooLow(rate) ? [{ kind: 'store-limit', store, limit, rate }] : [];
    }),
  );
}

const listZeroWeightStores = ({ health }: TikvState): SchedulingBlocker[] =>
  health.stores.flatMap(({ name: store, pd }): SchedulingBlocker[] =>
    pd.known && pd.value?.weights?.leader === 0 ? [{ kind: 'leader-weight', store }] : [],
  );

const EVICT_LEADER_SCHEDULER = 'evict-leader-scheduler';

/** Maximum time that TiUP waits for leaders to leave a store (`--transfer-timeout`) before restarting it. */
const MAX_EVICTION_MS = 15 * 60_000;

/**
 * Returns the store whose leaders are being evicted for a planned restart. TiUP and the Kubernetes operator evict one
 * store at a time during an upgrade or reload. Callers should ignore only the symptoms that an eviction causes.
 *
 * @returns `null` if there is no eviction, several stores are evicted, or the eviction has lasted so long that it was
 *   probably left behind by mistake.
 */
export function findStoreBeingRestarted(state: TikvState): Target | null {
  const { scheduling, trends, stores } = state.health;
  const [id, ...others] = (scheduling.held.known && scheduling.held.value[EVICT_LEADER_SCHEDULER]) || [];
  const since = id === undefined ? undefined : trends.heldSince?.[id];
  if (others.length > 0 || since === undefined || getAgeMs(state, since) > MAX_EVICTION_MS) return null;
  return stores.find(({ pd }) => pd.known && pd.value?.id === id)?.name ?? null;
}

/** Schedulers that BR and TiDB Lightning pause together during a restore or import, and resume afterwards. */
const PAUSED_BY_IMPORTS = ['balance-leader-scheduler', 'balance-region-scheduler', 'balance-hot-region-scheduler'];

export const isLikelyImporting = ({ health: { scheduling } }: TikvState): boolean => {
  const { paused } = scheduling;
  return paused.known && PAUSED_BY_IMPORTS.every((name) => paused.value.includes(name));
};

export const IMPORT_PAUSE_NOTE = 'which is typical of a running BR restore or TiDB Lightning import';
