import { type ClusterSnapshot, isLowOnSpace, type StoreSnapshot } from './cluster-snapshot.js';
import type { StoreLimits } from './limits.js';

/**
 * Reasons why a store cannot currently be the source or target of a leader or peer move, using PD's names (PD:
 * `filter.StoreStateFilter`). Filters return `null` for an eligible store.
 */
export type FilterReason =
  | 'StoreRemoving'
  | 'StoreDown'
  | 'StoreDisconnected'
  | 'StoreBusy'
  | 'StoreRejectLeader'
  | 'StoreSnapshotThrottled'
  | 'StorePendingPeerThrottled'
  | 'StoreLimitExceeded'
  | 'StoreLowSpace';

/** Checks whether leaders may be moved off the store. */
export function checkLeaderSource({ hearing }: StoreSnapshot): FilterReason | null {
  return checkLiveness(hearing);
}

/** Checks whether the store may receive a leader. */
export function checkLeaderTarget(store: StoreSnapshot): FilterReason | null {
  if (store.meta.state !== 'Up') return 'StoreRemoving';
  if (store.refusesLeaders) return 'StoreRejectLeader';
  return checkLiveness(store.hearing) ?? (store.stats?.isBusy === true ? 'StoreBusy' : null);
}

export interface PeerFilterContext {
  readonly survey: ClusterSnapshot;
  readonly limits: StoreLimits;
}

/** Checks whether a peer may be moved off the store. Dead stores are also eligible. */
export function checkPeerSource(store: StoreSnapshot, { survey, limits }: PeerFilterContext): FilterReason | null {
  if (store.stats?.isBusy === true) return 'StoreBusy';
  if (!limits.hasCapacity(store.id, 'remove-peer')) return 'StoreLimitExceeded';
  return hasTooManySnapshots(store, survey) ? 'StoreSnapshotThrottled' : null;
}

/** Checks whether the store may receive a peer, ignoring temporary problems such as being busy or disconnected. */
export function checkLongTermPeerTarget(store: StoreSnapshot, survey: ClusterSnapshot): FilterReason | null {
  if (store.meta.state !== 'Up') return 'StoreRemoving';
  if (store.hearing === 'down') return 'StoreDown';
  return isLowOnSpace(store, survey.getNumericSetting('low-space-ratio')) ? 'StoreLowSpace' : null;
}

/** Checks whether the store may receive a peer right now. */
export function checkPeerTarget(store: StoreSnapshot, { survey, limits }: PeerFilterContext): FilterReason | null {
  const lasting = checkLongTermPeerTarget(store, survey) ?? checkLiveness(store.hearing);
  if (lasting !== null) return lasting;
  if (store.stats?.isBusy === true) return 'StoreBusy';
  if (!limits.hasCapacity(store.id, 'add-peer')) return 'StoreLimitExceeded';
  if (hasTooManySnapshots(store, survey)) return 'StoreSnapshotThrottled';
  const maxPending = survey.getNumericSetting('max-pending-peer-count');
  return maxPending > 0 && store.totals.pendingPeerCount > maxPending ? 'StorePendingPeerThrottled' : null;
}

function checkLiveness(hearing: StoreSnapshot['hearing']): FilterReason | null {
  if (hearing === 'down') return 'StoreDown';
  return hearing === 'disconnected' ? 'StoreDisconnected' : null;
}

function hasTooManySnapshots({ stats }: StoreSnapshot, survey: ClusterSnapshot): boolean {
  const maxSnapshots = survey.getNumericSetting('max-snapshot-count');
  return stats !== null && (stats.sendingSnapCount > maxSnapshots || stats.receivingSnapCount > maxSnapshots);
}
