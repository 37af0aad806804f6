import type { Core } from './core.js';
import { isInLeaderLease } from './lease.js';
import type { CommitPoint, PreVote, PreVoteReply, TimeoutNow, Vote, VoteReply } from './messages.js';
import { sendHeartbeats } from './replication.js';
import { becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate } from './roles.js';
import type { NodeId } from './types.js';

/**
 * Checks whether this member may start an election (raft-rs: `hup`). It must be a voter and have applied every
 * membership change that it knows is committed. Otherwise, it could be elected by a majority of an old configuration
 * that does not overlap the current one.
 */
function canCampaign({ isVoter, log }: Core): boolean {
  const isBehind = log.slice({ from: log.applied + 1, to: log.commit }).some(({ change }) => change);
  return isVoter && !isBehind;
}

/**
 * Updates the commit index from a vote request or response (raft-rs: `maybe_commit_by_vote`). If the update shows a
 * candidate that its configuration is out of date, the candidate abandons its election.
 *
 * Without this update, the group could deadlock after a member is removed: the only members that know the removal is
 * committed might be ineligible to lead, and might also refuse to vote for the others, whose logs are shorter.
 */
export function maybeCommitByVote(core: Core, committed: CommitPoint): void {
  if (core.role === 'leader') return;
  core.log.learnCommit(committed);
  if (core.role !== 'follower' && !canCampaign(core)) becomeFollower(core, { term: core.term, leader: null });
}

/** Starts a pre-vote, which checks whether an election could be won without disrupting the group. */
export function startPreVote(core: Core): void {
  if (!canCampaign(core)) {
    core.resetTimer();
    return;
  }
  becomePreCandidate(core);
  requestVotes(core);
  countVotes(core);
}

/** Runs one tick on a member that is not the leader. */
export function tickElection(core: Core): void {
  core.elapsed += 1;
  core.sinceLeader += 1;
  if (core.elapsed >= core.timeout) startPreVote(core);
  else if (core.role !== 'follower' && core.elapsed % core.heartbeatTicks === 0) requestVotes(core);
}

export function onPreVote(core: Core, message: PreVote): void {
  const granted = message.term > core.term && !isInLeaderLease(core) && core.log.isUpToDate(message);
  core.send({
    type: 'pre-vote-reply',
    to: message.from,
    granted,
    term: granted ? message.term : core.term,
    ...core.log.committed,
  });
}

export function onPreVoteReply(core: Core, { from, term, granted }: PreVoteReply): void {
  if (core.role !== 'pre-candidate' || (granted && term !== core.term + 1)) return;
  core.votes.set(from, granted);
  countVotes(core);
}

/**
 * Handles a vote request. A learner also votes, because receiving a request means that it has been promoted to voter.
 * The learner may not have applied the promotion yet, and the election must not wait for that.
 *
 * The caller has already dropped requests from older terms. While a leader's lease may be valid, the caller also drops
 * requests that are not part of a leadership transfer.
 */
export function onVote(core: Core, message: Vote): void {
  const free = core.vote === message.from || (core.vote === null && core.leader === null);
  const granted = free && core.log.isUpToDate(message);
  if (granted) {
    core.vote = message.from;
    core.resetTimer();
  }
  core.send({ type: 'vote-reply', to: message.from, granted, ...core.log.committed });
}

export function onVoteReply(core: Core, { from, granted }: VoteReply): void {
  if (core.role !== 'candidate') return;
  core.votes.set(from, granted);
  countVotes(core);
}

/**
 * Starts the election for a leadership transfer, but only if this member's log still ends where the leader's log ended
 * when the request was sent.
 *
 * This check makes a late request harmless. A leader that abandons a transfer commits a no-op entry before it trusts
 * its lease again. A member with that entry fails the check, and a member without it cannot win the election.
 */
export function onTimeoutNow(core: Core, { from, lastIndex }: TimeoutNow): void {
  if (core.role !== 'follower' || core.leader !== from || core.log.lastIndex !== lastIndex) return;
  if (!canCampaign(core)) return;
  startElection(core, { handover: true });
}

function startElection(core: Core, { handover }: { handover: boolean }): void {
  becomeCandidate(core, { handover });
  requestVotes(core);
  countVotes(core);
}

/** Requests votes from all voters that have not responded in this round. */
function requestVotes(core: Core): void {
  for (const to of core.electorate.voters) if (to !== core.id && !core.votes.has(to)) requestVote(core, to);
}

function requestVote(core: Core, to: NodeId): void {
  const { end, committed } = core.log;
  if (core.role === 'pre-candidate') core.send({ type: 'pre-vote', to, term: core.term + 1, ...end, ...committed });
  else core.send({ type: 'vote', to, handover: core.handover, ...end, ...committed });
}

function countVotes(core: Core): void {
  const tally = core.electorate.tally(core.votes);
  if (tally === 'won') onElectionWon(core);
  else if (tally === 'lost') becomeFollower(core, { term: core.term, leader: null });
}

function onElectionWon(core: Core): void {
  if (core.role === 'pre-candidate') {
    startElection(core, { handover: false });
    return;
  }
  becomeLeader(core);
  sendHeartbeats(core);
}
