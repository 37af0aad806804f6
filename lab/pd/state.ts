import { REPLICATION_DEFAULTS } from './config-defaults.js';
import type { NodeState, Region, StoreLimit, StoreMeta, StoreState, StoreWeight } from './model.js';
import { DEFAULT_SCHEDULERS, type SchedulerEntry, upsertEntry } from './scheduler-entries.js';
import type { SettingValue, TtlSetting } from './setting-value.js';
import { findLowestVersion } from './versions.js';

/**
 * The leased key that names the PD leader. The lease ID distinguishes separate periods of leadership by the same
 * member.
 */
export interface LeaderKey {
  readonly member: string;
  readonly lease: string;
}

/** The state replicated through Raft, equivalent to PD's data in etcd. It is plain JSON. */
export interface PdState {
  /** The cluster ID, a uint64 as a decimal string. It is `null` only until the very first leader assigns it. */
  readonly clusterId: string | null;
  readonly leaderKey: LeaderKey | null;
  /** Upper bound of all allocated IDs. */
  readonly idEnd: number;
  /**
   * Time at which the first store joined, in Unix nanoseconds as a decimal string, or `null` if no store has joined
   * yet.
   */
  readonly bootstrappedAtNs: string | null;
  readonly stores: Readonly<Record<string, StoreMeta>>;
  /** The lowest version among the stores, or `0.0.0` until the first store registers. */
  readonly clusterVersion: string;
  /** Exclusive upper bound of all allocated timestamps, in Unix milliseconds. */
  readonly tsoEndMs: number;
  /** Rate limits for adding and removing replicas, keyed by store ID. A store with no entry uses PD's defaults. */
  readonly limits: Readonly<Record<string, StoreLimit>>;
  readonly weights: Readonly<Record<string, StoreWeight>>;
  /**
   * Explicitly set values, keyed by section and name (`schedule.leader-schedule-limit`). Other settings use PD's
   * defaults.
   */
  readonly settings: Readonly<Record<string, SettingValue>>;
  /** Temporary settings (PD: `?ttlSecond=`). They do not appear in `/config`. */
  readonly lent: Readonly<Record<string, TtlSetting>>;
  readonly schedulers: readonly SchedulerEntry[];
  /** Number of times that a replication setting change has rewritten the default placement rule. */
  readonly ruleVersion: number;
  /** Leader priorities by member name. Members with priority 0 are omitted. */
  readonly priorities: Readonly<Record<string, number>>;
  /** Members that have been permanently removed from the group. */
  readonly removedMembers: readonly string[];
}

/** Settings that are written into the default placement rule, with their defaults. */
const RULE_SETTINGS: Readonly<Record<string, SettingValue>> = {
  'replication.max-replicas': REPLICATION_DEFAULTS['max-replicas'],
  'replication.location-labels': REPLICATION_DEFAULTS['location-labels'],
};

/** A change to {@link PdState}, as stored in the Raft log. */
export type Command =
  | { readonly kind: 'name-cluster'; readonly clusterId: string }
  | { readonly kind: 'take-lead'; readonly key: LeaderKey }
  | { readonly kind: 'leave-lead'; readonly key: LeaderKey }
  | { readonly kind: 'reserve-ids'; readonly end: number }
  | { readonly kind: 'reserve-time'; readonly endMs: number }
  | { readonly kind: 'bootstrap'; readonly store: StoreMeta; readonly region: Region; readonly atNs: string }
  | { readonly kind: 'put-store'; readonly store: StoreMeta }
  | { readonly kind: 'store-heard'; readonly storeId: number; readonly lastHeartbeatNs: string }
  | { readonly kind: 'store-node-state'; readonly storeId: number; readonly nodeState: NodeState }
  | { readonly kind: 'change-store'; readonly storeId: number; readonly change: StoreChange }
  | { readonly kind: 'forget-stores'; readonly storeIds: readonly number[] }
  | { readonly kind: 'limit-store'; readonly storeId: number; readonly limit: Partial<StoreLimit> }
  | { readonly kind: 'weigh-store'; readonly storeId: number; readonly weight: StoreWeight }
  | { readonly kind: 'set'; readonly settings: Readonly<Record<string, SettingValue>> }
  | { readonly kind: 'lend'; readonly settings: Readonly<Record<string, TtlSetting>> }
  | { readonly kind: 'take-back'; readonly names: readonly string[] }
  | { readonly kind: 'set-cluster-version'; readonly version: string }
  | { readonly kind: 'schedule'; readonly schedulers: readonly SchedulerEntry[] }
  /**
   * Records the stores that a running scheduler has selected by itself, such as the store evicted by evict-slow-store.
   */
  | { readonly kind: 'hold-store'; readonly type: string; readonly storeIds: readonly number[] }
  /** Removes a PD member. This command shares one log entry with the Raft membership change. */
  | { readonly kind: 'remove-member'; readonly member: string }
  | { readonly kind: 'prioritize'; readonly member: string; readonly priority: number };

/** The store fields that an administrator or PD itself can change. */
export type StoreChange = Partial<Pick<StoreMeta, 'state' | 'nodeState' | 'labels' | 'physicallyDestroyed'>>;

/** Result of applying a command. `conflict` means that it had no effect because another command came first. */
export type ApplyResult = 'done' | 'conflict';

export const EMPTY_STATE: PdState = {
  clusterId: null,
  leaderKey: null,
  idEnd: 0,
  bootstrappedAtNs: null,
  stores: {},
  clusterVersion: '0.0.0',
  tsoEndMs: 0,
  limits: {},
  weights: {},
  settings: {},
  lent: {},
  schedulers: DEFAULT_SCHEDULERS,
  ruleVersion: 0,
  priorities: {},
  removedMembers: [],
};

