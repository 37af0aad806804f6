import { type Metadata, status } from '@grpc/grpc-js';
import type { Member } from '../members.js';
import type { PdNode } from '../node.js';
import { getMaxReplicas } from '../settings.js';
import { buildResponseHeader, isBootstrapped, NOT_BOOTSTRAPPED, RpcFailure, requireLeader } from './errors.js';
import { type BootstrapRequest, bootstrap, type PutStoreRequest, putStore, storeHeartbeat } from './stores.js';
import { reportToWire, statsToWire, storeToWire, toHexKey, type WireHeader, type WireStoreStats } from './wire.js';

/** Handler of a unary call. Throws {@link RpcFailure} for a gRPC status other than OK. */
export type UnaryHandler<Request> = (node: PdNode, request: Request, metadata: Metadata) => Promise<object> | object;

interface WithHeader {
  readonly header: WireHeader | null;
}

const ALLOW_FOLLOWER = 'pd-allow-follower-handle';

/** The unary calls of `pdpb.PD`, by name. AskBatchSplit and ReportBatchSplit are not implemented. */
export const UNARY_HANDLERS = {
  GetMembers: (node) => getMembers(node),

  IsBootstrapped: withLeaderCheck((node) => ({
    header: buildResponseHeader(node),
    bootstrapped: isBootstrapped(node),
  })),

  AllocID: withLeaderCheck(async (node) => ({ header: buildResponseHeader(node), id: await node.allocateId() })),

  Bootstrap: withLeaderCheck<BootstrapRequest>(bootstrap),

  PutStore: withBootstrapCheck<PutStoreRequest>(putStore),

  StoreHeartbeat: withBootstrapCheck<WithHeader & { readonly stats: WireStoreStats | null }>(storeHeartbeat),

  GetStore: withBootstrapCheck<WithHeader & { readonly store_id: string }>((node, { store_id }) => {
    const { state, heartbeats } = node.view();
    const id = Number(store_id);
    const store = state.stores[id];
    if (store === undefined) {
      return {
        header: buildResponseHeader(node, { type: 'UNKNOWN', message: `invalid store ID ${store_id}, not found` }),
      };
    }
    const stats = heartbeats.stats(id);
    return {
      header: buildResponseHeader(node),
      store: { ...storeToWire(store), last_heartbeat: heartbeats.lastHeartbeatNs(store).toString() },
      stats: stats === undefined ? null : statsToWire(id, stats),
    };
  }),

  GetClusterConfig: withBootstrapCheck((node) => ({
    header: buildResponseHeader(node),
    cluster: { id: node.view().state.clusterId, max_peer_count: getMaxReplicas(node.view().state) },
  })),

  GetRegion: withFollowerReads<WithHeader & { readonly region_key: Buffer }>((node, { region_key }) => {
    if (!isBootstrapped(node)) return { header: buildResponseHeader(node, NOT_BOOTSTRAPPED) };
    const found = node.view().regions.findByKey(toHexKey(region_key));
    return { header: buildResponseHeader(node), ...(found === undefined ? {} : reportToWire(found)) };
  }),

  GetRegionByID: withFollowerReads<WithHeader & { readonly region_id: string }>((node, { region_id }) => {
    if (!isBootstrapped(node)) {
      return { header: buildResponseHeader(node, { type: 'REGION_NOT_FOUND', message: 'region not found' }) };
    }
    const found = node.view().regions.get(Number(region_id));
    return { header: buildResponseHeader(node), ...(found === undefined ? {} : reportToWire(found)) };
  }),

  ScanRegions: withFollowerReads<
    WithHeader & { readonly start_key: Buffer; readonly end_key: Buffer; readonly limit: number }
  >((node, { start_key, end_key, limit }) => {
    if (!isBootstrapped(node)) return { header: buildResponseHeader(node, NOT_BOOTSTRAPPED) };
    const found = node.view().regions.scan({ startKey: toHexKey(start_key), endKey: toHexKey(end_key), limit });
    return { header: buildResponseHeader(node), regions: found.map(reportToWire) };
  }),
} satisfies Record<string, UnaryHandler<never>>;

/** Handles GetMembers. Any member serves it from local state, regardless of the request's cluster ID. */
function getMembers(node: PdNode): object {
  if (node.stage === 'starting') {
    const error = { type: 'UNKNOWN', message: '[PD:server:ErrServerNotStarted]server not started' };
    return { header: { cluster_id: '0', error } };
  }
  const { members, leader, raft } = node.view();
  return {
    header: buildResponseHeader(node),
    members: members.map(memberToWire),
    leader: leader === null ? null : memberToWire(leader),
    etcd_leader: raft.leader === null ? null : memberToWire(raft.leader),
  };
}

function memberToWire({ name, memberId, peerUrl, clientUrl }: Member): object {
  return { name, member_id: memberId, peer_urls: [peerUrl], client_urls: [clientUrl] };
}

function withLeaderCheck<Request extends WithHeader>(answer: UnaryHandler<Request>): UnaryHandler<Request> {
  return (node, request, metadata) => {
    requireLeader(node, request.header);
    return answer(node, request, metadata);
  };
}

function withBootstrapCheck<Request extends WithHeader>(answer: UnaryHandler<Request>): UnaryHandler<Request> {
  return withLeaderCheck((node, request, metadata) =>
    isBootstrapped(node) ? answer(node, request, metadata) : { header: buildResponseHeader(node, NOT_BOOTSTRAPPED) },
  );
}

/** Wraps a region read, which a follower serves from its own cache if the caller allows it. */
function withFollowerReads<Request extends WithHeader>(answer: UnaryHandler<Request>): UnaryHandler<Request> {
  return (node, request, metadata) => {
    const allowed = metadata.get(ALLOW_FOLLOWER).length > 0;
    if (!node.view().isLeader && !allowed) {
      throw new RpcFailure(status.UNAVAILABLE, 'not leader and follower handling not allowed');
    }
    if (!allowed) requireLeader(node, request.header);
    return answer(node, request, metadata);
  };
}
