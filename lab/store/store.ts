import { readdirSync, statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterTimes } from '../../subjects/tikv/profiles.js';
import { type OpenedStorage, openStorage, type StoredGroup } from '../raft/storage.js';
import { type Addresses, openAddresses } from './address-book.js';
import type { StoreArgs } from './args.js';
import type { Clock } from './clock.js';
import { buildConfigResponse } from './config-response.js';
import { type Engine, startEngine } from './engine.js';
import { waitForEviction } from './eviction.js';
import { getLastSeedId } from './layout.js';
import { migrateLegacyData } from './legacy-data.js';
import type { Log } from './log.js';
import { createStoreMetrics } from './metrics.js';
import { createPdDirectory, type PdDirectory } from './pd-http.js';
import { allocateIdsPast, joinCluster } from './pd-join.js';
import { createPdLink, type PdLink } from './pd-link.js';
import type { StoreMessage, StoreStatsMessage } from './pd-messages.js';
import { type PdSession, startPdSession } from './pd-session.js';
import { openPort } from './port.js';
import type { RegionPeer } from './region-peer.js';
import { buildRegionResponse } from './region-response.js';
import { resolveSeed, writeSeedLogs } from './seed.js';
import { isPeerRemoved } from './stale-peer.js';
import { openStatusPort } from './status-port.js';
import { openStoreFiles, type StoreFiles } from './store-files.js';
import { buildStoreStats, CAPACITY_BYTES, getAvailableBytes } from './store-stats.js';
import { getPdTimings, type PdTimings } from './timings.js';

/** The TiKV version that this store simulates and reports to PD. */
const STORE_VERSION = '8.5.8';

/** Builds the store metadata to register with PD. The ID is added when the store joins. */
function buildStoreMessage(args: StoreArgs, startedAt: Date): Omit<StoreMessage, 'id'> {
  return {
    address: args.address,
    peer_address: args.address,
    status_address: args.statusAddress,
    version: STORE_VERSION,
    git_hash: '0'.repeat(40),
    start_timestamp: Math.floor(startedAt.getTime() / 1000),
    deploy_path: args.dataDir,
    labels: [{ key: 'host', value: args.name }],
  };
}

const MIB = 1024 * 1024;

export interface StoreOptions {
  readonly args: StoreArgs;
  readonly clock: Clock;
  readonly log: Log;
  /** Called when the disk fails or PD rejects this store. The callback must terminate the process. */
  readonly onFatal: (error: Error) => void;
}

/** A running store. */
export interface Store {
  /**
   * Notifies PD that this store is stopping, and waits until its leaders are evicted. Stops waiting on timeout or if PD
   * is not responding.
   */
  drain(): Promise<void>;
  /** Stops quickly and cleanly. Acknowledged writes are already on disk. */
  close(): Promise<void>;
}

/**
 * Starts a store, including any existing regions, its ports and its connection to PD. A restarted store restores its
 * regions from disk without needing PD. A new store first joins PD and waits until all of the cluster's initial stores
 * have joined.
 */
export async function startStore(options: StoreOptions): Promise<Store> {
  const store = new RunningStore(options, await openStorage({ dir: openStoreFiles(options.args.dataDir).raftDir }));
  await store.start();
  return store;
}

class RunningStore implements Store {
  readonly #options: StoreOptions;
  readonly #opened: OpenedStorage;
  readonly #files: StoreFiles;
  readonly #metrics = createStoreMetrics({ version: STORE_VERSION });
  readonly #startedAt: { readonly wall: Date; readonly monotonicMs: number };
  readonly #pdTimes: PdTimings;
  readonly #link: PdLink;
  readonly #addresses: Addresses;
  /** True if the data directory already contained regions when the process started. */
  readonly #isRestart: boolean;
  #isStopping = false;
  #engine: Engine | null = null;
  #session: PdSession | null = null;
  #ports: { close(): unknown }[] = [];

