import type { StoreMeta } from '../model.js';
import { formatStrconvError, inputError, json, type PdResponse } from '../responses/response.js';
import { storeNotFound } from '../responses/stores.js';
import type { RouteOutcome } from '../route.js';
import { getMaxReplicas } from '../settings.js';
import { type Command, DEFAULT_LIMIT } from '../state.js';
import type { PdView } from '../view.js';

/** Remove-peer rate that lets a store being removed drain at full speed (PD: `storelimit.Unlimited`). */
const UNLIMITED = 100_000_000;

const SET_OFFLINE = json('The store is set as Offline.');
const STATE_UPDATED = json("The store's state is updated.");

/**
 * Store removal mode. A forced removal is irreversible and treats the store's data as lost. It skips the check that
 * enough stores remain.
 */
export type RemovalMode = 'orderly' | 'by-force';

/** Handles `DELETE /store/{id}[?force]`. */
export function removeStore(view: PdView, id: string, removal: RemovalMode): RouteOutcome {
  return withStore(view, id, (store) => setStoreOffline(view, { store, removal, answer: SET_OFFLINE }));
}

/**
 * Handles `POST /store/{id}/state?state=Up|Offline`. Setting Up cancels a removal, unless the store is already
 * Tombstone.
 */
export function setStoreState(view: PdView, id: string, state: string): RouteOutcome {
  return withStore(view, id, (store) => {
    if (state === 'Up') return setStoreUp(store);
    if (state === 'Offline') return setStoreOffline(view, { store, removal: 'orderly', answer: STATE_UPDATED });
    return json(`invalid state ${state}`, 400);
  });
}

/** Handles `DELETE /stores/remove-tombstone`, which deletes the records of Tombstone stores. */
export function removeTombstones({ state, regions }: PdView): RouteOutcome {
  const gone = Object.values(state.stores).filter((store) => store.state === 'Tombstone');
  const storeIds = gone.map(({ id }) => id).filter((id) => regions.listByStore(id).length === 0);
  const answer = json('Remove tombstone successfully.');
  return storeIds.length === 0 ? answer : { commands: [{ kind: 'forget-stores', storeIds }], answer };
}

/** Runs PD's periodic store check. A Preparing store becomes Serving, and an empty Offline store becomes Tombstone. */
export function checkStoreStates({ state, regions }: Pick<PdView, 'state' | 'regions'>): Command[] {
  return Object.values(state.stores).flatMap((store): Command[] => {
    const storeId = store.id;
    if (store.nodeState === 'Preparing') return [{ kind: 'store-node-state', storeId, nodeState: 'Serving' }];
    if (store.state !== 'Offline' || regions.listByStore(storeId).length > 0) return [];
    return [{ kind: 'change-store', storeId, change: { state: 'Tombstone', nodeState: 'Removed' } }];
  });
}

interface RemovalRequest {
  readonly store: StoreMeta;
  readonly removal: RemovalMode;
  readonly answer: PdResponse;
}

/**
 * Sets a store Offline (PD: `RaftCluster.RemoveStore`). An orderly removal is refused if too few stores would remain.
 * Every store whose recorded state is Up counts as remaining, even a dead one.
 */
function setStoreOffline(view: PdView, { store, removal, answer }: RemovalRequest): RouteOutcome {
  if (store.state === 'Tombstone') return storeRemovedError(store);
  if (store.physicallyDestroyed && removal === 'orderly') return storeDestroyedError(store);
  if (store.state === 'Offline' && removal === 'orderly') return answer;
  const refusal = removal === 'orderly' ? validateRemainingStores(view, store) : null;
  if (refusal !== null) return refusal;
  const force = removal === 'by-force' ? { physicallyDestroyed: true as const } : {};
  return {
    commands: [
      { kind: 'change-store', storeId: store.id, change: { state: 'Offline', nodeState: 'Removing', ...force } },
      { kind: 'limit-store', storeId: store.id, limit: { 'remove-peer': UNLIMITED } },
    ],
    answer,
  };
}

/** Sets a store back to Up (PD: `RaftCluster.UpStore`). */
function setStoreUp(store: StoreMeta): RouteOutcome {
  if (store.state === 'Tombstone') return storeRemovedError(store);
  if (store.physicallyDestroyed) return storeDestroyedError(store);
  if (store.state === 'Up') return STATE_UPDATED;
  return {
    commands: [
      { kind: 'change-store', storeId: store.id, change: { state: 'Up', nodeState: 'Serving' } },
      { kind: 'limit-store', storeId: store.id, limit: { 'remove-peer': DEFAULT_LIMIT['remove-peer'] } },
    ],
    answer: STATE_UPDATED,
  };
}

function validateRemainingStores({ state }: PdView, { id }: StoreMeta): PdResponse | null {
  const left = Object.values(state.stores).filter((store) => store.state === 'Up' && store.id !== id).length;
  const need = getMaxReplicas(state);
  if (left >= need) return null;
  const text = `can not remove store ${id} since the number of up stores would be ${left} while need ${need}`;
  return json(`[PD:core:ErrStoresNotEnough]${text}`, 400);
}

function storeRemovedError({ id }: StoreMeta): PdResponse {
  return json(`[PD:core:ErrStoreRemoved]store ${id} has been removed`, 410);
}

function storeDestroyedError({ id }: StoreMeta): PdResponse {
  return json(`[PD:core:ErrStoreDestroyed]store ${id} has been physically destroyed`, 400);
}

function withStore(view: PdView, id: string, act: (store: StoreMeta) => RouteOutcome): RouteOutcome {
  if (!/^\d+$/.test(id)) return inputError(formatStrconvError('ParseUint', id));
  const store = view.state.stores[Number(id)];
  return store === undefined ? storeNotFound(id, 404) : act(store);
}
