import type { ClusterTimes } from '../../subjects/tikv/profiles.js';
import { executePdCommand } from './execute-pd-command.js';
import type { PutCommand } from './kv.js';
import { containsKey } from './layout.js';
import type { PdCommand } from './pd-commands.js';
import { PeerTable } from './peer-table.js';
import type { StoredPeer } from './peers-on-disk.js';
import type { LocalError, RegionResult } from './pending-requests.js';
import { createReadyLoop, type ReadyLoopOptions } from './ready-loop.js';
import type { RegionPeer } from './region-peer.js';
import { buildRemovalNotice, createRemovalChecker } from './removal-checker.js';
import { createRoleWatch } from './role-watch.js';
import type { PeerMessage, RaftEnvelope } from './store-frames.js';

export interface MultiRaftOptions extends Omit<ReadyLoopOptions, 'table' | 'onDone'> {
  /** Peers restored from disk. */
  readonly peers: readonly RegionPeer[];
  /** ID of the last peer destroyed on this store, keyed by region ID. */
  readonly gone: ReadonlyMap<number, number>;
  /** Creates an empty peer when a region's leader sends a message to a peer that does not exist on this store yet. */
  readonly createPeer: (place: Omit<StoredPeer, 'restored'>) => RegionPeer;
  /** Checks whether there is a connection to the store. */
  readonly isReachable: (storeId: number) => boolean;
  /** Returns monotonic time in milliseconds. */
  readonly monotonicMs: () => number;
  readonly times: ClusterTimes;
  readonly random: () => number;
  /**
   * Called after each tick. Messages that the callback sends to other stores go out in the same network write as the
   * Raft heartbeats.
   */
  readonly onTick: () => void;
  /**
   * Called when a region may have a change to report to PD: a new leader, new entries in the leader's log, or a change
   * in its followers.
   */
  readonly onChange: (region: RegionPeer) => void;
  /**
   * Called when a peer has not heard from a leader for a long time. PD may know whether the peer is still a member of
   * its region.
   */
  readonly onLeaderMissing: (region: RegionPeer) => void;
}

/** All regions of one store, sharing one clock, one disk and one transport. */
export interface MultiRaft {
  /** Returns the region's peer, or `undefined` if there is none or it is still waiting for its data. */
  region(regionId: number): RegionPeer | undefined;
  /** Peers that have their data and, as far as this store knows, are members of their regions. */
  readonly regions: readonly RegionPeer[];
  /** Number of peers waiting for their first snapshot. */
  readonly waiting: number;
  step(letter: RaftEnvelope, fromStore: number): void;
  read(regionId: number, key: string): Promise<RegionResult<string | null>>;
  write(regionId: number, command: PutCommand): Promise<RegionResult<null>>;
  /**
   * Runs a new cluster's first elections, given the intended leader's peer ID for each region ID. The intended peer
   * starts elections until its region has a leader. If another peer wins because the machine was slow, the winner
   * transfers leadership to the intended peer. The preference is not enforced after that.
   */
  runInitialElections(firstLeaders: ReadonlyMap<number, number>): void;
  /** Executes a scheduling command from PD, such as a leader transfer. A refused command is logged and dropped. */
  executeOperatorStep(order: PdCommand): void;
  /**
   * Destroys this store's peer of the region, provided that the peer's ID is still `peerId`. The region continues
   * without that peer.
   */
  destroyPeer(regionId: number, peerId: number): void;
  /** Reports that messages to the given store are being lost. */
  reportUnreachable(storeId: number): void;
  stop(): void;
}

/**
 * Maximum number of missed ticks to replay. This many ticks last longer than any election timeout, so further ticks
 * would change nothing.
 */
const MAX_MISSED_TICKS = 100;

/**
 * Creates the store's Raft groups and starts ticking at a random offset within one tick. Without the offset, stores
 * that start together would tick in lockstep, unlike real ones, and split the vote in 10% of elections.
 */
