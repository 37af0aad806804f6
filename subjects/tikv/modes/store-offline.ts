import type { Target } from '../../../src/domain/ids.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import type { Assessment, RepairPlan } from '../../../src/subject/candidate.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import { type CitedEvidence, open, refuted, supported } from '../../shared/verdicts/assessment.js';
import { cancelRemoval } from '../actions/cancel-removal.js';
import { citeResponses } from '../diagnosis/facts.js';
import { checkStoreServing } from '../diagnosis/recovery.js';
import { getProcessCommands } from '../processes.js';
import { buildStoreQuery, findPdStore, getPdStoreId } from '../services.js';
import { findStore } from '../state/lookup.js';
import { getPdViewByName, type PdStoreView } from '../state/pd-store-view.js';
import { formatStoreDeleteCommand, hasRecentHeartbeat, isAbandonedStore } from '../state/removal.js';
import type { TikvState } from '../state.js';

/**
 * Only an operator knows whether a removal is a mistake, so Medic cancels it only if policy allows. It cannot be
 * cancelled once the last region has left the store.
 */
export const storeOffline: FailureMode<TikvState> = {
  id: 'store-offline',
  title: 'a store is being removed from the cluster, or has been removed',
  advice:
    'Check the state and the remaining regions with `pd-ctl store`, and confirm that the store was meant to be removed.',
  explains: ['store-degraded', 'store-gone'],
  diagnose({ target: store, state }) {
    const storeQuery = buildStoreQuery(getPdStoreId(state, store));
    // Never cancel the removal of a dead store, because the removal is what restores its regions' replicas.
    const isLeaving =
      hasRecentHeartbeat(state, getPdViewByName(state, store)) && findPdStore(state, store)?.state === 'Offline';
    return {
      claim: `${store} is being removed from the cluster`,
      queries: [getProcessCommands(state, store).status, storeQuery],
      assess: (facts) => assessRemoval(facts.state, store, citeResponses(facts, storeQuery)),
      repair: isLeaving ? buildCancelRemovalRepair(store) : undefined,
    };
  },
  actions: [cancelRemoval],
  isGone: checkStoreServing,
};

function assessRemoval(clusterState: TikvState, store: Target, ids: CitedEvidence['for']): Assessment {
  const pdView = getPdViewByName(clusterState, store);
  if (pdView.kind === 'unknown') return open(0.2, pdView.why);
  if (pdView.kind === 'unlisted')
    return supported(0.9, `PD no longer lists ${store}: the store has been permanently removed`, { for: ids });
  const { state, regions } = pdView.store;
  const found = findStore(clusterState, store);
  if (found && isAbandonedStore(clusterState, found))
    return supported(0.85, describeAbandonedStore(pdView, store), { for: ids });
  if (state !== 'Offline' && state !== 'Tombstone') return refuted(`PD reports ${store} as ${state}`, { against: ids });
  const left = `PD reports ${store} as ${state}, with ${regions} regions left to move`;
  if (hasRecentHeartbeat(clusterState, pdView)) return supported(0.9, left, { for: ids });
  const silence =
    pdView.silentMs === null ? 'no heartbeat received' : `no heartbeat for ${formatPreciseAge(pdView.silentMs)}`;
  const advice = 'let the removal continue, and check the regions that have not moved yet';
  return supported(0.9, `${left}, and the store is down (${silence}): ${advice}`, { for: ids });
}

const describeAbandonedStore = (
  { store: { id, state }, silentMs }: Extract<PdStoreView, { kind: 'listed' }>,
  store: Target,
): string =>
  `PD reports ${store} as ${state}, with no heartbeat for ${formatPreciseAge(silentMs ?? 0)} and no regions: ` +
  'its host was probably removed without updating PD. ' +
  `If the store is no longer needed, remove it from PD (${formatStoreDeleteCommand(id)})`;

/** Repair for a store whose removal has started but not finished. */
const buildCancelRemovalRepair = (store: Target): RepairPlan => ({
  title: `cancel the removal of ${store}`,
  wouldHaveRefuted: `evidence that PD considers ${store} Up, or that its process is not running`,
  effect: `PD reports ${store} as Up again and stops moving its regions away`,
  risk: 'if the removal was intended, an operator must start the removal again; regions that have already moved stay where they are',
  steps: [{ kind: 'action', action: 'cancel-removal', target: store }],
});
