import protobuf from 'protobufjs';

/*
 * Medic's test read is a coprocessor checksum of no key ranges at timestamp 0. TiKV queues it in the read pool, and takes
 * a snapshot of the region as for any client's read, which only a leader that holds its lease or hears from a majority
 * can do. It then has nothing to scan.
 *
 * - `RawGet` and `KvGet` are refused unless the request suits the store's API version and names a key of the right kind.
 *   The coprocessor checks neither.
 * - Without ranges, the read meets no lock and returns no data. Timestamp 0 cannot raise the store's `max_ts`.
 * - TiKV 8.5 leaves checksums out of its hot-region statistics and load-based splitting.
 */

export const READ_PATH = '/tikvpb.Tikv/Coprocessor';
const CHECKSUM_REQUEST = 105;

/** The fields that Medic needs, with kvproto's numbers. Each error is named as in TiKV's metrics. */
const MESSAGES = `syntax = "proto3";
message Peer { uint64 id = 1; uint64 store_id = 2; int32 role = 3; bool is_witness = 4; }
message Epoch { uint64 conf_ver = 1; uint64 version = 2; }
message Region { uint64 id = 1; Epoch region_epoch = 4; repeated Peer peers = 5; }
message Context {
  uint64 region_id = 1; Epoch region_epoch = 2; Peer peer = 3; string request_source = 24; uint64 cluster_id = 35;
}
message Request { Context context = 1; int64 tp = 2; }
message Response { bytes data = 1; Error region_error = 2; Flag locked = 3; string other_error = 4; }
message Flag {}
message NotLeader { Peer leader = 2; }
message EpochNotMatch { repeated Region current_regions = 1; }
message Error {
  NotLeader not_leader = 2; Flag region_not_found = 3; EpochNotMatch epoch_not_match = 5; Flag server_is_busy = 6;
  Flag stale_command = 7; Flag store_not_match = 8; Flag read_index_not_ready = 11; Flag proposal_in_merging_mode = 12;
  Flag region_not_initialized = 14; Flag recovery_in_progress = 16; Flag is_witness = 19; Flag mismatch_peer_id = 20;
}`;

const { root } = protobuf.parse(MESSAGES, { keepCase: true });
const [REQUEST, RESPONSE] = [root.lookupType('Request'), root.lookupType('Response')];

/** IDs are decimal strings, because they are 64 bits wide. */
export interface Peer {
  readonly id: string;
  readonly storeId: string;
}

/** What a client must know to read from a region. */
export interface Route {
  readonly regionId: string;
  readonly epoch: { readonly confVer: string; readonly version: string };
  /** The peers that can serve as the leader, which leaves out learners, such as TiFlash, and witnesses. */
  readonly voters: readonly Peer[];
  /** The last known leader or, if none is known, any voter. It is asked first. */
  readonly leader: Peer;
}

export type ReadResponse =
  | { readonly kind: 'served' }
  | {
      readonly kind: 'error';
      /** Such as `not_leader`. TiKV's own message is dropped, because it can quote keys. */
      readonly error: string;
      /** The peer that this one takes for the leader. */
      readonly leader?: Peer;
      /** The region as this peer knows it, if that differs from the request. */
      readonly current?: Pick<Route, 'epoch' | 'voters'>;
    };

/** A store of another cluster refuses a request that has `clusterId`, unless it is too old to know the field. */
export const encodeRead = ({ regionId, epoch }: Route, peer: Peer, clusterId?: string): Uint8Array =>
  REQUEST.encode(
    REQUEST.fromObject({
      tp: CHECKSUM_REQUEST,
      context: {
        region_id: regionId,
        region_epoch: { conf_ver: epoch.confVer, version: epoch.version },
        peer: { id: peer.id, store_id: peer.storeId },
        request_source: 'external_medic',
        cluster_id: clusterId,
      },
    }),
  ).finish();

interface WirePeer {
  readonly id?: string;
  readonly store_id?: string;
  readonly role?: number;
  readonly is_witness?: boolean;
}

interface WireRegion {
  readonly id?: string;
  readonly region_epoch?: { readonly conf_ver?: string; readonly version?: string };
  readonly peers?: readonly WirePeer[];
}

interface WireError {
  readonly not_leader?: { readonly leader?: WirePeer };
  readonly epoch_not_match?: { readonly current_regions?: readonly WireRegion[] };
}

interface WireResponse {
  readonly data?: Uint8Array;
  readonly region_error?: WireError;
  readonly locked?: object;
  readonly other_error?: string;
}

/**
 * A read counts as served only if the response has a checksum and no error, not even one of an unknown kind.
 *
 * @throws If the bytes are not a protobuf message.
 */
export function decodeReadResponse(bytes: Uint8Array, regionId: string): ReadResponse {
  const response: WireResponse = RESPONSE.toObject(RESPONSE.decode(bytes), { longs: String });
  if (response.region_error) return toRegionError(response.region_error, regionId);
  if (response.locked || response.other_error) return { kind: 'error', error: 'other' };
  return response.data?.length ? { kind: 'served' } : { kind: 'error', error: 'empty_response' };
}

const LEARNER_ROLE = 1;

const toPeer = ({ id = '0', store_id = '0' }: WirePeer): Peer => ({ id, storeId: store_id });

function toRegionError(wire: WireError, regionId: string): ReadResponse {
  const leader = toPeer(wire.not_leader?.leader ?? {});
  const region = wire.epoch_not_match?.current_regions?.find(({ id }) => id === regionId);
  const current = region && {
    epoch: { confVer: region.region_epoch?.conf_ver ?? '0', version: region.region_epoch?.version ?? '0' },
    voters: (region.peers ?? []).filter(({ role, is_witness }) => role !== LEARNER_ROLE && !is_witness).map(toPeer),
  };
  const [error = 'other'] = Object.keys(wire);
  return { kind: 'error', error, ...(leader.storeId !== '0' && { leader }), ...(current && { current }) };
}
