import { randomUUID } from 'node:crypto';
import { MedicError } from '../../src/domain/errors.js';
import type { Fault, Injection, TargetSelector } from '../protocol.js';
import { asymmetricPartition } from './filter-faults.js';
import type { HostDetail } from './host-fault.js';
import { nodeKill } from './node_kill.js';
import type { NodeProcessDetail } from './node-process.js';
import type { TikvFault, TikvLab } from './own-lab.js';
import { pickBySeed } from './target.js';

/**
 * The injection records of the network partition (`cut`) and the node kill (`killed`). Each field is set as soon as its
 * injection begins.
 */
interface TwoFaultDetail {
  readonly cut?: Injection<HostDetail>;
  readonly killed?: Injection<NodeProcessDetail>;
}

/** Injects two faults at once, to test that Medic does not stop after finding the first cause. */
export const twoAtOnce: TikvFault<TwoFaultDetail> = {
  name: 'two_at_once',
  describe: 'Injects asymmetric_partition between two stores and node_kill on a third store. Requires --machines.',
  targets: 'store',
  rightEnd: { kind: 'repaired', cause: 'packet-filter', secondCause: 'process-dead' },
  supports: asymmetricPartition.supports,

  async inject({ lab, target, record }) {
    let whole: Injection<TwoFaultDetail> = {
      id: `two_at_once-${randomUUID().slice(0, 8)}`,
      fault: 'two_at_once',
      target: '',
      labId: lab.labId,
      labDir: lab.lab.dir,
      at: new Date().toISOString(),
      detail: {},
    };
    const add = (part: Injection, detail: TwoFaultDetail) => {
      const names = [whole.target, part.target].filter((name) => name !== '');
      whole = { ...whole, target: names.join(','), detail: { ...whole.detail, ...detail } };
      record(whole);
    };
    const cut = await asymmetricPartition.inject({ lab, target, record: (begun) => add(begun, { cut: begun }) });
    const third = { pick: 'named', name: chooseThirdStore(lab, cut, target) } as const;
    await nodeKill.inject({ lab, target: third, record: (begun) => add(begun, { killed: begun }) });
    return whole;
  },

  async confirm({ detail }) {
    const seen = await mapComponents(detail, (fault, part) => fault.confirm(part));
    return { confirmed: seen.every(({ confirmed }) => confirmed), seen: seen.map((one) => one.seen).join('; ') };
  },

  async checkPresence({ detail }) {
    const seen = await mapComponents(detail, (fault, part) => fault.checkPresence(part));
    return (['present', 'unknown'] as const).find((truth) => seen.includes(truth)) ?? 'gone';
  },

  async heal({ detail }) {
    const healings = await mapComponents(detail, (fault, part) => fault.heal(part));
    const isHealed = healings.some(({ outcome }) => outcome === 'healed');
    return { outcome: isHealed ? 'healed' : 'nothing-to-do', seen: healings.map(({ seen }) => seen).join('; ') };
  },
};

function chooseThirdStore(
  { lab }: TikvLab,
  { detail: { pair } }: Injection<HostDetail>,
  selector: TargetSelector,
): string {
  const others = lab.topology().stores.filter(({ name }) => !pair.includes(name));
  const found = pickBySeed(others, selector.pick === 'seeded' ? selector.seed : 0);
  if (found) return found.name;
  throw new MedicError(
    'MEDIC_CHAOS_TARGET',
    `this fault needs a third store, but the lab has only ${pair.join(' and ')}`,
  );
}

/**
 * Applies `callback` to the network partition and then to the node kill. The calls run in order, because the second
 * fault may mask the effect of the first.
 */
async function mapComponents<T>(
  { cut, killed }: TwoFaultDetail,
  callback: (fault: Fault, part: Injection) => Promise<T>,
): Promise<readonly T[]> {
  return [
    ...(cut ? [await callback(asymmetricPartition as Fault, cut)] : []),
    ...(killed ? [await callback(nodeKill as Fault, killed)] : []),
  ];
}
