import type { Lab } from '../../lab/labd/client.js';
import type { LabTopology } from '../../lab/labd/topology.js';
import { MedicError } from '../../src/domain/errors.js';
import type { Fault, FaultInfo, FaultPlan } from '../protocol.js';
import { chooseStore } from './adapter.js';
import { listPdStores, type PdRequest, readPd, requestPd } from './pd-api.js';

// These faults are code because they compute with PD's JSON, and because they must run where there is no curl.

interface PdDetail {
  /** The requests that apply the fault. */
  readonly orders: readonly PdRequest[];
  readonly undo: readonly PdRequest[];
  /** PD's ID of the affected store, or `null` if the requests are not about the target. */
  readonly storeId: number | null;
}

type Store = Awaited<ReturnType<typeof listPdStores>>[number];

interface PdFaultSpec extends Pick<FaultInfo, 'name' | 'describe' | 'wants'> {
  readonly cause: string;
  /** The target's name, if the fault is not about one store. */
  readonly target?: string;
  /** Set if the fault lasts until its effect has worn off, and not only until the configuration is restored. */
  readonly lingers?: true;
  plan(store: Store, others: readonly Store[], topology: LabTopology): PdDetail | Promise<PdDetail>;
  /** `hasEffect` defaults to `isApplied`. */
  observe(
    topology: LabTopology,
    plan: FaultPlan<PdDetail>,
  ): Promise<{ isApplied: boolean; hasEffect?: boolean; description: string }>;
}

const pdFault = ({ cause, target, lingers, plan, observe, ...info }: PdFaultSpec): Fault<PdDetail, Lab> => ({
  ...info,
  targets: target ? 'pd' : 'store',
  rightEnd: { kind: 'repaired', cause },
  // PD moves only a few leaders at a time.
  confirmWithinMs: 60_000,
  async plan(lab, selector) {
    const { name } = await chooseStore(lab, target ? { pick: 'most-leaders' } : selector);
    const { store, others } = await findStore(lab.topology(), name);
    if (!store) throw new MedicError('MEDIC_CHAOS_TARGET', `PD does not list ${name}`);
    return { target: target ?? name, detail: await plan(store, others, lab.topology()) };
  },
  async apply(lab, { detail }) {
    for (const order of detail.orders) await requestPd(lab.topology(), order);
  },
  async measure(lab, planned) {
    const { isApplied, hasEffect = isApplied, description } = await observe(lab.topology(), planned);
    return { isPresent: hasEffect, description };
  },
  async observe(lab, planned) {
    const { isApplied, hasEffect, description } = await observe(lab.topology(), planned);
    return { isPresent: isApplied || Boolean(lingers && hasEffect), description };
  },
  async undo(lab, planned) {
    const { isApplied } = await observe(lab.topology(), planned);
    // A 404 means that this part has already been undone.
    if (isApplied) for (const order of planned.detail.undo) await requestPd(lab.topology(), order, 404);
    return isApplied;
  },
});

async function findStore(topology: LabTopology, name: string) {
  const stores = await listPdStores(topology);
  return { store: stores.find((one) => one.name === name), others: stores.filter((one) => one.name !== name) };
}

const BALANCE = 'balance-leader-scheduler';
const EVICT = 'evict-leader-scheduler';
const GRANT = 'grant-leader-scheduler';
const THROTTLED_LIMIT = 0.1;
/** PD tolerates an imbalance of five leaders, and a store can only lead regions of which it has a replica. */
const MIN_EXTRA_LEADERS = 2;

const post = (path: string, body?: object): PdRequest => ({ method: 'POST', path, body });
const pauseBalance = (delay: number) => post(`/schedulers/${BALANCE}`, { delay });
const addScheduler = (name: string, { id }: Store) => post('/schedulers', { name, store_id: id });
const dropScheduler = (name: string, { id }: Store): PdRequest => ({
  method: 'DELETE',
  path: `/schedulers/${name}-${id}`,
});
const setWeight = ({ id }: Store, leader: number) => post(`/store/${id}/weight`, { leader, region: 1 });
const readLimits = async (topology: LabTopology, id: number | null) =>
  (await readPd<Record<string, Record<string, number>>>(topology, '/stores/limit'))[String(id)] ?? {};

async function observeLeaders(scheduler: string, topology: LabTopology, { target }: FaultPlan) {
  const isApplied = (await readPd<readonly string[]>(topology, '/schedulers')).includes(scheduler);
  const { leaders = 0, regions = 0 } = (await findStore(topology, target)).store ?? {};
  const description = `${target} leads ${leaders} of its ${regions} regions; ${scheduler} is ${isApplied ? 'present' : 'gone'}`;
  return { isApplied, hasEffect: regions > 0 && leaders === regions, description };
}