/** PD's default limit on the number of replicas added to or removed from one store per minute. */
export const DEFAULT_LIMIT: StoreLimit = { 'add-peer': 15, 'remove-peer': 15 };
export const DEFAULT_WEIGHT: StoreWeight = { leader: 1, region: 1 };

/**
 * Applies `command` and returns the new state. This is the only place where {@link PdState} changes. It is
 * deterministic, so that all members agree.
 */
export function applyCommand(
  state: PdState,
  command: Command,
): { readonly state: PdState; readonly applied: ApplyResult } {
  const next = computeNextState(state, command);
  return next === null ? { state, applied: 'conflict' } : { state: next, applied: 'done' };
}

function computeNextState(state: PdState, command: Command): PdState | null {
  switch (command.kind) {
    case 'name-cluster':
      return state.clusterId === null ? { ...state, clusterId: command.clusterId } : null;
    case 'take-lead':
      return state.leaderKey === null ? { ...state, leaderKey: command.key } : null;
    case 'leave-lead':
      return state.leaderKey?.lease === command.key.lease ? { ...state, leaderKey: null } : null;
    case 'reserve-ids':
      return command.end > state.idEnd ? { ...state, idEnd: command.end } : null;
    case 'reserve-time':
      return command.endMs > state.tsoEndMs ? { ...state, tsoEndMs: command.endMs } : null;
    case 'bootstrap':
      if (state.bootstrappedAtNs !== null) return null;
      return { ...withStore(state, command.store), bootstrappedAtNs: command.atNs };
    case 'put-store':
      return withClusterVersion(withStore(state, mergeStoreMeta(state.stores[command.store.id], command.store)));
    case 'store-heard':
      return changeStore(state, command.storeId, { lastHeartbeatNs: command.lastHeartbeatNs });
    case 'store-node-state':
      return changeStore(state, command.storeId, { nodeState: command.nodeState });
    case 'change-store':
      return changeStore(state, command.storeId, command.change);
    case 'forget-stores':
      return deleteStores(state, command.storeIds);
    case 'limit-store': {
      const limit = { ...DEFAULT_LIMIT, ...state.limits[command.storeId], ...command.limit };
      return { ...state, limits: { ...state.limits, [command.storeId]: limit } };
    }
    case 'weigh-store':
      return { ...state, weights: { ...state.weights, [command.storeId]: command.weight } };
    case 'set':
      return withSettings(state, command.settings);
    case 'lend':
      return { ...state, lent: { ...state.lent, ...command.settings } };
    case 'take-back':
      return { ...state, lent: omitKeys(state.lent, command.names) };
    case 'set-cluster-version':
      return { ...state, clusterVersion: command.version };
    case 'schedule':
      return { ...state, schedulers: command.schedulers };
    case 'hold-store': {
      const entry = state.schedulers.find(({ type, disable }) => type === command.type && !disable);
      if (entry === undefined) return null;
      return { ...state, schedulers: upsertEntry(state.schedulers, { ...entry, storeIds: command.storeIds }) };
    }
    case 'remove-member':
      if (state.removedMembers.includes(command.member)) return null;
      return {
        ...state,
        priorities: omitKeys(state.priorities, [command.member]),
        removedMembers: [...state.removedMembers, command.member],
      };
    case 'prioritize': {
      const others = omitKeys(state.priorities, [command.member]);
      return {
        ...state,
        priorities: command.priority === 0 ? others : { ...others, [command.member]: command.priority },
      };
    }
  }
}

function withSettings(state: PdState, settings: PdState['settings']): PdState {
  const rewritten = Object.entries(settings).filter(
    ([name, value]) => name in RULE_SETTINGS && (state.settings[name] ?? RULE_SETTINGS[name]) !== value,
  );
  return {
    ...state,
    settings: { ...state.settings, ...settings },
    ruleVersion: state.ruleVersion + rewritten.length,
  };
}

function deleteStores(state: PdState, ids: readonly number[]): PdState {
  const names = ids.map(String);
  return {
    ...state,
    stores: omitKeys(state.stores, names),
    limits: omitKeys(state.limits, names),
    weights: omitKeys(state.weights, names),
  };
}

function omitKeys<Value>(
  record: Readonly<Record<string, Value>>,
  names: readonly string[],
): Readonly<Record<string, Value>> {
  return Object.fromEntries(Object.entries(record).filter(([name]) => !names.includes(name)));
}

/**
 * Merges a store's new registration with its existing record. Preserves the fields that PD controls and any labels that
 * the store no longer sends.
 */
function mergeStoreMeta(known: StoreMeta | undefined, sent: StoreMeta): StoreMeta {
  if (known === undefined) return sent;
  const sentKeys = new Set(sent.labels.map(({ key }) => key));
  return {
    ...sent,
    state: known.state,
    nodeState: known.nodeState,
    lastHeartbeatNs: known.lastHeartbeatNs,
    ...(known.physicallyDestroyed === undefined ? {} : { physicallyDestroyed: known.physicallyDestroyed }),
    labels: [...known.labels.filter(({ key }) => !sentKeys.has(key)), ...sent.labels],
  };
}

function withClusterVersion(state: PdState): PdState {
  const alive = Object.values(state.stores).filter(({ state }) => state !== ('Tombstone' satisfies StoreState));
  return { ...state, clusterVersion: findLowestVersion(alive.map(({ version }) => version)) ?? state.clusterVersion };
}

function changeStore(state: PdState, id: number, change: Partial<StoreMeta>): PdState | null {
  const store = state.stores[id];
  return store === undefined ? null : withStore(state, { ...store, ...change });
}

function withStore(state: PdState, store: StoreMeta): PdState {
  return { ...state, stores: { ...state.stores, [store.id]: store } };
}
