import { PROFILES } from '../../../../subjects/tikv/profiles.js';
import { checkStoreStates } from '../../../pd/changes/store-state.js';
import type { Peer, Region, RegionReport, StoreMeta, StoreStats } from '../../../pd/model.js';
import { buildMetadataOnlyReport } from '../../../pd/model.js';
import { Pauses } from '../../../pd/pauses.js';
import { RegionCache } from '../../../pd/regions.js';
import type { Operator } from '../../../pd/schedule/operator.js';
import { Scheduling } from '../../../pd/schedule/scheduling.js';
import type { PeerChange, StoreCommand } from '../../../pd/schedule/store-command.js';
import { getScheduleTimings } from '../../../pd/schedule/times.js';
import { applyCommand, type Command, type PdState } from '../../../pd/state.js';
import { StoreHeartbeats } from '../../../pd/stores.js';
import { buildClusterState } from '../leader-view.js';
import { STATS } from '../samples.js';

const TIMES = PROFILES.fast.cluster;
const { roundMs } = getScheduleTimings(TIMES);

/** Store IDs of each region's peers. The first is the leader. */
export type Layout = readonly (readonly number[])[];

/** The region placement of a new lab: 24 regions of 3 voters across 4 stores, with 6 leaders on each store. */
export const SEED: Layout = Array.from({ length: 24 }, (_, index) => [0, 1, 2].map((step) => ((index + step) % 4) + 1));

/** A region as its stores see it. */
export interface ModelRegion {
  readonly region: Region;
  readonly leader: number | null;
  readonly term: number;
}

export interface ModelOptions {
  readonly layout: Layout;
  readonly stores?: number;
  /** Size of every region, in MiB. */
  readonly sizeMib?: number;
  /** Decides whether a store carries out a command. If omitted, all commands are carried out. */
  readonly shouldExecute?: (order: StoreCommand) => boolean;
  readonly random?: () => number;
}

/**
 * A cluster in virtual time whose stores carry out PD's commands either immediately and correctly, or not at all.
 * Regions are modelled only as epochs and peers. The scheduling code is the real one.
 */
export class ModelCluster {
  readonly cache = new RegionCache();
  readonly heartbeats = new StoreHeartbeats();
  readonly pauses = new Pauses();
  readonly scheduling: Scheduling;
  readonly orders: StoreCommand[] = [];
  readonly started: Operator[] = [];
  readonly stats = new Map<number, StoreStats>();
  /** Called whenever a region changes. */
  onRegion: (region: ModelRegion) => void = () => undefined;
  nowMs = 1_000_000;
  #state: PdState;
  readonly #regions = new Map<number, ModelRegion>();
  readonly #silent = new Set<number>();
  #inbox: StoreCommand[] = [];
  #nextId = 10_000;