export function createMultiRaft(options: MultiRaftOptions): MultiRaft {
  const { flush, isReachable, log, metrics, monotonicMs, send } = options;
  const { raftTickMs: tickMs } = options.times;
  const table = new PeerTable(options.peers, options.gone);
  const unsettled = new Map<RegionPeer, number>();
  const roles = createRoleWatch({ log, onChange: options.onChange });
  const rounds = createReadyLoop({ ...options, table, onDone: roles.check });
  const farewell = createRemovalChecker(options);
  const firstTickMs = Math.ceil(options.random() * tickMs);
  let tickedAt = monotonicMs() + firstTickMs - tickMs;

  /**
   * Runs the ticks that are due. Call this before anything that relies on a lease, because the process may have been
   * paused.
   */
  function catchUp(): void {
    const due = Math.floor((monotonicMs() - tickedAt) / tickMs);
    if (due <= 0) return;
    tickedAt += due * tickMs;
    for (let tick = 0; tick < Math.min(due, MAX_MISSED_TICKS); tick += 1) {
      for (const region of table.all) region.node.tick();
    }
    settle();
    for (const region of table.all) {
      roles.check(region);
      farewell.checkMembershipIfDue(region);
      rounds.wake(region);
    }
    flush();
    options.onTick();
    metrics.leaderMissing.set(table.members.filter(({ node }) => node.leader === null).length);
  }

  /**
   * Tries to make each region's intended first leader its actual leader, by starting an election or transferring
   * leadership. A peer that is already a candidate is left alone, because it retries its vote requests by itself and a
   * new election would discard the votes received.
   */
  function settle(): void {
    for (const [region, peerId] of unsettled) {
      const { node } = region;
      const isIntended = region.peerId === peerId;
      if (node.leader === String(peerId)) unsettled.delete(region);
      else if (isIntended && node.leader === null && node.role === 'follower') node.campaign();
      else if (region.isServing && isReadyForLeadership(region, peerId)) node.transferLeader(String(peerId));
    }
  }

  function create({ regionId, confVer, message: { from, to } }: RaftEnvelope): RegionPeer {
    const region = options.createPeer({ regionId, peerId: Number(to), since: confVer });
    log.info('peer.rs', 'replicate peer', { region_id: regionId, peer_id: to, create_by_peer_id: from });
    table.add(region);
    rounds.addPeer(region);
    return region;
  }

  function handle(region: RegionPeer, message: PeerMessage, fromStore: number): void {
    region.contacts.recordMessage(message, fromStore);
    if (message.type === 'dismissed') return rounds.destroyPeer(region);
    if (message.type !== 'am-i-member') region.node.step(message);
    rounds.wake(region);
  }

  function answer(regionId: number, message: PeerMessage, fromStore: number): void {
    const reply = buildRemovalNotice(table.get(regionId), message);
    if (reply === null) return;
    send(fromStore, reply);
    flush();
  }

  function serving(regionId: number, key: string): RegionResult<RegionPeer> {
    const region = table.get(regionId);
    if (!region?.isMember) return buildRegionError('RegionNotFound');
    return containsKey(region.meta, key) ? { ok: true, value: region } : buildRegionError('KeyNotInRegion');
  }

  let timer = setTimeout(() => {
    catchUp();
    timer = setInterval(catchUp, tickMs);
  }, firstTickMs);

  return {
    get regions() {
      return table.members;
    },
    get waiting() {
      return table.all.filter(({ isInitialized }) => !isInitialized).length;
    },
    region(regionId) {
      const region = table.get(regionId);
      return region?.isInitialized ? region : undefined;
    },
    step(envelope, fromStore) {
      const { regionId, message } = envelope;
      catchUp();
      if (message.type === 'am-i-member') return answer(regionId, message, fromStore);
      const admission = table.admit(regionId, message);
      switch (admission.kind) {
        case 'stale':
          return;
        case 'occupied':
          admission.region.contacts.recordPeerStore(message.from, fromStore);
          farewell.checkMembershipNow(admission.region);
          return flush();
        case 'unknown':
          return handle(create(envelope), message, fromStore);
        case 'known':
          return handle(admission.region, message, fromStore);
      }
    },
    read(regionId, key) {
      catchUp();
      const region = serving(regionId, key);
      return region.ok ? region.value.read(key) : Promise.resolve(region);
    },
    async write(regionId, command) {
      catchUp();
      const region = serving(regionId, command.key);
      if (!region.ok) return region;
      metrics.proposals.inc({ type: 'normal' });
      const end = metrics.commitSeconds.startTimer();
      const written = region.value.write(command);
      rounds.wake(region.value);
      const result = await written;
      if (result.ok) end();
      return result;
    },
    runInitialElections(firstLeaders) {
      for (const [regionId, peerId] of firstLeaders) {
        const region = table.get(regionId);
        if (region !== undefined) unsettled.set(region, peerId);
      }
      settle();
      for (const region of unsettled.keys()) rounds.wake(region);
    },
    executeOperatorStep(order) {
      catchUp();
      const region = table.get(order.regionId);
      const result = executePdCommand({ region, order, isReachable });
      const fields = { region_id: order.regionId, conf_ver: order.confVer };
      if (!result.ok) return log.warn('pd.rs', `failed to ${order.kind}`, { ...fields, err: result.why });
      log.info('pd.rs', `try to ${order.kind}`, fields);
      metrics.proposals.inc({ type: order.kind === 'change peer' ? 'conf_change' : 'transfer_leader' });
      if (region !== undefined) rounds.wake(region);
    },
    destroyPeer(regionId, peerId) {
      const region = table.get(regionId);
      if (region?.peerId === peerId) rounds.destroyPeer(region);
    },
    reportUnreachable(storeId) {
      for (const region of table.all) {
        const peer = String(region.meta.peers.find((candidate) => candidate.storeId === storeId)?.id);
        // Report a peer as unreachable only if the leader is streaming entries to it. While the leader is still finding
        // out which entries the peer has, each report would trigger another failing message, in an endless loop.
        if (region.node.progress().get(peer)?.state === 'replicate') region.node.reportUnreachable(peer);
      }
    },
    stop() {
      rounds.stop();
      clearTimeout(timer);
    },
  };
}

/**
 * Checks whether a peer is ready for leadership. A transfer to an unresponsive peer would only block the region's
 * writes.
 */
function isReadyForLeadership({ node }: RegionPeer, peerId: number): boolean {
  const peer = node.progress().get(String(peerId));
  return peer?.recentActive === true && peer.state === 'replicate';
}

function buildRegionError(kind: 'RegionNotFound' | 'KeyNotInRegion'): { ok: false; error: LocalError } {
  return { ok: false, error: { kind } };
}
