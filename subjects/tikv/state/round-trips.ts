import type { Target } from '../../../src/domain/ids.js';
import { parseAddress } from '../../../src/subject/address.js';
import { lowerMedian } from '../../../src/util/statistics.js';
import { getHostState } from '../../shared/host-diagnostics/view.js';
import type { TikvState } from '../state.js';

/** Traffic loss between a node and one other node. */
export interface BrokenLink {
  readonly other: Target;
  /** Description of the loss, such as `packets from tikv-2 to tikv-0 are lost`. */
  readonly description: string;
}

/**
 * Lists the nodes that a node cannot reach, with the direction of the loss. If a host receives connection attempts but
 * its replies never arrive, its outbound traffic is lost. If neither side receives anything, both directions are
 * blocked.
 */
export function listBrokenLinks(state: TikvState, node: Target): readonly BrokenLink[] {
  const members = listMembers(state);
  const getAddress = (name: Target) => members.find((member) => member.name === name)?.address;
  const hears = (from: Target, to: Target) =>
    getHostState(state, from)?.roundTrips?.worst.find(({ address }) => address === getAddress(to))?.hears;
  return members.flatMap(({ name: other }) => {
    const [here, there] = [hears(node, other), hears(other, node)];
    if (other === node || (here === undefined && there === undefined)) return [];
    if (here === 'calls') return [{ other, description: `packets from ${node} to ${other} are lost` }];
    if (there === 'calls') return [{ other, description: `packets from ${other} to ${node} are lost` }];
    return here === there ? [{ other, description: `${node} and ${other} cannot reach each other` }] : [];
  });
}

/** Percentage of time that a node is runnable but waiting for CPU, compared with the nodes on other hosts. */
export interface CpuPressure {
  readonly percent: number;
  readonly othersPercent: number;
  readonly isStarved: boolean;
}

const STARVED_PERCENT = 60;

/** Returns a node's CPU wait, or `null` if its host does not measure it. */
export function getCpuPressure(state: TikvState, node: Target): CpuPressure | null {
  const shares = (state.units ?? []).flatMap((unit) => {
    const waiting = getHostState(state, unit.node)?.waiting;
    return waiting ? [{ node: unit.node, percent: waiting[unit.name] ?? 0 }] : [];
  });
  const own = shares.find((share) => share.node === node);
  if (!own) return null;
  const othersPercent = lowerMedian(shares.filter((share) => share !== own).map(({ percent }) => percent)) ?? 0;
  const isStarved = own.percent >= STARVED_PERCENT && own.percent >= 2 * othersPercent;
  return { percent: own.percent, othersPercent, isStarved };
}

/** Describes a node's CPU wait next to that of the other nodes. */
export const describeCpuPressure = (node: Target, { percent, othersPercent }: CpuPressure): string =>
  `${node} waits for CPU ${Math.round(percent)}% of the time, other nodes ${Math.round(othersPercent)}%`;

/** Lists every node with the address that other nodes use for its host. */
const listMembers = ({ health }: TikvState): readonly { readonly name: Target; readonly address: string }[] => [
  ...health.pd.map(({ name, clientUrl }) => ({ name, address: new URL(clientUrl).hostname })),
  ...health.stores.flatMap(({ name, pd }) =>
    pd.known && pd.value?.address !== undefined ? [{ name, address: parseAddress(pd.value.address).host }] : [],
  ),
];
