import { getValueOrNull, type Reading } from '../../../src/domain/monitor/reading.js';
import type { WatchTimings } from '../../../src/domain/profile.js';
import { getClientAddress, type TikvInventory } from '../inventory.js';
import type { HttpAccess } from '../observe/http.js';
import type { PdReader } from '../observe/pd-readings.js';
import { describeClientPort } from '../state/format.js';
import { isTiFlashStore } from '../state/lookup.js';
import type { ClusterHealth, Store, TestReads } from '../state.js';
import type { ReadTarget } from './round.js';
import type { TestReader } from './test-reads.js';

export interface ReadsQueryOptions {
  readonly testReader: TestReader;
  readonly reader: PdReader;
  readonly inventory: TikvInventory;
  readonly clusterId: string | undefined;
  readonly access: (() => HttpAccess) | undefined;
  readonly watch: WatchTimings;
  /** The interval between the monitor's rounds while reads are served. */
  readonly everyMs: number;
}

export interface ReadsUrgency {
  /** Set for a ticket, which reads as often as the monitor does while reads fail. */
  readonly isForTicket: boolean;
  /** See `TestReadsRequest`. */
  readonly waitMs: number;
}

type Seen = Pick<ClusterHealth, 'stores' | 'leadership' | 'clusterIdChange'>;

/** Creates the query that sends test reads to the stores of the inventory, given what an observation has seen so far. */
export function createReadsQuery(options: ReadsQueryOptions) {
  const { testReader, reader, inventory, clusterId, access, watch, everyMs } = options;
  // A lab's inventory has no IDs, so they are remembered from PD's list.
  const ids = new Map(inventory.stores.flatMap(({ name, id }) => (id ? [[name, id]] : [])));
  const addresses = new Map(
    inventory.stores.flatMap((store) => (store.engine ? [] : [[store.name, getClientAddress(store)]])),
  );

  function listTargets(stores: readonly Store[]): ReadonlyMap<string, ReadTarget> {
    const targets = new Map<string, ReadTarget>();
    for (const { name, pd, clientPort } of stores) {
      const [id, address] = [ids.get(name) ?? getValueOrNull(pd)?.id, addresses.get(name)];
      if (!id || !address) continue;
      ids.set(name, id);
      targets.set(id, { name, address, whyClosed: explainClosedPort(clientPort) });
    }
    return targets;
  }

  return (seen: Seen, { isForTicket, waitMs }: ReadsUrgency): Promise<Reading<TestReads>> => {
    const leadership = seen.clusterIdChange ? null : getValueOrNull(seen.leadership);
    const stores = seen.stores.flatMap((store) => (isTiFlashStore(store) ? [] : (getValueOrNull(store.pd) ?? [])));
    // Half an interval is left out, so that a sample that is taken slightly early still gets a new round.
    const halfMs = watch.sampleMs / 2;
    return testReader.read({
      source: leadership && { reader, version: leadership.version ?? null, stores },
      targets: listTargets(seen.stores),
      tls: access?.().tls,
      clusterId,
      timeoutMs: watch.requestMs,
      reuseMs: { whileServed: isForTicket ? halfMs : everyMs - halfMs, otherwise: halfMs },
      waitMs,
    });
  };
}

function explainClosedPort(port: Store['clientPort']): string | undefined {
  if (!port.known) return 'its client port is not reachable from where Medic runs';
  return port.value.kind === 'open' ? undefined : describeClientPort(port.value);
}