export const PD_FAULTS: readonly Fault[] = [
  // As a data import tool leaves it. The pause is stored only in the PD leader's memory.
  pdFault({
    name: 'scheduler_paused',
    describe: "PD's balance-leader scheduler is paused for an hour and not resumed.",
    cause: 'scheduling-stopped/cluster',
    target: BALANCE,
    plan: () => ({ orders: [pauseBalance(3_600)], undo: [pauseBalance(0)], storeId: null }),
    async observe(topology) {
      const paused = (await readPd<readonly string[] | null>(topology, '/schedulers?status=paused')) ?? [];
      return {
        isApplied: paused.includes(BALANCE),
        description: `paused PD schedulers: ${paused.join(', ') || 'none'}`,
      };
    },
  }),
  pdFault({
    name: 'store_offline_by_mistake',
    describe: 'A healthy store is marked for removal in PD, which schedules its regions to move away.',
    cause: 'store-offline',
    // A store with a few tiny regions would become a tombstone before its removal could be observed. PD moves full-size
    // regions at only 15 per minute to each store. 96 MiB was TiKV's default region size before v8.4.
    wants: { regions: 60, regionMib: 96 },
    plan: ({ id }) => ({
      orders: [post(`/store/${id}/state?state=Offline`)],
      undo: [post(`/store/${id}/state?state=Up`)],
      storeId: id,
    }),
    async observe(topology, { target }) {
      const state = (await findStore(topology, target)).store?.state ?? 'not listed';
      const isApplied = ['Offline', 'Tombstone', 'not listed'].includes(state);
      return { isApplied, description: `PD reports ${target} as ${state}` };
    },
  }),
  pdFault({
    name: 'store_limit_strangled',
    describe: 'PD is limited to moving one peer every 10 minutes to or from a store.',
    cause: 'scheduling-stopped/cluster',
    async plan({ id }, _, topology) {
      const old = await readLimits(topology, id);
      const set = (rate?: number) =>
        ['add-peer', 'remove-peer'].map((type) => post(`/store/${id}/limit`, { type, rate: rate ?? old[type] }));
      return { orders: set(THROTTLED_LIMIT), undo: set(), storeId: id };
    },
    async observe(topology, { target, detail }) {
      const { 'add-peer': add, 'remove-peer': remove } = await readLimits(topology, detail.storeId);
      const description = `${target} is limited to adding ${add} and removing ${remove} peers per minute`;
      return { isApplied: [add, remove].includes(THROTTLED_LIMIT), description };
    },
  }),
  // As after a rolling restart whose evictions were never removed.
  pdFault({
    name: 'leader_concentration',
    describe: 'PD evicts leaders from all other stores, until one store leads every region that it hosts.',
    cause: 'foreign-scheduler/cluster',
    lingers: true,
    plan: (_, others) => ({
      orders: others.map((store) => addScheduler(EVICT, store)),
      undo: others.map((store) => dropScheduler(EVICT, store)),
      storeId: null,
    }),
    observe: (topology, plan) => observeLeaders(EVICT, topology, plan),
  }),
  pdFault({
    name: 'leader_concentration_grant',
    describe: 'All leaders are granted to one store while balance-leader is paused.',
    cause: 'foreign-scheduler/cluster',
    lingers: true,
    plan: (store) => ({
      orders: [pauseBalance(3_600), addScheduler(GRANT, store)],
      undo: [dropScheduler(GRANT, store), pauseBalance(0)],
      storeId: store.id,
    }),
    observe: (topology, plan) => observeLeaders(GRANT, topology, plan),
  }),
  // This one is gone as soon as the weights are restored, because PD tolerates the imbalance that remains.
  pdFault({
    name: 'leader_concentration_weight',
    describe: 'All other stores get leader weight 0, so PD moves almost all their leaders to one store.',
    cause: 'scheduling-stopped/cluster',
    plan: (_, others) => ({
      orders: others.map((store) => setWeight(store, 0)),
      undo: others.map((store) => setWeight(store, 1)),
      storeId: null,
    }),
    async observe(topology, { target }) {
      const { store: { leaders = 0 } = {}, others } = await findStore(topology, target);
      const most = Math.max(...others.map((other) => other.leaders));
      const evenShare = others.reduce((sum, other) => sum + other.leaders, leaders) / (others.length + 1);
      return {
        isApplied: others.some(({ leaderWeight }) => leaderWeight === 0),
        hasEffect: leaders > most && leaders >= evenShare + MIN_EXTRA_LEADERS,
        description: `${target} has ${leaders} leaders; every other store has at most ${most}`,
      };
    },
  }),
];
