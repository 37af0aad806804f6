import type { Target } from '../../../src/domain/ids.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import type { Assessment } from '../../../src/subject/candidate.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import { isFailingToStart } from '../../shared/processes/condition.js';
import { type ReportedFact, unanswered } from '../../shared/processes/reported.js';
import { gatherNodeFacts } from '../../shared/processes/role.js';
import { open, refuted, supported, tooEarly, undecided } from '../../shared/verdicts/assessment.js';
import {
  citeResponses,
  describeHostStatus,
  describeStartupGrace,
  getEvidenceId,
  getStatusPortReport,
  isInStartupGrace,
  listStoreQueries,
  type TikvFacts,
} from '../diagnosis/facts.js';
import { STORES } from '../diagnosis/nodes.js';
import { checkStoreServing } from '../diagnosis/recovery.js';
import { HOST_NETWORK_HINT } from '../diagnosis/slowness.js';
import { buildStoreQuery, buildStoresQuery, getPdStoreId } from '../services.js';
import { isFailing } from '../state/clients.js';
import { describeReachability } from '../state/format.js';
import { getTimings, isResponding } from '../state/lookup.js';
import {
  countDisconnectedStores,
  getPdViewByName,
  getRecentHeartbeatAgeMs,
  isUp,
  knowsAllStores,
  type PdStoreView,
} from '../state/pd-store-view.js';
import { getLeaderLoss, getNetworkProblems } from '../state/trends.js';
import type { TikvState } from '../state.js';

export const linkLoss: FailureMode<TikvState> = {
  id: 'link-loss',
  title: 'a store is running but cut off from PD or from other stores',
  advice: 'Test connectivity from the store to PD and to the other stores, and check firewall and route changes.',
  explains: ['store-failing', 'together'],
  isUpstream: true,
  diagnose: ({ symptom, target: store, state }) =>
    symptom === 'together'
      ? {
          claim: 'something shared by all stores has failed, such as the network or power',
          queries: [buildStoresQuery()],
          assess: assessSharedFailure,
        }
      : {
          claim: `${store} is running but cut off from the network`,
          queries: listStoreQueries(state, store),
          assess: (facts) => assessLink(facts, store),
        },
  isGone: checkStoreServing,
};

function assessLink(facts: TikvFacts, store: Target): Assessment {
  const { host, condition } = gatherNodeFacts(STORES, facts, store);
  if (!host.value || !condition) return unanswered(0.3, host);
  const hostStatusText = describeHostStatus(store, host.value);
  if (host.value.state !== 'running' || isFailingToStart(condition))
    return refuted(`${hostStatusText}, so the network is not the cause`, { against: [host.id] });
  const port = getStatusPortReport(facts, store);
  if (!port.value) return open(0.3, port.why);
  const pdView = getPdViewByName(facts.state, store);
  if (pdView.kind === 'unknown') return open(0.3, pdView.why);
  if (isUp(facts.state, store)) return assessWithHeartbeats(facts, store, port);
  if (isInStartupGrace(facts.state, host.value))
    return tooEarly(0.2, describeStartupGrace(facts.state, store, host.value));
  const silence = describeMissingHeartbeats(pdView);
  if (silence === null)
    return refuted(`PD does not expect heartbeats from ${store}: the store has been removed or is being removed`, {
      against: [facts.stateId, getPdStoreEvidenceId(facts, store)],
    });
  const citedEvidence = { for: [host.id, port.id, facts.stateId, getPdStoreEvidenceId(facts, store)] };
  if (isResponding(port.value))
    return (
      assessRecentlyRecovered(facts.state, store) ??
      supported(0.85, `${hostStatusText} and the store's status port responds, but ${silence}`, citedEvidence)
    );
  if (port.value.kind === 'silent' && !port.value.connected)
    return supported(0.7, `${hostStatusText}, but Medic cannot connect to the store and ${silence}`, citedEvidence);
  return open(0.3, `${hostStatusText}; status port: ${describeReachability(port.value)}; ${silence}`, citedEvidence);
}

