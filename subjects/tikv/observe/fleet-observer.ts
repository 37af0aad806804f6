import type { Reading } from '../../../src/domain/monitor/reading.js';
import type { SubjectObserver } from '../../../src/subject/observer.js';
import { getBackoffMs } from '../../../src/util/backoff.js';
import type { TikvInventory } from '../inventory.js';
import { createTestReader, type TestReader } from '../reads/test-reads.js';
import type { PdVoter, TikvState } from '../state.js';
import type { DiscoveredCluster } from './discover.js';
import { createPortMemory, type PortMemory } from './port-memory.js';

/** The discovered identity and members of a cluster. `clusterId` is `null` until the first discovery. */
export interface KnownCluster {
  readonly clusterId: string | null;
  readonly inventory: TikvInventory;
  /** The members that PD last listed. Omitted if they are those of the inventory. */
  readonly pdVoters?: readonly PdVoter[];
  /** The IDs of the stores that have ever answered a test read. */
  readonly reachedStores?: readonly string[];
}

/** What Medic has learned about its access to a cluster. It is kept for as long as the cluster is monitored. */
export interface ClusterAccess {
  readonly ports: PortMemory;
  readonly testReader: TestReader;
}

export interface FleetObserverOptions {
  readonly first: KnownCluster;
  readonly discover: (before: TikvInventory) => Promise<Reading<Omit<DiscoveredCluster, 'pdVoterCount'>>>;
  readonly openObserver: (
    inventory: TikvInventory,
    kept: ClusterAccess,
    clusterId: string | null,
  ) => SubjectObserver<TikvState>;
  readonly onDiscovered: (found: KnownCluster) => Promise<void>;
  /** Called when PD reports a different cluster ID, in which case Medic keeps its inventory, or storing fails. */
  readonly warn: (why: string) => void;
  readonly clock: () => number;
  /** Minimum time between discoveries. A failed one is retried sooner if PD responds to routine monitoring. */
  readonly everyMs: number;
}

/** Observer for a cluster whose membership changes. */
export interface FleetObserver extends SubjectObserver<TikvState> {
  inventory(): TikvInventory;
  lastState(): TikvState | null;
}

/** The delay before a failed discovery is retried. It doubles with each further failure. */
const FIRST_RETRY_MS = 1_000;

/**
 * Creates an observer that rediscovers the members from PD when the cluster state shows an unknown node or lacks a
 * known one. A membership change resets the history of slow scores and leaders.
 */
export function createFleetObserver(options: FleetObserverOptions): FleetObserver {
  const { first, discover, openObserver, onDiscovered, warn, clock, everyMs } = options;
  let found = first;
  const kept = { ports: createPortMemory(clock), testReader: createTestReader(clock, first.reachedStores) };
  let observer = openObserver(found.inventory, kept, found.clusterId);
  let lastQueriedAt = Number.NEGATIVE_INFINITY;
  let last: TikvState | null = null;
  let isOutdated = found.clusterId === null;
  let failures = 0;

  function getDelayMs(): number {
    const canRetry = failures > 0 && last?.health.leadership.known;
    return canRetry ? getBackoffMs(failures - 1, { firstMs: FIRST_RETRY_MS, maxMs: everyMs }) : everyMs;
  }

  async function refreshInventory(): Promise<void> {
    if (!isOutdated || clock() - lastQueriedAt < getDelayMs()) return;
    lastQueriedAt = clock();
    const seen = await discover(found.inventory);
    // Do not increase the retry delay while PD is down, so that discovery runs again soon after PD recovers.
    failures = seen.known ? 0 : 1 + (last?.health.leadership.known ? failures : 0);
    if (!seen.known) return;
    const { clusterId, inventory } = seen.value;
    if (found.clusterId !== null && found.clusterId !== clusterId)
      return warn(
        `PD reports cluster ID ${clusterId} instead of ${found.clusterId}, so Medic is ignoring PD's member list`,
      );
    const isSame = clusterId === found.clusterId && JSON.stringify(inventory) === JSON.stringify(found.inventory);
    if (isSame) return;
    found = { ...found, clusterId, inventory };
    const old = observer;
    observer = openObserver(inventory, kept, clusterId);
    await old.close();
    await onDiscovered(found);
  }

  /** Remembers PD's voters, because PD may be unable to list them just when their number matters. */
  async function trackVoters(state: TikvState): Promise<TikvState> {
    const { pdVoters: listed, clusterIdChange } = state.health;
    if (!listed) return found.pdVoters ? { ...state, health: { ...state.health, pdVoters: found.pdVoters } } : state;
    if (found.clusterId === null || clusterIdChange) return state;
    const { pd } = found.inventory;
    const isInventory = listed.length === pd.length && listed.every(({ name }) => pd.some((one) => one.name === name));
    const pdVoters = isInventory ? undefined : listed;
    if (JSON.stringify(pdVoters) !== JSON.stringify(found.pdVoters)) {
      found = { ...found, pdVoters };
      await onDiscovered(found).catch((error: Error) => warn(`cannot store PD's members: ${error.message}`));
    }
    return state;
  }

  async function storeReachedStores(): Promise<void> {
    const reachedStores = kept.testReader.listReachedStores();
    if (reachedStores.length === (found.reachedStores?.length ?? 0)) return;
    found = { ...found, reachedStores };
    await onDiscovered(found).catch((error: Error) => warn(`cannot store which stores answer: ${error.message}`));
  }

  return {
    inventory: () => found.inventory,
    lastState: () => last,
    async observe(...args) {
      await refreshInventory();
      const state = await trackVoters(await observer.observe(...args));
      await storeReachedStores();
      last = state;
      isOutdated = found.clusterId === null || hasMembershipChanged(state, found.inventory);
      return state;
    },
    http: (call, signal) => observer.http(call, signal),
    close: () => observer.close(),
  };
}

/** A store's changed address also counts as a membership change. */
function hasMembershipChanged({ health }: TikvState, { pd, stores }: TikvInventory): boolean {
  const knownAddresses = new Map(stores.map(({ name, address }) => [name, address]));
  const isOther = health.stores.some(({ name, pd: pdView }) => {
    if (!knownAddresses.has(name) || (pdView.known && pdView.value === null)) return true;
    return pdView.known && pdView.value?.address !== undefined && pdView.value.address !== knownAddresses.get(name);
  });
  if (isOther || !health.leadership.known) return isOther;
  const names = (members: readonly string[]) => [...members].sort().join();
  return names(health.leadership.value.members) !== names(pd.map(({ name }) => name));
}
