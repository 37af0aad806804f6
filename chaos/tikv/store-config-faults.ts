import { MedicError } from '../../src/domain/errors.js';
import type { TargetSelector } from '../protocol.js';
import type { TikvLab } from './own-lab.js';
import { listPdStores, type PdStoreInfo, readPd } from './pd-api.js';
import { pdConfigFault } from './pd-config-fault.js';
import { chooseTargetStore } from './process-fault.js';

const THROTTLED_LIMIT = 0.1;

/**
 * A lab size that resembles a cluster with real data, so that removing a store takes time. A store with a few tiny
 * regions would reach the `Tombstone` state before its removal could be observed. PD moves full-size regions at only 15
 * per minute to each store. 96 MiB was TiKV's default region split size before v8.4.
 */
const LARGE_LAB_SHAPE = { regions: 60, regionMib: 96 };

/** Simulates an operator who removes the wrong store. The process is unaffected, but PD moves its regions away. */
export const storeOfflineByMistake = pdConfigFault({
  name: 'store_offline_by_mistake',
  describe: 'A healthy store is marked for removal in PD, which schedules its regions to move away.',
  targets: 'store',
  rightEnd: { kind: 'repaired', cause: 'store-offline' },
  wants: LARGE_LAB_SHAPE,
  confirmWithinMs: 3_000,
  plan: async (lab, selector) => {
    const { name, id } = await choosePdStore(lab, selector);
    const state = (to: string) => ({ method: 'POST' as const, path: `/store/${id}/state?state=${to}` });
    return { target: name, orders: [state('Offline')], undo: [state('Up')], storeId: id };
  },
  observe: async (topology, { target }) => {
    const state = (await listPdStores(topology)).find(({ name }) => name === target)?.state ?? 'not listed';
    const isPresent = state === 'Offline' || state === 'Tombstone' || state === 'not listed';
    return { isApplied: isPresent, hasEffect: isPresent, description: `PD reports ${target} as ${state}` };
  },
});

/**
 * Simulates an operator who lowered a store's scheduling rate limit in PD and did not restore it. The effect shows only
 * when PD needs to move replicas.
 */
export const storeLimitStrangled = pdConfigFault({
  name: 'store_limit_strangled',
  describe: 'PD is limited to moving one peer every 10 minutes to or from a store.',
  targets: 'store',
  rightEnd: { kind: 'repaired', cause: 'scheduling-stopped/cluster' },
  confirmWithinMs: 3_000,
  plan: async (lab, selector) => {
    const { name, id } = await choosePdStore(lab, selector);
    const old = (await readStoreLimits(lab.lab.topology()))[id];
    if (!old) throw new MedicError('MEDIC_CHAOS_TARGET', `PD reports no store limit for ${name}`);
    const set = (type: 'add-peer' | 'remove-peer', rate: number) => ({
      method: 'POST' as const,
      path: `/store/${id}/limit`,
      body: { type, rate },
    });
    return {
      target: name,
      orders: [set('add-peer', THROTTLED_LIMIT), set('remove-peer', THROTTLED_LIMIT)],
      undo: [set('add-peer', old['add-peer']), set('remove-peer', old['remove-peer'])],
      storeId: id,
    };
  },
  observe: async (topology, { target, detail: { storeId } }) => {
    const limit = (await readStoreLimits(topology))[String(storeId)];
    const [add, remove] = [limit?.['add-peer'], limit?.['remove-peer']];
    const isPresent = add === THROTTLED_LIMIT || remove === THROTTLED_LIMIT;
    return {
      isApplied: isPresent,
      hasEffect: isPresent,
      description: `${target} is limited to adding ${add} and removing ${remove} peers per minute`,
    };
  },
});

type Limits = Readonly<Record<string, { readonly 'add-peer': number; readonly 'remove-peer': number }>>;

const readStoreLimits = (topology: Parameters<typeof readPd>[0]): Promise<Limits> =>
  readPd<Limits>(topology, '/stores/limit');

async function choosePdStore(lab: TikvLab, selector: TargetSelector): Promise<PdStoreInfo> {
  const { name } = await chooseTargetStore(lab, selector);
  const found = (await listPdStores(lab.lab.topology())).find((store) => store.name === name);
  if (found) return found;
  throw new MedicError('MEDIC_CHAOS_TARGET', `PD does not list ${name}`);
}