/**
 * Assesses the `link-loss` cause for a store that still has recent heartbeats in PD. The heartbeats do not rule the
 * cause out if other stores rate this store as slow, because it may have been cut off since its last heartbeat.
 */
function assessWithHeartbeats(facts: TikvFacts, store: Target, port: ReportedFact<unknown>): Assessment {
  const { state } = facts;
  const networkProblems = getNetworkProblems(state, store);
  const citedEvidence = { against: [facts.stateId, port.id, getPdStoreEvidenceId(facts, store)] };
  const heartbeatText = `PD has recent heartbeats from ${store}`;
  if (!networkProblems.known)
    return open(0.2, `${heartbeatText}; the network slow scores from its peers are unknown: ${networkProblems.reason}`);
  const others = [...networkProblems.value.with];
  if (others.length === 0)
    return refuted(`${heartbeatText}, and no peer has recently reported a slow link to that store`, citedEvidence);
  if (others.length === 1)
    return refuted(`${heartbeatText}, and only the store's link to ${others[0]} is reported as slow`, citedEvidence);
  const beat = getRecentHeartbeatAgeMs(state, store, getTimings(state).storeHeartbeatMs);
  if (beat === null) return tooEarly(0.4, `peers report ${store} as slow; waiting for the store's next heartbeat`);
  const loss = getLeaderLoss(state, store);
  if (loss && !loss.isLoss && loss.now > 0)
    return refuted(`${heartbeatText} and the store still has ${loss.now} leaders, so it is not cut off`, citedEvidence);
  const message = `${heartbeatText}, but the store has no leaders and its peers report it as slow`;
  return (
    assessRecentlyRecovered(state, store) ??
    undecided(message, { checkNext: HOST_NETWORK_HINT }, { for: [facts.stateId] })
  );
}

/**
 * Postpones ruling out a network fault (`link-loss`) while the store responds but its client metrics still show failed
 * requests. The network may have only just recovered. The failures do not last long, because clients soon stop sending
 * requests to a store that has lost its region leaders.
 */
function assessRecentlyRecovered({ health: { clients } }: TikvState, store: Target): Assessment | null {
  const served = clients?.known ? clients.value[store] : undefined;
  if (!served || !isFailing(served.now)) return null;
  return tooEarly(
    0.4,
    `${store} responds, but client requests to it failed a moment ago: the store may have just recovered`,
  );
}

/** Returns `null` if the store is not listed by PD, is being removed (`Offline`) or is a `Tombstone`. */
function describeMissingHeartbeats(pdView: PdStoreView): string | null {
  if (pdView.kind !== 'listed' || pdView.store.state === 'Offline' || pdView.store.state === 'Tombstone') return null;
  const { state, leaders, pendingPeers } = pdView.store;
  const age = pdView.silentMs === null ? 'received' : `for ${formatPreciseAge(pdView.silentMs)}`;
  const inference = pendingPeers === 0 ? ', so only its connection to PD is down' : '';
  const reach =
    leaders > 0 ? `the store still has ${leaders} leaders${inference}` : "the store's leaders moved to other stores";
  return `PD reports the store as ${state}, with no heartbeat ${age}; ${reach}`;
}

function getPdStoreEvidenceId(facts: TikvFacts, store: Target) {
  return getEvidenceId(facts, buildStoreQuery(getPdStoreId(facts.state, store)));
}

function assessSharedFailure(facts: TikvFacts): Assessment {
  const { silent, answering } = countDisconnectedStores(facts.state);
  if (answering > 0)
    return refuted(`${answering} of the stores respond to Medic`, {
      against: citeResponses(facts, buildStoresQuery()),
    });
  const heartbeatSuffix = knowsAllStores(facts.state) ? ', but PD is receiving heartbeats from the stores' : '';
  return undecided(
    silent > 0
      ? `heartbeats from ${silent} stores are missing at once`
      : `the stores are not responding to Medic${heartbeatSuffix}`,
    { checkNext: 'the network and power supply that the stores share' },
    { for: citeResponses(facts, buildStoresQuery()) },
  );
}
