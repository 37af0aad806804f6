import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import { defineAction } from '../../../src/subject/action.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { checkStatus } from '../../shared/processes/status.js';
import { allOf, no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { buildPdMutation, getPdStoreId } from '../services.js';
import { findStore, getProcessStatus } from '../state/lookup.js';
import { getPdStoreView } from '../state/pd-store-view.js';
import { hasRecentHeartbeat } from '../state/removal.js';
import type { StoreState, TikvState } from '../state.js';

/**
 * Cancels the removal of a store. PD allows this until the last region has left and the store is a Tombstone. After
 * that PD responds with 410, and the store can only rejoin as a new store without its data.
 */
export const cancelRemoval = defineAction<TikvState>({
  name: 'cancel-removal',
  describe: (target) => `cancel the removal of ${target}`,
  cures: ['store-offline'],
  precondition: (state, target) => {
    const isLeaving = checkStoreState(state, target, 'Offline');
    if (isLeaving.verdict !== 'yes') return allOf(isLeaving, checkStatus(target, getProcessStatus(state, target)));
    return allOf(isLeaving, checkHeartbeats(state, target), checkStatus(target, getProcessStatus(state, target)));
  },
  call: (target, state) => buildSetStateCall(state, target, 'Up'),
  inverse: (state, target) => ({
    kind: 'restore',
    describe: `restart the removal of ${target}`,
    call: buildSetStateCall(state, target, 'Offline'),
  }),
  isDone: (state, target) => checkStoreState(state, target, 'Up'),
});

const buildSetStateCall = (clusterState: TikvState, target: Target, state: 'Up' | 'Offline'): HttpCall =>
  buildPdMutation('POST', `/store/${getPdStoreId(clusterState, target) ?? 'unknown'}/state?state=${state}`);

/**
 * Checks that PD is receiving the store's heartbeats. A dead store's removal must continue, because that is what
 * restores its regions' replicas.
 */
function checkHeartbeats(state: TikvState, target: Target): CheckVerdict {
  const store = findStore(state, target);
  if (!store) return unknown(`${target} is not a store`);
  const pdView = getPdStoreView(state, store);
  if (pdView.kind === 'unknown') return unknown(pdView.why);
  return hasRecentHeartbeat(state, pdView)
    ? yes(`PD has recent heartbeats from ${target}`)
    : no(`${target} is down: PD has no recent heartbeat from it`);
}

/**
 * Checks the store state that PD reports. A stale reading is acceptable, because PD persists whether a store is being
 * removed, and does not derive that from heartbeats.
 */
function checkStoreState(state: TikvState, target: Target, wanted: StoreState): CheckVerdict {
  const pd = findStore(state, target)?.pd;
  if (!pd?.known)
    return unknown(`the state of ${target} in PD is unavailable: ${pd?.reason ?? 'the node is not a store'}`);
  if (pd.value === null) return no(`PD does not list ${target}`);
  const message = `PD reports ${target} as ${pd.value.state}`;
  return pd.value.state === wanted ? yes(message) : no(message);
}
