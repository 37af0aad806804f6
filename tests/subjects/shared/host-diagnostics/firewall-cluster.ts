import { observeHostStates } from '../../../../subjects/shared/host-diagnostics/observe.js';
import { listMembers } from '../../../../subjects/tikv/open/cluster.js';
import { PORT } from '../../../support/namespaces.js';

/** Collects host diagnostics from hosts in network namespaces. Each host has one store with the host's name. */
export function observe(network) {
  const services = network.names.map((name) => ({ node: name, host: name, name: 'tikv-20160', sudo: false }));
  const stores = network.names.map((name) => ({
    name,
    address: `${network.addressOf(name)}:${PORT}`,
    statusAddress: `${network.addressOf(name)}:20180`,
  }));
  return observeHostStates({
    minFreeRatio: 0.2,
    members: listMembers({ subject: 'tikv', pd: [], stores }, services),
    services,
    programs: ['tikv-server'],
    refused: new Set(),
    hosts: network.hosts,
    clock: Date.now,
    timeoutMs: 20_000,
  });
}

/**
 * Starts an outside host that keeps connecting to two ports on every host, so that the counters of harmless drop rules
 * keep growing.
 */
export const startOutsideHost = (network) =>
  network.start(
    'stranger',
    `setInterval(() => {
      for (const host of ${JSON.stringify(network.names.map(network.addressOf))})
        for (const port of [${PORT}, 9100]) {
          const socket = require('net').connect(port, host).on('error', () => {});
          setTimeout(() => socket.destroy(), 100);
        }
    }, 100);`,
  );

/** Returns the rule set without counters and handles, for comparison before and after a rollback. */
export const listFirewall = (network, host: string) => network.run(host, 'nft -s list ruleset 2>/dev/null');
