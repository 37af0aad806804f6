import { msBetween, type Target } from '../../../src/domain/ids.js';
import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import { broken, type Finding, PASSED, UNKNOWN, unknownWithout } from '../../shared/verdicts/check.js';
import { describeClientPort, describeReachability, formatStoreDeleteCommand } from '../state/format.js';
import { getFreeRatio, getMinFreeRatio } from '../state/free-space.js';
import { findPdStore, isResponding, isTiFlashStore, isUnresponsive } from '../state/lookup.js';
import {
  countDisconnectedStores,
  describeLastHeartbeat,
  explainNewPdLeader,
  getPdStoreView,
  hasRecentHeartbeat,
  isAbandonedStore,
  isMissingHeartbeats,
} from '../state/pd-store-view.js';
import { findRemovalObstacle } from '../state/removal.js';
import { isRestartingGracefully } from '../state/restarts.js';
import { findStoreBeingRestarted } from '../state/scheduler-config.js';
import type { Store, TikvState } from '../state.js';
import { defineStoreCheck, gapToFinding, LOST_STORE_EFFECTS } from './define.js';

/** The status port reveals a dead process (refused) or a frozen one (no response) long before PD does. */
export const storeReachableCheck = defineStoreCheck(
  {
    name: 'store-reachable',
    explains: LOST_STORE_EFFECTS,
    title: 'every store responds on its status port',
    use: 'files',
    optional: true,
    widespread: {
      isAffected: (_, store) => isUnresponsive(store),
      describe: ({ health }, count) =>
        `${count} of ${health.stores.length} stores are not responding on their status ports`,
      severity: 'critical',
    },
    isDefinite: (state, target) =>
      state.health.stores.some(({ name, reach }) => name === target && getValueOrNull(reach)?.kind === 'refused'),
  },
  (state, store) => {
    const { name, reach } = store;
    if (!reach.known) return gapToFinding(reach, state);
    if (isResponding(reach.value)) return PASSED;
    // Pass during a planned restart. If the store does not come back, its heartbeats go missing and the check fails.
    if (findStoreBeingRestarted(state) === name && !isMissingHeartbeats(state, store)) return PASSED;
    if (isRestartingGracefully(state, store)) return UNKNOWN;
    return buildStoreLossFinding(
      store,
      `${name} is not responding on its status port (${describeReachability(reach.value)})`,
    );
  },
);

/** PD keeps reporting a store as Up while the port that clients and other stores use is closed. */
export const storeServesCheck = defineStoreCheck(
  {
    name: 'store-serves',
    explains: LOST_STORE_EFFECTS,
    title: 'every store accepts client connections',
    failsWhen:
      'The client port refuses connections while the status port responds. PD still reports such a store as Up.',
    use: 'evidence',
    optional: true,
  },
  (state, store) => {
    const { name, clientPort } = store;
    if (!clientPort.known) return unknownWithout(clientPort);
    // A store that is not responding at all is reported by `store-reachable`.
    if (clientPort.value.kind === 'open' || isUnresponsive(store)) return PASSED;
    if (findStoreBeingRestarted(state) === name) return PASSED;
    const message = `${name} accepts no connections from clients or other stores (${describeClientPort(clientPort.value)})`;
    return buildStoreLossFinding(store, message);
  },
);

export const storeUpCheck = defineStoreCheck(
  {
    name: 'store-up',
    needsNetwork: true,
    explains: LOST_STORE_EFFECTS,
    title: 'PD reports every store as Up',
    use: 'files',
    widespread: { isAffected: isMissingHeartbeats, describe: describeDisconnectedStores, severity: 'critical' },
    // Report a removal without delay. It can be cancelled only until PD has moved the store's last region, which takes
    // seconds for a small store.
    isDefinite: (state, target) => findPdStore(state, target)?.state === 'Offline' || isCutOffFromPd(state, target),
  },
  (clusterState, store) => {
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
      return buildRemovalFinding(clusterState, `${name} is Offline: it is being removed`);
    if (state === 'Offline')
      return buildRemovalFinding(
        clusterState,
        `${name} is Offline: it is being removed, is not sending heartbeats (${silence}) and still has ${regions} regions`,
      );
    if (isAbandonedStore(clusterState, store)) {
      const todo = `if the store's host is permanently gone, remove the store from PD (${formatStoreDeleteCommand(id)})`;
      return broken('medium', `${name} is ${state} (${silence}) and has no regions: ${todo}`);
    }
    if (isRestartingGracefully(clusterState, store)) return UNKNOWN;
    return buildStoreLossFinding(store, `${name} is ${state} (${silence})`);
  },
);

