import { type ClusterTimes, PROFILES } from '../../../subjects/tikv/profiles.js';
import { checkStoreStates } from '../../pd/changes/store-state.js';
import { buildDialError, planRequest, REDIRECT_FAILED } from '../../pd/forwarding.js';
import { buildMembers, listRemainingMembers, type Member } from '../../pd/members.js';
import type { Peer, PeerRole, RegionReport, StoreMeta, StoreStats } from '../../pd/model.js';
import { Pauses } from '../../pd/pauses.js';
import { getReportedRatio, RegionCache } from '../../pd/regions.js';
import { handleGetFollowerConfig, type LeaderSections } from '../../pd/responses/config.js';
import type { PdResponse } from '../../pd/responses/response.js';
import { isChange, type RouteOutcome } from '../../pd/route.js';
import { serveLocally } from '../../pd/routes.js';
import { ClusterSnapshot, type SchedulingInput } from '../../pd/schedule/cluster-snapshot.js';
import type { OperatorRequest } from '../../pd/schedule/manual-operators.js';
import { NO_SCHEDULE } from '../../pd/schedule/schedule-view.js';
import { Scheduling, SlowStoreWatch } from '../../pd/schedule/scheduling.js';
import { getScheduleTimings } from '../../pd/schedule/times.js';
import { applyCommand, EMPTY_STATE, type PdState } from '../../pd/state.js';
import { StoreHeartbeats } from '../../pd/stores.js';
import type { PdView } from '../../pd/view.js';
import { getRecordings, parseExact, type Recording, type Scenario } from './recordings.js';

interface RecordedPeer {
  id: number;
  store_id: number;
  role_name: PeerRole;
}

interface RecordedRegion {
  id: number;
  start_key: string;
  end_key: string;
  epoch: { conf_ver: number; version: number };
  peers: RecordedPeer[];
  leader: RecordedPeer;
  down_peers?: { peer: RecordedPeer; down_seconds: number }[];
  pending_peers?: RecordedPeer[];
  written_bytes: number;
  read_bytes: number;
  written_keys: number;
  read_keys: number;
  approximate_size: number;
  approximate_keys: number;
}

interface RecordedStore {
  store: Record<string, unknown> & { id: number; last_heartbeat?: bigint; address: string; start_timestamp: number };
  status: Record<string, unknown> & { capacity: string; slow_score?: number };
}

/** Members of the recorded cluster. Their IDs are derived from their addresses, as etcd does. */
const MEMBERS = buildMembers([
  { name: 'pd0', peerUrl: 'http://127.0.0.1:2380', clientUrl: 'http://127.0.0.1:2379' },
  { name: 'pd1', peerUrl: 'http://127.0.0.1:22380', clientUrl: 'http://127.0.0.1:22379' },
  { name: 'pd2', peerUrl: 'http://127.0.0.1:32380', clientUrl: 'http://127.0.0.1:32379' },
]);

/** The leader and the running members at one point in a scenario. */
export interface MembershipSnapshot {
  readonly leader: string;
  readonly running: readonly string[];
  /** Start time of the queried member's process, in Unix seconds. */
  readonly startedAt: number;
  /**
   * Cluster version that followers read at the last leader change. It is `0.0.0` until the leader that bootstrapped the
   * cluster is gone.
   */
  readonly knownClusterVersion: string;
}

/**
 * A simulated PD for replaying a session recorded from a real PD. It receives the recorded store and region reports,
 * and is queried at the recorded times.
 */
export class RecordedCluster {
  readonly regions = new RegionCache();
  #state: PdState;
  readonly #pauses = new Pauses();
  readonly #heard = new Map<number, { atNs: bigint; stats: StoreStats }>();
  readonly #slowStore = new SlowStoreWatch();
  /**
   * The scheduling state. It is created on first use, with its clock at the time of the recording being replayed. It
   * receives region reports but never runs a scheduling round.
   */
  #scheduling: Scheduling | null = null;
  #nowNs = 0n;
  #lastPeerId = 116;

