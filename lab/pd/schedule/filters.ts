import type { StoreLimits } from './limits.js';
import { isLowOnSpace, type StoreSight, type Survey } from './survey.js';

/**
 * Reasons why a store cannot currently be a source or target, using PD's names (PD: `filter.StoreStateFilter`). Filters
 * return `null` for an eligible store.
 */
export type Refusal =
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
export function leaderSourceRefusal({ hearing }: StoreSight): Refusal | null {
  return silenceRefusal(hearing);
}

/** Checks whether the store may receive a leader. */
export function leaderTargetRefusal(store: StoreSight): Refusal | null {
  if (store.meta.state !== 'Up') return 'StoreRemoving';
  if (store.refusesLeaders) return 'StoreRejectLeader';
  return silenceRefusal(store.hearing) ?? (store.stats?.isBusy === true ? 'StoreBusy' : null);
}

export interface PeerQuestion {
  readonly survey: Survey;
  readonly limits: StoreLimits;
}

/** Checks whether a peer may be moved off the store. Dead stores are also eligible. */
export function peerSourceRefusal(store: StoreSight, { survey, limits }: PeerQuestion): Refusal | null {
  if (store.stats?.isBusy === true) return 'StoreBusy';
  if (!limits.hasRoom(store.id, 'remove-peer')) return 'StoreLimitExceeded';
  return hasManySnapshots(store, survey) ? 'StoreSnapshotThrottled' : null;
}

/** Checks whether the store may receive a peer, ignoring temporary conditions. */
export function lastingTargetRefusal(store: StoreSight, survey: Survey): Refusal | null {
  if (store.meta.state !== 'Up') return 'StoreRemoving';
  if (store.hearing === 'down') return 'StoreDown';
  return isLowOnSpace(store, survey.number('low-space-ratio')) ? 'StoreLowSpace' : null;
}

/** Checks whether the store may receive a peer right now. */
export function peerTargetRefusal(store: StoreSight, { survey, limits }: PeerQuestion): Refusal | null {
  const lasting = lastingTargetRefusal(store, survey) ?? silenceRefusal(store.hearing);
  if (lasting !== null) return lasting;
  if (store.stats?.isBusy === true) return 'StoreBusy';
  if (!limits.hasRoom(store.id, 'add-peer')) return 'StoreLimitExceeded';
  if (hasManySnapshots(store, survey)) return 'StoreSnapshotThrottled';
  const mostPending = survey.number('max-pending-peer-count');
  return mostPending > 0 && store.totals.pendingPeerCount > mostPending ? 'StorePendingPeerThrottled' : null;
}

function silenceRefusal(hearing: StoreSight['hearing']): Refusal | null {
  if (hearing === 'down') return 'StoreDown';
  return hearing === 'disconnected' ? 'StoreDisconnected' : null;
}

function hasManySnapshots({ stats }: StoreSight, survey: Survey): boolean {
  const most = survey.number('max-snapshot-count');
  return stats !== null && (stats.sendingSnapCount > most || stats.receivingSnapCount > most);
}