  constructor(options: StoreOptions, opened: OpenedStorage) {
    const { args, clock, log } = options;
    this.#options = options;
    this.#opened = opened;
    this.#files = openStoreFiles(args.dataDir);
    this.#startedAt = { wall: clock.now(), monotonicMs: clock.monotonicMs() };
    this.#isRestart = this.#files.regions() !== null;
    this.#pdTimes = getPdTimings(args.profile.cluster);
    this.#link = createPdLink({
      endpoints: args.pd,
      clusterId: this.#files.identity()?.clusterId ?? null,
      times: this.#pdTimes,
      log,
      metrics: this.#metrics,
      onLeader: () => void this.#session?.onLeader(),
      onWrongCluster: (message) => options.onFatal(new Error(message)),
    });
    this.#addresses = openAddresses({ files: this.#files, link: this.#link, log });
  }

  async start(): Promise<void> {
    const { log, onFatal } = this.#options;
    const { droppedBytes, groups } = this.#opened;
    if (droppedBytes > 0)
      log.warn('pipe_builder.rs', 'Truncating log file due to broken batch', { bytes: droppedBytes });
    const identity = this.#files.identity();
    if (this.#isRestart && identity !== null) await this.#restart(identity.storeId, groups);
    await this.#openPorts();
    void this.#join().catch(onFatal);
  }

  async #restart(storeId: number, groups: ReadonlyMap<string, StoredGroup>): Promise<void> {
    const { storage } = this.#opened;
    const regions = this.#files.regions() ?? [];
    this.#startEngine(storeId, await migrateLegacyData({ storage, groups, regions, storeId }));
  }

  async drain(): Promise<void> {
    const { clock, log } = this.#options;
    this.#isStopping = true;
    await waitForEviction({
      countLeaders: () => this.#engine?.raft.regions.filter(({ isLeader }) => isLeader).length ?? 0,
      notifyPd: async () => (await this.#session?.sendHeartbeatNow()) ?? false,
      timeoutMs: this.#times.gracefulShutdownMs,
      monotonicMs: clock.monotonicMs,
      log,
    });
  }

  async close(): Promise<void> {
    this.#session?.close();
    this.#link.close();
    this.#engine?.close();
    await Promise.all(this.#ports.map((port) => port.close()));
    await this.#opened.storage.close();
  }

  async #openPorts(): Promise<void> {
    const { args } = this.#options;
    const dataPort = await openPort({
      ...parseHostAndPort(args.address),
      raft: () => this.#engine?.raft ?? null,
      getStoreAddress: this.#addresses.get,
      metrics: this.#metrics,
    });
    const statusPort = await openStatusPort({
      ...parseHostAndPort(args.statusAddress),
      metricsText: () => this.#metricsText(),
      config: () => buildConfigResponse(args),
      region: (id) => {
        const region = this.#engine?.raft.region(id);
        return region === undefined ? null : buildRegionResponse(region);
      },
    });
    this.#ports = [dataPort, statusPort];
  }

  async #join(): Promise<void> {
    const { args, log } = this.#options;
    const { storeId } = await joinCluster({
      link: this.#link,
      log,
      retryMs: this.#pdTimes.retryMs,
      store: buildStoreMessage(args, this.#startedAt.wall),
      identity: this.#files.identity(),
      saveIdentity: this.#files.saveIdentity,
    });
    if (this.#isRestart) await this.#passSeedIds();
    this.#session = this.#startSession(storeId);
    void this.#session.onLeader();
    if (!this.#isRestart) await this.#createRegions(storeId);
  }

  #startSession(storeId: number): PdSession {
    const { clock, log } = this.#options;
    const { storeHeartbeatMs, regionHeartbeatMs } = this.#times;
    return startPdSession({
      link: this.#link,
      clock,
      log,
      metrics: this.#metrics,
      storeHeartbeatMs,
      regionHeartbeatMs,
      firstHeartbeatMs: this.#isRestart ? Math.max(0, storeHeartbeatMs - this.#upMs()) : 0,
      stats: () => this.#stats(storeId),
      ledRegions: () => this.#engine?.reports() ?? [],
      onCommand: (order) => this.#engine?.raft.executeOperatorStep(order),
      onSplitRequest: () => void this.#directory().pauseSplits(),
    });
  }

  #directory(): PdDirectory {
    return createPdDirectory(this.#options.args.pd, this.#pdTimes.unaryMs);
  }

  async #createRegions(storeId: number): Promise<void> {
    const { args, log } = this.#options;
    const directory = this.#directory();
    const { retryMs } = this.#pdTimes;
    const seed = await resolveSeed({ directory, seeds: args.seeds, regions: args.regions, retryMs });
    this.#addresses.update(seed.addresses);
    await this.#passSeedIds();
    const localRegions = seed.layout.filter(({ meta }) => meta.peers.some((peer) => peer.storeId === storeId));
    const regions = localRegions.map(({ meta }) => meta);
    const groups = await writeSeedLogs(this.#opened.storage, { regions, storeId });
    this.#files.saveRegions(regions);
    const firstLeaders = new Map(localRegions.map(({ meta, firstLeader }) => [meta.id, firstLeader.id]));
    this.#startEngine(storeId, groups).raft.runInitialElections(firstLeaders);
    log.info('node.rs', 'regions created', { store_id: storeId, regions: regions.length });
  }

  /**
   * Advances PD's ID allocator past the IDs of the initial regions and peers. This must run after every initial store
   * has its ID, so that store IDs stay small, and before PD can add a peer.
   */
  #passSeedIds(): Promise<void> {
    const { regions } = this.#options.args;
    return allocateIdsPast({ link: this.#link, retryMs: this.#pdTimes.retryMs }, getLastSeedId(regions));
  }

  #startEngine(storeId: number, groups: ReadonlyMap<string, StoredGroup>): Engine {
    this.#engine = startEngine({
      ...this.#options,
      storeId,
      groups,
      storage: this.#opened.storage,
      addresses: this.#addresses,
      times: this.#times,
      leastRegionBytes: this.#options.args.regionMib * MIB,
      random: Math.random,
      metrics: this.#metrics,
      onChange: () => this.#session?.notifyChange(),
      onMembershipChange: () => this.#session?.notifyUrgentChange(),
      onLeaderMissing: (region) => void this.#askPdAbout(region),
    });
    return this.#engine;
  }

  async #askPdAbout(region: RegionPeer): Promise<void> {
    if (!(await isPeerRemoved(region, this.#link))) return;
    const { regionId, peerId } = region;
    this.#options.log.info('pd.rs', 'peer is not in the region any more', { region_id: regionId, peer_id: peerId });
    this.#engine?.raft.destroyPeer(regionId, peerId);
  }

  #stats(storeId: number): StoreStatsMessage {
    const intervalMs = this.#times.storeHeartbeatMs;
    return buildStoreStats({
      storeId,
      startedAt: this.#startedAt.wall,
      regionCount: this.#engine?.raft.regions.length ?? 0,
      sendingSnapshots: this.#engine?.sendingSnapshots() ?? 0,
      receivingSnapshots: this.#engine?.raft.waiting ?? 0,
      usedBytes: getDirectoryBytes(this.#files.raftDir),
      freeShare: this.#freeShare(),
      // A restarted TiKV reports itself as busy in its first two heartbeats.
      isBusy: this.#isRestart && this.#upMs() < 2.5 * intervalMs,
      isStopping: this.#isStopping,
      slowScore: this.#engine?.inspector.slowScore() ?? 1,
      networkSlowScores: this.#engine?.inspector.networkSlowScores() ?? {},
      intervalMs,
      now: this.#options.clock.now(),
    });
  }

  #metricsText(): Promise<string> {
    const { regionCount, storeSizeBytes, registry } = this.#metrics;
    const regions = this.#engine?.raft.regions ?? [];
    const usedBytes = getDirectoryBytes(this.#files.raftDir);
    regionCount.set({ type: 'region' }, regions.length);
    regionCount.set({ type: 'leader' }, regions.filter((region) => region.isLeader).length);
    storeSizeBytes.set({ type: 'capacity' }, CAPACITY_BYTES);
    storeSizeBytes.set({ type: 'available' }, getAvailableBytes(usedBytes, this.#freeShare()));
    storeSizeBytes.set({ type: 'used' }, usedBytes);
    return registry.metrics();
  }

  #freeShare(): number {
    const { args } = this.#options;
    if (!args.ownVolume) return 1;
    const { bavail, blocks } = statfsSync(args.dataDir);
    return bavail / blocks;
  }

  get #times(): ClusterTimes {
    return this.#options.args.profile.cluster;
  }

  #upMs(): number {
    return this.#options.clock.monotonicMs() - this.#startedAt.monotonicMs;
  }
}

function parseHostAndPort(address: string): { host: string; port: number } {
  const { hostname, port } = new URL(`tcp://${address}`);
  return { host: hostname, port: Number(port) };
}

function getDirectoryBytes(directory: string): number {
  return readdirSync(directory).reduce((sum, name) => sum + statSync(join(directory, name)).size, 0);
}
