/** A replica's ID and the store that holds it. IDs in the lab stay far below 2^53, so they fit in a `number`. */
export interface PeerLocation {
  readonly id: number;
  readonly storeId: number;
}

/** Peer roles as in `metapb.PeerRole`. `IncomingVoter` and `DemotingVoter` exist only in a joint configuration. */
export type PeerRole = 'Voter' | 'IncomingVoter' | 'DemotingVoter' | 'Learner';

/** A replica of a region. */
export interface PeerMeta extends PeerLocation {
  readonly role: PeerRole;
}

/** Region metadata that PD and every replica must agree on (`metapb.Region`). Only applied log entries change it. */
export interface RegionMeta {
  readonly id: number;
  /**
   * Inclusive start of the key range, where empty means minus infinity. Keys are strings here and bytes on the wire.
   */
  readonly startKey: string;
  /** Exclusive end of the key range, where empty means plus infinity. */
  readonly endKey: string;
  readonly confVer: number;
  readonly version: number;
  readonly peers: readonly PeerMeta[];
}

/** One of a new cluster's initial regions, with its initial leader. */
export interface SeedRegion {
  readonly meta: RegionMeta;
  readonly firstLeader: PeerMeta;
}

export interface SeedOptions {
  /** Store IDs in command-line order, which determines placement. At least {@link REPLICAS} are required. */
  readonly storeIds: readonly number[];
  /** Number of regions. The maximum is 100, because keys have a two-digit prefix. */
  readonly regions: number;
}

/** Voters per region (PD: `max-replicas` 3). */
export const REPLICAS = 3;

/**
 * First ID used for a new cluster's initial regions and peers. PD allocates the lower IDs during cluster setup, for the
 * stores and the bootstrap region.
 */
const FIRST_ID = 10;

/**
 * Computes the region placement of a new cluster. Leaders are assigned to the stores round-robin, and followers rotate
 * among the other stores. This balances leaders and peers. It also means that if a store is lost, its leaders can be
 * spread over all the remaining stores.
 *
 * These regions have a higher version than the region with which the cluster was bootstrapped (version 1), so they
 * replace it. PD rejects a new region only if it overlaps an existing region with a higher version.
 *
 * @throws RangeError if there are fewer stores than replicas, or more regions than key prefixes.
 */
export function buildSeedLayout({ storeIds, regions }: SeedOptions): SeedRegion[] {
  if (storeIds.length < REPLICAS) throw new RangeError(`${storeIds.length} stores cannot hold ${REPLICAS} replicas`);
  if (regions < 1 || regions > 100) throw new RangeError(`the number of regions must be 1 to 100, not ${regions}`);
  return Array.from({ length: regions }, (_, index) => buildSeedRegion({ index, regions, storeIds }));
}

/** Returns the highest ID used by a layout with this many regions. PD must not allocate these IDs again. */
export function getLastSeedId(regions: number): number {
  return FIRST_ID + regions * (REPLICAS + 1) - 1;
}

/** Returns a key in the initial region with the given index, such as `t07-probe` for 7 and `-probe`. */
export function regionKey(index: number, suffix = ''): string {
  return `t${String(index).padStart(2, '0')}${suffix}`;
}

/** Checks whether the region contains the key. */
export function containsKey(region: Pick<RegionMeta, 'startKey' | 'endKey'>, key: string): boolean {
  return key >= region.startKey && (region.endKey === '' || key < region.endKey);
}

function buildSeedRegion({
  index,
  regions,
  storeIds,
}: {
  index: number;
  regions: number;
  storeIds: readonly number[];
}): SeedRegion {
  const id = FIRST_ID + index * (REPLICAS + 1);
  const peers = getPeerStoreIds(index, storeIds).map(
    (storeId, position): PeerMeta => ({ id: id + 1 + position, storeId, role: 'Voter' }),
  );
  return {
    meta: {
      id,
      startKey: index === 0 ? '' : regionKey(index),
      endKey: index === regions - 1 ? '' : regionKey(index + 1),
      confVer: REPLICAS,
      version: regions,
      peers,
    },
    firstLeader: peers[0] as PeerMeta,
  };
}

/** Returns the stores of a region's peers, starting with the intended leader. */
function getPeerStoreIds(index: number, storeIds: readonly number[]): number[] {
  const count = storeIds.length;
  const leader = index % count;
  const others = storeIds.map((_, step) => storeIds[(leader + step) % count] as number).slice(1);
  const turn = Math.floor(index / count) % others.length;
  const rotated = [...others.slice(turn), ...others.slice(0, turn)];
  return [storeIds[leader] as number, ...rotated.slice(0, REPLICAS - 1)];
}
