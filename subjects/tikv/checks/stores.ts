import type { Severity } from '../../../src/domain/monitor/violation.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import type { HealthCheck } from '../../../src/subject/health-check.js';
import { broken, checkEach, type Finding, PASSED, UNKNOWN, unknownWithout } from '../../shared/verdicts/check.js';
import { isTiFlashStore, TIFLASH_LOSS } from '../state/engine.js';
import { describeClientPort, describeReachability } from '../state/format.js';
import { isResponding } from '../state/lookup.js';
import { findStoreBeingRestarted } from '../state/maintenance.js';
import { getPdStoreView } from '../state/pd-store-view.js';
import { formatStoreDeleteCommand, hasRecentHeartbeat, isAbandonedStore } from '../state/removal.js';
import type { Store, TikvState } from '../state.js';
import { mergeWidespreadFailures } from './merge-failures.js';
import { gapToFinding } from './overload.js';
import { LOST_STORE_EFFECTS } from './region-effects.js';

/**
 * Checks each store's status port. A dead process refuses the connection at once and a frozen one does not respond, so
 * this detects both long before PD does.
 */
export const storeReachableCheck: HealthCheck<TikvState> = {
  name: 'store-reachable',
  explains: LOST_STORE_EFFECTS,
  title: 'every store responds on its status port',
  use: 'files',
  optional: true,
  check: (state) => {
    const isUnresponsive = ({ reach }: Store) => reach.known && !isResponding(reach.value);
    const formatMessage = (count: number) =>
      `${count} of ${state.health.stores.length} stores are not responding on their status ports`;
    return mergeWidespreadFailures(
      checkEach('store-reachable', state.health.stores, (store) => checkReachable(state, store)),
      state.health.stores,
      { isAffected: isUnresponsive, formatMessage },
    );
  },
  isDefinite: ({ health }, target) =>
    health.stores.some(({ name, reach }) => name === target && reach.known && reach.value.kind === 'refused'),
};

/**
 * Checks the port that clients and other stores use, which is separate from the status port. PD keeps reporting a store
 * as Up while this port is closed.
 */
export const storeServesCheck: HealthCheck<TikvState> = {
  name: 'store-serves',
  explains: LOST_STORE_EFFECTS,
  title: 'every store accepts client connections',
  use: 'evidence',
  optional: true,
  check: (state) =>
    checkEach('store-serves', state.health.stores, (store): Finding => {
      const { name, clientPort, reach } = store;
      if (!clientPort.known) return unknownWithout(clientPort);
      // A store that is not responding at all is reported by `store-reachable`.
      if (clientPort.value.kind === 'open' || (reach.known && !isResponding(reach.value))) return PASSED;
      if (findStoreBeingRestarted(state) === name) return PASSED;
      const message = `${name} accepts no connections from clients or other stores (${describeClientPort(clientPort.value)})`;
      return buildStoreLossFinding(store, 'high', message);
    }),
};

/** Checks that PD has fresh heartbeats from each store and that no store is being removed. */
export const storeUpCheck: HealthCheck<TikvState> = {
  name: 'store-up',
  explains: LOST_STORE_EFFECTS,
  title: 'PD reports every store as Up',
  use: 'files',
  check: (state) =>
    mergeWidespreadFailures(
      checkEach('store-up', state.health.stores, (store) => checkStoreUp(state, store)),
      state.health.stores,
      {
        isAffected: (store) => isMissingHeartbeats(state, store),
        formatMessage: (count) => describeDisconnectedStores(state, count),
      },
    ),
  // Report a store that is being removed (`Offline`) without delay. The removal can be cancelled only until PD has
  // moved the store's last region, which takes seconds for a small store.
  isDefinite: ({ health }, target) =>
    health.stores.some(({ name, pd }) => name === target && pd.known && pd.value?.state === 'Offline'),
};

const isMissingHeartbeats = (state: TikvState, store: Store): boolean => {
  const pdView = getPdStoreView(state, store);
  return pdView.kind === 'listed' && ['Disconnected', 'Down'].includes(pdView.store.state);
};

function describeDisconnectedStores(state: TikvState, count: number): string {
  const answers = ({ reach }: Store) => reach.known && isResponding(reach.value);
  const answering = state.health.stores.filter((store) => isMissingHeartbeats(state, store) && answers(store)).length;
  const message = `PD is missing heartbeats from ${count} stores at once`;
  return answering === 0
    ? message
    : `${message}, but ${answering} of those stores respond to Medic: the problem is PD itself or connectivity to PD`;
}

function checkReachable(state: TikvState, store: Store): Finding {
  const { name, reach } = store;
  if (!reach.known) return gapToFinding(reach, state);
  if (isResponding(reach.value)) return PASSED;
  // Pass during a planned restart. If the store does not come back, its heartbeats go missing and the check fails.
  if (findStoreBeingRestarted(state) === name && !isMissingHeartbeats(state, store)) return PASSED;
  return buildStoreLossFinding(
    store,
    'high',
    `${name} is not responding on its status port (${describeReachability(reach.value)})`,
  );
}

function checkStoreUp(clusterState: TikvState, store: Store): Finding {
  const { name } = store;
  const pdView = getPdStoreView(clusterState, store);
  if (pdView.kind === 'unknown') return UNKNOWN;
  // Outside the lab, a store that PD no longer lists is not a failure. PD decides which stores belong to the cluster,
  // and it stops listing a store only after the store's data has been moved away.
  if (pdView.kind === 'unlisted') return clusterState.units ? PASSED : broken('high', `PD does not list ${name}`);
  const { state, id, regions } = pdView.store;
  const silence = describeLastHeartbeat(pdView.silentMs);
  if (state === 'Up') return PASSED;
  if (state === 'Offline' && hasRecentHeartbeat(clusterState, pdView))
    return broken('medium', `${name} is Offline: it is being removed`);
  if (state === 'Offline')
    return broken(
      'medium',
      `${name} is Offline: it is being removed, is not sending heartbeats (${silence}) and still has ${regions} regions`,
    );
  if (isAbandonedStore(clusterState, store)) {
    const todo = `if the store's host is permanently gone, remove the store from PD (${formatStoreDeleteCommand(id)})`;
    return broken('medium', `${name} is ${state} (${silence}) and has no regions: ${todo}`);
  }
  return buildStoreLossFinding(store, 'high', `${name} is ${state} (${silence})`);
}

const buildStoreLossFinding = (store: Store, severity: Severity, message: string): Finding =>
  isTiFlashStore(store) ? broken('medium', `${message}; ${TIFLASH_LOSS}`) : broken(severity, message);

function describeLastHeartbeat(silentMs: number | null): string {
  return silentMs === null ? 'no heartbeat received' : `last heartbeat ${formatPreciseAge(silentMs)} ago`;
}
