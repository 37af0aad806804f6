import type { MembershipSnapshot, RecordedCluster } from './recorded-cluster.js';
import { getMomentLabel, type Recording, type Scenario } from './recordings.js';

/** Initial state of a scenario: the leader and the stores. */
export interface ScenarioSetup {
  readonly leader: string;
  /** Name of the `/stores` recording that the scenario starts from, or `null` if there is none. */
  readonly stores: string | null;
  /** IDs of stores that the `stores` recording lists, but that had left the cluster before the scenario began. */
  readonly without?: readonly number[];
}

const HEALTHY: ScenarioSetup = { leader: 'pd1', stores: 'healthy/GET_pd.api.v1.stores' };

/** The initial state of every recorded scenario that is replayed. */
export const SETUPS: Readonly<Record<Scenario, ScenarioSetup>> = {
  'not-bootstrapped': { leader: 'pd1', stores: null },
  healthy: HEALTHY,
  'healthy-follower': HEALTHY,
  'store-silent': HEALTHY,
  'pd-leader-killed': { leader: 'pd1', stores: 'pd-leader-killed/GET_pd.api.v1.stores~pd0-before' },
  'store-errors': HEALTHY,
  'store-settings': HEALTHY,
  'store-remove-refused': { ...HEALTHY, without: [4] },
  'store-offline': HEALTHY,
  'store-force-remove': { leader: 'pd1', stores: 'store-force-remove/GET_pd.api.v1.stores~0s' },
  'region-states': HEALTHY,
  'hot-regions': HEALTHY,
  'scheduler-errors': HEALTHY,
  'scheduler-pause': HEALTHY,
  'scheduler-evict-leader': { leader: 'pd1', stores: 'scheduler-evict-leader/GET_pd.api.v1.stores~before' },
  'scheduler-grant-leader': { leader: 'pd1', stores: 'scheduler-evict-leader/GET_pd.api.v1.stores~before' },
  'leader-concentration': { leader: 'pd0', stores: 'leader-concentration/GET_pd.api.v1.stores~before' },
  'store-heartbeats-only-missing': {
    leader: 'pd0',
    stores: 'store-heartbeats-only-missing/GET_pd.api.v1.stores~disconnected',
  },
  'store-join': { leader: 'pd1', stores: 'store-join/GET_pd.api.v1.stores~joined-0s' },
  'store-silent-3-stores': { leader: 'pd0', stores: 'store-silent-3-stores/GET_pd.api.v1.stores~disconnected' },
  'store-slow-and-full': { leader: 'pd0', stores: 'store-slow-and-full/GET_pd.api.v1.stores~reported' },
  'stores-two-of-three-silent': {
    leader: 'pd0',
    stores: 'stores-two-of-three-silent/GET_pd.api.v1.stores~disconnected',
  },
  operators: HEALTHY,
  'config-changes': HEALTHY,
  admin: HEALTHY,
  'pd-member-removed': { leader: 'pd0', stores: 'pd-member-removed/GET_pd.api.v1.stores~after' },
  'pd-members': { leader: 'pd2', stores: 'healthy/GET_pd.api.v1.stores' },
};

export const SCENARIOS = Object.keys(SETUPS) as Scenario[];

const START_EPOCH_SECONDS = 1_796_040_028;
const ALL_MEMBERS = ['pd0', 'pd1', 'pd2'];
const MEMBER_DEAD = { leader: 'pd0', running: ['pd0', 'pd2'], knownClusterVersion: '8.5.5' };

/** Returns the leader and the running members at the time of a recording. */
export function getMembershipAt(exchange: Recording): MembershipSnapshot {
  const { scenario } = exchange;
  if (scenario === 'pd-member-removed') return { ...MEMBER_DEAD, startedAt: START_EPOCH_SECONDS };
  if (scenario === 'pd-leader-killed') return getMembershipDuringKill(exchange);
  if (exchange.name.endsWith('~priority-moved')) {
    return { leader: 'pd0', running: ALL_MEMBERS, startedAt: START_EPOCH_SECONDS, knownClusterVersion: '0.0.0' };
  }
  const leader = exchange.request.role === 'leader' ? exchange.request.member : SETUPS[scenario].leader;
  return { leader, running: ALL_MEMBERS, startedAt: START_EPOCH_SECONDS, knownClusterVersion: '0.0.0' };
}

function getMembershipDuringKill(exchange: Recording): MembershipSnapshot {
  const startedAt = 1_796_041_643;
  switch (getMomentLabel(exchange).replace(/^pd\d-/, '')) {
    case 'before':
      return { leader: 'pd1', running: ALL_MEMBERS, startedAt, knownClusterVersion: '0.0.0' };
    case 'at0.3s':
      return { leader: 'pd1', running: ['pd0', 'pd2'], startedAt, knownClusterVersion: '0.0.0' };
    case 'back':
      return { leader: 'pd0', running: ALL_MEMBERS, startedAt: 1_796_041_735, knownClusterVersion: '8.5.5' };
    default:
      return { leader: 'pd0', running: ['pd0', 'pd2'], startedAt, knownClusterVersion: '8.5.5' };
  }
}

/**
 * Events that happened in the real cluster between recorded requests, such as a leader moving. Each is keyed by a
 * request's recording name, and is simulated just before that request is replayed so that the responses match.
 */
export const EVENTS: Readonly<Record<string, (cluster: RecordedCluster, asked: Recording) => void>> = {
  'admin/POST_pd.api.v1.admin.unsafe.remove-failed-stores~3': (cluster, exchange) =>
    cluster.recordStoreHeartbeats(exchange),
  'operators/POST_pd.api.v1.operators~transfer-leader': (cluster) => cluster.moveLeader(11, 4),
  'operators/POST_pd.api.v1.operators~remove-peer': (cluster) => cluster.moveLeader(19, 2),
  'operators/POST_pd.api.v1.operators~remove-peer-leader': (cluster, exchange) =>
    cluster.recordStoreHeartbeats(exchange),
  // The added peer catches up and becomes a voter. The region then has one peer too many, so PD removes it again.
  'operators/GET_pd.api.v1.operators.15~add-peer-done': (cluster, exchange) => {
    cluster.recordStoreHeartbeats(exchange);
    cluster.addPeer(15, { peer: { id: 117, storeId: 2, role: 'Voter' }, data: 'whole' });
    cluster.removePeer(15, 2);
  },
  // The peer has been removed, so the rule checker finds that the region is one peer short.
  'operators/GET_pd.api.v1.operators.19~remove-peer': (cluster, exchange) => {
    cluster.recordStoreHeartbeats(exchange);
    cluster.removePeer(19, 4);
  },
  // The learner requested with add-learner exists but does not have its data yet.
  'operators/POST_pd.api.v1.operators~merge-not-adjacent': (cluster) =>
    cluster.addPeer(31, { peer: { id: 120, storeId: 2, role: 'Learner' }, data: 'pending' }),
  'store-slow-and-full/GET_pd.api.v1.scheduler-config.evict-slow-store-scheduler.list~evicted': (cluster, exchange) =>
    cluster.checkSlowStore(exchange),
  'store-slow-and-full/GET_pd.api.v1.scheduler-config.evict-slow-store-scheduler.list~back': (cluster, exchange) =>
    cluster.checkSlowStore(exchange),
  'store-join/GET_pd.api.v1.store.207~node-state-1': (cluster) => cluster.runStoreChecks(),
  'store-offline/GET_pd.api.v1.store.4~tombstone': (cluster) => cluster.drainStore(4),
  'store-force-remove/GET_pd.api.v1.store.3~tombstone': (cluster) => cluster.drainStore(3),
};
