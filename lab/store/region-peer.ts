import type { ClusterTimes } from '../../subjects/tikv/profiles.js';
import { RaftNode } from '../raft/node.js';
import type { Entry, IndexedMembership, RaftRestored, Snapshot } from '../raft/types.js';
import { type Contacts, createContacts } from './contacts.js';
import { encodePut, type PutCommand, type RegionState } from './kv.js';
import type { PeerMeta, RegionMeta } from './layout.js';
import { createPeerState } from './peer-state.js';
import { createPendingRequests, type LocalError, type RegionResult } from './pending-requests.js';
import type { PeerMessage, RaftEnvelope } from './store-frames.js';

export interface RegionPeerOptions {
  readonly regionId: number;
  readonly peerId: number;
  readonly storeId: number;
  /** A version (`conf_ver`) of the region's member list that included this peer. Used to detect a later removal. */
  readonly since: number;
  /** The persisted state, which is blank for a newly created peer. */
  readonly restored: RaftRestored;
  readonly times: ClusterTimes;
  readonly random: () => number;
  readonly monotonicMs: () => number;
}

/** Number of log entries after which a region truncates its log. */
const COMPACT_THRESHOLD_ENTRIES = 256;
/** Log length at which truncation no longer waits for a lagging peer (TiKV: `raft-log-gc-count-limit`). */
const FORCE_COMPACT_ENTRIES = 32 * COMPACT_THRESHOLD_ENTRIES;
/** Maximum number of in-flight writes per region. Further writes get ServerIsBusy. */
const MAX_PENDING_WRITES = 1024;

/** One replica of a region, with its Raft member, its data and its pending requests. */
export class RegionPeer {
  readonly regionId: number;
  readonly peerId: number;
  readonly storeId: number;
  readonly since: number;
  readonly node: RaftNode;
  readonly contacts: Contacts;
  readonly #state;
  readonly #waiting = createPendingRequests();

  constructor({ regionId, peerId, storeId, since, restored, times, random, monotonicMs }: RegionPeerOptions) {
    this.regionId = regionId;
    this.peerId = peerId;
    this.storeId = storeId;
    this.since = since;
    this.contacts = createContacts(monotonicMs);
    this.#state = createPeerState(regionId);
    const { raftElectionTicks: electionTicks, raftHeartbeatTicks: heartbeatTicks } = times;
    // `voters` is empty because the membership comes from the snapshot that every region starts with.
    this.node = new RaftNode({ id: String(peerId), voters: [], electionTicks, heartbeatTicks, random }, restored);
    if (restored.snapshot !== null) this.#state.restore(restored.snapshot);
  }

  /** Region metadata as applied on this peer. A new peer's list of peers is empty until the leader's first snapshot. */
  get meta(): RegionMeta {
    return this.#state.meta;
  }

  get state(): RegionState {
    return this.#state.data;
  }

  /**
   * This peer's entry in the region metadata. If the metadata does not include the peer yet, or no longer does, an
   * entry with the learner role is returned.
   */
  get self(): PeerMeta {
    const { peerId: id, storeId } = this;
    return this.meta.peers.find((peer) => peer.id === id) ?? { id, storeId, role: 'Learner' };
  }

  /** True if the peer has received the region's data. */
  get isInitialized(): boolean {
    return this.meta.peers.length > 0;
  }

  /** True if the peer is in the region's configuration, as applied on this peer. */
  get isMember(): boolean {
    return this.meta.peers.some(({ id }) => id === this.peerId);
  }

  get isLeader(): boolean {
    return this.node.role === 'leader';
  }

  /**
   * True if the peer is the leader, has a valid lease and has committed an entry in its own term, so that its state is
   * authoritative.
   */
  get isServing(): boolean {
    return this.node.readIndex() !== null;
  }

  /**
   * True if every voter has applied the latest membership change, so that the peers that the change removed are no
   * longer needed.
   */
  get isSettled(): boolean {
    const { membership } = this.node;
    const progress = this.node.progress();
    const voters = new Set([...membership.voters, ...(membership.outgoing ?? [])]);
    voters.delete(String(this.peerId));
    return [...voters].every((id) => (progress.get(id)?.applied ?? 0) >= this.#state.changedAt);
  }

  read(key: string): Promise<RegionResult<string | null>> {
    const index = this.node.readIndex();
    if (index === null) return Promise.resolve(this.#refuse());
    if (index <= this.node.appliedIndex) return Promise.resolve({ ok: true, value: this.state.get(key) });
    return this.#waiting.read({ index, key });
  }

  write(command: PutCommand): Promise<RegionResult<null>> {
    if (this.#waiting.writes >= MAX_PENDING_WRITES)
      return Promise.resolve(buildBusyError('too many writes are under way'));
    const proposed = this.node.propose(encodePut(command));
    return proposed.ok ? this.#waiting.write(proposed) : Promise.resolve(this.#refuse());
  }

  /**
   * Applies committed entries and completes the requests that were waiting for them.
   *
   * @param changes - The configuration that results from each membership change in `committed`.
   * @returns The peers that were added to the region.
   */
  apply(committed: readonly Entry[], changes: readonly IndexedMembership[]): PeerMeta[] {
    const changeAt = new Map(changes.map((change) => [change.index, change]));
    const added = committed.flatMap((entry) => {
      const fresh = this.#state.apply(entry, changeAt.get(entry.index));
      this.#waiting.completeWrite(entry);
      return fresh;
    });
    this.#waiting.serveReads(committed.at(-1)?.index ?? 0, this.state.get);
    this.contacts.markActiveIfNew(added);
    return added;
  }

  /** Replaces the whole state with a snapshot from the leader. */
  restore(snapshot: Snapshot): void {
    this.#state.restore(snapshot);
  }

  /** Fails all pending requests after leadership is lost. The outcome of the pending writes is unknown. */
  failPendingRequests(): void {
    this.#waiting.failAll();
  }

  /** Truncates the log once it is long, unless a peer still needs its entries. */
  compactIfLong(): void {
    const { appliedIndex, snapshotIndex } = this.node;
    const length = appliedIndex - snapshotIndex;
    if (length < COMPACT_THRESHOLD_ENTRIES) return;
    if (this.isLeader && length < FORCE_COMPACT_ENTRIES && this.#slowestMatch() < appliedIndex) return;
    this.compact();
  }

  /** Takes a snapshot of the applied state, for peers that cannot catch up from the log. */
  compact(): void {
    this.node.compact(this.node.appliedIndex, this.#state.snapshot());
  }

  /** Wraps a message with the region's ID and `conf_ver` for sending. */
  wrapMessage(message: PeerMessage): RaftEnvelope {
    return { regionId: this.regionId, confVer: this.meta.confVer, message };
  }

  /**
   * Returns the ID of the store that hosts the given peer. The store is known if that peer is a member of the region or
   * has sent a message to this peer.
   */
  getPeerStoreId(peerId: string): number | undefined {
    return this.meta.peers.find(({ id }) => String(id) === peerId)?.storeId ?? this.contacts.places.get(peerId);
  }

  #slowestMatch(): number {
    return Math.min(...[...this.node.progress().values()].map(({ match }) => match));
  }

  #refuse(): { ok: false; error: LocalError } {
    if (this.isLeader) return buildBusyError('the lease of the leader is not valid');
    const { leader } = this.node;
    return { ok: false, error: { kind: 'NotLeader', leaderPeer: leader === null ? null : Number(leader) } };
  }
}

function buildBusyError(reason: string): { ok: false; error: LocalError } {
  return { ok: false, error: { kind: 'ServerIsBusy', reason } };
}
