import type { Target } from '../../../src/domain/ids.js';
import { isUnavailable } from '../../../src/domain/monitor/reading.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import type { Assessment, CandidateCause } from '../../../src/subject/candidate.js';
import { assessCrashLoop, assessDead, assessStopped } from '../../shared/processes/assess.js';
import { isFailingToStart } from '../../shared/processes/condition.js';
import type { ReportedFact } from '../../shared/processes/reported.js';
import { describeProcessStatus, type ProcessStatus } from '../../shared/processes/status.js';
import { open, refuted, supported, tooEarly, undecided } from '../../shared/verdicts/assessment.js';
import type { CauseName } from '../causes.js';
import { getProcessCommands } from '../processes.js';
import { buildStatusPortQuery, buildStoreQuery } from '../services.js';
import { isFailing } from '../state/clients.js';
import { describeReachability } from '../state/format.js';
import { findStore, getTimings, isResponding } from '../state/lookup.js';
import { getPdStoreView, isUpWithFreshHeartbeat, type PdStoreView } from '../state/pd-store-view.js';
import { hasRecentHeartbeat, isAbandonedStore } from '../state/removal.js';
import { getLeaderLoss, getNetworkProblems, getUnresponsiveMs } from '../state/trends.js';
import type { Store, TikvState } from '../state.js';
import { withHostFaultCandidates } from './host-fault-candidates.js';
import { withHostMeasurements } from './host-measurements.js';
import { buildResumeRepair } from './repairs.js';
import type { TikvFacts } from './responses.js';
import { classifyLogEnding, getEvidenceId, getHostReport, getNodeFacts, getStatusPortReport } from './responses.js';
import { buildGrpcPausedCandidate, buildStoreOfflineCandidate } from './serving-candidates.js';
import { HOST_NETWORK_HINT, listSlowStoreCandidates } from './slow-candidates.js';
import { describeStartupGrace, isInStartupGrace } from './startup-grace.js';

type TikvCandidate = CandidateCause<TikvState>;

const buildCause = (name: CauseName, target: Target) => ({ class: name, target });

/**
 * Lists the mutually exclusive causes that can keep one store from serving, most likely first. Slowness causes are
 * skipped if the host reports the process as exited or frozen.
 */
export function listStoreCandidates(store: Target, state: TikvState): readonly TikvCandidate[] {
  const found = findStore(state, store);
  if (found && isPermanentlyGone(state, found)) return [buildStoreOfflineCandidate(store, state)];
  const processStatus = findStore(state, store)?.witness;
  const isOver = processStatus?.known && processStatus.value.state !== 'running';
  const candidates = [
    buildProcessDeadCandidate(store, state),
    buildCrashLoopCandidate(store, state),
    buildStoppedCandidate(store, state),
    buildProcessFrozenCandidate(store, state),
    buildLinkLossCandidate(store, state),
    ...(isOver
      ? []
      : [
          buildStoreOfflineCandidate(store, state),
          buildGrpcPausedCandidate(store, state),
          ...listSlowStoreCandidates(store, state),
        ]),
  ];
  return withHostFaultCandidates(store, state, withHostMeasurements(store, candidates));
}

/**
 * Checks whether a store is gone for good: Medic has no access to its host, and the store has stopped sending
 * heartbeats and is either being removed or holds no regions. The diagnosis then relies on PD alone.
 */
function isPermanentlyGone(state: TikvState, store: Store): boolean {
  const pdView = getPdStoreView(state, store);
  const isRemoved = pdView.kind === 'listed' && pdView.store.state === 'Offline' && !hasRecentHeartbeat(state, pdView);
  return isUnavailable(store.witness) && (isRemoved || isAbandonedStore(state, store));
}

function buildProcessDeadCandidate(store: Target, state: TikvState): TikvCandidate {
  const { status, log } = getProcessCommands(state, store);
  return {
    cause: buildCause('process-dead', store),
    claim: `the ${store} process died`,
    queries: [status, log, buildStatusPortQuery(store), buildStoreQuery(getStoreId(state, store))],
    assess: (facts) => assessStoreDead(facts, store),
    repair: {
      title: `start store ${store}`,
      wouldHaveRefuted: `a ${store} process that is running or was stopped deliberately`,
      effect: `${store} runs again, its regions regain their third replica, and PD reports it as Up after its first heartbeat`,
      risk: 'low: no other node is affected; if the store dies again, the cluster is no worse off',
      steps: [{ kind: 'action', action: 'start-store', target: store }],
    },
  };
}