  constructor(
    readonly scenario: Scenario,
    readonly times: ClusterTimes,
  ) {
    this.#state = buildInitialState(scenario);
  }

  /** Registers the stores and reports the regions shown in the `/stores` and `/regions` recordings of `source`. */
  registerStores(source: {
    readonly stores: Recording;
    readonly regions: Recording;
    readonly without?: readonly number[] | undefined;
  }): void {
    const { without = [] } = source;
    const stores = extractStores(source.stores.response.body)
      .map(toStoreMeta)
      .filter(({ id }) => !without.includes(id));
    for (const [index, store] of stores.entries()) {
      if (index === 0) this.#bootstrap(store);
      this.#state = applyCommand(this.#state, { kind: 'put-store', store }).state;
    }
    this.applyHeartbeats([source.stores, source.regions]);
  }

  /** Applies the heartbeats shown in the responses of these recordings. */
  applyHeartbeats(recordings: readonly Recording[]): void {
    for (const { response } of recordings) {
      for (const region of extractRegions(response.body)) this.#hear(toRegionReport(region));
      for (const { store, status } of extractStores(response.body)) {
        if (this.#state.stores[store.id] === undefined) continue;
        if (status.capacity === '0B') this.#heard.delete(store.id);
        else this.#heard.set(store.id, { atNs: BigInt(store.last_heartbeat ?? 0), stats: toStoreStats(status) });
        const lastHeartbeatNs = String(store.last_heartbeat ?? 0);
        this.#state = applyCommand(this.#state, { kind: 'store-heard', storeId: store.id, lastHeartbeatNs }).state;
      }
    }
  }

  /** Removes the store's remaining replicas, then runs PD's periodic store check. */
  drainStore(storeId: number): void {
    for (const report of this.regions.listByStore(storeId)) {
      const { region } = report;
      const peers = region.peers.filter((peer) => peer.storeId !== storeId);
      const epoch = { ...region.epoch, confVer: region.epoch.confVer + 1 };
      this.regions.accept({ ...report, region: { ...region, peers, epoch }, leader: peers[0] ?? null });
    }
    this.runStoreChecks();
  }

  /**
   * Moves a region's leader to another store. Use this when the recorded responses imply that a leader moved but do not
   * show the move.
   */
  moveLeader(regionId: number, storeId: number): void {
    const report = this.regions.get(regionId);
    const leader = report?.region.peers.find((peer) => peer.storeId === storeId);
    if (report !== undefined && leader !== undefined) this.#hear({ ...report, leader });
  }

  /** Adds a peer to a region, or changes a peer's role. */
  addPeer(regionId: number, { peer, data }: { readonly peer: Peer; readonly data: 'whole' | 'pending' }): void {
    this.#changePeers(regionId, (report) => ({
      ...report,
      region: withPeers(report.region, [...report.region.peers.filter(({ id }) => id !== peer.id), peer]),
      pendingPeers: data === 'pending' ? [peer] : [],
    }));
  }

  /** Removes a region's peer on the given store. */
  removePeer(regionId: number, storeId: number): void {
    this.#changePeers(regionId, (report) => ({
      ...report,
      region: withPeers(
        report.region,
        report.region.peers.filter((peer) => peer.storeId !== storeId),
      ),
    }));
  }

  #changePeers(regionId: number, change: (report: RegionReport) => RegionReport): void {
    const report = this.regions.get(regionId);
    if (report !== undefined) this.#hear(change(report));
  }

  /** Runs the slow-store scheduler's check at the time of the recording. */
  checkSlowStore({ recordedAt }: Recording): void {
    this.#nowNs = getRecordingTimeNs(recordedAt);
    const command = this.#slowStore.check(new ClusterSnapshot(this.#scene()), getScheduleTimings(this.times));
    if (command !== null) this.#state = applyCommand(this.#state, command).state;
  }

  /** Runs PD's periodic store check. */
  runStoreChecks(): void {
    for (const command of checkStoreStates({ state: this.#state, regions: this.regions })) {
      this.#state = applyCommand(this.#state, command).state;
    }
  }

  /** Records a heartbeat from every store just before the time of the recording. */
  recordStoreHeartbeats({ recordedAt }: Recording): void {
    this.#nowNs = getRecordingTimeNs(recordedAt);
    const atNs = BigInt(Date.parse(recordedAt)) * 1_000_000n;
    for (const [id, { stats }] of this.#heard) this.#heard.set(id, { atNs, stats });
  }

  /**
   * Replays a recorded request and returns the queried member's response, forwarding the request to the leader where PD
   * would.
   */
  request(recording: Recording, moment: MembershipSnapshot): PdResponse {
    const url = new URL(recording.request.path, 'http://pd');
    const headers = Object.entries(recording.request.headers ?? {}).map(([key, value]) => [key.toLowerCase(), value]);
    const request = {
      method: recording.request.method,
      path: url.pathname,
      query: url.searchParams,
      headers: Object.fromEntries(headers),
      body: serializeBody(recording.request.body),
    };
    const nowNs = getRecordingTimeNs(recording.recordedAt);
    this.#nowNs = nowNs;
    const view = this.#view(recording.request.member, { moment, nowNs });
    const leaderView = this.#view(moment.leader, { moment, nowNs });
    const leaderRuns = moment.running.includes(moment.leader);
    const planned = planRequest(view, 'started', request);
    switch (planned.kind) {
      case 'answer':
        return planned.answer;
      case 'serve':
        return this.#done(serveLocally(view, planned.found, request), nowNs);
      case 'forward': {
        if (!leaderRuns) return REDIRECT_FAILED;
        const again = planRequest(leaderView, 'started', { ...request, headers: { 'pd-redirector': view.self.name } });
        if (again.kind !== 'serve') throw new Error(`the leader would not serve ${request.path}: ${again.kind}`);
        return this.#done(serveLocally(leaderView, again.found, request), nowNs);
      }
      case 'ask-config':
        return leaderRuns ? handleGetFollowerConfig(view, this.#sections(leaderView)) : buildDialError(planned.from);
      default:
        throw new Error(`${recording.name}: no answer in the plan ${planned.kind}`);
    }
  }

  #sections(leaderView: PdView): LeaderSections {
    const configRequest = {
      method: 'GET',
      path: '/pd/api/v1/config',
      query: new URLSearchParams(),
      headers: {},
      body: '',
    };
    const planned = planRequest(leaderView, 'started', configRequest);
    if (planned.kind !== 'serve') throw new Error('a leader serves its config');
    const answer = this.#done(serveLocally(leaderView, planned.found, configRequest), leaderView.nowNs);
    return parseExact(answer.body) as LeaderSections;
  }

  /**
   * Applies the change that a route handler returned, as the leader of a healthy PD group would, and returns the
   * response.
   */
  #done(outcome: RouteOutcome, nowNs: bigint): PdResponse {
    if (!isChange(outcome)) return outcome;
    for (const command of outcome.commands) this.#state = applyCommand(this.#state, command).state;
    for (const pause of outcome.pauses ?? []) this.#pauses.apply(pause, nowNs);
    for (const id of outcome.forgottenRegions ?? []) this.regions.remove(id);
    const refused = (outcome.operators ?? []).some((order) => !this.#operate(order));
    return refused ? (outcome.refusedAnswer ?? outcome.answer) : outcome.answer;
  }

  #operate(order: OperatorRequest): boolean {
    if (order.kind === 'cancel') return this.#schedule().cancel(order.regionId);
    return this.#schedule().addManualOperator(order.request) === 'added';
  }

  /**
   * Applies a region heartbeat. The scheduler sees it only if an operation is already running on that region, so that
   * no new operation starts.
   */
  #hear(report: RegionReport): void {
    const { accepted } = this.regions.accept(report);
    const operators = this.#scheduling?.operators ?? [];
    if (accepted && operators.some(({ regionId }) => regionId === report.region.id))
      this.#scheduling?.handleHeartbeat(report);
  }

  #schedule(): Scheduling {
    this.#scheduling ??= new Scheduling({
      getClusterView: () => this.#scene(),
      allocatePeerId: () => ++this.#lastPeerId,
      random: () => 0,
      send: () => undefined,
      tryPropose: () => undefined,
      onChange: () => undefined,
    });
    return this.#scheduling;
  }

  #scene(): SchedulingInput {
    return {
      nowNs: this.#nowNs,
      times: this.times,
      state: this.#state,
      heartbeats: this.#heartbeats(),
      regions: this.regions,
      pauses: this.#pauses,
    };
  }

  #heartbeats(): StoreHeartbeats {
    const heartbeats = new StoreHeartbeats();
    for (const [id, { atNs, stats }] of this.#heard) heartbeats.record(id, stats, atNs);
    return heartbeats;
  }

  #bootstrap(store: StoreMeta): void {
    const region = { id: 2, startKey: '', endKey: '', epoch: { confVer: 1, version: 1 }, peers: [] };
    const atNs = String(store.startTimestamp * 1_000_000_000);
    this.#state = applyCommand(this.#state, { kind: 'bootstrap', store, region, atNs }).state;
  }

  #view(name: string, { moment, nowNs }: { moment: MembershipSnapshot; nowNs: bigint }): PdView {
    const member = (wanted: string): Member => MEMBERS.find((each) => each.name === wanted)!;
    const { operators, records } = this.#scheduling ?? NO_SCHEDULE;
    return {
      nowNs,
      times: this.times,
      self: member(name),
      members: listRemainingMembers(MEMBERS, this.#state.removedMembers),
      raft: {
        isLeader: name === moment.leader,
        leader: member(moment.leader),
        term: 2,
        commitIndex: 185,
        appliedIndex: 185,
        leaderChanges: 1,
      },
      leader: member(moment.leader),
      isLeader: name === moment.leader,
      state: this.#state,
      knownClusterVersion: moment.knownClusterVersion,
      heartbeats: this.#heartbeats(),
      regions: this.regions,
      pauses: this.#pauses,
      schedule: { prepared: getReportedRatio(this.regions) >= 0.8, operators, records },
      tsoMs: 1_796_040_181_825,
      regionHeartbeats: new Map(
        Object.keys(this.#state.stores).map((id) => [Number(id), { received: 78, accepted: 78, bound: 2 }]),
      ),
      process: { startedAt: moment.startedAt, cpuSeconds: 9, residentBytes: 1e8, dataDir: `/data/${name}` },
      reachable: new Set(moment.running),
    };
  }
}

