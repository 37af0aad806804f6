import type { StoreLimit } from '../model.js';
import { DEFAULT_LIMIT } from '../state.js';
import type { PdView } from '../view.js';
import { json, type PdResponse } from './response.js';

/** PD's suggested store limits by cluster load (`storelimit.Scene` in PD). */
const SCENES = { Idle: 100, Low: 50, Normal: 32, High: 12 };

/**
 * Handles `GET /stores/limit`. Returns the number of peers per minute that each store may add and remove, excluding
 * Tombstone stores.
 */
export function handleGetStoreLimits(view: PdView): PdResponse {
  return json(getStoreLimits(view));
}

/** `GET /stores/limit/scene` */
export function handleGetLimitScene(): PdResponse {
  return json(SCENES);
}

/** Returns the limits of all non-Tombstone stores, as they also appear in the configuration. */
export function getStoreLimits({ state }: Pick<PdView, 'state'>): Readonly<Record<string, StoreLimit>> {
  const living = Object.values(state.stores).filter((store) => store.state !== 'Tombstone');
  return Object.fromEntries(living.map(({ id }) => [id, state.limits[id] ?? DEFAULT_LIMIT]));
}
