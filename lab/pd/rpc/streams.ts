import { performance } from 'node:perf_hooks';
import { type ServerDuplexStream, status } from '@grpc/grpc-js';
import { ProposalLostError } from '../group.js';
import type { PdNode } from '../node.js';
import type { StoreCommandStream } from '../schedule/store-command.js';
import {
  buildResponseHeader,
  type HeaderError,
  isBootstrapped,
  NOT_BOOTSTRAPPED,
  RpcFailure,
  requireClusterId,
} from './errors.js';
import { reportFromWire, storeCommandToWire, type WireHeader, type WireRegionHeartbeat } from './wire.js';

interface TsoRequest {
  readonly header: WireHeader | null;
  readonly count: number;
}

/**
 * The store that owns a heartbeat stream, and when the stream was last registered for that store. PD registers the
 * stream again on the first heartbeat after a minute has passed.
 */
interface Binding {
  readonly storeId: number;
  readonly atMs: number;
}

const NOT_TSO_LEADER = '[PD:tso:ErrGenerateTimestamp]generate timestamp failed, requested pd is not leader of cluster';

/**
 * Serves one store's region heartbeat stream (PD: `GrpcServer.RegionHeartbeat`).
 *
 * Successful heartbeats get no reply. PD sends only errors, keep-alives and scheduling commands. All commands for a
 * store go to the stream most recently bound to it.
 *
 * If this member loses leadership, the stream stays open and idle until the store's next message. That message gets an
 * error, and the stream then ends with status OK.
 */
export function serveRegionHeartbeats(
  node: PdNode,
  stream: ServerDuplexStream<WireRegionHeartbeat, object>,
  options: { readonly keepAliveMs: number },
): void {
  const write = (message: object) => {
    if (!stream.writableEnded && !stream.destroyed) stream.write(message);
  };
  const refuse = (error: HeaderError) => write({ header: buildResponseHeader(node, error) });
  const orders: StoreCommandStream = {
    send: (order) => write({ header: buildResponseHeader(node), ...storeCommandToWire(order) }),
  };
  let bound: Binding | null = null;
  const keepAlive = setInterval(() => {
    if (bound !== null && node.view().isLeader) write({ header: buildResponseHeader(node) });
  }, options.keepAliveMs);
  onMessages(stream, {
    onEnd: () => clearInterval(keepAlive),
    onMessage: (heartbeat) => {
      // Ignore heartbeats that were in flight when the stream ended. Writing a reply now would break the stream, and
      // the store would never learn that it had ended.
      if (stream.writableEnded) return;
      if (!node.view().isLeader || !isBootstrapped(node)) {
        refuse(NOT_BOOTSTRAPPED);
        stream.end();
        return;
      }
      requireClusterId(node, heartbeat.header);
      requireStore(node, heartbeat);
      const storeId = Number(heartbeat.leader?.store_id ?? 0);
      const nowMs = performance.now();
      if (bound === null || !node.isBound(bound.storeId) || nowMs - bound.atMs >= options.keepAliveMs) {
        bound = { storeId, atMs: nowMs };
        node.bindStream(storeId, orders);
      }
      const fault = applyHeartbeat(node, heartbeat);
      if (fault !== null) refuse({ type: 'UNKNOWN', message: fault });
    },
  });
}

/** Serves timestamp requests in the order in which they arrive (PD: `GrpcServer.Tso`). */
export function serveTso(node: PdNode, stream: ServerDuplexStream<TsoRequest, object>): void {
  let queue = Promise.resolve();
  const answer = async ({ header, count }: TsoRequest) => {
    if (!node.view().isLeader) throw new RpcFailure(status.UNKNOWN, NOT_TSO_LEADER);
    requireClusterId(node, header);
    const timestamp = await node.timestamp(count);
    stream.write({ header: buildResponseHeader(node), count, timestamp });
  };
  onMessages(stream, {
    onEnd: () => undefined,
    onMessage: (request) => {
      queue = queue.then(() => answer(request)).catch((error: unknown) => failStream(stream, error));
    },
  });
}

function onMessages<Request>(
  stream: ServerDuplexStream<Request, object>,
  { onMessage, onEnd }: { readonly onMessage: (request: Request) => void; readonly onEnd: () => void },
): void {
  stream.on('data', (request: Request) => {
    try {
      onMessage(request);
    } catch (error) {
      failStream(stream, error);
    }
  });
  stream.on('end', () => stream.end());
  stream.on('close', onEnd);
  stream.on('cancelled', onEnd);
  stream.on('error', onEnd);
}

function failStream<Request>(stream: ServerDuplexStream<Request, object>, error: unknown): void {
  if (error instanceof RpcFailure) stream.emit('error', { code: error.code, details: error.details });
  else if (error instanceof ProposalLostError) stream.emit('error', { code: status.UNKNOWN, details: NOT_TSO_LEADER });
  else throw error;
}

function requireStore(node: PdNode, { leader }: WireRegionHeartbeat): void {
  const storeId = leader?.store_id ?? '0';
  if (node.view().state.stores[storeId] !== undefined) return;
  throw new RpcFailure(status.UNKNOWN, `invalid store ID ${storeId}, not found`);
}

/** Applies a region heartbeat. Returns PD's error message, or `null` if the heartbeat was accepted. */
function applyHeartbeat(node: PdNode, heartbeat: WireRegionHeartbeat): string | null {
  const { region } = heartbeat;
  if (region === null || region.id === '0') return 'invalid request region, it has no id';
  if (region.peers.length === 0) return `invalid region, zero region peer count: id:${region.id}`;
  const acceptance = node.handleRegionHeartbeat(reportFromWire(heartbeat, region));
  return acceptance.accepted ? null : acceptance.stale;
}
