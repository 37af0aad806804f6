import { parseAddress } from '../../../src/subject/address.js';
import type { Connection, Member } from '../../shared/host-diagnostics/traffic.js';
import type { Service } from '../../shared/processes/manager.js';
import type { TikvInventory } from '../inventory.js';

/** Lists the cluster's members and the connections that stores need: to each other store, and to each PD member. */
export function listConnections(
  inventory: TikvInventory,
  units: readonly Service[],
): { readonly members: readonly Member[]; readonly connections: readonly Connection[] } {
  const hosts = new Map(units.map(({ node, host }) => [node, host]));
  const toMember = (node: string, endpoint: string, others: readonly string[] = []): Member => ({
    node,
    host: hosts.get(node) ?? null,
    address: parseAddress(endpoint).host,
    port: Number(parseAddress(endpoint).port),
    otherPorts: others.map((other) => Number(parseAddress(other).port)),
  });
  const stores = inventory.stores.map(({ name, address, statusAddress }) => toMember(name, address, [statusAddress]));
  const pd = inventory.pd.map(({ name, clientUrl }) => toMember(name, new URL(clientUrl).host));
  const members = [...stores, ...pd].filter(({ port }) => port > 0);
  const connections = stores.flatMap((from) => members.flatMap((to) => (to === from ? [] : [{ from, to }])));
  return { members, connections };
}