/** Adds what the store's status port and log show to the diagnosis of a dead process. */
function assessStoreDead(facts: TikvFacts, store: Target): Assessment {
  const dead = assessDead(getNodeFacts(facts, store));
  if (dead.status !== 'supported') return dead;
  const port = getStatusPortReport(facts, store);
  const log = classifyLogEnding(facts, store);
  const aside = log.value === 'ends abruptly' ? "; the store's log ends abruptly" : '';
  const reach = port.value ? `; status port: ${describeReachability(port.value)}` : '';
  return supported(port.value ? 0.95 : 0.85, `${dead.because}${reach}${aside}`, {
    for: [getHostReport(facts, store).id, port.id, log.value === 'ends abruptly' ? log.id : null],
  });
}

/** Candidate cause for a store or PD member that another start would not help. */
export function buildCrashLoopCandidate(node: Target, state: TikvState): TikvCandidate {
  const { status, log } = getProcessCommands(state, node);
  return {
    cause: buildCause('crash-loop', node),
    claim: `the ${node} process crashes soon after every start`,
    queries: [status, log],
    assess: (facts) => assessCrashLoop(getNodeFacts(facts, node)),
  };
}

function buildStoppedCandidate(store: Target, state: TikvState): TikvCandidate {
  return {
    cause: buildCause('stopped-by-request', store),
    claim: `${store} was stopped deliberately`,
    queries: [getProcessCommands(state, store).status],
    assess: (facts) => assessStopped(getNodeFacts(facts, store)),
    outcome: {
      conclusion: 'expected',
      expectation: 'planned-stop',
      why: `${store} was stopped deliberately; the operator who stopped it should start it again`,
    },
  };
}

function buildProcessFrozenCandidate(store: Target, state: TikvState): TikvCandidate {
  return {
    cause: buildCause('process-frozen', store),
    claim: `the ${store} process exists but is frozen`,
    queries: [getProcessCommands(state, store).status, buildStatusPortQuery(store)],
    assess: (facts) => assessStoreFrozen(facts, store),
    repair: buildResumeRepair(store, 'status'),
  };
}

/**
 * Number of heartbeat intervals to leave a frozen process alone. A process that was paused by a debugger or for a
 * snapshot may resume without Medic's help.
 */
const FROZEN_GRACE_HEARTBEATS = 4;

function assessStoreFrozen(facts: TikvFacts, store: Target): Assessment {
  const { host, condition } = getNodeFacts(facts, store);
  if (!host.value || !condition) return open(0.3, host.why);
  const hostStatusText = describeHostStatus(store, host.value);
  if (host.value.state === 'exited' || isFailingToStart(condition))
    return refuted(`${hostStatusText}, so the process is not frozen`, { against: [host.id] });
  const port = getStatusPortReport(facts, store);
  if (!port.value) return open(0.3, port.why, { for: [host.id] });
  const both = [host.id, port.id];
  const reach = `status port: ${describeReachability(port.value)}`;
  if (isResponding(port.value)) return refuted(`${hostStatusText}; ${reach}`, { against: both });
  if (host.value.state === 'paused') {
    const waitedMs = getUnresponsiveMs(facts.state, store);
    if (waitedMs < FROZEN_GRACE_HEARTBEATS * getTimings(facts.state).storeHeartbeatMs)
      return tooEarly(
        0.6,
        `${hostStatusText}, and the store has not responded for ${formatPreciseAge(waitedMs)}: the process may still resume on its own`,
        {
          for: both,
        },
      );
    return supported(0.95, `${hostStatusText}, ${reach}`, { for: both });
  }
  if (isInStartupGrace(facts.state, host.value))
    return tooEarly(0.2, `${describeStartupGrace(facts.state, store, host.value)}, ${reach}`);
  const beat = getRecentHeartbeatAgeMs(facts.state, store, getTimings(facts.state).storeHeartbeatMs);
  if (beat !== null && beat < getUnresponsiveMs(facts.state, store))
    return refuted(
      `${hostStatusText}, and the store sent a heartbeat ${formatPreciseAge(beat)} ago while its port was not responding, so the process is not frozen`,
      {
        against: [host.id, facts.stateId],
      },
    );
  return open(
    0.4,
    `${hostStatusText}, but the store is not responding (${reach}): the process is starved of resources, or frozen in a way that the host does not show`,
    {
      for: [port.id],
    },
  );
}

