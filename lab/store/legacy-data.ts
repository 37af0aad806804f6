import type { RaftStorage, StoredGroup } from '../raft/storage.js';
import type { Rows } from './kv.js';
import type { RegionMeta } from './layout.js';
import { encodePeerRecord } from './peer-record.js';
import { encodeSnapshot } from './region-snapshot.js';

export interface LegacyDataOptions {
  readonly storage: Pick<RaftStorage, 'save'>;
  readonly groups: ReadonlyMap<string, StoredGroup>;
  /** The regions that the store was created with. In data from labs before 0.2, regions could not change. */
  readonly regions: readonly RegionMeta[];
  readonly storeId: number;
}

/**
 * Migrates data from a lab version in which regions could not change and snapshots contained only the key-value pairs.
 *
 * @returns The groups after migration.
 */
export async function migrateLegacyData(options: LegacyDataOptions): Promise<ReadonlyMap<string, StoredGroup>> {
  const { groups, storage } = options;
  const renewed = new Map(
    options.regions.flatMap((region) => {
      const known = groups.get(String(region.id));
      return known === undefined || known.note !== undefined ? [] : [migrateGroup(region, known, options)];
    }),
  );
  const writes = [...renewed].map(([group, { note, hardState, entries, snapshot }]) => ({
    group,
    erase: true as const,
    ...(note !== undefined && { note }),
    ready: { hardState, entries, ...(snapshot && { snapshot }), mustSync: true },
  }));
  await storage.save(writes);
  return new Map([...groups, ...renewed]);
}

function migrateGroup(older: RegionMeta, group: StoredGroup, { storeId }: LegacyDataOptions): [string, StoredGroup] {
  const region: RegionMeta = { ...older, peers: older.peers.map((peer) => ({ ...peer, role: 'Voter' })) };
  const self = region.peers.find((peer) => peer.storeId === storeId);
  if (group.snapshot === null || self === undefined)
    throw new Error(`cannot migrate region ${older.id}: it has no snapshot, or no peer on store ${storeId}`);
  const data = encodeSnapshot({ region, rows: JSON.parse(group.snapshot.data) as Rows });
  const note = encodePeerRecord({ peer: self.id, since: region.confVer });
  return [String(region.id), { ...group, snapshot: { ...group.snapshot, data }, note }];
}
