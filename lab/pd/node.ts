import type { Stage } from './forwarding.js';
import type { RegionReport, StoreStats } from './model.js';
import type { PauseRequest } from './pauses.js';
import type { RegionHeartbeatResult } from './regions.js';
import type { OperatorRequest } from './schedule/manual-operators.js';
import type { StoreCommandStream } from './schedule/store-command.js';
import type { ApplyResult, Command } from './state.js';
import type { Timestamp } from './tso.js';
import type { PdView } from './view.js';

/** Result of a leadership transfer request. */
export type TransferOutcome = 'moved' | 'no-target' | 'too-slow';

/** The interface that a member exposes to its HTTP and gRPC servers. Writes succeed only on the leader. */
export interface PdNode {
  readonly stage: Stage;
  view(reachable?: ReadonlySet<string>): PdView;
  /**
   * Proposes a command to the Raft group and resolves once it is applied.
   *
   * @throws ProposalLostError if the command is not committed.
   */
  propose(command: Command): Promise<ApplyResult>;
  /**
   * Pauses a scheduler or checker. The pause is stored only in this leader's memory.
   *
   * @throws ProposalLostError if this member is not the leader.
   */
  pause(order: PauseRequest): void;
  /** Drops a region from this member's cache. The next heartbeat from the region's leader restores it. */
  dropCachedRegion(id: number): void;
  /**
   * Allocates a unique ID.
   *
   * @throws ProposalLostError if this member is not the leader or cannot reserve more IDs.
   */
  allocateId(): Promise<number>;
  /**
   * Allocates `count` timestamps.
   *
   * @throws ProposalLostError if this member is not the leader or cannot reserve more timestamps.
   */
  timestamp(count: number): Promise<Timestamp>;
  handleStoreHeartbeat(storeId: number, stats: StoreStats): void;
  handleRegionHeartbeat(report: RegionReport): RegionHeartbeatResult;
  /**
   * Starts or cancels an operator (a PD scheduling task) at a user's request. Returns `refused` if the task cannot be
   * started or there is none to cancel.
   *
   * @throws ProposalLostError if this member is not the leader or cannot reserve more IDs.
   */
  handleOperatorRequest(order: OperatorRequest): Promise<'done' | 'refused'>;
  /**
   * Binds a heartbeat stream to a store, replacing any previous one. Scheduling commands for the store are sent on this
   * stream.
   */
  bindStream(storeId: number, stream: StoreCommandStream): void;
  /** Checks whether the store has a heartbeat stream to this leader. */
  isBound(storeId: number): boolean;
  /** Resolves once this member has applied everything committed before the call. Blocks while there is no quorum. */
  waitForReadIndex(): Promise<boolean>;
  /** Returns the names of the members that are currently responding. */
  ping(): Promise<ReadonlySet<string>>;
  /**
   * Transfers Raft leadership, and PD leadership with it, to the named member, or to any other member if `to` is
   * `null`.
   */
  transfer(to: string | null): Promise<TransferOutcome>;
}