/** Returns the end of the second in which a recording was made. */
function getRecordingTimeNs(recordedAt: string): bigint {
  return BigInt(Date.parse(recordedAt)) * 1_000_000n + 999_000_000n;
}

/** Returns the recording with this name. */
export function getRecording(name: string): Recording {
  const found = getRecordings(name.split('/')[0] as Scenario).find((each) => each.name === name);
  if (found === undefined) throw new Error(`no recording ${name}`);
  return found;
}

/**
 * Returns the timings of the recorded cluster: PD's defaults, the mock stores' region heartbeat interval, and the
 * scenario's overrides.
 */
export function getTimings(scenario: Scenario): ClusterTimes {
  const times = { ...PROFILES.real.cluster, regionHeartbeatMs: 10_000 };
  return ['store-silent', 'stores-two-of-three-silent'].includes(scenario) ? { ...times, storeDownMs: 60_000 } : times;
}

function withPeers(region: RegionReport['region'], peers: readonly Peer[]): RegionReport['region'] {
  return { ...region, peers, epoch: { ...region.epoch, confVer: region.epoch.confVer + 1 } };
}

function buildInitialState(scenario: Scenario): PdState {
  const clusterId = ['pd-leader-killed', 'pd-member-removed', 'pd-members'].includes(scenario)
    ? '7713940129464209698'
    : '7713933192204896888';
  const named = applyCommand(EMPTY_STATE, { kind: 'name-cluster', clusterId }).state;
  return applyCommand(named, { kind: 'reserve-ids', end: 1000 }).state;
}

