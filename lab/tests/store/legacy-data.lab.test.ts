import { describe, expect, it } from '@jest/globals';
import type { GroupWrite, StoredGroup } from '../../raft/storage.js';
import { replay } from '../../raft/storage.js';
import type { RegionMeta } from '../../store/layout.js';
import { migrateLegacyData } from '../../store/legacy-data.js';
import { loadStoredPeers } from '../../store/peers-on-disk.js';
import { decodeSnapshot } from '../../store/region-snapshot.js';

/** Region data in the format that labs wrote before region membership could change. */
const regions = [
  {
    id: 10,
    startKey: '',
    endKey: 't01',
    confVer: 3,
    version: 24,
    peers: [
      { id: 11, storeId: 1 },
      { id: 12, storeId: 2 },
    ],
  },
] as unknown as RegionMeta[];
const buildLegacyGroup = (): StoredGroup => ({
  hardState: { term: 7, vote: '11', commit: 9 },
  snapshot: { index: 8, term: 7, voters: ['11', '12'], data: '[["t00-a","1"]]' },
  entries: [{ index: 9, term: 7, data: '["t00-b","2"]' }],
});

describe('data from an older lab', () => {
  it('is migrated once, adding the region to the snapshot and recording the local peer', async () => {
    const disk = new Map([['10', buildLegacyGroup()]]);
    const batches: GroupWrite[][] = [];
    const storage = {
      save: async (batch: GroupWrite[]) => {
        batches.push(batch);
        replay(disk, structuredClone(batch));
      },
    };
    const groups = await migrateLegacyData({
      storage,
      groups: new Map([['10', buildLegacyGroup()]]),
      regions,
      storeId: 2,
    });
    expect(groups).toEqual(disk);
    expect(disk.get('10')).toMatchObject({
      hardState: buildLegacyGroup().hardState,
      entries: buildLegacyGroup().entries,
    });
    expect(decodeSnapshot(disk.get('10')!.snapshot!.data)).toEqual({
      region: { ...regions[0], peers: regions[0]!.peers.map((peer) => ({ ...peer, role: 'Voter' })) },
      rows: [['t00-a', '1']],
    });
    expect(loadStoredPeers(disk).places).toMatchObject([{ regionId: 10, peerId: 12, since: 3 }]);

    await migrateLegacyData({ storage, groups: disk, regions, storeId: 2 });
    expect(batches.map((batch) => batch.length)).toEqual([1, 0]);
  });
});

describe('loading peers from disk', () => {
  it('loads only groups that have peer metadata, and keeps only the ID of a destroyed peer', () => {
    const { places, gone } = loadStoredPeers(
      new Map([
        ['10', { ...buildLegacyGroup(), note: '{"peer":11,"since":3}' }],
        ['20', { ...buildLegacyGroup(), note: '{"peer":21,"since":3,"gone":true}' }],
        ['30', buildLegacyGroup()],
      ]),
    );
    expect(places.map(({ regionId, peerId }) => [regionId, peerId])).toEqual([[10, 11]]);
    expect([...gone]).toEqual([[20, 21]]);
  });
});
