import type { Store, TikvState } from '../state.js';
import { getTimings } from './lookup.js';
import { getPdStoreView, type PdStoreView } from './pd-store-view.js';

/** PD has heard of it lately, whatever state it calls it. */
export const hasRecentHeartbeat = (state: TikvState, opinion: PdStoreView): boolean =>
  opinion.kind === 'listed' && opinion.silentMs !== null && opinion.silentMs <= getTimings(state).disconnectedMs;

/**
 * A host that was taken away without a word to PD: silent for longer than a store may be, without a region, and no process of it
 * known to run. PD lists it until somebody deletes it.
 */
export function isAbandonedStore(state: TikvState, store: Store): boolean {
  const opinion = getPdStoreView(state, store);
  if (opinion.kind !== 'listed' || opinion.store.state !== 'Down' || opinion.store.regions > 0) return false;
  const mayRun = store.witness.known && store.witness.value.state !== 'exited';
  return !mayRun && (!store.reach.known || store.reach.value.kind !== 'answers');
}

/** How a store is taken out of PD by hand. */
export const formatStoreDeleteCommand = (id: string): string => `\`pd-ctl store delete ${id}\``;
