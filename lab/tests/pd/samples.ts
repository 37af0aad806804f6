import type { Peer, RegionReport, StoreMeta, StoreStats } from '../../pd/model.js';
import { buildMetadataOnlyReport } from '../../pd/model.js';

/** Returns a store that has just registered. */
export function buildStoreMeta(known: Partial<StoreMeta> & Pick<StoreMeta, 'id'>): StoreMeta {
  return {
    address: `tikv-${known.id}:20160`,
    state: 'Up',
    labels: [],
    version: '8.5.5',
    peerAddress: '',
    statusAddress: '',
    gitHash: '',
    startTimestamp: 1_796_040_000,
    deployPath: '',
    lastHeartbeatNs: '0',
    nodeState: 'Preparing',
    ...known,
  };
}

/** Stats of a store with plenty of free space. */
export const STATS: StoreStats = {
  capacity: 200 * 2 ** 30,
  available: 190 * 2 ** 30,
  usedSize: 2 ** 30,
  sendingSnapCount: 0,
  receivingSnapCount: 0,
  slowScore: 1,
  networkSlowScores: {},
  isBusy: false,
  isStopping: false,
};

/** Builds a region report with one voter per store in `on`. The first is the leader. */
export function buildRegionReport(options: {
  id: number;
  range: readonly [string, string];
  version: number;
  confVer?: number;
  term?: number;
  on?: readonly number[];
}): RegionReport {
  const { id, range, version, confVer = 1, term = 0, on = [1, 2, 3] } = options;
  const peers = on.map((storeId): Peer => ({ id: id * 10 + storeId, storeId, role: 'Voter' }));
  const region = { id, startKey: range[0], endKey: range[1], epoch: { confVer, version }, peers };
  return { ...buildMetadataOnlyReport(region), leader: peers[0] ?? null, term, approximateSize: 10 };
}
