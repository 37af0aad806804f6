import { connect } from 'node:net';
import { instant } from '../../../src/domain/ids.js';
import { gap, known, mapReading, type Reading } from '../../../src/domain/monitor/reading.js';
import { startTimeout } from '../../../src/host/responsive-clock.js';
import { parseAddress, resolveReachableAddress } from '../../../src/subject/address.js';
import type { ProcessStatusLookup } from '../../shared/processes/observe.js';
import type { InventoryStore, TikvInventory } from '../inventory.js';
import { isResponding } from '../state/lookup.js';
import type { ClientPort, Reachability, Store } from '../state.js';
import { getStatusEndpoint, type HttpAccess, sendHttpRequest } from './http.js';
import { toReachability, withProcessStatus } from './pd-members.js';
import type { PdStoreEntry } from './pd-schemas.js';
import { readStores, type StoreNames } from './pd-stores.js';
import type { PortMemory } from './port-memory.js';

interface PortProbeOptions {
  /** `host:port` */
  readonly address: string;
  readonly deadlineMs: number;
  readonly signal?: AbortSignal;
}

export interface StorePortOptions {
  readonly inventory: TikvInventory;
  readonly requestMs: number;
  readonly clock: () => number;
  readonly access?: () => HttpAccess;
  readonly ports: PortMemory;
  /** Cache lifetime of a port's successful response. If omitted, nothing is cached. */
  readonly goodForMs?: number;
}

/** Results of checking a store's two ports from Medic's own client. */
export interface StorePorts {
  readonly reach: Reading<Reachability>;
  readonly clientPort: Reading<ClientPort>;
}

/**
 * Sends `GET /status` to each store in the inventory and opens a TCP connection to its client port. Returns the results
 * by store name.
 */
export async function observeStorePorts(
  options: StorePortOptions,
  signal?: AbortSignal,
): Promise<ReadonlyMap<string, StorePorts>> {
  const portQueries = options.inventory.stores.map(async (store): Promise<[string, StorePorts]> => {
    const [reach, clientPort] = await Promise.all([
      queryStatusPort(options, store, signal),
      queryClientPort(options, store, signal),
    ]);
    return [store.name, { reach, clientPort }];
  });
  return new Map(await Promise.all(portQueries));
}

function queryStatusPort(
  { requestMs, clock, access, ports, goodForMs }: StorePortOptions,
  { name, statusAddress }: InventoryStore,
  signal?: AbortSignal,
): Promise<Reading<Reachability>> {
  const query = async () => {
    const endpoint = getStatusEndpoint(statusAddress, access?.());
    const outcome = await sendHttpRequest({
      ...endpoint,
      method: 'GET',
      path: '/status',
      deadlineMs: requestMs,
      signal,
    });
    return known(toReachability(outcome), { at: instant(clock()), source: `${name} GET /status` });
  };
  return ports.query({ port: `status ${statusAddress}`, query, isOpen: isResponding, goodForMs });
}

function queryClientPort(
  { requestMs, clock, ports, goodForMs }: StorePortOptions,
  { name, address, statusAddress }: InventoryStore,
  signal?: AbortSignal,
): Promise<Reading<ClientPort>> {
  const query = async () => {
    const endpoint = await probeClientPort({
      address: resolveReachableAddress(address, statusAddress),
      deadlineMs: requestMs,
      signal,
    });
    return known(endpoint, { at: instant(clock()), source: `${name} client port` });
  };
  return ports.query({ port: `client ${address}`, query, isOpen: ({ kind }) => kind === 'open', goodForMs });
}

export interface StoreFacts {
  readonly inventory: TikvInventory;
  readonly entries: Reading<readonly PdStoreEntry[]>;
  readonly names: StoreNames;
  readonly ports: ReadonlyMap<string, StorePorts>;
  readonly witnessOf: ProcessStatusLookup;
}

/** Combines everything known about each store in the inventory, and about stores that only PD knows. */
export function buildStores({ inventory, entries, names, ports, witnessOf }: StoreFacts): Store[] {
  const inventoryNames = inventory.stores.map(({ name }) => name);
  const listed = mapReading(entries, (list) => new Map(readStores(list, names).map((one) => [one.name, one.store])));
  const unknownStores = [...names.values()].filter((name) => !inventoryNames.includes(name));
  return [...inventoryNames, ...unknownStores].map((name) =>
    withProcessStatus(
      { name, pd: mapReading(listed, (list) => list.get(name) ?? null), ...getStorePorts(ports, name) },
      witnessOf,
    ),
  );
}

function getStorePorts(ports: ReadonlyMap<string, StorePorts>, name: string): StorePorts {
  const [any] = ports.values();
  const notInInventory = gap(`${name} is not a known store in this cluster`, {
    at: any?.reach.observedAt ?? instant(0),
    source: 'inventory',
  });
  return ports.get(name) ?? { reach: notInInventory, clientPort: notInInventory };
}

/** Opens a TCP connection and closes it without sending anything. Never throws. */
export function probeClientPort({ address, deadlineMs, signal }: PortProbeOptions): Promise<ClientPort> {
  const { host, port } = parseAddress(address);
  const socket = connect({ host, port: Number(port), signal });
  return new Promise((resolve) => {
    const end = (found: ClientPort) => {
      cancelTimeout();
      socket.destroy();
      resolve(found);
    };
    const cancelTimeout = startTimeout(() => end({ kind: 'silent', afterMs: deadlineMs }), deadlineMs);
    socket.once('connect', () => end({ kind: 'open' }));
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) =>
      end(code === 'ECONNREFUSED' ? { kind: 'refused' } : { kind: 'broken', why: message }),
    );
  });
}
