import type { Reading } from '../../../src/domain/monitor/reading.js';
import { isUnavailable } from '../../../src/domain/monitor/reading.js';
import type { Scheduling, TikvState } from '../state.js';
import { findStoreBeingRestarted } from './maintenance.js';

/** Schedulers that operators add temporarily. PD has none of them by default. */
const MANUAL_SCHEDULERS = /^(evict-leader|grant-leader|grant-hot-region|shuffle-|scatter-range|random-merge)/;

/**
 * Returns the manually added schedulers that move leaders or replicas, or `null` if PD did not report its schedulers.
 */
export const listForeignSchedulers = ({ schedulers }: Scheduling): readonly string[] | null =>
  schedulers.known ? schedulers.value.filter((name) => MANUAL_SCHEDULERS.test(name)) : null;

/** Returns the manually added schedulers, excluding an eviction that belongs to a restart in progress. */
export function listLeftoverSchedulers(state: TikvState): readonly string[] | null {
  const isInHand = findStoreBeingRestarted(state) !== null;
  return (
    listForeignSchedulers(state.health.scheduling)?.filter((name) => !isInHand || !name.startsWith('evict-leader')) ??
    null
  );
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

/** Default leader weight and region weight of a store. */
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

/**
 * Lists the settings that block scheduling. Returns `null` if none were found but part of the configuration could not
 * be read.
 */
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

/** Returns the current value of a limit, or `null` if PD did not report it. */
export function getScheduleLimit({ limits }: Scheduling, name: LimitName): number | null {
  if (!limits.known) return null;
  const { leaders, regions, replicas } = limits.value;
  return { 'leader-schedule-limit': leaders, 'region-schedule-limit': regions, 'replica-schedule-limit': replicas }[
    name
  ];
}

/** Returns a store's limit in peers per minute, or `null` if PD did not report it. */
export function getStoreLimit(state: TikvState, store: string, name: StoreLimitName): number | null {
  const id = listStoreIds(state).find((one) => one.name === store)?.id;
  return id === undefined ? null : getStoreLimitById(state, id, name);
}

function getStoreLimitById({ health: { scheduling } }: TikvState, id: string, name: StoreLimitName): number | null {
  const { limits } = scheduling;
  return (limits.known && limits.value.stores[id]?.[name]) || null;
}

export const isStoreLimitTooLow = (rate: number): boolean => rate < MIN_USABLE_STORE_LIMIT;

function listZeroLimits(scheduling: Scheduling): SchedulingBlocker[] {
  const names = Object.keys(DEFAULT_SCHEDULE_LIMITS) as LimitName[];
  return names.filter((name) => getScheduleLimit(scheduling, name) === 0).map((limit) => ({ kind: 'limit', limit }));
}

function listThrottledStores(state: TikvState): SchedulingBlocker[] {
  return listStoreIds(state).flatMap(({ name: store, id }) =>
    STORE_LIMITS.flatMap((limit): SchedulingBlocker[] => {
      const rate = getStoreLimitById(state, id, limit);
      return rate !== null && isStoreLimitTooLow(rate) ? [{ kind: 'store-limit', store, limit, rate }] : [];
    }),
  );
}

const listZeroWeightStores = ({ health }: TikvState): SchedulingBlocker[] =>
  health.stores.flatMap(({ name: store, pd }): SchedulingBlocker[] =>
    pd.known && pd.value?.weights?.leader === 0 ? [{ kind: 'leader-weight', store }] : [],
  );

const listStoreIds = ({ health }: TikvState) =>
  health.stores.flatMap(({ name, pd }) => (pd.known && pd.value ? [{ name, id: pd.value.id }] : []));
