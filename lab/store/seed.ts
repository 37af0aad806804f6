import { setTimeout as sleep } from 'node:timers/promises';
import type { RaftStorage, StoredGroup } from '../raft/storage.js';
import type { SeedStore } from './args.js';
import { buildSeedLayout, type RegionMeta, type SeedRegion } from './layout.js';
import type { PdDirectory } from './pd-http.js';
import { encodePeerRecord } from './peer-record.js';
import { encodeSnapshot } from './region-snapshot.js';
import type { AddressBook } from './store-files.js';

export interface ResolveSeedOptions {
  readonly directory: PdDirectory;
  readonly seeds: readonly SeedStore[];
  readonly regions: number;
  readonly retryMs: number;
}

/** The starting state of one of the cluster's initial stores. */
export interface Seed {
  readonly layout: readonly SeedRegion[];
  readonly addresses: AddressBook;
}

/** Waits until PD lists all of the cluster's initial stores, and then computes the region placement from their IDs. */
export async function resolveSeed({ directory, seeds, regions, retryMs }: ResolveSeedOptions): Promise<Seed> {
  for (;;) {
    const listed = await directory.stores();
    const idByAddress = new Map(listed?.map(({ id, address }) => [address, id]));
    const storeIds = seeds.flatMap(({ address }) => idByAddress.get(address) ?? []);
    if (storeIds.length === seeds.length) {
      const addresses = Object.fromEntries(seeds.map(({ address }) => [idByAddress.get(address), address]));
      return { layout: buildSeedLayout({ storeIds, regions }), addresses };
    }
    await sleep(retryMs);
  }
}

/**
 * Raft log index at which a new region starts, as in TiKV. A new leader assumes that a follower is at index 0 until it
 * responds. That is below this index, so the leader reports the follower to PD as lagging in the meantime.
 */
const INITIAL_INDEX = 5;

/**
 * Writes an empty Raft log for each region, including the region's metadata and the ID of this store's peer.
 *
 * @returns Each region's Raft state as it would be read back from disk, keyed by region ID as a string.
 */
export async function writeSeedLogs(
  storage: Pick<RaftStorage, 'save'>,
  { regions, storeId }: { readonly regions: readonly RegionMeta[]; readonly storeId: number },
): Promise<Map<string, StoredGroup>> {
  const groups = new Map(regions.map((region) => [String(region.id), buildSeedGroup(region, storeId)]));
  const writes = [...groups].map(([group, { note, ...log }]) => ({ group, note, ready: { ...log, mustSync: true } }));
  await storage.save(writes);
  return groups;
}

/**
 * Builds the initial Raft state of this store's peer of a region.
 *
 * @throws Error if the region has no peer on this store.
 */
function buildSeedGroup(region: RegionMeta, storeId: number) {
  const self = region.peers.find((peer) => peer.storeId === storeId);
  if (self === undefined) throw new Error(`region ${region.id} has no peer on store ${storeId}`);
  const voters = region.peers.map((peer) => String(peer.id));
  const data = encodeSnapshot({ region, rows: [] });
  return {
    // Term 0 shows that this peer has never followed a leader, so it has no leader lease to honour. The first election
    // can therefore start without delay.
    hardState: { term: 0, vote: null, commit: INITIAL_INDEX },
    snapshot: { index: INITIAL_INDEX, term: 0, voters, data },
    entries: [],
    note: encodePeerRecord({ peer: self.id, since: region.confVer }),
  };
}
