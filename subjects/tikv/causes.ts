import type { Target } from '../../src/domain/ids.js';
import { isUnavailable } from '../../src/domain/monitor/reading.js';
import type { CheckVerdict } from '../../src/subject/health-check.js';
import type { CauseClass } from '../../src/subject/released.js';
import { allOf, ifAvailable } from '../shared/verdicts/verdict.js';
import { ADVICE } from './causes/advice.js';
import {
  checkHeartbeatSinceStart,
  checkHostReportsRunning,
  checkLeaderKnowsStores,
  checkMemberInQuorum,
  checkPdMajorityRunning,
  checkPdReportsUp,
  checkPdServing,
  checkPortResponds,
} from './causes/signals.js';
import {
  checkClientPortOpen,
  checkLinkStable,
  checkNetworkHealthy,
  checkNoForeignScheduler,
  checkNoHostFault,
  checkRoundTripNormal,
  checkSchedulingUnblocked,
  checkSlowScoreNormal,
  checkStoreLatency,
  hasSpace,
} from './causes/trend-signals.js';
import { getProcessStatus, getReachability } from './state/lookup.js';
import type { TikvState } from './state.js';

type ClusterState = TikvState;

/** The name of one of the causes in {@link CAUSES}. */
export type CauseName =
  | 'process-dead'
  | 'process-frozen'
  | 'crash-loop'
  | 'link-loss'
  | 'stopped-by-request'
  | 'pd-stale'
  | 'pd-quorum-lost'
  | 'pd-data-lost'
  | 'pd-member-dead'
  | 'peer-link-loss'
  | 'link-slow'
  | 'packet-filter'
  | 'slow-queue'
  | 'link-flapping'
  | 'cpu-starved'
  | 'disk-slow'
  | 'disk-full'
  | 'grpc-paused'
  | 'store-offline'
  | 'foreign-scheduler'
  | 'scheduling-stopped';

const processDead: CauseClass<ClusterState> = {
  class: 'process-dead',
  title: 'a store process exited unexpectedly',
  isGone: checkStoreRestarted,
};

const processFrozen: CauseClass<ClusterState> = {
  class: 'process-frozen',
  title: 'the process exists but is frozen',
  isGone: checkNodeServing,
};

const crashLoop: CauseClass<ClusterState> = {
  class: 'crash-loop',
  title: 'a process crashes soon after every start',
  isGone: (state, target) =>
    isPdMember(state, target) ? checkPdMemberServing(state, target) : checkStoreRestarted(state, target),
};

const linkLoss: CauseClass<ClusterState> = {
  class: 'link-loss',
  title: 'a store is running but cut off from PD or from other stores',
  isGone: checkStoreServing,
};

const stoppedByRequest: CauseClass<ClusterState> = {
  class: 'stopped-by-request',
  title: 'the store was stopped deliberately',
  isGone: checkStoreRestarted,
};

const pdStale: CauseClass<ClusterState> = {
  class: 'pd-stale',
  title: 'a new PD leader has not received store heartbeats yet',
  isGone: (state) =>
    allOf(
      checkPdServing(state),
      checkLeaderKnowsStores(state),
      ...state.health.stores.map(({ name }) => checkPdReportsUp(state, name)),
      ...state.health.pd.flatMap(({ name, witness }) => ifAvailable(witness, checkHostReportsRunning(state, name))),
    ),
};

const pdQuorumLost: CauseClass<ClusterState> = {
  class: 'pd-quorum-lost',
  title: 'a majority of PD members are down',
  isGone: (state) => allOf(checkPdServing(state), ...checkPdMajorityIfAvailable(state)),
};

const pdDataLost: CauseClass<ClusterState> = {
  class: 'pd-data-lost',
  title: 'PD has lost its data and reports a different cluster ID',
  isGone: (state) =>
    allOf(checkPdServing(state), ...state.health.stores.map(({ name }) => checkPdReportsUp(state, name))),
};

const pdMemberDead: CauseClass<ClusterState> = {
  class: 'pd-member-dead',
  title: 'one PD process exited unexpectedly',
  isGone: checkPdMemberServing,
};

const peerLinkLoss: CauseClass<ClusterState> = {
  class: 'peer-link-loss',
  title: 'the link between two stores is down in one or both directions',
  isGone: (state, store) => allOf(checkStoreServing(state, store), checkNetworkHealthy(state, store)),
};

const linkSlow: CauseClass<ClusterState> = {
  class: 'link-slow',
  title: "all of a store's links are slow, lossy or short of bandwidth, but still up",
  isGone: (state, store) =>
    allOf(
      checkStoreServing(state, store),
      checkNetworkHealthy(state, store),
      ...ifAvailable(state.health.probe, checkStoreLatency(state, store)),
    ),
};

const packetFilter: CauseClass<ClusterState> = {
  class: 'packet-filter',
  title: 'a firewall rule on a host drops traffic between nodes',
  isGone: (state, node) =>
    allOf(
      checkNodeServing(state, node),
      checkNoHostFault(state, node, 'packet-filter'),
      checkRoundTripNormal(state, node),
    ),
};

const slowQueue: CauseClass<ClusterState> = {
  class: 'slow-queue',
  title: 'a traffic shaper on a host slows all of its outbound traffic',
  isGone: (state, node) =>
    allOf(
      checkNodeServing(state, node),
      checkNoHostFault(state, node, 'slow-queue'),
      checkRoundTripNormal(state, node),
    ),
};

