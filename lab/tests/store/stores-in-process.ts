import { type ClusterTimes, PROFILES } from '../../../subjects/tikv/profiles.js';
import { until } from '../../../tests/support/until.js';
import { createEmptyRestored } from '../../raft/restored.js';
import type { StoredGroup } from '../../raft/storage.js';
import { buildSeedLayout, type RegionMeta, regionKey, type SeedRegion } from '../../store/layout.js';
import { createLog } from '../../store/log.js';
import { createStoreMetrics } from '../../store/metrics.js';
import { createMultiRaft, type MultiRaft } from '../../store/multi-raft.js';
import type { PdLink } from '../../store/pd-link.js';
import { loadStoredPeers, type StoredPeer } from '../../store/peers-on-disk.js';
import type { PeerChange } from '../../store/region-change.js';
import { RegionPeer } from '../../store/region-peer.js';
import { writeSeedLogs } from '../../store/seed.js';
import { isPeerRemoved } from '../../store/stale-peer.js';
import type { RaftEnvelope } from '../../store/store-frames.js';
import { CachedDisk } from './cached-disk.js';

interface RunningStore {
  readonly raft: MultiRaft;
  readonly log: string[];
}

export interface InProcessOptions {
  readonly storeIds: readonly number[];
  /** Number of regions. They are placed on the first three stores. */
  readonly regions: number;
  readonly tickMs: number;
}

/**
 * Runs stores in one process, with real regions and Raft members, disks that can lose their cache, and a network that
 * can be partitioned.
 */
export class StoresInProcess {
  readonly layout: readonly SeedRegion[];
  /** Messages from or to these stores are dropped. */
  readonly cutOff = new Set<number>();
  /** Membership changes that region leaders asked to report to PD immediately, each as `region:conf_ver`. */
  readonly urged: string[] = [];
  /** Fatal errors, after which a store must not continue. */
  readonly fatal: Error[] = [];
  /** Number of times that a peer asked whether it is still a member. */
  questions = 0;
  /** Mock for PD's region lookup. If `null`, PD returns nothing. */
  pd: ((regionId: number, storeId: number) => RegionMeta | null) | null = null;
  readonly #running = new Map<number, RunningStore>();
  readonly #disks = new Map<number, CachedDisk>();
  readonly #lastSteps = new Map<number, (leader: RegionPeer) => void>();
  readonly #times: ClusterTimes;
  #lastId: number;

  private constructor({ storeIds, regions, tickMs }: InProcessOptions) {
    this.layout = buildSeedLayout({ storeIds: storeIds.slice(0, 3), regions });
    this.#times = { ...PROFILES.fast.cluster, raftTickMs: tickMs };
    this.#lastId = 1000;
    for (const storeId of storeIds) this.#disks.set(storeId, new CachedDisk());
  }

