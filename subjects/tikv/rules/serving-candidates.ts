import type { Target } from '../../../src/domain/ids.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import type { Assessment, CandidateCause } from '../../../src/subject/candidate.js';
import { buildStrayFilesQuery } from '../../shared/host-diagnostics/state.js';
import { open, refuted, supported, tooEarly, undecided } from '../../shared/verdicts/assessment.js';
import { getProcessCommands } from '../processes.js';
import { buildStatusPortQuery, buildStoreQuery, getPdStoreId } from '../services.js';
import { describeClientPort, describeReachability } from '../state/format.js';
import { getFreeRatio, getMinFreeRatio } from '../state/free-space.js';
import { findStore, getTimings, isResponding } from '../state/lookup.js';
import { getPdStoreView, type PdStoreView } from '../state/pd-store-view.js';
import { formatStoreDeleteCommand, hasRecentHeartbeat, isAbandonedStore } from '../state/removal.js';
import { getClientPortClosedMs, getLeaderLoss, isDrained } from '../state/trends.js';
import { findHostWithFullVolume, listStrayFiles } from '../state/volumes.js';
import type { TikvState } from '../state.js';
import { buildCancelRemovalRepair, buildMoveFilesRepair } from './repairs.js';
import type { TikvFacts } from './responses.js';
import { getEvidenceId, getHostReport, getStatusPortReport } from './responses.js';
import { describeStartupGrace, isInStartupGrace } from './startup-grace.js';

type TikvCandidate = CandidateCause<TikvState>;

/**
 * Candidate cause for a store that runs and responds on its status port but accepts no clients or peers. PD keeps
 * reporting it as Up.
 */
export function buildGrpcPausedCandidate(store: Target, state: TikvState): TikvCandidate {
  return {
    cause: { class: 'grpc-paused', target: store },
    claim: `${store} accepts no connections from clients or peers`,
    queries: [getProcessCommands(state, store).status, buildStatusPortQuery(store)],
    assess: (facts) => assessPaused(facts, store),
  };
}

function assessPaused(facts: TikvFacts, store: Target): Assessment {
  const host = getHostReport(facts, store);
  const port = getStatusPortReport(facts, store);
  const endpoint = findStore(facts.state, store)?.clientPort;
  if (!host.value || !port.value || !endpoint)
    return open(0.2, host.why || port.why || `${store} is not among the nodes that Medic knows`);
  if (host.value.state !== 'running')
    return refuted(`the host shows ${store} ${host.value.state}`, { against: [host.id] });
  const against = [host.id, port.id, facts.stateId];
  if (!isResponding(port.value))
    return refuted(`the store's status port is also failing: ${describeReachability(port.value)}`, { against });
  if (endpoint.known && endpoint.value.kind === 'open')
    return refuted("the store's client port accepts connections", { against });
  if (endpoint.known && isInStartupGrace(facts.state, host.value))
    return tooEarly(0.3, describeStartupGrace(facts.state, store, host.value));
  if (endpoint.known && getClientPortClosedMs(facts.state, store) < getTimings(facts.state).storeHeartbeatMs / 2)
    return tooEarly(
      0.3,
      `the store's client port is not accepting connections: ${describeClientPort(endpoint.value)}; the store may be starting or shutting down`,
    );
  if (endpoint.known) {
    const message = `the client port is failing (${describeClientPort(endpoint.value)}), but the status port responds`;
    return supported(endpoint.value.kind === 'refused' ? 0.9 : 0.7, message, { for: against });
  }
  const description = `the store's client port was not checked (${endpoint.reason})`;
  if (!getLeaderLoss(facts.state, store)?.known)
    return open(0.2, `${description}, and the store's leader count is unknown`);
  if (!isDrained(facts.state, store))
    return refuted(
      `${description}, and there is no sign that the store lost its leaders while it was still sending heartbeats to PD`,
      { against },
    );
  return undecided(`${description}, and the store lost its leaders although it is running`, {
    checkNext: `connectivity to the client port of ${store}`,
  });
}

/**
 * Candidate cause for a store that is being removed. Only an operator knows whether the removal is a mistake, so Medic
 * cancels it only if policy allows. The removal cannot be cancelled once the last region has been moved off the store.
 */
