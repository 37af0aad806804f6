import type { Core } from './core.js';
import { Progress } from './progress.js';
import type { ChangeStep, NodeId } from './types.js';

/**
 * Becomes a follower in `term`, which must be the current term or a later one. `leader` is `null` if none is known yet.
 */
export function becomeFollower(core: Core, { term, leader }: { term: number; leader: NodeId | null }): void {
  // A leader that steps down may vote immediately. Members delay voting only to protect the leader's lease, and this
  // member has just given up that lease.
  if (core.role === 'leader') core.sinceLeader = core.electionTicks;
  if (core.role === 'leader' || term > core.term) core.resetTimer();
  if (term > core.term) core.vote = null;
  core.term = term;
  core.role = 'follower';
  core.leader = leader;
  core.handover = false;
  core.votes.clear();
  core.peers.clear();
  core.transfer = null;
}

/**
 * Handles a message from the leader of the current term. This member becomes its follower and refuses to vote while the
 * leader's lease may be valid. Throws if this member is itself the leader of that term.
 */
export function onLeaderContact(core: Core, leader: NodeId): void {
  if (core.role === 'leader') throw new Error(`two leaders in term ${core.term}: ${core.id} and ${leader}`);
  if (core.role !== 'follower') becomeFollower(core, { term: core.term, leader });
  core.leader = leader;
  core.sinceLeader = 0;
  core.resetTimer();
}

export function becomePreCandidate(core: Core): void {
  core.role = 'pre-candidate';
  core.leader = null;
  core.handover = false;
  core.votes = new Map([[core.id, true]]);
  core.resetTimer();
}

export function becomeCandidate(core: Core, { handover }: { handover: boolean }): void {
  core.role = 'candidate';
  core.leader = null;
  core.handover = handover;
  core.term += 1;
  core.vote = core.id;
  core.votes = new Map([[core.id, true]]);
  core.resetTimer();
}

/**
 * Becomes the leader and appends a no-op. Earlier entries can be committed only together with an entry from the current
 * term (Raft, section 5.4.2).
 */
export function becomeLeader(core: Core): void {
  core.role = 'leader';
  core.leader = core.id;
  core.elapsed = 0;
  core.votes.clear();
  core.peers.clear();
  trackPeers(core);
  core.changesFrom = core.log.lastIndex;
  appendNoOp(core);
}

/** Syncs the tracked peers with the current configuration. A new member initially counts as active. */
export function trackPeers(core: Core): void {
  const { electorate, now, peers } = core;
  const next = core.log.lastIndex + 1;
  for (const id of peers.keys()) if (!electorate.members.includes(id)) peers.delete(id);
  for (const id of electorate.members) {
    if (id !== core.id && !peers.has(id)) peers.set(id, new Progress({ id, next, now }));
  }
}

/** Appends a no-op in the current term. Reads wait until it is committed. */
export function appendNoOp(core: Core): void {
  core.readsFrom = appendLeaderEntry(core, '');
}

/**
 * Appends an entry to the leader's log and returns its index. The entry is written to disk and sent to followers with
 * the next batch of work.
 */
export function appendLeaderEntry(core: Core, data: string, change?: ChangeStep[]): number {
  const index = core.log.lastIndex + 1;
  core.log.push({ term: core.term, index, data, ...(change && { change }) });
  return index;
}
