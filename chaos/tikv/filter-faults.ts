import type { Lab } from '../../lab/labd/client.js';
import { MedicError } from '../../src/domain/errors.js';
import { type TargetSelector, TYPED_CHANGES } from '../protocol.js';
import { getNodeAddress, measureConnectMs } from './connectivity.js';
import { type HostDetail, type HostFaultScripts, hostFault, type Measurement } from './host-fault.js';
import type { TikvLab } from './own-lab.js';
import { chooseTargetStore } from './process-fault.js';
import { pickBySeed } from './target.js';

/**
 * Builds the scripts that add, remove and check firewall rules. Each rule is given as the arguments to `iptables -I`,
 * and the rules are inserted in order.
 */
export function buildFirewallScripts(node: string, rules: readonly string[]): HostFaultScripts {
  const each = (operation: string, after = '') => rules.map((rule) => `iptables -w ${operation} ${rule}${after}`);
  return {
    node,
    harm: each('-I').join(' && '),
    undo: `${each('-D', ' 2>/dev/null').join('; ')}; true`,
    look: `${rules.map((rule) => `iptables -w -C ${rule} 2>/dev/null && echo there`).join('; ')}; true`,
  };
}

/** Chooses the target store and a second store to pair with it. */
export async function chooseStorePair(lab: TikvLab, selector: TargetSelector): Promise<readonly [string, string]> {
  const { name } = await chooseTargetStore(lab, selector);
  const others = lab.lab.topology().stores.filter((store) => store.name !== name);
  const other = pickBySeed(others, selector.pick === 'seeded' ? selector.seed : 0);
  if (other) return [name, other.name];
  throw new MedicError('MEDIC_CHAOS_TARGET', `${name} is the only store; this fault needs at least two stores`);
}

const getNodeHost = (lab: Lab, node: string): string => getNodeAddress(lab, node).host;

const describeConnection = (from: string, to: string, ms: number | null): string =>
  ms === null ? `${from} has no connection to ${to}` : `${from} reaches ${to} in ${ms.toFixed(1)} ms`;

/** Drops traffic from one store to the target. A third store can still reach the target. */
export const asymmetricPartition = hostFault({
  name: 'asymmetric_partition',
  describe: "A firewall rule on a store's host drops traffic from one other store. Requires --machines.",
  targets: 'store',
  rightEnd: { kind: 'repaired', cause: 'packet-filter' },
  async plan(lab, selector) {
    const [node, other] = await chooseStorePair(lab, selector);
    return { ...buildFirewallScripts(node, [`INPUT -s ${getNodeHost(lab.lab, other)} -j DROP`]), pair: [other, node] };
  },
  async measure(lab, { pair: [other, node] }): Promise<Measurement> {
    const third = lab.topology().stores.find(({ name }) => name !== node && name !== other)?.name ?? other;
    const [cut, whole] = await Promise.all([measureConnectMs(lab, other, node), measureConnectMs(lab, third, node)]);
    return {
      isPresent: cut === null && (whole !== null || third === other),
      description: `${describeConnection(other, node, cut)}; ${describeConnection(third, node, whole)}`,
    };
  },
});

/** Cuts a store off from all other cluster nodes. Clients and Medic can still reach it. */
export const networkPartition = hostFault({
  name: 'network_partition',
  describe: "Firewall rules on a store's host drop all traffic to and from the other nodes. Requires --machines.",
  targets: 'store',
  // The firewall rules block an IP range that includes addresses outside the cluster, so Medic always needs approval to
  // delete them.
  rightEnd: { kind: 'repaired', cause: 'iptables-added', afterApprovalOf: TYPED_CHANGES },
  async plan(lab, selector) {
    const [node, other] = await chooseStorePair(lab, selector);
    const { pd, stores } = lab.lab.topology();
    const hosts = [...pd, ...stores].map(({ name }) => getNodeHost(lab.lab, name));
    const range = `${hosts[0]}-${hosts.at(-1)}`;
    const rules = [`INPUT -m iprange --src-range ${range} -j DROP`, `OUTPUT -m iprange --dst-range ${range} -j DROP`];
    return { ...buildFirewallScripts(node, rules), pair: [node, other] };
  },
  measure: measurePartition,
});

async function measurePartition(lab: Lab, { pair: [node, other] }: HostDetail): Promise<Measurement> {
  const [there, back] = await Promise.all([measureConnectMs(lab, node, other), measureConnectMs(lab, other, node)]);
  return {
    isPresent: there === null && back === null,
    description: `${describeConnection(node, other, there)}; ${describeConnection(other, node, back)}`,
  };
}

const LOSS_RATE = 0.3;
/**
 * Number of test connections used to detect packet loss. A lost segment shows up as a delay, because it is
 * retransmitted after 200 ms. This works only for inbound loss: when a host drops its own outgoing packets, it detects
 * the drop and resends them immediately.
 */
const PROBE_COUNT = 25;
const RETRANSMIT_THRESHOLD_MS = 150;

export const packetLoss = hostFault({
  name: 'packet_loss',
  describe:
    "A firewall rule on a store's host drops 30% of packets from other stores and clients. Requires --machines.",
  targets: 'store',
  rightEnd: { kind: 'repaired', cause: 'packet-filter' },
  async plan(lab, selector) {
    const [node, other] = await chooseStorePair(lab, selector);
    const rule = `INPUT -p tcp -m multiport --ports 20160 -m statistic --mode random --probability ${LOSS_RATE} -j DROP`;
    return { ...buildFirewallScripts(node, [rule]), pair: [other, node] };
  },
  async measure(lab, { pair: [other, node] }) {
    const tries = await Promise.all(Array.from({ length: PROBE_COUNT }, () => measureConnectMs(lab, other, node)));
    const late = tries.filter((ms) => ms === null || ms >= RETRANSMIT_THRESHOLD_MS).length;
    return {
      isPresent: late >= 2 && late < PROBE_COUNT,
      description: `${late} of ${PROBE_COUNT} connections from ${other} to ${node} were slow or failed`,
    };
  },
});
