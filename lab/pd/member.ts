import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterTimes } from '../../subjects/tikv/profiles.js';
import type { RaftStorage } from '../raft/storage.js';
import type { RaftRestored } from '../raft/types.js';
import type { Stage } from './forwarding.js';
import { Group, ProposalLostError } from './group.js';
import { startLeaderChecks } from './leader-checks.js';
import type { LeaderState } from './leader-state.js';
import { LeadershipController } from './leadership-controller.js';
import type { Log } from './log.js';
import { buildPdView } from './member-view.js';
import { listRemainingMembers, type Member } from './members.js';
import type { RegionReport, StoreStats } from './model.js';
import type { PdNode, TransferOutcome } from './node.js';
import type { PauseRequest } from './pauses.js';
import type { PeerMessage } from './peer-messages.js';
import { openPeers, type Peers } from './peers.js';
import { createPinger } from './pings.js';
import { wallNs } from './process-view.js';
import { RaftWatch } from './raft-watch.js';
import { LinearizableReads } from './reads.js';
import { RegionRepository } from './region-repository.js';
import type { RegionHeartbeatResult } from './regions.js';
import type { OperatorRequest } from './schedule/manual-operators.js';
import type { StoreCommandStream } from './schedule/store-command.js';
import { getScheduleTimings } from './schedule/times.js';
import type { ApplyResult, Command } from './state.js';
import { listActiveMembers, transferLeadership } from './transfer.js';
import type { Timestamp } from './tso.js';
import type { PdView } from './view.js';

export interface MemberOptions {
  readonly self: Member;
  readonly members: readonly Member[];
  readonly times: ClusterTimes;
  readonly dataDir: string;
  readonly storage: RaftStorage;
  readonly restored: RaftRestored;
  readonly log: Log;
  /** Called when the disk fails, after which this process cannot be trusted. */
  readonly onFailure: (error: unknown) => void;
  /** Called when this member has been removed from the group and can no longer operate. */
  readonly onRemoved: () => void;
}

/** Number of times that PD renews its leader lease per lease period (PD: `lease.KeepAlive`). */
const RENEWALS_PER_LEASE = 3;
/** Timeout of a linearizable etcd read, as a multiple of the leader lease's duration. In a real PD, it is 10 s. */
const READ_TIMEOUT_LEASES = 2;

const nowMs = () => performance.now();

/** Starts a member, which joins the group, takes part in elections, and serves as the PD leader if elected. */
export async function openMember(options: MemberOptions): Promise<PdMember> {
  const member = new PdMember(options);
  await member.join();
  return member;
}

/** One PD member, without its HTTP and gRPC servers. Created by {@link openMember}. */
export class PdMember implements PdNode {
  readonly ping: () => Promise<ReadonlySet<string>>;
  readonly #options: MemberOptions;
  readonly #regions: RegionRepository;
  readonly #group: Group;
  readonly #reads: LinearizableReads;
  readonly #watch: RaftWatch;
  readonly #reign: LeadershipController;
  readonly #timers: NodeJS.Timeout[] = [];
  /**
   * Unreachable peers that will be reported to Raft on the next tick. Each report makes Raft contact the peer again, so
   * reporting failures immediately would cause a busy loop.
   */
  readonly #unreachable = new Set<string>();
  #peers: Peers | null = null;

