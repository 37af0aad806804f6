import { measureConnectMs } from './connectivity.js';
import { hostFault, runOnHost } from './host-fault.js';
import { chooseTargetStore } from './process-fault.js';

/**
 * Script that caps a host's bandwidth at 75% of its current send rate, so that traffic queues up. The queue is short so
 * that the host stays reachable.
 */
const CAP_SCRIPT = `sent() { awk '$1 == "host0:" { print $10 }' /proc/net/dev; }
before=$(sent); sleep 3
tc qdisc add dev host0 root tbf rate $(( ($(sent) - before) * 8 / 3 * 3 / 4 + 32000 ))bit burst 1600 limit 15000`;

/** Simulates a bandwidth limit that was set for a test and forgotten. */
export const bandwidthCap = hostFault({
  name: 'bandwidth_cap',
  describe: "A traffic shaper caps a store's host at about 75% of its previous send rate. Requires --machines.",
  targets: 'store',
  rightEnd: { kind: 'repaired', cause: 'slow-queue' },
  async plan(lab, selector) {
    const { name: node } = await chooseTargetStore(lab, selector);
    return {
      node,
      harm: CAP_SCRIPT,
      undo: 'tc qdisc del dev host0 root 2>/dev/null; true',
      look: 'tc qdisc show dev host0 | grep tbf; true',
      pair: [lab.lab.topology().stores.find(({ name }) => name !== node)?.name ?? node, node],
    };
  },
  async measure(lab, { pair: [other, node] }) {
    const ms = await measureConnectMs(lab, other, node);
    const sent = await runOnHost(lab, node, `tc -s qdisc show dev host0 | grep -o 'overlimits [0-9]*' | cut -d' ' -f2`);
    return {
      isPresent: Number(sent) > 0,
      description: `${node} was throttled ${sent.trim()} times; a connection from ${other} ${ms === null ? 'failed' : `took ${ms.toFixed(1)} ms`}`,
    };
  },
});