  constructor(readonly options: ModelOptions) {
    const { layout, stores = 4, random = createSeededRandom(1) } = options;
    this.#state = buildClusterState(stores);
    for (const id of this.storeIds) this.stats.set(id, STATS);
    this.#beat();
    for (const [index, on] of layout.entries()) this.#create(index, on);
    this.scheduling = new Scheduling({
      getClusterView: () => ({
        nowNs: BigInt(this.nowMs) * 1_000_000n,
        times: TIMES,
        state: this.#state,
        heartbeats: this.heartbeats,
        regions: this.cache,
        pauses: this.pauses,
      }),
      allocatePeerId: () => ++this.#nextId,
      random,
      send: (order) => this.#inbox.push(order),
      tryPropose: (command) => this.applyCommands(command),
      onChange: (operator) => {
        if (operator.status === 'STARTED') this.started.push(operator);
      },
    });
    for (const id of this.#regions.keys()) this.#report(id);
  }

  get state(): PdState {
    return this.#state;
  }

  get storeIds(): number[] {
    return Object.keys(this.#state.stores).map(Number);
  }

  get regions(): readonly ModelRegion[] {
    return [...this.#regions.values()];
  }

  /** IDs of the stores that have been killed and send no heartbeats. */
  get dead(): number[] {
    return [...this.#silent];
  }

  applyCommands(...commands: readonly Command[]): void {
    for (const command of commands) this.#state = applyCommand(this.#state, command).state;
  }

  store(id: number): StoreMeta {
    return this.#state.stores[id]!;
  }

  /** Returns the leader count per store. */
  leaderCounts(): number[] {
    return this.storeIds.map((id) => this.regions.filter(({ leader }) => leader === id).length);
  }

  /** Returns the peer count per store. */
  peerCounts(): number[] {
    return this.storeIds.map(
      (id) => this.regions.filter(({ region }) => findPeerOnStore(region, id) !== undefined).length,
    );
  }

  /**
   * Kills a store, which stops sending heartbeats and executing commands. The regions that it led elect new leaders.
   */
  kill(id: number): void {
    this.#silent.add(id);
    for (const { region, leader, term } of this.regions) {
      if (leader !== id) continue;
      const heirs = region.peers.filter(({ storeId, role }) => role === 'Voter' && !this.#silent.has(storeId));
      const next = heirs[Math.floor(region.id / 40) % heirs.length];
      this.#put({ region, term: term + 1, leader: next?.storeId ?? null });
    }
  }

  /** Restarts a killed store. */
  revive(id: number): void {
    this.#silent.delete(id);
    for (const { region, leader } of this.regions) if (leader !== null) this.#report(region.id);
  }

  /** Makes region leaders report the peers on this store as down. */
  reportDown(id: number): void {
    for (const { region } of this.regions) this.#report(region.id, id);
  }

  /** Moves a region's leader manually. */
  moveLeader(regionId: number, storeId: number): void {
    const known = this.#regions.get(regionId)!;
    this.#put({ ...known, leader: storeId, term: known.term + 1 });
  }

  /** Advances time, running heartbeats, PD's scheduling rounds and the stores' responses to PD's commands. */
  advanceTime(ms: number): void {
    const end = this.nowMs + ms;
    while (this.nowMs < end) {
      this.nowMs += roundMs;
      this.#beat();
      this.#obey();
      this.scheduling.tick();
    }
    for (const command of checkStoreStates({ state: this.#state, regions: this.cache })) this.applyCommands(command);
  }

  /** Jumps ahead in time. PD and the stores do nothing in the skipped interval. */
  skipTime(ms: number): void {
    this.nowMs += ms - roundMs;
    this.advanceTime(roundMs);
  }

  #beat(): void {
    for (const id of this.storeIds) {
      if (this.#silent.has(id)) continue;
      this.heartbeats.record(id, this.stats.get(id) ?? STATS, BigInt(this.nowMs) * 1_000_000n);
    }
  }

  #obey(): void {
    const orders = this.#inbox;
    this.#inbox = [];
    for (const order of orders) {
      this.orders.push(order);
      if (this.#silent.has(order.storeId) || this.options.shouldExecute?.(order) === false) continue;
      this.#carryOut(order);
    }
  }

  /**
   * Executes a PD command on a store. As a real store would, ignores the command if the store does not lead the region
   * or PD's view of the region is stale.
   */
  #carryOut({ regionId, storeId, epoch, command }: StoreCommand): void {
    const known = this.#regions.get(regionId);
    if (known === undefined || known.leader !== storeId) return;
    if (command.kind === 'transfer-leader') {
      const wanted = [...command.peers, command.peer].find((peer) => !this.#silent.has(peer.storeId));
      if (wanted !== undefined && wanted.storeId !== storeId) this.moveLeader(regionId, wanted.storeId);
      return;
    }
    if (epoch.confVer !== known.region.epoch.confVer) return;
    const peers =
      command.changes.length === 0
        ? leaveJointState(known.region.peers)
        : applyPeerChanges(known.region.peers, command.changes);
    const grown = known.region.peers.filter(
      (peer) => peers.find(({ id }) => id === peer.id)?.role !== peer.role,
    ).length;
    const confVer = epoch.confVer + Math.max(grown, command.changes.length);
    this.#put({ ...known, region: { ...known.region, peers, epoch: { ...known.region.epoch, confVer } } });
  }

  #put(region: ModelRegion): void {
    this.#regions.set(region.region.id, region);
    this.onRegion(region);
    if (region.leader !== null) this.#report(region.region.id);
  }

  #report(id: number, downOn = 0): void {
    const { region, leader, term } = this.#regions.get(id)!;
    if (leader === null || this.#silent.has(leader)) return;
    const down = findPeerOnStore(region, downOn);
    const report: RegionReport = {
      ...buildMetadataOnlyReport(region),
      leader: findPeerOnStore(region, leader) ?? null,
      term,
      approximateSize: this.options.sizeMib ?? 1,
      downPeers: down === undefined ? [] : [{ peer: down, downSeconds: 600 }],
      pendingPeers: region.peers.filter(({ storeId }) => this.#silent.has(storeId)),
    };
    if (this.cache.accept(report).accepted) this.scheduling.handleHeartbeat(report);
  }

  #create(index: number, stores: readonly number[]): void {
    const id = 100 + index * 10;
    const key = (at: number) => (at === 0 ? '' : at.toString(16).toUpperCase().padStart(4, '0'));
    const endKey = index === this.options.layout.length - 1 ? '' : key(index + 1);
    const peers = stores.map((storeId, at): Peer => ({ id: id + at + 1, storeId, role: 'Voter' }));
    const region = { id, startKey: key(index), endKey, epoch: { confVer: 5, version: 3 }, peers };
    this.#regions.set(id, { region, leader: stores[0] ?? null, term: 6 });
  }
}

/** Returns a small seeded generator of numbers in [0, 1). */
export function createSeededRandom(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state * 1_664_525 + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}

function findPeerOnStore({ peers }: Region, storeId: number): Peer | undefined {
  return peers.find((peer) => peer.storeId === storeId);
}

function applyPeerChanges(peers: readonly Peer[], changes: readonly PeerChange[]): Peer[] {
  let next = [...peers];
  for (const change of changes) next = applyPeerChange(next, change, changes.length > 1 ? 'joint' : 'plain');
  return next;
}

function applyPeerChange(peers: readonly Peer[], { type, peer }: PeerChange, changeMode: 'joint' | 'plain'): Peer[] {
  const others = peers.filter(({ id }) => id !== peer.id);
  if (type === 'RemoveNode') return others;
  const isNew = others.length === peers.length;
  const joint = changeMode === 'joint' && !isNew;
  if (type === 'AddNode') return [...others, { ...peer, role: joint ? 'IncomingVoter' : 'Voter' }];
  return [...others, { ...peer, role: joint ? 'DemotingVoter' : 'Learner' }];
}

function leaveJointState(peers: readonly Peer[]): Peer[] {
  return peers.map((peer) => {
    if (peer.role === 'IncomingVoter') return { ...peer, role: 'Voter' };
    return peer.role === 'DemotingVoter' ? { ...peer, role: 'Learner' } : peer;
  });
}