  static async start(options: InProcessOptions): Promise<StoresInProcess> {
    const stores = new StoresInProcess(options);
    const metas = stores.layout.map(({ meta }) => meta);
    for (const [storeId, disk] of stores.#disks) {
      const regions = metas.filter(({ peers }) => peers.some((peer) => peer.storeId === storeId));
      await writeSeedLogs(disk, { regions, storeId });
      stores.boot(storeId);
    }
    const firstLeaders = new Map(stores.layout.map(({ meta, firstLeader }) => [meta.id, firstLeader.id]));
    for (const { raft } of stores.#running.values()) raft.runInitialElections(firstLeaders);
    return stores;
  }

  /** Starts the store from the contents of its disk. */
  boot(storeId: number): void {
    const log: string[] = [];
    const { places, gone } = loadStoredPeers(this.#disks.get(storeId)!.read());
    const options = { storeId, times: this.#times, random: Math.random, monotonicMs: () => performance.now() };
    const peerAt = (peer: StoredPeer) => new RegionPeer({ ...options, ...peer });
    const raft = createMultiRaft({
      ...options,
      peers: places.map(peerAt),
      gone,
      createPeer: (placement) => peerAt({ ...placement, restored: createEmptyRestored() }),
      disk: this.#disks.get(storeId)!,
      send: (to, envelope) => this.deliver({ from: storeId, to, letter: envelope }),
      flush: () => undefined,
      isReachable: (other) => this.#running.has(other) && !this.cutOff.has(other),
      onTick: () => undefined,
      onChange: () => undefined,
      onMembershipChange: ({ regionId, meta }) => this.urged.push(`${regionId}:${meta.confVer}`),
      onLeaderMissing: (region) => void this.#askPd(storeId, region),
      onFatal: (error) => this.fatal.push(error),
      log: createLog({ now: () => new Date(), write: (line) => log.push(line) }),
      metrics: createStoreMetrics({ version: 'test' }),
    });
    this.#running.set(storeId, { raft, log });
  }

  /** Simulates a power cut: the store stops at once, and may lose writes that were not synced to disk. */
  crash(storeId: number): void {
    this.#running.get(storeId)?.raft.stop();
    this.#running.delete(storeId);
    this.#disks.get(storeId)!.crash(Math.random);
  }

  stop(): void {
    for (const { raft } of this.#running.values()) raft.stop();
    this.#running.clear();
  }

  /** Delivers a message unless either store is partitioned. Tests call this directly to send late messages. */
  deliver({ from, to, letter }: Envelope): void {
    if (this.cutOff.has(from) || this.cutOff.has(to) || !this.#running.has(to)) {
      this.#running.get(from)?.raft.reportUnreachable(to);
      return;
    }
    if (letter.message.type === 'am-i-member') this.questions += 1;
    const copy = JSON.parse(JSON.stringify(letter)) as RaftEnvelope;
    setImmediate(() => this.#running.get(to)?.raft.step(copy, from));
  }

  raft(storeId: number): MultiRaft {
    const running = this.#running.get(storeId);
    if (running === undefined) throw new Error(`store ${storeId} does not run`);
    return running.raft;
  }

  log(storeId: number): readonly string[] {
    return this.#running.get(storeId)?.log ?? [];
  }

  peer(storeId: number, regionId: number): RegionPeer | undefined {
    return this.#running.get(storeId)?.raft.region(regionId);
  }

  /** IDs of the running stores. */
  get running(): number[] {
    return [...this.#running.keys()];
  }

  /** Returns the state of a region on a store's disk. */
  onDisk(storeId: number, regionId: number): StoredGroup | undefined {
    return this.#disks.get(storeId)!.read().get(String(regionId));
  }

  /** Waits for the region to have a serving leader, and returns it. */
  leader(regionId: number): Promise<RegionPeer> {
    const serving = () =>
      [...this.#running.keys()].map((id) => this.peer(id, regionId)).find((peer) => peer?.isServing);
    return until(`region ${regionId} is led`, serving, {
      deadlineMs: 20_000,
      everyMs: 5,
      seen: () => this.describeRegion(regionId),
    });
  }

  newPeerId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }

  /** Sends one membership change step to the leader, as PD does. */
  async changePeers(regionId: number, changes: readonly PeerChange[]): Promise<void> {
    const leader = await this.leader(regionId);
    const { confVer, version } = leader.meta;
    const reportedTerms = new Set<number>();
    const reportLeader = ({ node, peerId, storeId }: RegionPeer) => {
      if (reportedTerms.has(node.term)) return;
      reportedTerms.add(node.term);
      this.raft(storeId).executeOperatorStep({
        regionId,
        confVer,
        version,
        leader: peerId,
        kind: 'change peer',
        changes,
      });
    };
    this.#lastSteps.set(regionId, reportLeader);
    reportLeader(leader);
  }

  async transfer(regionId: number, toStores: readonly number[]): Promise<void> {
    const { meta, peerId, storeId } = await this.leader(regionId);
    const targets = meta.peers.filter((peer) => toStores.includes(peer.storeId));
    this.raft(storeId).executeOperatorStep({ ...meta, regionId, leader: peerId, kind: 'transfer leader', targets });
  }

  /** Returns the region's peers as `store:role`, according to its leader. */
  async members(regionId: number): Promise<string[]> {
    return listPeerRoles(await this.leader(regionId));
  }

  /**
   * Waits until the leader shows exactly these members. If the leader changes, resends the last membership change to
   * the new leader, as PD does. The leader can change at any time, because a stall of the test process triggers an
   * election.
   */
  async waitForMembers(regionId: number, members: readonly string[]): Promise<void> {
    const pollMembers = async () => {
      const leader = await this.leader(regionId);
      const isSettled = hasSameItems(listPeerRoles(leader), members);
      if (!isSettled) this.#lastSteps.get(regionId)?.(leader);
      return isSettled;
    };
    await until(`region ${regionId} is ${members}`, pollMembers, {
      deadlineMs: 20_000,
      everyMs: 5,
      seen: () => this.describeRegion(regionId),
    });
  }

  /** Writes through the leader, retrying until the write is acknowledged. */
  async put(regionId: number, suffix: string, value: string): Promise<void> {
    const key = this.key(regionId, suffix);
    await until(
      `the write of ${key}`,
      async () => {
        const { storeId } = await this.leader(regionId);
        return (await this.raft(storeId).write(regionId, { key, value })).ok || undefined;
      },
      { deadlineMs: 20_000, everyMs: 5, seen: () => this.describeRegion(regionId) },
    );
  }

  key(regionId: number, suffix: string): string {
    return regionKey(
      this.layout.findIndex(({ meta }) => meta.id === regionId),
      suffix,
    );
  }

  /** Describes the region on every store, for the error message of a failed wait. */
  describeRegion(regionId: number): object {
    return [...this.#disks.keys()].map((id) => {
      const peer = this.peer(id, regionId);
      const disk = this.onDisk(id, regionId)?.note;
      if (peer === undefined)
        return { id, runs: this.#running.has(id), waiting: this.#running.get(id)?.raft.waiting, disk };
      const { meta, node } = peer;
      const matches = [...node.progress()].map(
        ([to, { match, applied, state }]) => `${to} ${state} ${match} ${applied}`,
      );
      return {
        id,
        peer: peer.peerId,
        role: node.role,
        term: node.term,
        conf: meta.confVer,
        peers: listPeerRoles(peer),
        matches,
        disk,
      };
    });
  }

  async #askPd(storeId: number, region: RegionPeer): Promise<void> {
    const known = this.pd?.(region.regionId, storeId) ?? null;
    const link = { call: async () => ({ region: known && toPdRegion(known) }) } as unknown as Pick<PdLink, 'call'>;
    if (await isPeerRemoved(region, link)) this.#running.get(storeId)?.raft.destroyPeer(region.regionId, region.peerId);
  }
}

interface Envelope {
  readonly from: number;
  readonly to: number;
  readonly letter: RaftEnvelope;
}

export function listPeerRoles({ meta }: RegionPeer): string[] {
  return meta.peers.map(({ storeId, role }) => `${storeId}:${role}`);
}

function hasSameItems(left: readonly string[], right: readonly string[]): true | undefined {
  return left.toSorted().join() === right.toSorted().join() || undefined;
}

function toPdRegion({ id, confVer, version, peers }: RegionMeta): object {
  const shown = peers.map((peer) => ({ id: String(peer.id), store_id: String(peer.storeId) }));
  return { id: String(id), region_epoch: { conf_ver: String(confVer), version: String(version) }, peers: shown };
}
