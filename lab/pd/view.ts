import type { ClusterTimes } from '../../subjects/tikv/profiles.js';
import type { Member } from './members.js';
import type { Pauses } from './pauses.js';
import type { RegionCache } from './regions.js';
import type { ScheduleView } from './schedule/schedule-view.js';
import type { PdState } from './state.js';
import type { StoreHeartbeats } from './stores.js';

/** One member's Raft state, as needed by `/metrics` and the etcd routes. */
export interface RaftView {
  readonly isLeader: boolean;
  /** The Raft (etcd) leader, or `null` while there is none. */
  readonly leader: Member | null;
  readonly term: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly leaderChanges: number;
}

/** Information that the process reports about itself. */
export interface ProcessView {
  /** Start time of the process, in fractional Unix seconds. */
  readonly startedAt: number;
  readonly cpuSeconds: number;
  readonly residentBytes: number;
  readonly dataDir: string;
}

/**
 * A snapshot of everything that a PD response may depend on, including the time. Responses are pure functions of this
 * view, so they need no real clock. For example, the time can be set to match a recording of a real PD's response.
 */
export interface PdView {
  readonly nowNs: bigint;
  readonly times: ClusterTimes;
  readonly self: Member;
  /** Members in the order in which etcd lists them. */
  readonly members: readonly Member[];
  readonly raft: RaftView;
  /** The PD leader (the holder of the leader key), as opposed to the etcd leader. `null` while none is known. */
  readonly leader: Member | null;
  /** True if this member is currently serving as the PD leader. */
  readonly isLeader: boolean;
  readonly state: PdState;
  /** Cluster version that this member read at the last leader change. Followers do not track later updates. */
  readonly knownClusterVersion: string;
  readonly heartbeats: StoreHeartbeats;
  readonly regions: RegionCache;
  /** Scheduler and checker pauses requested since this leader took over. */
  readonly pauses: Pauses;
  /** This leader's scheduling state. */
  readonly schedule: ScheduleView;
  /** Time of the last timestamp allocated by this leader, in Unix milliseconds. */
  readonly tsoMs: number;
  readonly regionHeartbeats: ReadonlyMap<number, RegionHeartbeatCount>;
  readonly process: ProcessView;
  /** Names of the members that just responded to a ping. Populated only for routes that need it. */
  readonly reachable: ReadonlySet<string>;
}

/** One store's region heartbeat counts since this leader took over. */
export interface RegionHeartbeatCount {
  readonly received: number;
  readonly accepted: number;
  readonly bound: number;
}
