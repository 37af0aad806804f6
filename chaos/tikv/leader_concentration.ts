import type { LabTopology } from '../../lab/labd/topology.js';
import type { Injection } from '../protocol.js';
import { listPdStores, type PdStoreInfo, readPd } from './pd-api.js';
import { type PdConfigDetail, pdConfigFault } from './pd-config-fault.js';
import { chooseTargetStore } from './process-fault.js';

const BALANCE_SCHEDULER = 'balance-leader-scheduler';
/**
 * Number of region leaders above an even share that the target store must have before the fault counts as having taken
 * effect. The number is small because PD tolerates an imbalance of five leaders, and because a store can only lead
 * regions for which it has a replica.
 */
const MIN_EXTRA_LEADERS = 2;
/** Time allowed for the leaders to move to the target. It is long because PD moves only a few leaders at a time. */
const CONFIRM_TIMEOUT_MS = 60_000;

const COMMON = {
  targets: 'store',
  rightEnd: { kind: 'repaired', cause: 'foreign-scheduler/cluster' },
  confirmWithinMs: CONFIRM_TIMEOUT_MS,
} as const;

/**
 * Simulates an operator who evicts leaders from one store after another for a rolling restart and forgets to remove the
 * evictions.
 */
export const leaderConcentration = pdConfigFault({
  ...COMMON,
  name: 'leader_concentration',
  moves: 'leaders',
  describe: 'PD evicts leaders from all other stores, until one store leads every region that it hosts.',
  plan: async (lab, selector) => {
    const { name } = await chooseTargetStore(lab, selector);
    const others = (await listPdStores(lab.lab.topology())).filter((store) => store.name !== name);
    return {
      target: name,
      orders: others.map(({ id }) => addSchedulerRequest('evict-leader-scheduler', id)),
      undo: others.map(({ id }) => removeSchedulerRequest('evict-leader-scheduler', id)),
      storeId: null,
    };
  },
  observe: (topology, injection) => observeLeaders(topology, injection, 'evict-leader-scheduler'),
});

/**
 * Tells PD to move all region leaders to one store. Also pauses PD's `balance-leader` scheduler, which would otherwise
 * keep moving them away again.
 */
export const leaderConcentrationGrant = pdConfigFault({
  ...COMMON,
  name: 'leader_concentration_grant',
  moves: 'leaders',
  describe: 'All leaders are granted to one store while balance-leader is paused.',
  plan: async (lab, selector) => {
    const { name } = await chooseTargetStore(lab, selector);
    const id = (await listPdStores(lab.lab.topology())).find((store) => store.name === name)?.id ?? 0;
    return {
      target: name,
      orders: [pauseBalanceRequest(3_600), addSchedulerRequest('grant-leader-scheduler', id)],
      undo: [removeSchedulerRequest('grant-leader-scheduler', id), pauseBalanceRequest(0)],
      storeId: id,
    };
  },
  observe: (topology, injection) => observeLeaders(topology, injection, 'grant-leader-scheduler'),
});

/**
 * Simulates an operator who lowers the leader weights of all other stores for maintenance and forgets to restore them,
 * so PD moves their leaders to the target. The fault is considered gone as soon as the weights are restored, because PD
 * tolerates the imbalance that remains.
 */
export const leaderConcentrationWeight = pdConfigFault({
  ...COMMON,
  name: 'leader_concentration_weight',
  rightEnd: { kind: 'repaired', cause: 'scheduling-stopped/cluster' },
  describe: 'All other stores get leader weight 0, so PD moves almost all their leaders to one store.',
  plan: async (lab, selector) => {
    const { name } = await chooseTargetStore(lab, selector);
    const others = (await listPdStores(lab.lab.topology())).filter((store) => store.name !== name);
    return {
      target: name,
      orders: others.map(({ id }) => setWeightRequest(id, 0)),
      undo: others.map(({ id }) => setWeightRequest(id, 1)),
      storeId: null,
    };
  },
  observe: async (topology, { target }) => {
    const stores = await listPdStores(topology);
    const others = stores.filter(({ name }) => name !== target);
    const led = Math.max(...others.map(({ leaders }) => leaders));
    const { leaders = 0 } = stores.find(({ name }) => name === target) ?? {};
    return {
      isApplied: others.some(({ leaderWeight }) => leaderWeight === 0),
      hasEffect: leaders > led && leaders >= evenShare(stores) + MIN_EXTRA_LEADERS,
      description: `${target} has ${leaders} leaders; every other store has at most ${led}`,
    };
  },
});

const evenShare = (stores: readonly PdStoreInfo[]): number =>
  stores.reduce((sum, { leaders }) => sum + leaders, 0) / stores.length;

async function observeLeaders(topology: LabTopology, { target }: Injection<PdConfigDetail>, scheduler: string) {
  const [names, stores] = await Promise.all([
    readPd<readonly string[]>(topology, '/schedulers'),
    listPdStores(topology),
  ]);
  const { leaders = 0, regions = 0 } = stores.find(({ name }) => name === target) ?? {};
  const isPresent = names.includes(scheduler);
  return {
    isApplied: isPresent,
    // The target can only lead regions that have a replica on it, so the fault has its full effect once the target
    // leads all of those regions.
    hasEffect: regions > 0 && leaders === regions,
    description: `${target} leads ${leaders} of its ${regions} regions; ${scheduler} ${isPresent ? 'is present' : 'is gone'}`,
  };
}

const addSchedulerRequest = (name: string, id: number) => ({
  method: 'POST' as const,
  path: '/schedulers',
  body: { name, store_id: id },
});
const setWeightRequest = (id: number, leader: number) => ({
  method: 'POST' as const,
  path: `/store/${id}/weight`,
  body: { leader, region: 1 },
});
const removeSchedulerRequest = (name: string, id: number) => ({
  method: 'DELETE' as const,
  path: `/schedulers/${name}-${id}`,
});
const pauseBalanceRequest = (delay: number) => ({
  method: 'POST' as const,
  path: `/schedulers/${BALANCE_SCHEDULER}`,
  body: { delay },
});