/**
 * PD has already waited for two heartbeats before it calls a store Disconnected. More waiting helps only if the store
 * may be paused, starting or looking for a new PD leader, or if PD misses other stores too.
 */
function isCutOffFromPd(state: TikvState, target: Target): boolean {
  if (explainNewPdLeader(state) !== null) return false;
  const { silent, answering } = countDisconnectedStores(state);
  const { state: pdState, startedAt, lastHeartbeat } = findPdStore(state, target) ?? {};
  const hasReportedSinceStart = startedAt && lastHeartbeat && msBetween(startedAt, lastHeartbeat) > 0;
  return pdState === 'Disconnected' && silent === 1 && answering === 1 && hasReportedSinceStart === true;
}

const REMOVAL_EFFECTS = ['placement-rule-unmet', 'regions-missing-replicas', 'scale-in-stuck', 'leaders-spread'];
const FULL_DISK_EFFECTS = ['store-has-space', 'host-disk-full'];

/** A full disk elsewhere belongs to the removal only if it leaves the replicas with nowhere to go. */
function buildRemovalFinding(state: TikvState, message: string): Finding {
  const explains = [...REMOVAL_EFFECTS, ...(findRemovalObstacle(state)?.isSpace ? FULL_DISK_EFFECTS : [])];
  return { kind: 'broken', severity: 'medium', message, explains };
}

function describeDisconnectedStores(state: TikvState, count: number): string {
  const { answering } = countDisconnectedStores(state);
  const message = `PD is missing heartbeats from ${count} stores at once`;
  return answering === 0
    ? message
    : `${message}, but ${answering} of those stores respond to Medic: the problem is PD itself or connectivity to PD`;
}

const buildStoreLossFinding = (store: Store, message: string): Finding =>
  isTiFlashStore(store) ? broken('medium', `${message}; ${TIFLASH_LOSS}`) : broken('high', message);

const TIFLASH_LOSS = 'this store runs TiFlash: no Raft voter is lost, but columnar queries slow down or fail';

/**
 * Matches those of TiDB's default alerts that are based on PD's counts of stores or peers. Their `instance` label names
 * the healthy PD member that reported the count, not the faulty node.
 */
const PD_REPORTED_ALERTS = /^alert:PD_(cluster_\w+|no_store\w*|\w+_peer_region\w*)$/;

/** Matches the alerts in `PD_REPORTED_ALERTS` that indicate lost stores. */
const LOST_STORE_ALERTS = /tikv_nums$|_peer_region/;

/**
 * Returns the node that an alert is about. PD's alerts about lost stores name the PD member that reported them, so for
 * those this returns the lost store instead.
 *
 * @param state - The latest cluster state, or `null` if there is none yet.
 * @returns `null` if the alert applies to the whole cluster.
 */
export function resolveAlertTarget({ invariant, target }: Violation, state: TikvState | null): Target | null {
  if (!PD_REPORTED_ALERTS.test(invariant)) return target;
  if (state === null || !LOST_STORE_ALERTS.test(invariant)) return null;
  const [lost] = [storeUpCheck, storeReachableCheck].flatMap(({ check }) => check(state).broken);
  return lost?.target ?? null;
}

/** TiKV reserves 5% of a disk by default, and refuses writes when no more than that is free. */
const RESERVED_RATIO = 0.05;

/** Below the threshold PD moves no regions to a store, and TiKV stops writing well before the disk is full. */
export const storeHasSpaceCheck = defineStoreCheck(
  {
    name: 'store-has-space',
    explains: ['store-rejects-writes'],
    title: 'every store has free disk space',
    failsWhen:
      "The disk is fuller than PD's `low-space-ratio` (80% by default), the point at which PD stops placing " +
      'regions on the store.',
    use: 'evidence',
    optional: true,
  },
  (state, store) => {
    const pdView = getPdStoreView(state, store);
    if (pdView.kind !== 'listed') return pdView.kind === 'unlisted' ? PASSED : UNKNOWN;
    const ratio = getFreeRatio(pdView.store);
    if (ratio === null) return UNKNOWN;
    if (ratio >= getMinFreeRatio(state)) return PASSED;
    const { available, capacity } = pdView.store;
    return broken(
      ratio < 2 * RESERVED_RATIO ? 'high' : 'medium',
      `${store.name} has ${available} of ${capacity} disk space free`,
    );
  },
);
