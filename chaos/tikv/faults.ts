import type { Lab } from '../../lab/labd/client.js';
import { MedicError } from '../../src/domain/errors.js';
import { inReleasedOrder, listBundledFiles, readFaultFiles } from '../injectors/fault-file.js';
import type { ScriptDetail } from '../injectors/script.js';
import { pickBySeed } from '../injectors/target.js';
import { CONTROL, type Fault, type FaultPlan, type FaultSet, type Observation } from '../protocol.js';
import { TIKV_ADAPTER } from './adapter.js';
import { PD_FAULTS } from './pd-faults.js';

export const readTikvFaults = (files: readonly string[]): FaultSet => readFaultFiles(files, TIKV_ADAPTER);

const { faults, symptoms } = readTikvFaults(listBundledFiles('tikv'));
const [cut, kill] = ['asymmetric_partition', 'node_kill'].map((name) => faults.find((fault) => fault.name === name));

/** `killed` is missing from an older record if the injector died between the two faults. */
interface TwoPlans {
  readonly cut: FaultPlan;
  readonly killed?: FaultPlan;
}

/** Calls `step` for the partition and then for the kill, because the second fault may mask the first one's effect. */
async function forBoth<T>({ detail }: FaultPlan<TwoPlans>, step: (fault: Fault, plan: FaultPlan) => Promise<T>) {
  const first = cut ? [await step(cut, detail.cut)] : [];
  return kill && detail.killed ? [...first, await step(kill, detail.killed)] : first;
}

const combine = (seen: readonly Observation[], need: 'some' | 'every'): Observation => ({
  isPresent: seen[need](({ isPresent }) => isPresent),
  description: seen.map(({ description }) => description).join('; '),
});

/** Tests that Medic does not stop after finding the first cause. */
const TWO_AT_ONCE: Fault<TwoPlans, Lab> = {
  name: 'two_at_once',
  describe: 'Injects asymmetric_partition between two stores and node_kill on a third store. Requires --machines.',
  targets: 'store',
  rightEnd: { kind: 'repaired', cause: 'packet-filter', secondCause: 'process-dead' },
  needsMachines: true,
  async plan(lab, selector) {
    const first = (await cut?.plan(lab, selector)) as FaultPlan<ScriptDetail>;
    const others = lab.topology().stores.filter(({ name }) => !first.detail.pair.includes(name));
    const third = pickBySeed(others, selector);
    if (!third) throw new MedicError('MEDIC_CHAOS_TARGET', 'this fault needs three stores');
    const killed = await kill?.plan(lab, { pick: 'named', name: third.name });
    return { target: `${first.target},${third.name}`, detail: { cut: first, killed } };
  },
  apply: (lab, plans, selector) => forBoth(plans, (fault, plan) => fault.apply(lab, plan, selector)),
  measure: async (lab, plans) =>
    combine(await forBoth(plans, (fault, plan) => (fault.measure ?? fault.observe)(lab, plan)), 'every'),
  observe: async (lab, plans) => combine(await forBoth(plans, (fault, plan) => fault.observe(lab, plan)), 'some'),
  undo: async (lab, plans) => (await forBoth(plans, async (fault, plan) => fault.undo?.(lab, plan))).includes(true),
};

const RELEASED = `node_kill process_pause node_restart pd_leader_kill two_pds_down crash_loop bad_option
pd_quorum_beyond_restart scheduler_paused scheduling_halted store_offline_by_mistake store_limit_strangled
leader_concentration leader_concentration_grant leader_concentration_weight transient_pause asymmetric_partition
network_partition packet_loss disk_pressure bandwidth_cap latency latency_high cpu_throttle rule_put_back
setting_changed two_at_once link_flap none`;

export const TIKV_FAULTS: FaultSet = {
  faults: inReleasedOrder([...faults, ...PD_FAULTS, TWO_AT_ONCE, CONTROL], RELEASED),
  symptoms,
};