const linkFlapping: CauseClass<ClusterState> = {
  class: 'link-flapping',
  title: 'a network interface on a host is flapping',
  isGone: (state, node) => allOf(checkNodeServing(state, node), checkLinkStable(state, node)),
};

const cpuStarved: CauseClass<ClusterState> = {
  class: 'cpu-starved',
  title: 'a store process is starved of CPU',
  isGone: checkStoreNotSlow,
};

const diskSlow: CauseClass<ClusterState> = {
  class: 'disk-slow',
  title: "a store's disk is slow",
  isGone: checkStoreNotSlow,
};

const diskFull: CauseClass<ClusterState> = {
  class: 'disk-full',
  title: "a store's disk is nearly full",
  isGone: (state, store) => allOf(checkStoreServing(state, store), hasSpace(state, store)),
};

const grpcPaused: CauseClass<ClusterState> = {
  class: 'grpc-paused',
  title: 'a store is running and sending heartbeats, but accepts no connections from clients or peers',
  isGone: (state, store) => allOf(checkStoreServing(state, store), checkClientPortOpen(state, store)),
};

const storeOffline: CauseClass<ClusterState> = {
  class: 'store-offline',
  title: 'a store is being removed from the cluster, or has been removed',
  isGone: checkStoreServing,
};

const foreignScheduler: CauseClass<ClusterState> = {
  class: 'foreign-scheduler',
  title: 'a non-default scheduler is moving leaders or replicas',
  isGone: (state) => allOf(checkPdServing(state), ...checkPdMajorityIfAvailable(state), checkNoForeignScheduler(state)),
};

const schedulingStopped: CauseClass<ClusterState> = {
  class: 'scheduling-stopped',
  title: 'PD scheduling is disabled by a paused scheduler, a limit of 0 or halt-scheduling',
  isGone: (state) =>
    allOf(checkPdServing(state), ...checkPdMajorityIfAvailable(state), checkSchedulingUnblocked(state)),
};

/**
 * The complete list of causes that Medic can diagnose on a TiKV cluster. A cause counts as resolved only when PD and
 * every port and host that Medic can access all show that it is gone.
 */
export const CAUSES: readonly CauseClass<ClusterState>[] = [
  processDead,
  processFrozen,
  crashLoop,
  linkLoss,
  stoppedByRequest,
  pdStale,
  pdQuorumLost,
  pdDataLost,
  pdMemberDead,
  peerLinkLoss,
  linkSlow,
  packetFilter,
  slowQueue,
  linkFlapping,
  cpuStarved,
  diskSlow,
  diskFull,
  grpcPaused,
  storeOffline,
  foreignScheduler,
  schedulingStopped,
].map((cause) => ({ ...cause, advice: ADVICE[cause.class] }));

/**
 * Root causes to rule out before concluding that the cluster has too few stores or too much load. They produce the same
 * symptoms, such as slowness, leader imbalance or missing replicas. The queries for these causes also detect a store
 * that was stopped on purpose and a PD without quorum.
 */
export const UPSTREAM_CAUSES: readonly CauseName[] = ['process-dead', 'process-frozen', 'link-loss', 'pd-stale'];

const checkRunningAndResponding = (state: ClusterState, node: Target): readonly CheckVerdict[] => [
  ...ifAvailable(getProcessStatus(state, node), checkHostReportsRunning(state, node)),
  ...ifAvailable(getReachability(state, node), checkPortResponds(state, node)),
];

/**
 * Checks that the hosts report a majority of PD members as running. Returns no verdict if Medic lacks access to one of
 * those hosts, in which case the quorum that PD itself reports is enough.
 */
const checkPdMajorityIfAvailable = (state: ClusterState): readonly CheckVerdict[] =>
  state.health.pd.some(({ witness }) => isUnavailable(witness)) ? [] : [checkPdMajorityRunning(state)];

function checkStoreServing(state: ClusterState, store: Target): CheckVerdict {
  return allOf(...checkRunningAndResponding(state, store), checkPdReportsUp(state, store));
}

function checkNodeServing(state: ClusterState, node: Target): CheckVerdict {
  return isPdMember(state, node) ? checkPdMemberServing(state, node) : checkStoreServing(state, node);
}

function checkStoreNotSlow(state: ClusterState, store: Target): CheckVerdict {
  return allOf(
    checkStoreServing(state, store),
    checkSlowScoreNormal(state, store),
    ...ifAvailable(state.health.probe, checkStoreLatency(state, store)),
  );
}

/**
 * Checks that a restarted store is serving. PD keeps reporting a dead store as Up for a while, so the heartbeat must
 * come from the current process.
 */
function checkStoreRestarted(state: ClusterState, store: Target): CheckVerdict {
  return allOf(
    checkStoreServing(state, store),
    ...ifAvailable(getProcessStatus(state, store), checkHeartbeatSinceStart(state, store)),
  );
}

function checkPdMemberServing(state: ClusterState, member: Target): CheckVerdict {
  return allOf(...checkRunningAndResponding(state, member), checkMemberInQuorum(state, member));
}

const isPdMember = ({ health }: ClusterState, target: Target): boolean => health.pd.some(({ name }) => name === target);
