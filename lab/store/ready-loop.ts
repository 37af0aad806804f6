import type { Ready } from '../raft/member.js';
import type { GroupWrite, RaftStorage } from '../raft/storage.js';
import type { Log } from './log.js';
import type { StoreMetrics } from './metrics.js';
import { encodePeerRecord } from './peer-record.js';
import type { PeerTable } from './peer-table.js';
import type { RegionPeer } from './region-peer.js';
import type { RaftEnvelope } from './store-frames.js';

export interface ReadyLoopOptions {
  readonly table: PeerTable;
  /** Storage that persists the writes of many regions with one write and one sync. */
  readonly disk: Pick<RaftStorage, 'save'>;
  /** Queues a message in the transport. `flush` is called once after all messages of a processing round are queued. */
  readonly send: (storeId: number, letter: RaftEnvelope) => void;
  readonly flush: () => void;
  /** Called when a region's Raft work in one processing round has been persisted, sent and applied. */
  readonly onDone: (region: RegionPeer) => void;
  /**
   * Called when a membership change takes effect on the region's leader. PD is waiting for a heartbeat that reports the
   * change.
   */
  readonly onMembershipChange: (region: RegionPeer) => void;
  /** Called when the disk fails. A store that cannot persist must stop. */
  readonly onFatal: (error: Error) => void;
  readonly log: Log;
  readonly metrics: StoreMetrics;
}

/**
 * Processes a store's Raft work in rounds, each of which covers many regions. A round writes to disk, sends messages
 * and then applies committed entries.
 */
export interface ReadyLoop {
  /** Marks a region as possibly having work to do. */
  wake(region: RegionPeer): void;
  /** Registers a new peer, which is persisted before it responds to any message. */
  addPeer(region: RegionPeer): void;
  /** Destroys a peer, erasing its log and data and stopping its responses. A tombstone remains on disk. */
  destroyPeer(region: RegionPeer): void;
  /** Stops processing. As in a crash, anything not yet written is lost. */
  stop(): void;
}

interface Round {
  readonly readies: ReadonlyMap<RegionPeer, Ready>;
  readonly ending: readonly RegionPeer[];
}

/** Creates the processing loop. Peers already in `table` are first processed at the first call to `wake`. */
export function createReadyLoop(options: ReadyLoopOptions): ReadyLoop {
  const { disk, log, metrics, table } = options;
  const dirty = new Set<RegionPeer>(table.all);
  const beginning = new Set<RegionPeer>();
  const destroying = new Set<RegionPeer>();
  let running = false;
  let stopped = false;

  function wake(region: RegionPeer): void {
    dirty.add(region);
    if (!running && !stopped) void run().catch(options.onFatal);
  }

  async function run(): Promise<void> {
    running = true;
    // Yield, so that all work from the same event loop turn is processed in one round and the event loop is never
    // blocked.
    await new Promise(setImmediate);
    for (let round = takeRound(); !isEmpty(round) && !stopped; round = takeRound()) {
      const took = metrics.appendSeconds.startTimer();
      await disk.save(collectWrites(round));
      took();
      if (stopped) return;
      for (const [region, ready] of round.readies) finish(region, ready);
      for (const region of round.ending) destroyed(region);
      options.flush();
      await new Promise(setImmediate);
    }
    running = false;
  }

  function takeRound(): Round {
    const readies = new Map<RegionPeer, Ready>();
    for (const region of dirty) {
      const ready = table.has(region) && !destroying.has(region) ? region.node.ready() : null;
      if (ready !== null) readies.set(region, ready);
    }
    dirty.clear();
    return { readies, ending: [...destroying] };
  }

  function collectWrites(round: Round): GroupWrite[] {
    const kept = [...round.readies].map(([region, ready]) =>
      beginning.delete(region) ? buildInitialWrite(region, ready) : { group: String(region.regionId), ready },
    );
    return [...kept, ...round.ending.map(buildTombstoneWrite)];
  }

  function finish(region: RegionPeer, ready: Ready): void {
    for (const message of ready.messages) {
      const storeId = region.getPeerStoreId(message.to);
      if (storeId !== undefined) options.send(storeId, region.wrapMessage(message));
    }
    if (ready.snapshot !== undefined) {
      region.restore(ready.snapshot);
      log.info('apply.rs', 'snapshot is applied', { ...getPeerLogFields(region), index: ready.snapshot.index });
    }
    const took = ready.committed.length > 0 ? metrics.applySeconds.startTimer() : undefined;
    const added = region.apply(ready.committed, ready.changes);
    took?.();
    region.node.advance();
    if (ready.changes.length > 0) changed(region);
    // Take a fresh snapshot, so that the new peer receives the current state, with itself listed as a member.
    if (added.length > 0 && region.isLeader) region.compact();
    region.compactIfLong();
    options.onDone(region);
    dirty.add(region);
  }

  function changed(region: RegionPeer): void {
    const { confVer, peers } = region.meta;
    const shown = peers.map(({ id, storeId, role }) => `${id}@${storeId} ${role}`).join(', ');
    log.info('apply.rs', 'conf change successfully', { ...getPeerLogFields(region), conf_ver: confVer, peers: shown });
    if (region.isLeader) options.onMembershipChange(region);
  }

  function destroyed(region: RegionPeer): void {
    destroying.delete(region);
    beginning.delete(region);
    region.failPendingRequests();
    table.remove(region);
    log.info('peer.rs', 'peer destroy itself', getPeerLogFields(region));
  }

  return {
    wake,
    addPeer(region) {
      beginning.add(region);
      wake(region);
    },
    destroyPeer(region) {
      destroying.add(region);
      wake(region);
    },
    stop() {
      stopped = true;
    },
  };
}

function isEmpty({ readies, ending }: Round): boolean {
  return readies.size === 0 && ending.length === 0;
}

function buildInitialWrite({ regionId, peerId, since }: RegionPeer, ready: Ready): GroupWrite {
  const note = encodePeerRecord({ peer: peerId, since });
  return { group: String(regionId), ready: { ...ready, mustSync: true }, erase: true, note };
}

function buildTombstoneWrite({ regionId, peerId, since }: RegionPeer): GroupWrite {
  const note = encodePeerRecord({ peer: peerId, since, gone: true });
  return { group: String(regionId), ready: { entries: [], mustSync: true }, erase: true, note };
}

function getPeerLogFields({ regionId, peerId }: RegionPeer): { region_id: number; peer_id: number } {
  return { region_id: regionId, peer_id: peerId };
}
