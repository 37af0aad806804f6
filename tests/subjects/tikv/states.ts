import { type Instant, instant } from '../../../src/domain/ids.js';
import { type Gap, gap, known } from '../../../src/domain/monitor/reading.js';
import type { ProcessStatus } from '../../../subjects/shared/processes/status.js';
import type {
  ClientPort,
  ClusterHealth,
  PdMember,
  PdStore,
  Reachability,
  ScheduleLimits,
  Store,
  TikvState,
} from '../../../subjects/tikv/state.js';

/** Timestamp of all cluster states in this file. */
export const AT = '2026-11-30T14:00:00.000Z';
const READING_META = { at: AT, source: 'test' };

/** Returns the time `seconds` before the cluster state was observed. */
export const secondsAgo = (seconds: number): Instant => instant(Date.parse(AT) - seconds * 1_000);

export const NO_RESPONSE: Gap = gap('no answer', READING_META);
export const fact = <T>(value: T) => known(value, READING_META);
export const reach = (value: Reachability) => fact<Reachability>(value);
export const REFUSED = reach({ kind: 'refused' });
export const RESPONDING = reach({ kind: 'answers', status: 200, ms: 2 });

export const OPEN_PORT = fact<ClientPort>({ kind: 'open' });

export function buildProcessStatus(changes: Partial<ProcessStatus> = {}) {
  return fact<ProcessStatus>({
    state: 'running',
    stoppedByRequest: false,
    pid: 4711,
    startedAt: secondsAgo(3_600),
    finishedAt: null,
    exitCode: null,
    signal: null,
    starts: 1,
    hasData: true,
    ...changes,
  });
}

/** Builds the status of a process that was killed a few seconds ago. */
export const buildKilledStatus = (changes: Partial<ProcessStatus> = {}) =>
  buildProcessStatus({
    state: 'exited',
    pid: null,
    exitCode: 137,
    signal: 'SIGKILL',
    finishedAt: secondsAgo(2),
    ...changes,
  });

export function pdStore(id: string, changes: Partial<PdStore> = {}) {
  return fact<PdStore>({
    id,
    state: 'Up',
    lastHeartbeat: secondsAgo(1),
    startedAt: secondsAgo(3_600),
    leaders: 6,
    regions: 18,
    leaderScore: 6,
    regionScore: 100,
    weights: { leader: 1, region: 1 },
    pendingPeers: 0,
    slowScore: 1,
    networkSlowScores: {},
    available: '9GiB',
    capacity: '10GiB',
    ...changes,
  });
}

export function pd(name: string, changes: Partial<PdMember> = {}): PdMember {
  return {
    name,
    clientUrl: `http://${name}`,
    reach: RESPONDING,
    startedAt: fact(secondsAgo(3_600)),
    quorum: fact({ healthy: true, reason: '' }),
    witness: buildProcessStatus(),
    ...changes,
  };
}

export function leadership(changes: Partial<Extract<ClusterHealth['leadership'], { known: true }>['value']> = {}) {
  return fact({
    leader: 'pd-1',
    etcdLeader: 'pd-1',
    members: ['pd-0', 'pd-1', 'pd-2'],
    seenSince: secondsAgo(600),
    seenBy: 'first-look' as const,
    ...changes,
  });
}

const DEFAULT_STORE_LIMITS = { 'add-peer': 15, 'remove-peer': 15 };

/** Builds PD's default limits with `changes` applied. */
export const limits = (changes: Partial<ScheduleLimits> = {}) =>
  fact<ScheduleLimits>({
    leaders: 4,
    halted: false,
    regions: 2048,
    replicas: 64,
    stores: {
      '1': DEFAULT_STORE_LIMITS,
      '2': DEFAULT_STORE_LIMITS,
      '3': DEFAULT_STORE_LIMITS,
      '4': DEFAULT_STORE_LIMITS,
    },
    ...changes,
  });

/** Builds a healthy cluster state with three PD members, four stores and the placement of three regions. */
export function healthy(changes: Partial<ClusterHealth> = {}): TikvState {
  return {
    at: AT,
    profile: 'fast',
    health: {
      pd: [pd('pd-0'), pd('pd-1'), pd('pd-2')],
      leadership: leadership(),
      stores: [0, 1, 2, 3].map((index) => ({
        name: `tikv-${index}`,
        pd: pdStore(String(index + 1)),
        reach: RESPONDING,
        clientPort: OPEN_PORT,
        witness: buildProcessStatus(),
      })),
      regions: {
        total: fact(24),
        withLeader: fact(24),
        pendingPeer: fact(0),
        downPeer: fact(0),
        missingPeer: fact(0),
      },
      reads: fact({ served: 12, servingStores: 4 }),
      probe: fact({
        regionsOk: 24,
        regionsFailed: 0,
        errors: {},
        p50Ms: 2,
        p99Ms: 9,
        byStore: { 'tikv-0': 2, 'tikv-1': 2, 'tikv-2': 2, 'tikv-3': 2 },
      }),
      scheduling: {
        schedulers: fact(['balance-leader-scheduler', 'balance-region-scheduler']),
        paused: fact([]),
        limits: limits(),
        held: fact({}),
      },
      trends: { rises: fact([]), mostLeaders: fact({}), deafSince: {}, shutSince: {} },
      ...changes,
    },
    placement: fact({
      regions: [
        region('14', ['tikv-1', 'tikv-2', 'tikv-3']),
        region('18', ['tikv-0', 'tikv-1', 'tikv-2']),
        region('22', ['tikv-0', 'tikv-1', 'tikv-3']),
      ],
    }),
  };
}

export function region(id: string, voters: readonly string[], pending: readonly string[] = []) {
  return { id, voters, learners: [], leader: voters[0] ?? null, pending, down: [] };
}

/** Returns a copy of the cluster state with changes to one store. */
export function withStore(state: TikvState, name: string, changes: Partial<Store>): TikvState {
  const stores = state.health.stores.map((store) => (store.name === name ? { ...store, ...changes } : store));
  return { ...state, health: { ...state.health, stores } };
}

/** Returns a copy of the cluster state with changes to one PD member. */
export function withPd(state: TikvState, name: string, changes: Partial<PdMember>): TikvState {
  const members = state.health.pd.map((member) => (member.name === name ? { ...member, ...changes } : member));
  return { ...state, health: { ...state.health, pd: members } };
}

/** Builds the cluster state just after tikv-2 received SIGKILL, before PD has noticed. */
export const justKilled = (state = healthy()): TikvState =>
  withStore(state, 'tikv-2', { reach: REFUSED, witness: buildKilledStatus() });

/** Builds a cluster state in which every request that needs a PD leader failed. */
export const pdUnreadable = (state = healthy()): TikvState => ({
  ...state,
  placement: NO_RESPONSE,
  health: {
    ...state.health,
    pd: state.health.pd.map((member) => ({ ...member, quorum: fact({ healthy: false, reason: 'RAFT NO LEADER' }) })),
    leadership: NO_RESPONSE,
    stores: state.health.stores.map((store) => ({ ...store, pd: NO_RESPONSE })),
    regions: {
      total: NO_RESPONSE,
      withLeader: NO_RESPONSE,
      pendingPeer: NO_RESPONSE,
      downPeer: NO_RESPONSE,
      missingPeer: NO_RESPONSE,
    },
    scheduling: { schedulers: NO_RESPONSE, paused: NO_RESPONSE, limits: NO_RESPONSE, held: NO_RESPONSE },
    trends: { rises: NO_RESPONSE, mostLeaders: NO_RESPONSE, deafSince: {}, shutSince: {} },
  },
});