  constructor(options: MemberOptions) {
    const { self, members, times } = options;
    this.#options = options;
    this.#watch = new RaftWatch(options);
    const founders = members.map(({ name }) => name).filter((name) => name !== self.name);
    const listOtherMembers = () => this.#members.map(({ name }) => name).filter((name) => name !== self.name);
    const send: Peers['send'] = (to, body) => this.#peers?.send(to, body);
    this.#group = new Group({
      self: self.name,
      voters: members.map(({ name }) => name),
      tickMs: times.pdTickMs,
      electionMs: times.pdElectionMs,
      proposalMs: this.#requestMs,
      storage: options.storage,
      restored: options.restored,
      random: Math.random,
      nowMs,
      send: (message) => send(message.to, { kind: 'raft', message }),
      onChange: () => this.#think(),
      onFailure: options.onFailure,
    });
    this.#reads = new LinearizableReads({ raft: this.#group.raft, listOtherMembers, send, nowMs });
    this.#regions = new RegionRepository({ dir: options.dataDir, others: founders, send });
    this.#reign = new LeadershipController({
      self: self.name,
      times,
      group: this.#group,
      send,
      log: options.log,
      scene: () => ({ nowNs: wallNs(), times, regions: this.#regions.cache }),
      onBegin: () => {
        for (const name of listOtherMembers()) this.#regions.sendFullSync(name);
      },
      onEnd: () => this.#regions.stopSync(),
    });
    this.ping = createPinger({ self, members: () => this.#members, withinMs: times.pdRedirectWaitMs });
  }

  get stage(): Stage {
    return this.#watch.stage;
  }

  /** Resolves once a Raft leader is known. Like a real PD, the simulator serves no requests before then. */
  get joined(): Promise<void> {
    return this.#watch.joined;
  }

  /**
   * Loads the saved regions, connects to the other members and starts the timers.
   *
   * @throws If the peer address is already in use.
   */
  async join(): Promise<void> {
    await this.#regions.load();
    const { self, members, times } = this.#options;
    this.#peers = await openPeers({
      self,
      members,
      retryMs: times.pdTickMs,
      onMessage: (message) => this.#hear(message),
      onUp: (name) => {
        if (this.#reign.tenure !== null) this.#regions.sendFullSync(name);
      },
      onUnreachable: (name) => this.#unreachable.add(name),
    });
    this.#every(times.pdTickMs, () => this.#tick());
    this.#every(times.pdLeaseMs / RENEWALS_PER_LEASE, () => this.#renew());
    this.#every(getScheduleTimings(times).roundMs, () => this.#reign.tenure?.scheduling.tick());
    this.#startRounds();
  }

  view(reachable: ReadonlySet<string> = new Set()): PdView {
    return buildPdView({
      ...this.#options,
      members: this.#members,
      group: this.#group,
      watch: this.#watch,
      reign: this.#reign,
      regions: this.#regions.cache,
      reachable,
    });
  }

  async propose(command: Command): Promise<ApplyResult> {
    const applied = await (command.kind === 'remove-member'
      ? this.#group.removeMember(command)
      : this.#group.propose(command));
    if (applied === 'done' && command.kind === 'bootstrap') this.#regions.bootstrap(command.region);
    return applied;
  }

  pause(order: PauseRequest): void {
    this.#leading().pauses.apply(order, wallNs());
  }

  dropCachedRegion(id: number): void {
    this.#regions.cache.remove(id);
  }

  async allocateId(): Promise<number> {
    return this.#leading().ids.allocate();
  }

  async timestamp(count: number): Promise<Timestamp> {
    return this.#leading().timestamps.next(count);
  }

  handleStoreHeartbeat(storeId: number, stats: StoreStats): void {
    const { heartbeats } = this.#leading();
    const atNs = wallNs();
    heartbeats.record(storeId, stats, atNs);
    if (!heartbeats.claimSaveIfDue(storeId, atNs, this.#options.times.storeHeartbeatMs)) return;
    this.#suggest({ kind: 'store-heard', storeId, lastHeartbeatNs: atNs.toString() });
  }

  handleRegionHeartbeat(report: RegionReport): RegionHeartbeatResult {
    const tenure = this.#leading();
    const storeId = report.leader?.storeId ?? 0;
    tenure.count(storeId, 'received');
    const acceptance = this.#regions.handleHeartbeat(report);
    if (!acceptance.accepted) return acceptance;
    tenure.count(storeId, 'accepted');
    const known = this.#regions.cache.get(report.region.id);
    if (known !== undefined) tenure.scheduling.handleHeartbeat(known);
    return acceptance;
  }

  async handleOperatorRequest(order: OperatorRequest): Promise<'done' | 'refused'> {
    const { scheduling, ids } = this.#leading();
    if (order.kind === 'cancel') return scheduling.cancel(order.regionId) ? 'done' : 'refused';
    await ids.reserve();
    return scheduling.addManualOperator(order.request) === 'added' ? 'done' : 'refused';
  }

  bindStream(storeId: number, stream: StoreCommandStream): void {
    const { tenure } = this.#reign;
    tenure?.count(storeId, 'bound');
    tenure?.streams.set(storeId, stream);
  }

  isBound(storeId: number): boolean {
    return this.#reign.tenure?.streams.has(storeId) ?? false;
  }

  waitForReadIndex(): Promise<boolean> {
    return this.#reads.waitForReadIndex(this.#requestMs);
  }

  transfer(to: string | null): Promise<TransferOutcome> {
    return transferLeadership({ group: this.#group, times: this.#options.times, to });
  }

  /**
   * Transfers Raft leadership before a graceful shutdown, if this member is the leader. Waits at most two ticks for
   * another member to take over.
   */
  async resignLeadership(): Promise<void> {
    if (this.#group.raft.role !== 'leader') return;
    await Promise.race([this.transfer(null), sleep(2 * this.#options.times.pdTickMs)]);
  }

  /** Closes connections and files. */
  async close(): Promise<void> {
    for (const timer of this.#timers) clearInterval(timer);
    this.#group.stop();
    this.#regions.stopSync();
    await this.#peers?.close();
    await this.#regions.close();
    await this.#options.storage.close();
  }

  #startRounds(): void {
    startLeaderChecks({
      self: this.#options.self.name,
      times: this.#options.times,
      regions: this.#regions.cache,
      state: () => (this.#reign.tenure === null ? null : this.#group.state),
      listOtherMembers: () => listActiveMembers(this.#group),
      tryPropose: (command) => this.#suggest(command),
      transfer: (to) => void this.transfer(to),
      every: (ms, run) => this.#every(ms, run),
    });
  }

  /** Current group members, as known to this member. */
  get #members(): readonly Member[] {
    return listRemainingMembers(this.#options.members, this.#group.state.removedMembers);
  }

  get #requestMs(): number {
    return READ_TIMEOUT_LEASES * this.#options.times.pdLeaseMs;
  }

  #every(ms: number, run: () => void): void {
    this.#timers.push(setInterval(run, ms));
  }

  #leading(): LeaderState {
    const { tenure } = this.#reign;
    if (tenure === null) throw new ProposalLostError('not leader');
    return tenure;
  }

  #hear(message: PeerMessage): void {
    this.#group.tick();
    if (this.#group.state.removedMembers.includes(message.from))
      return this.#peers?.send(message.from, { kind: 'removed' });
    if (message.kind === 'removed') this.#options.onRemoved();
    else if (message.kind === 'raft') this.#group.step(message.message);
    else if (message.kind === 'leave-lead') this.#suggest({ kind: 'leave-lead', key: message.key });
    else if (message.kind === 'regions') this.#copyRegions(message.reports);
    else this.#reads.handleMessage(message);
  }

  #copyRegions(reports: readonly RegionReport[]): void {
    if (this.#reign.tenure === null) this.#regions.applySyncedReports(reports);
  }

  #tick(): void {
    for (const name of this.#unreachable) this.#group.raft.reportUnreachable(name);
    this.#unreachable.clear();
    this.#group.tick();
    this.#think();
  }

  #think(): void {
    if (this.#group.state.removedMembers.includes(this.#options.self.name)) this.#options.onRemoved();
    this.#reads.retry();
    this.#watch.update(this.#group);
    this.#reign.updateLeadership();
  }

  /** Proposes a change on a best-effort basis. Use it for changes that will be proposed again if lost. */
  #suggest(command: Command): void {
    this.propose(command).catch(() => undefined);
  }

  #renew(): void {
    if (this.#reign.tenure === null) return;
    void this.#reads.confirm().then((confirmed) => this.#reign.renewLease(confirmed));
  }
}
