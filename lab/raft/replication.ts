import type { Core } from './core.js';
import { pickMembership } from './membership.js';
import type { Append, AppendAccepted, AppendRefused, Heartbeat, HeartbeatReply, InstallSnapshot } from './messages.js';
import type { Progress } from './progress.js';
import { QuorumConfig } from './quorum.js';
import { onLeaderContact } from './roles.js';

/**
 * Local references to the `Math` functions. Looking up a global is slow in the sandbox that runs the simulation tests.
 */
const { max, min } = Math;

export function sendHeartbeats(core: Core): void {
  for (const peer of core.peers.values()) {
    const commit = min(peer.match, core.log.commit);
    core.send({ type: 'heartbeat', to: peer.id, commit, sentAt: core.now });
  }
}

/**
 * Queues the entries that each follower still needs. Called once per batch of work (`Ready`), so that all proposals
 * since the previous batch are sent together.
 */
export function sendAppends(core: Core): void {
  for (const peer of core.peers.values()) {
    const isCut = peer.state !== 'snapshot' && peer.next <= core.log.base.index;
    if (isCut) sendSnapshot(core, peer);
    if (peer.state === 'probe') sendProbe(core, peer);
    if (peer.state === 'replicate') streamEntries(core, peer);
  }
}

/**
 * Commits the log up to the last entry that a majority of voters has on disk, provided that this entry is from the
 * current term (Raft, section 5.4.2). A joint configuration needs a majority of both the old and the new voters.
 */
export function advanceCommit(core: Core): void {
  const { durable } = core.log;
  const reached = core.electorate.getQuorumValue((id) => (id === core.id ? durable : (core.peers.get(id)?.match ?? 0)));
  if (reached > core.log.commit && core.log.termAt(reached) === core.term) core.log.commitTo(reached);
}

export function onAppend(core: Core, message: Append): void {
  onLeaderContact(core, message.from);
  // The log does not record the group's initial members, so a joining member waits for a snapshot.
  if (message.prevIndex === 0 && core.electorate.members.length === 0) return;
  const merge = core.log.merge(message);
  const { from: to, prevIndex } = message;
  if (merge.ok) {
    core.log.commitTo(min(message.commit, merge.lastIndex));
    core.send({ type: 'append-reply', to, outcome: 'appended', match: merge.lastIndex });
    return;
  }
  const { index: hintIndex, term: hintTerm } = merge.hint;
  core.send({ type: 'append-reply', to, outcome: 'refused', prevIndex, hintIndex, hintTerm });
}

export function onHeartbeat(core: Core, { from, commit, sentAt }: Heartbeat): void {
  onLeaderContact(core, from);
  core.log.commitTo(commit);
  core.send({ type: 'heartbeat-reply', to: from, sentAt, applied: core.log.applied });
}

export function onSnapshot(core: Core, { from, snapshot }: InstallSnapshot): void {
  onLeaderContact(core, from);
  if (snapshot.index > core.log.commit) installSnapshot(core, snapshot);
  core.send({ type: 'append-reply', to: from, outcome: 'appended', match: core.log.commit });
}

export function onAppendReply(core: Core, message: AppendAccepted | AppendRefused): void {
  const peer = core.peers.get(message.from);
  if (!peer) return;
  peer.heardAt = core.now;
  if (message.outcome === 'appended') onAppendAccepted(core, peer, message);
  else onAppendRefused(core, peer, message);
}

export function onHeartbeatReply(core: Core, { from, sentAt, applied }: HeartbeatReply): void {
  const peer = core.peers.get(from);
  if (!peer) return;
  peer.heardAt = core.now;
  peer.leaseAt = max(peer.leaseAt, sentAt);
  peer.applied = max(peer.applied, applied);
  peer.probing = false;
  peer.doubted = peer.match < core.log.lastIndex;
  const waited = core.now - peer.snapshotSentAt;
  if (peer.state === 'snapshot' && waited >= core.electionTicks) peer.becomeProbe(peer.match + 1);
}

function onAppendAccepted(core: Core, peer: Progress, { match }: AppendAccepted): void {
  peer.recordMatch(match);
  if (peer.match >= core.log.base.index) peer.becomeReplicate();
  advanceCommit(core);
}

function onAppendRefused(core: Core, peer: Progress, { prevIndex, hintIndex, hintTerm }: AppendRefused): void {
  if (peer.state === 'snapshot' || !peer.isCurrentRejection(prevIndex)) return;
  const index = min(hintIndex, prevIndex - 1);
  peer.becomeProbe(core.log.findConflictByTerm({ index, term: hintTerm }).index + 1);
}

function installSnapshot(core: Core, snapshot: InstallSnapshot['snapshot']): void {
  // If the log already contains everything in the snapshot, only advance the commit index. This keeps the entries that
  // follow the snapshot.
  if (core.log.termAt(snapshot.index) === snapshot.term) {
    core.log.commitTo(snapshot.index);
    return;
  }
  core.log.restore(snapshot);
  const membership = pickMembership(snapshot);
  core.memberships = [{ index: snapshot.index, membership }];
  core.electorate = new QuorumConfig(membership);
  core.pending = { kind: 'install', snapshot };
}

function sendProbe(core: Core, peer: Progress): void {
  if (peer.probing) return;
  sendAppend(core, peer);
  peer.probing = true;
}

function streamEntries(core: Core, peer: Progress): void {
  while (peer.next <= core.log.lastIndex && peer.hasRoom) peer.next += sendAppend(core, peer);
  if (peer.doubted || peer.commitSent < core.log.commit) sendAppend(core, peer);
}

/**
 * Sends one append and returns the number of entries in it, which is 0 if the follower already has the maximum number
 * of unacknowledged entries.
 */
function sendAppend(core: Core, peer: Progress): number {
  const { log } = core;
  const prevIndex = peer.next - 1;
  const limit = peer.hasRoom ? core.maxEntriesPerMessage : 0;
  const entries = log.slice({ from: peer.next, to: log.lastIndex, limit });
  const prevTerm = log.termAt(prevIndex) ?? 0;
  core.send({ type: 'append', to: peer.id, prevIndex, prevTerm, entries, commit: log.commit });
  peer.commitSent = log.commit;
  peer.doubted = false;
  return entries.length;
}

function sendSnapshot(core: Core, peer: Progress): void {
  if (!core.log.snapshot) throw new Error(`the log starts at ${core.log.base.index} without a snapshot`);
  core.send({ type: 'snapshot', to: peer.id, snapshot: core.log.snapshot });
  peer.becomeSnapshot(core.now);
}