/** Reconstructs the stats that a store must have reported for PD to show this status. */
function toStoreStats(status: RecordedStore['status']): StoreStats {
  return {
    capacity: parseBytes(status.capacity),
    available: parseBytes(String(status.available)),
    usedSize: parseBytes(String(status.used_size)),
    slowScore: Number(status.slow_score ?? 0),
    sendingSnapCount: Number(status.sending_snap_count ?? 0),
    receivingSnapCount: Number(status.receiving_snap_count ?? 0),
    networkSlowScores: (status.network_slow_score ?? {}) as Record<string, number>,
    isBusy: status.is_busy === true,
    isStopping: false,
  };
}

function parseBytes(size: string): number {
  return size.endsWith('GiB') ? Number(size.slice(0, -3)) * 2 ** 30 : 0;
}

function toStoreMeta({ store }: RecordedStore): StoreMeta {
  return {
    id: store.id,
    address: store.address,
    state: 'Up',
    labels: store.labels as StoreMeta['labels'],
    version: String(store.version),
    peerAddress: String(store.peer_address),
    statusAddress: String(store.status_address),
    gitHash: String(store.git_hash),
    startTimestamp: store.start_timestamp,
    deployPath: String(store.deploy_path),
    lastHeartbeatNs: String(store.last_heartbeat ?? 0),
    nodeState: store.node_state === undefined ? 'Preparing' : 'Serving',
  };
}

