import { type Instant, instant } from '../../../src/domain/ids.js';
import { gap, known, mapReading, type Reading } from '../../../src/domain/monitor/reading.js';
import { probePort } from '../../../src/host/probe-port.js';
import type { ProcessStatusLookup } from '../../shared/processes/observe.js';
import { getClientAddress, type InventoryStore, type TikvInventory } from '../inventory.js';
import { isResponding } from '../state/lookup.js';
import type { ClientPort, Reachability, Store } from '../state.js';
import { getStatusEndpoint, type HttpAccess, sendHttpRequest } from './http.js';
import { toReachability } from './pd-members.js';
import type { PdStoreEntry } from './pd-schemas.js';
import { getStoreName, type StoreNames, toPdStore } from './pd-stores.js';
import type { PortMemory } from './port-memory.js';

export interface StorePortOptions {
  readonly inventory: TikvInventory;
  readonly requestMs: number;
  readonly clock: () => number;
  readonly access?: () => HttpAccess;
  readonly ports: PortMemory;
  /** Cache lifetime of a port's successful response. If omitted, nothing is cached. */
  readonly goodForMs?: number;
  /** See `PortQuery`. */
  readonly retryWaitMs?: number;
}

export interface StorePorts {
  readonly reach: Reading<Reachability>;
  readonly clientPort: Reading<ClientPort>;
}

/** Sends `GET /status` to each store and opens a TCP connection to its client port. */
export async function observeStorePorts(
  options: StorePortOptions,
  signal?: AbortSignal,
): Promise<ReadonlyMap<string, StorePorts>> {
  const results = new Map<string, StorePorts>();
  const pending: Promise<unknown>[] = [];
  for (const store of options.inventory.stores) {
    const reach = queryStatusPort(options, store, signal);
    const clientPort = queryClientPort(options, store, signal);
    if ('known' in reach && 'known' in clientPort) results.set(store.name, { reach, clientPort });
    else
      pending.push(
        Promise.all([reach, clientPort]).then(([reach, clientPort]) => results.set(store.name, { reach, clientPort })),
      );
  }
  await Promise.all(pending);
  return results;
}

/** A heartbeat is overdue after this many heartbeat intervals. */
const OVERDUE_INTERVALS = 1.1;

/**
 * Checks the ports of each store whose heartbeat to PD is overdue, unless they were checked in this sample. A large
 * cluster's ports are checked in rotation, and a dead store must not wait for its turn. Heartbeats are compared with the
 * newest one, so PD's clock does not have to agree with Medic's.
 */
export async function recheckOverdueStores(
  options: StorePortOptions & { readonly heartbeatMs: number; readonly sampledAt: Instant },
  { entries, names, ports }: Pick<StoreFacts, 'entries' | 'names' | 'ports'>,
  signal?: AbortSignal,
): Promise<ReadonlyMap<string, StorePorts>> {
  if (!options.goodForMs || !entries.known) return ports;
  const heartbeats = entries.value.map(({ store, status }) => ({
    name: names.get(store.id),
    atMs: Date.parse(status.last_heartbeat_ts ?? '') || 0,
  }));
  const dueMs = Math.max(...heartbeats.map(({ atMs }) => atMs)) - OVERDUE_INTERVALS * options.heartbeatMs;
  const overdue = new Set(heartbeats.filter(({ atMs }) => atMs < dueMs).map(({ name }) => name));
  const isCached = (name: string) => (ports.get(name)?.reach.observedAt ?? '') < options.sampledAt;
  const stores = options.inventory.stores.filter(({ name }) => overdue.has(name) && isCached(name));
  if (stores.length === 0) return ports;
  const inventory = { ...options.inventory, stores };
  return new Map([...ports, ...(await observeStorePorts({ ...options, inventory, goodForMs: 0 }, signal))]);
}

function queryStatusPort(
  { requestMs, clock, access, ports, goodForMs, retryWaitMs }: StorePortOptions,
  { name, statusAddress }: InventoryStore,
  signal?: AbortSignal,
): Reading<Reachability> | Promise<Reading<Reachability>> {
  const query = async () => {
    const endpoint = getStatusEndpoint(statusAddress, access?.());
    const request = { ...endpoint, path: '/status', deadlineMs: requestMs, signal };
    const outcome = await sendHttpRequest({ method: 'GET', ...request });
    return known(toReachability(outcome), { at: instant(clock()), source: `${name} GET /status` });
  };
  return ports.query({ port: `status ${statusAddress}`, query, isOpen: isResponding, goodForMs, retryWaitMs });
}

function queryClientPort(
  { requestMs, clock, ports, goodForMs, retryWaitMs }: StorePortOptions,
  store: InventoryStore,
  signal?: AbortSignal,
): Reading<ClientPort> | Promise<Reading<ClientPort>> {
  const query = async () => {
    const endpoint = await probePort(getClientAddress(store), { timeoutMs: requestMs, signal });
    return known(endpoint, { at: instant(clock()), source: `${store.name} client port` });
  };
  return ports.query({
    port: `client ${store.address}`,
    query,
    isOpen: ({ kind }) => kind === 'open',
    goodForMs,
    retryWaitMs,
  });
}

export interface StoreFacts {
  readonly inventory: TikvInventory;
  readonly entries: Reading<readonly PdStoreEntry[]>;
  readonly names: StoreNames;
  readonly ports: ReadonlyMap<string, StorePorts>;
  readonly lookupStatus: ProcessStatusLookup;
}

/** Combines everything known about each store in the inventory, and about stores that only PD knows. */
export function buildStores({ inventory, entries, names, ports, lookupStatus }: StoreFacts): Store[] {
  const inventoryNames = inventory.stores.map(({ name }) => name);
  const listed = mapReading(
    entries,
    (list) => new Map(list.map((entry) => [getStoreName(names, entry.store.id), toPdStore(entry, names)])),
  );
  return [...new Set([...inventoryNames, ...names.values()])].map((name) => ({
    name,
    pd: mapReading(listed, (list) => list.get(name) ?? null),
    ...getStorePorts(ports, name),
    witness: lookupStatus(name),
  }));
}

function getStorePorts(ports: ReadonlyMap<string, StorePorts>, name: string): StorePorts {
  const found = ports.get(name);
  if (found) return found;
  const [any] = ports.values();
  const notInInventory = gap(`${name} is not a known store in this cluster`, {
    at: any?.reach.observedAt ?? instant(0),
    source: 'inventory',
  });
  return { reach: notInInventory, clientPort: notInInventory };
}
