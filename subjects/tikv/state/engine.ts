import type { PdStore, Store } from '../state.js';

/**
 * Checks whether a store is TiFlash. TiFlash holds columnar replicas as learners, which never vote or lead. A node that
 * stores no data is labelled `tiflash_compute`.
 */
export const isTiFlash = ({ labels }: Pick<PdStore, 'labels'>): boolean =>
  labels?.engine?.startsWith('tiflash') ?? false;

export const isTiFlashStore = ({ pd }: Pick<Store, 'pd'>): boolean =>
  pd.known && pd.value !== null && isTiFlash(pd.value);

/** Describes the impact of losing a TiFlash store rather than a TiKV store. */
export const TIFLASH_LOSS = 'this store runs TiFlash: no Raft voter is lost, but columnar queries slow down or fail';
