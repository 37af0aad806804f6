import { type Connection, type LinkServer, listen } from '../peer-link.js';
import type { ClientReply, ClientRequest, LeaderHint, RegionError } from './client-protocol.js';
import type { StoreMetrics } from './metrics.js';
import type { MultiRaft } from './multi-raft.js';
import type { LocalError, RegionResult } from './pending-requests.js';
import { createRawService } from './raw-service.js';
import { isIncomingFrame, type RaftFrame } from './store-frames.js';

export interface PortOptions {
  readonly host: string;
  readonly port: number;
  /**
   * Returns the store's Raft groups, or `null` until its regions exist. Until then, every region is reported as not
   * found.
   */
  readonly raft: () => MultiRaft | null;
  readonly getStoreAddress: (storeId: number) => string | undefined;
  readonly metrics: StoreMetrics;
}

/** Listens for clients and for other stores on one port, as TiKV does on 20160. */
export async function openPort(options: PortOptions): Promise<LinkServer> {
  const { host, port } = options;
  const raw = createRawService(
    (request) => handleClientRequest(request, options),
    (regionId) => readNothing(regionId, options),
  );
  const onFrame = (message: unknown, connection: Connection) => void receive(message, connection, options);
  const server = await listen({ host, port, onFrame, onGrpc: raw.accept });
  return {
    port: server.port,
    close() {
      raw.close();
      return server.close();
    },
  };
}

async function receive(message: unknown, connection: Connection, options: PortOptions): Promise<void> {
  if (!isIncomingFrame(message)) return connection.close();
  switch (message.kind) {
    case 'raft':
      return stepRaftMessages(message, options);
    case 'ping':
      connection.send({ kind: 'pong', seq: message.seq });
      return;
    default:
      connection.send(await handleClientRequest(message, options));
  }
}

function stepRaftMessages({ fromStore, letters }: RaftFrame, { raft, metrics }: PortOptions): void {
  metrics.raftReceived.inc(letters.length);
  metrics.raftReceivedByStore.inc({ store: fromStore }, letters.length);
  for (const envelope of letters) raft()?.step(envelope, fromStore);
}

async function handleClientRequest(request: ClientRequest, options: PortOptions): Promise<ClientReply> {
  const end = options.metrics.grpcSeconds.startTimer({ type: `raw_${request.kind}`, priority: 'medium' });
  const { id } = request;
  const result = await executeRequest(request, options.raft());
  end();
  if (!result.ok) return { kind: 'error', id, error: withLeaderAddress(result.error, request.regionId, options) };
  return request.kind === 'put' ? { kind: 'done', id } : { kind: 'value', id, value: result.value };
}

async function readNothing(regionId: number, options: PortOptions): Promise<ClientReply> {
  const raft = options.raft();
  const key = raft?.region(regionId)?.meta.startKey ?? '';
  const result = await executeRequest({ kind: 'get', id: 0, regionId, key }, raft);
  return result.ok
    ? { kind: 'done', id: 0 }
    : { kind: 'error', id: 0, error: withLeaderAddress(result.error, regionId, options) };
}

async function executeRequest(request: ClientRequest, raft: MultiRaft | null): Promise<RegionResult<string | null>> {
  if (raft === null) return { ok: false, error: { kind: 'RegionNotFound' } };
  if (request.kind === 'get') return raft.read(request.regionId, request.key);
  return raft.write(request.regionId, request);
}

function withLeaderAddress(error: LocalError, regionId: number, options: PortOptions): RegionError {
  if (error.kind !== 'NotLeader') return error;
  return { kind: 'NotLeader', hint: getLeaderHint(error.leaderPeer, regionId, options) };
}

function getLeaderHint(
  peerId: number | null,
  regionId: number,
  { raft, getStoreAddress }: PortOptions,
): LeaderHint | null {
  const storeId = peerId === null ? undefined : raft()?.region(regionId)?.getPeerStoreId(String(peerId));
  const address = storeId === undefined ? undefined : getStoreAddress(storeId);
  return storeId === undefined || address === undefined ? null : { storeId, address };
}