function buildLinkLossCandidate(store: Target, state: TikvState): TikvCandidate {
  return {
    cause: buildCause('link-loss', store),
    claim: `${store} is running but cut off from the network`,
    queries: [
      getProcessCommands(state, store).status,
      buildStatusPortQuery(store),
      buildStoreQuery(getStoreId(state, store)),
    ],
    assess: (facts) => assessLink(facts, store),
  };
}

function assessLink(facts: TikvFacts, store: Target): Assessment {
  const { host, condition } = getNodeFacts(facts, store);
  if (!host.value || !condition) return open(0.3, host.why);
  const hostStatusText = describeHostStatus(store, host.value);
  if (host.value.state !== 'running' || isFailingToStart(condition))
    return refuted(`${hostStatusText}, so the network is not the cause`, { against: [host.id] });
  const port = getStatusPortReport(facts, store);
  if (!port.value) return open(0.3, port.why);
  const pdView = getPdViewByName(facts.state, store);
  if (pdView.kind === 'unknown') return open(0.3, pdView.why);
  if (isUpWithFreshHeartbeat(facts.state, pdView)) return assessWithHeartbeats(facts, store, port);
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
  if (loss?.known && !loss.value.isLoss && loss.value.now > 0)
    return refuted(
      `${heartbeatText} and the store still has ${loss.value.now} leaders, so it is not cut off`,
      citedEvidence,
    );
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

/** Returns the age of the last heartbeat, or `null` if it is unknown or older than `withinMs`. */
function getRecentHeartbeatAgeMs(state: TikvState, store: Target, withinMs: number): number | null {
  const pdView = getPdViewByName(state, store);
  if (pdView.kind !== 'listed' || pdView.silentMs === null) return null;
  return pdView.silentMs <= withinMs ? pdView.silentMs : null;
}

/**
 * Describes PD's view of a store whose heartbeats are missing. Returns `null` if the store is not listed by PD, is
 * being removed (`Offline`) or has been removed (`Tombstone`).
 */
function describeMissingHeartbeats(pdView: PdStoreView): string | null {
  if (pdView.kind !== 'listed' || pdView.store.state === 'Offline' || pdView.store.state === 'Tombstone') return null;
  const { state, leaders, pendingPeers } = pdView.store;
  const age = pdView.silentMs === null ? 'received' : `for ${formatPreciseAge(pdView.silentMs)}`;
  const inference = pendingPeers === 0 ? ', so only its connection to PD is down' : '';
  const reach =
    leaders > 0 ? `the store still has ${leaders} leaders${inference}` : "the store's leaders moved to other stores";
  return `PD reports the store as ${state}, with no heartbeat ${age}; ${reach}`;
}

const describeHostStatus = (store: Target, processStatus: ProcessStatus): string =>
  `the host shows ${store} ${describeProcessStatus(processStatus)}`;

function getPdViewByName(state: TikvState, name: Target): PdStoreView {
  const store = findStore(state, name);
  return store
    ? getPdStoreView(state, store)
    : { kind: 'unknown', why: `${name} is not among the nodes that Medic knows` };
}

function getStoreId(state: TikvState, name: Target): string | null {
  const pd = findStore(state, name)?.pd;
  return pd?.known ? (pd.value?.id ?? null) : null;
}

function getPdStoreEvidenceId(facts: TikvFacts, store: Target) {
  return getEvidenceId(facts, buildStoreQuery(getStoreId(facts.state, store)));
}
