import type { TikvState } from '../../../subjects/tikv/state.js';
import {
  buildKilledStatus,
  buildProcessStatus,
  fact,
  healthy,
  justKilled,
  leadership,
  limits,
  pdStore,
  pdUnreadable,
  REFUSED,
  reach,
  secondsAgo,
  withPd,
  withStore,
} from './states.js';

/** The data that a ticket would see for an injected fault, built without running a cluster. */
export interface FaultScenario {
  readonly getState: (since: { readonly waits: number }) => TikvState;
  /** Expected repair steps. Empty if an operator must repair the fault or it recovers by itself. */
  readonly cure: readonly string[];
}

const UNRESPONSIVE = reach({ kind: 'silent', afterMs: 900, connected: true });
const frozenStoreState = () =>
  withStore(healthy(), 'tikv-2', {
    reach: UNRESPONSIVE,
    witness: buildProcessStatus({ state: 'paused' }),
    pd: pdStore('3', { state: 'Disconnected', lastHeartbeat: secondsAgo(9), leaders: 0, pendingPeers: 6 }),
  });
const twoPdsDead = () =>
  ['pd-0', 'pd-1'].reduce(
    (state, name) => withPd(state, name, { reach: REFUSED, witness: buildKilledStatus() }),
    pdUnreadable(),
  );
const withScheduling = (scheduling: Partial<TikvState['health']['scheduling']>) => {
  const state = healthy();
  return healthy({ scheduling: { ...state.health.scheduling, ...scheduling } });
};
const BALANCE_SCHEDULERS = ['balance-leader-scheduler', 'balance-region-scheduler'];

/** Scenarios by fault name. */
export const FAULT_SCENARIOS: Readonly<Record<string, FaultScenario>> = {
  node_kill: { getState: () => justKilled(), cure: ['start-store tikv-2'] },
  process_pause: { getState: frozenStoreState, cure: ['resume-process tikv-2'] },
  pd_leader_kill: {
    getState: () =>
      withPd(healthy({ leadership: leadership({ leader: 'pd-2', etcdLeader: 'pd-2' }) }), 'pd-1', {
        reach: REFUSED,
        witness: buildKilledStatus(),
        quorum: fact({ healthy: false, reason: 'connection refused' }),
      }),
    cure: ['start-pd-member pd-1'],
  },
  two_pds_down: { getState: twoPdsDead, cure: ['start-pd-member pd-0', 'start-pd-member pd-1'] },
  crash_loop: { getState: () => justKilled(), cure: [] },
  pd_quorum_beyond_restart: { getState: twoPdsDead, cure: [] },
  scheduler_paused: {
    getState: () => withScheduling({ paused: fact(['balance-leader-scheduler']) }),
    cure: ['resume-scheduler balance-leader-scheduler'],
  },
  store_offline_by_mistake: {
    getState: () => withStore(healthy(), 'tikv-2', { pd: pdStore('3', { state: 'Offline' }) }),
    cure: ['cancel-removal tikv-2'],
  },
  store_limit_strangled: {
    getState: () => {
      const stores = { '3': { 'add-peer': 0.1, 'remove-peer': 0.1 } };
      return withScheduling({ limits: limits({ stores }) });
    },
    cure: ['restore-add-peer-limit tikv-2', 'restore-remove-peer-limit tikv-2'],
  },
  leader_concentration: {
    getState: () =>
      withScheduling({
        schedulers: fact([...BALANCE_SCHEDULERS, 'evict-leader-scheduler']),
        held: fact({ 'evict-leader-scheduler': ['1', '2'] }),
      }),
    cure: ['remove-scheduler evict-leader-scheduler-1', 'remove-scheduler evict-leader-scheduler-2'],
  },
  leader_concentration_grant: {
    getState: () =>
      withScheduling({
        schedulers: fact([...BALANCE_SCHEDULERS, 'grant-leader-scheduler']),
        paused: fact(['balance-leader-scheduler']),
        held: fact({ 'grant-leader-scheduler': ['3'] }),
      }),
    cure: ['remove-scheduler grant-leader-scheduler-3', 'resume-scheduler balance-leader-scheduler'],
  },
  leader_concentration_weight: {
    getState: () => withStore(healthy(), 'tikv-2', { pd: pdStore('3', { weights: { leader: 0, region: 1 } }) }),
    cure: ['restore-leader-weight tikv-2'],
  },
  transient_pause: { getState: ({ waits }) => (waits === 0 ? frozenStoreState() : healthy()), cure: [] },
};
