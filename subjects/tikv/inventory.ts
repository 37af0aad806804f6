import type { Target } from '../../src/domain/ids.js';
import { addressOf } from '../../src/subject/address.js';

/** Where the parts of one cluster are. The only source of endpoints: a reasoner names members, never addresses. */
export interface TikvInventory {
  readonly subject: 'tikv';
  readonly pd: readonly { readonly name: string; readonly clientUrl: string }[];
  readonly stores: readonly InventoryStore[];
}

/** A store is who its id says; name and addresses may change under it, and may have been another's. */
export interface InventoryStore {
  readonly name: string;
  /** `host:port` of the client port, as the store told PD. */
  readonly address: string;
  readonly statusAddress: string;
  /** Absent: a TiKV. */
  readonly engine?: 'tiflash';
  /** In PD. Absent in a lab, where names are given, and in what 0.1 had stored. */
  readonly id?: string;
}

/**
 * The node that others know by an address: by its name, its id, by one of its ports, or, when only the port differs, as the only
 * node of its host. `null`: none, or several could be meant.
 */
export function nodeAt({ pd, stores }: TikvInventory, address: string): Target | null {
  const nodes = [
    ...pd.map(({ name, clientUrl }) => ({ name, ids: [name], addresses: [new URL(clientUrl).host] })),
    ...stores.map(({ name, id, address: client, statusAddress }) => ({
      name,
      ids: [name, ...(id === undefined ? [] : [id, `store-${id}`])],
      addresses: [client, statusAddress],
    })),
  ];
  const exact =
    nodes.find(({ ids }) => ids.includes(address)) ?? nodes.find(({ addresses }) => addresses.includes(address));
  if (exact) return exact.name;
  const { host } = addressOf(address);
  const there = nodes.filter(({ addresses }) => addresses.some((one) => addressOf(one).host === host));
  return there.length === 1 ? (there[0]?.name ?? null) : null;
}

/** API names by the `host:port` that answers for them. */
export const endpointsOf = ({ pd, stores }: TikvInventory): Record<string, string> =>
  Object.fromEntries([
    ...pd.map((member) => [new URL(member.clientUrl).host, 'pd']),
    ...stores.map((store) => [store.statusAddress, 'tikv-status']),
  ]);
