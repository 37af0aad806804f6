import type { ClusterTimes } from '../../subjects/tikv/profiles.js';
import type { Group } from './group.js';
import type { LeadershipController } from './leadership-controller.js';
import type { Member } from './members.js';
import { Pauses } from './pauses.js';
import { getProcessView, wallNs } from './process-view.js';
import type { RaftWatch } from './raft-watch.js';
import type { RegionCache } from './regions.js';
import { NO_SCHEDULE } from './schedule/schedule-view.js';
import { StoreHeartbeats } from './stores.js';
import type { PdView } from './view.js';

/** The components of a PD member from which {@link buildPdView} takes a snapshot of its state. */
export interface ViewSources {
  readonly self: Member;
  readonly members: readonly Member[];
  readonly times: ClusterTimes;
  readonly dataDir: string;
  readonly group: Group;
  readonly watch: RaftWatch;
  readonly reign: LeadershipController;
  readonly regions: RegionCache;
  /** Names of the PD members that answered a ping. Empty if the current request did not need to ping them. */
  readonly reachable: ReadonlySet<string>;
}

const NO_HEARTBEATS = new StoreHeartbeats();
const NO_PAUSES = new Pauses();

/**
 * Builds a view of the member's current state. Leader-only fields are empty unless the member is serving as the PD
 * leader.
 */
export function buildPdView({ group, watch, reign, ...known }: ViewSources): PdView {
  const { self, members, times, dataDir, regions, reachable } = known;
  const byName = (name: string | null) => members.find((member) => member.name === name) ?? null;
  const { raft, state } = group;
  const { tenure } = reign;
  return {
    nowNs: wallNs(),
    times,
    self,
    members,
    raft: {
      isLeader: raft.role === 'leader',
      leader: byName(raft.leader),
      term: raft.term,
      commitIndex: raft.commitIndex,
      appliedIndex: raft.appliedIndex,
      leaderChanges: watch.leaderChanges,
    },
    leader: byName(reign.leader()),
    isLeader: reign.isServing(),
    state,
    knownClusterVersion: reign.knownClusterVersion,
    heartbeats: tenure?.heartbeats ?? NO_HEARTBEATS,
    regions,
    pauses: tenure?.pauses ?? NO_PAUSES,
    schedule: tenure?.scheduling ?? NO_SCHEDULE,
    tsoMs: tenure?.timestamps.lastMs ?? 0,
    regionHeartbeats: tenure?.regionHeartbeats ?? new Map(),
    process: getProcessView(dataDir),
    reachable,
  };
}