function toRegionReport(region: RecordedRegion): RegionReport {
  return {
    region: {
      id: region.id,
      startKey: region.start_key,
      endKey: region.end_key,
      epoch: { confVer: region.epoch.conf_ver, version: region.epoch.version },
      peers: region.peers.map(toPeer),
    },
    leader: toPeer(region.leader),
    term: 6,
    downPeers: (region.down_peers ?? []).map(({ peer, down_seconds }) => ({
      peer: toPeer(peer),
      downSeconds: down_seconds,
    })),
    pendingPeers: (region.pending_peers ?? []).map(toPeer),
    writtenBytes: region.written_bytes,
    readBytes: region.read_bytes,
    writtenKeys: region.written_keys,
    readKeys: region.read_keys,
    approximateSize: region.approximate_size,
    approximateKeys: region.approximate_keys,
  };
}

function toPeer({ id, store_id, role_name }: RecordedPeer): Peer {
  return { id, storeId: store_id, role: role_name };
}

function extractStores(body: unknown): RecordedStore[] {
  if (!isObject(body)) return [];
  if (Array.isArray(body.stores)) return body.stores.filter((item) => isObject(item) && isObject(item.store));
  return isObject(body.store) && isObject(body.status) ? [body as unknown as RecordedStore] : [];
}

function extractRegions(body: unknown): RecordedRegion[] {
  if (!isObject(body)) return [];
  if (Array.isArray(body.regions)) return body.regions.filter((item) => isObject(item) && isObject(item.epoch));
  return isObject(body.epoch) ? [body as unknown as RecordedRegion] : [];
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

/**
 * Rebuilds the text of a request body. A JSON body is recorded as a parsed value, so this restores the spaces that the
 * original had after colons and commas. Other bodies are recorded verbatim.
 */
function serializeBody(body: unknown): string {
  if (body === undefined || body === null) return '';
  return typeof body === 'string' ? body : JSON.stringify(body).replaceAll('":', '": ').replaceAll(',"', ', "');
}
