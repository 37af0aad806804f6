import { connectLink, type DownReason, type Link } from '../peer-link.js';
import type { Log } from './log.js';
import type { StoreMetrics } from './metrics.js';
import type { PeerMessage, PongFrame, RaftEnvelope, RaftFrame } from './store-frames.js';

export interface TransportOptions {
  readonly storeId: number;
  /** Returns the last known address of a store. */
  readonly getStoreAddress: (storeId: number) => string | undefined;
  /** Called when a store has been unreachable for a while or has no known address. PD may know its current address. */
  readonly onStaleAddress: (storeId: number) => void;
  /** Called when messages to a store are lost. */
  readonly onUnreachable: (storeId: number) => void;
  /** Called when the connection to a store breaks or cannot be established. */
  readonly onDown: (storeId: number) => void;
  readonly onPong: (storeId: number, seq: number) => void;
  /** Delay between connection attempts. */
  readonly retryMs: number;
  readonly log: Log;
  readonly metrics: StoreMetrics;
}

/** Link state for network probing, which must distinguish a refused connection from an unresponsive store. */
export type LinkState = 'up' | 'refused' | 'down';

/** This store's outgoing connections, one per other store, for Raft messages and pings. */
export interface Transport {
  /** Buffers a message until `flush`, which sends one frame to each store. */
  send(storeId: number, letter: RaftEnvelope): void;
  flush(): void;
  ping(storeId: number, seq: number): void;
  state(storeId: number): LinkState;
  close(): void;
}

interface StoreConnection {
  readonly address: string;
  readonly link: Link;
  failures: number;
  lastReason: DownReason | null;
}

/** Number of consecutive connection failures after which a store's address is fetched from PD again. */
const STALE_ADDRESS_FAILURES = 5;

/**
 * Creates a transport that connects to a store on the first message for that store, and keeps reconnecting until the
 * store's address changes.
 */
export function createTransport(options: TransportOptions): Transport {
  const { log, metrics } = options;
  const neighbours = new Map<number, StoreConnection>();
  const outbox = new Map<number, RaftEnvelope[]>();

  function neighbour(storeId: number): StoreConnection | undefined {
    const address = options.getStoreAddress(storeId);
    const known = neighbours.get(storeId);
    if (address === undefined || known?.address === address) return known;
    known?.link.close();
    const fresh = open(storeId, address);
    neighbours.set(storeId, fresh);
    return fresh;
  }

  function open(storeId: number, address: string): StoreConnection {
    const { hostname: host, port } = new URL(`tcp://${address}`);
    const fields = { addr: address, store_id: storeId };
    const link = connectLink({
      host,
      port: Number(port),
      retryMs: () => options.retryMs,
      onFrame: (message) => options.onPong(storeId, (message as PongFrame).seq),
      onUp: () => {
        log.info('raft_client.rs', 'connection established', { ...fields, try_count: self.failures });
        self.failures = 0;
        self.lastReason = null;
      },
      onDown: (reason) => down(storeId, self, reason),
    });
    const self: StoreConnection = { address, link, failures: 0, lastReason: null };
    log.info('raft_client.rs', 'server: new connection with tikv endpoint', fields);
    return self;
  }

  function down(storeId: number, self: StoreConnection, reason: DownReason): void {
    self.failures += 1;
    self.lastReason = reason;
    const fields = { addr: self.address, store_id: storeId };
    if (self.failures === 1) {
      log.warn('raft_client.rs', 'connection aborted', { ...fields, reason });
      log.info('store.rs', 'broadcasting unreachable', { unreachable_store_id: storeId, store_id: options.storeId });
    }
    if (self.failures % STALE_ADDRESS_FAILURES === 0) {
      log.warn('raft_client.rs', 'wait connect timeout', { ...fields, reason });
      options.onStaleAddress(storeId);
    }
    options.onDown(storeId);
    options.onUnreachable(storeId);
  }

  function flushTo(storeId: number, envelopes: readonly RaftEnvelope[]): void {
    const frame: RaftFrame = { kind: 'raft', fromStore: options.storeId, letters: envelopes };
    const result = neighbour(storeId)?.link.send(frame) ?? 'dropped';
    for (const { message } of envelopes) {
      metrics.raftSent.inc({ type: METRIC_TYPES[message.type], status: result === 'queued' ? 'accept' : 'drop' });
    }
    if (result === 'queued') return;
    if (!neighbours.has(storeId)) options.onStaleAddress(storeId);
    metrics.reportFailures.inc({ type: 'unreachable', store_id: storeId }, envelopes.length);
    options.onUnreachable(storeId);
  }

  return {
    send(storeId, envelope) {
      const envelopes = outbox.get(storeId) ?? [];
      envelopes.push(envelope);
      outbox.set(storeId, envelopes);
    },
    flush() {
      for (const [storeId, letters] of outbox) flushTo(storeId, letters);
      outbox.clear();
    },
    ping(storeId, seq) {
      neighbour(storeId)?.link.send({ kind: 'ping', seq });
    },
    state(storeId) {
      const known = neighbours.get(storeId);
      if (known?.link.up) return 'up';
      return known?.lastReason === 'refused' ? 'refused' : 'down';
    },
    close() {
      for (const { link } of neighbours.values()) link.close();
    },
  };
}

/** Label values of `tikv_raftstore_raft_sent_message_total`. */
const METRIC_TYPES: Record<PeerMessage['type'], string> = {
  'pre-vote': 'prevote',
  'pre-vote-reply': 'prevote_resp',
  vote: 'vote',
  'vote-reply': 'vote_resp',
  append: 'append',
  'append-reply': 'append_resp',
  heartbeat: 'heartbeat',
  'heartbeat-reply': 'heartbeat_resp',
  snapshot: 'snapshot',
  'timeout-now': 'timeout_now',
  outdated: 'append_resp',
  'am-i-member': 'extra',
  dismissed: 'gc_peer',
};
