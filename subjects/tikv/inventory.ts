import type { HttpCall } from '../../src/domain/diagnosis/query.js';
import type { Target } from '../../src/domain/ids.js';
import { type Address, parseAddress, resolveReachableAddress } from '../../src/subject/address.js';
import { quoteIfNeeded } from '../../src/util/quote.js';

/** Diagnosis rules and language models refer to members only by name. Medic looks up the addresses here. */
export interface TikvInventory {
  readonly subject: 'tikv';
  readonly pd: readonly { readonly name: string; readonly clientUrl: string }[];
  readonly stores: readonly InventoryStore[];
}

/** A store, identified by its ID. Its name and addresses can change, and may have belonged to another store. */
export interface InventoryStore {
  readonly name: string;
  /** `host:port` of the client port, as the store advertises it to PD. */
  readonly address: string;
  readonly statusAddress: string;
  /** If omitted, the store is a TiKV store. */
  readonly engine?: 'tiflash';
  /** Store ID in PD. Omitted in a lab, where names are fixed, and in data stored by version 0.1. */
  readonly id?: string;
}

/** Returns the address at which Medic connects to a store's client port. */
export const getClientAddress = ({ address, statusAddress }: InventoryStore): Address =>
  parseAddress(resolveReachableAddress(address, statusAddress));

/**
 * Finds the node that an externally supplied address refers to. The address is compared with each node's name, store
 * ID, client address and status address. If none matches, it is compared with the hosts that run only one node.
 *
 * @returns `null` if no node or several nodes match.
 */
export function findNodeByAddress({ pd, stores }: TikvInventory, address: string): Target | null {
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
  const { host } = parseAddress(address);
  const there = nodes.filter(({ addresses }) => addresses.some((one) => parseAddress(one).host === host));
  return there.length === 1 ? (there[0]?.name ?? null) : null;
}

export function findStatusAddress({ pd, stores }: TikvInventory, node: Target): string | undefined {
  const member = pd.find(({ name }) => name === node);
  return member ? new URL(member.clientUrl).host : stores.find(({ name }) => name === node)?.statusAddress;
}

export const findServingAddress = (inventory: TikvInventory, node: Target): string | undefined =>
  inventory.stores.find(({ name }) => name === node)?.address ?? findStatusAddress(inventory, node);

export function formatAsCurl(inventory: TikvInventory, call: HttpCall, hasTls: boolean): string | undefined {
  const { api, node = inventory.pd[0]?.name ?? '', method, path, body } = call;
  const store = api === 'tikv-status' ? inventory.stores.find(({ name }) => name === node) : undefined;
  const member = api === 'pd' ? inventory.pd.find(({ name }) => name === node) : undefined;
  const origin = store ? `${hasTls ? 'https' : 'http'}://${store.statusAddress}` : member?.clientUrl;
  if (origin === undefined) return undefined;
  const tls = hasTls ? ['--cacert', 'CA_FILE', '--cert', 'CERT_FILE', '--key', 'KEY_FILE'] : [];
  return ['curl', ...tls, '-X', method, ...(body ? ['--data-raw', body] : []), origin + path]
    .map(quoteIfNeeded)
    .join(' ');
}

/** Maps each `host:port` to the name of the API that it serves. */
export const buildEndpointMap = ({ pd, stores }: TikvInventory): Record<string, string> =>
  Object.fromEntries([
    ...pd.map((member) => [new URL(member.clientUrl).host, 'pd']),
    ...stores.map((store) => [store.statusAddress, 'tikv-status']),
  ]);
