import type { Store, TikvState } from '../state.js';
import { getTimings } from './lookup.js';
import { getPdStoreView, type PdStoreView } from './pd-store-view.js';

/** Checks whether PD has a recent heartbeat from the store, whatever state it reports. */
export const hasRecentHeartbeat = (state: TikvState, pdView: PdStoreView): boolean =>
  pdView.kind === 'listed' && pdView.silentMs !== null && pdView.silentMs <= getTimings(state).disconnectedMs;

/**
 * Detects a store whose host was removed without informing PD. The store is Down, has no regions, and has no process
 * known to be running. PD lists it until an operator deletes it.
 */
export function isAbandonedStore(state: TikvState, store: Store): boolean {
  const pdView = getPdStoreView(state, store);
  if (pdView.kind !== 'listed' || pdView.store.state !== 'Down' || pdView.store.regions > 0) return false;
  const mayRun = store.witness.known && store.witness.value.state !== 'exited';
  return !mayRun && (!store.reach.known || store.reach.value.kind !== 'answers');
}

/** Returns the command that removes a store from PD manually. */
export const formatStoreDeleteCommand = (id: string): string => `\`pd-ctl store delete ${id}\``;
