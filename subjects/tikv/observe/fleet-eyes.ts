import type { Reading } from '../../../src/domain/monitor/reading.js';
import type { SubjectEyes } from '../../../src/subject/protocol.js';
import type { TikvInventory } from '../inventory.js';
import type { TikvPicture } from '../picture.js';
import type { Discovered } from './discover.js';
import { createPortMemory, type PortMemory } from './port-memory.js';

/** What was found of a cluster; `clusterId` null: nothing yet. */
export interface Found {
  readonly clusterId: string | null;
  readonly inventory: TikvInventory;
}

export interface FleetEyesOptions {
  readonly first: Found;
  /** `before`: who was there until now. */
  readonly discover: (before: TikvInventory) => Promise<Reading<Discovered>>;
  /** `ports`: what is known of them, for as long as the cluster is watched. */
  readonly openEyes: (
    inventory: TikvInventory,
    ports: PortMemory,
    clusterId: string | null,
  ) => SubjectEyes<TikvPicture>;
  /** Told of every new inventory. */
  readonly onFound: (found: Found) => Promise<void>;
  /** Told in words why another cluster at the old address is not taken for ours. */
  readonly warn: (why: string) => void;
  /** Epoch ms. */
  readonly clock: () => number;
  /** Time between two discoveries, at least. */
  readonly everyMs: number;
}

/** Eyes on a cluster whose members come and go. */
export interface FleetEyes extends SubjectEyes<TikvPicture> {
  inventory(): TikvInventory;
  /** What was seen last; `null`: nothing yet. */
  last(): TikvPicture | null;
}

/**
 * Looks at a cluster, and asks PD anew who is there when a picture shows somebody that it does not know, or misses somebody
 * that it does. What was remembered of scores and leaders begins again then, as after any change of a cluster.
 */
export function createFleetEyes(options: FleetEyesOptions): FleetEyes {
  const { first, discover, openEyes, onFound, warn, clock, everyMs } = options;
  let found = first;
  const ports = createPortMemory(clock);
  let eyes = openEyes(found.inventory, ports, found.clusterId);
  let askedAt = Number.NEGATIVE_INFINITY;
  let last: TikvPicture | null = null;
  let isStrange = found.clusterId === null;

  async function lookAround(): Promise<void> {
    if (!isStrange || clock() - askedAt < everyMs) return;
    askedAt = clock();
    const seen = await discover(found.inventory);
    if (!seen.known) return;
    const { clusterId, inventory } = seen.value;
    if (found.clusterId !== null && found.clusterId !== clusterId)
      return warn(`PD is of cluster ${clusterId}, not of ${found.clusterId} as before: its members are not taken over`);
    const isSame = clusterId === found.clusterId && JSON.stringify(inventory) === JSON.stringify(found.inventory);
    if (isSame) return;
    found = { clusterId, inventory };
    const old = eyes;
    eyes = openEyes(inventory, ports, clusterId);
    await old.close();
    await onFound(found);
  }

  return {
    inventory: () => found.inventory,
    last: () => last,
    async observe(tier, signal, proving) {
      await lookAround();
      const picture = await eyes.observe(tier, signal, proving);
      last = picture;
      isStrange = found.clusterId === null || differs(picture, found.inventory);
      return picture;
    },
    http: (call, signal) => eyes.http(call, signal),
    close: () => eyes.close(),
  };
}

/** Only PD knows one of these stores, it does not know one of ours or at another address, or its members are others. */
function differs({ vitals }: TikvPicture, { pd, stores }: TikvInventory): boolean {
  const ours = new Map(stores.map(({ name, address }) => [name, address]));
  const isOther = vitals.stores.some(({ name, pd: told }) => {
    if (!ours.has(name) || (told.known && told.value === null)) return true;
    return told.known && told.value?.address !== undefined && told.value.address !== ours.get(name);
  });
  if (isOther || !vitals.leadership.known) return isOther;
  const names = (members: readonly string[]) => [...members].sort().join();
  return names(vitals.leadership.value.members) !== names(pd.map(({ name }) => name));
}