export function buildStoreOfflineCandidate(store: Target, clusterState: TikvState): TikvCandidate {
  const storeQuery = buildStoreQuery(getPdStoreId(clusterState, store));
  const pd = findStore(clusterState, store)?.pd;
  // Never cancel the removal of a dead store, because the removal is what restores its regions' replicas.
  const before = findStore(clusterState, store);
  const lives = before !== null && hasRecentHeartbeat(clusterState, getPdStoreView(clusterState, before));
  const isLeaving = lives && pd?.known && pd.value?.state === 'Offline';
  return {
    ...(isLeaving ? { repair: buildCancelRemovalRepair(store) } : {}),
    cause: { class: 'store-offline', target: store },
    claim: `${store} is being removed from the cluster`,
    queries: [getProcessCommands(clusterState, store).status, storeQuery],
    assess: (facts) => {
      const found = findStore(facts.state, store);
      const pdView = found ? getPdStoreView(facts.state, found) : null;
      if (!pdView || pdView.kind === 'unknown')
        return open(0.2, pdView?.why ?? `${store} is not among the nodes that Medic knows`);
      const ids = [facts.stateId, getEvidenceId(facts, storeQuery)];
      if (pdView.kind === 'unlisted')
        return supported(0.9, `PD no longer lists ${store}: the store has been permanently removed`, { for: ids });
      const { state, regions } = pdView.store;
      if (found && isAbandonedStore(facts.state, found))
        return supported(0.85, describeAbandonedStore(pdView, store), { for: ids });
      if (state !== 'Offline' && state !== 'Tombstone')
        return refuted(`PD reports ${store} as ${state}`, { against: ids });
      const left = `PD reports ${store} as ${state}, with ${regions} regions left to move`;
      if (hasRecentHeartbeat(facts.state, pdView)) return supported(0.9, left, { for: ids });
      const silence =
        pdView.silentMs === null ? 'no heartbeat received' : `no heartbeat for ${formatPreciseAge(pdView.silentMs)}`;
      return supported(
        0.9,
        `${left}, and the store is down (${silence}): let the removal continue, and check the regions that have not moved yet`,
        {
          for: ids,
        },
      );
    },
  };
}

const describeAbandonedStore = (
  { store: { id, state }, silentMs }: Extract<PdStoreView, { kind: 'listed' }>,
  store: Target,
): string =>
  `PD reports ${store} as ${state}, with no heartbeat for ${formatPreciseAge(silentMs ?? 0)} and no regions: ` +
  'its host was probably removed without updating PD. ' +
  `If the store is no longer needed, remove it from PD (${formatStoreDeleteCommand(id)})`;

export function buildDiskFullCandidate(store: Target, state: TikvState): TikvCandidate {
  const storeQuery = buildStoreQuery(getPdStoreId(state, store));
  const host = findHostWithFullVolume(state, store);
  const strays = listStrayFiles(state, store);
  const hostQuery = host && buildStrayFilesQuery(host.name, host.volume);
  return {
    cause: { class: 'disk-full', target: store },
    claim: `the disk of ${store} is nearly full`,
    queries: [storeQuery, ...(hostQuery ? [hostQuery] : [])],
    ...(strays.length > 0 ? { repair: buildMoveFilesRepair(store, strays) } : {}),
    assess: (facts) => {
      const pd = findStore(facts.state, store)?.pd;
      const pdStore = pd?.known ? pd.value : null;
      const ratio = pdStore ? getFreeRatio(pdStore) : null;
      if (!pdStore || ratio === null)
        return undecided('PD does not report how much disk space is free', {
          checkNext: `\`df\` on the host of ${store}`,
        });
      const message = `${store} has ${pdStore.available} of ${pdStore.capacity} free`;
      const ids = [facts.stateId, getEvidenceId(facts, storeQuery)];
      if (ratio >= getMinFreeRatio(facts.state)) return refuted(message, { against: ids });
      const found = listStrayFiles(facts.state, store).map(
        ({ path, bytes }) => `${path} (${Math.round(bytes / 2 ** 20)} MiB)`,
      );
      const who =
        found.length > 0 ? `; files written in the last hour that are not TiKV data: ${found.join(', ')}` : '';
      const grew = hostQuery ? (facts.getResponse(hostQuery)?.evidence.id ?? null) : null;
      return supported(0.9, `${message}${who}`, { for: [...ids, grew] });
    },
  };
}
