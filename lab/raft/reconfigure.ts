import type { Core } from './core.js';
import type { ChangeResult } from './member.js';
import { changeMembership, pickMembership } from './membership.js';
import { QuorumConfig } from './quorum.js';
import { sendAppends } from './replication.js';
import { appendLeaderEntry, becomeFollower, trackPeers } from './roles.js';
import { cancelTransfer } from './transfer.js';
import type { Entry, IndexedMembership, Membership, MembershipChange } from './types.js';

/** Appends a membership change to the leader's log. */
export function proposeChange(core: Core, { steps, data }: MembershipChange): ChangeResult {
  const { log, term } = core;
  if (core.role !== 'leader') return { ok: false, reason: 'not-leader' };
  if (core.transfer) return { ok: false, reason: 'transfer-in-progress' };
  if (log.commit < core.readsFrom || log.applied < core.changesFrom) return { ok: false, reason: 'not-ready' };
  if (log.base.index === 0) return { ok: false, reason: 'no-snapshot' };
  const outcome = changeMembership(core.electorate.membership, steps);
  if (!outcome.ok) return outcome;
  core.changesFrom = appendLeaderEntry(core, data, steps);
  return { ok: true, index: core.changesFrom, term };
}

/** Returns the configuration that results from each membership change in `committed`. Throws if a change is invalid. */
export function listMembershipChanges(core: Core, committed: readonly Entry[]): IndexedMembership[] {
  const changes: IndexedMembership[] = [];
  let { membership } = core.electorate;
  for (const { index, change } of committed) {
    if (!change) continue;
    const outcome = changeMembership(membership, change);
    if (!outcome.ok) throw new Error(`change at ${index} cannot be made: ${outcome.reason}`);
    membership = outcome.membership;
    changes.push({ index, membership });
  }
  return changes;
}

/**
 * Switches to the new membership once its log entry has been applied. Does nothing if a snapshot that already includes
 * the change arrived while the entry was being applied.
 */
export function applyMembership(core: Core, change: IndexedMembership): void {
  const last = core.memberships.at(-1) ?? core.memberships[0];
  if (change.index <= last.index) return;
  core.memberships.push(change);
  core.electorate = new QuorumConfig(change.membership);
  if (core.role === 'leader') updateLeaderAfterChange(core);
}

/**
 * Returns the configuration in effect at `index`, and discards older ones. `index` must be applied and not before the
 * latest snapshot.
 */
export function getMembershipAt(core: Core, index: number): Membership {
  while ((core.memberships[1]?.index ?? Number.POSITIVE_INFINITY) <= index) core.memberships.shift();
  return pickMembership(core.memberships[0].membership);
}

/**
 * Updates the leader's state after a membership change. A leader that is no longer a voter steps down. It sends its
 * commit index to the followers first, because they may have received the change without knowing that it is committed.
 */
function updateLeaderAfterChange(core: Core): void {
  if (!core.isVoter) {
    sendAppends(core);
    becomeFollower(core, { term: core.term, leader: null });
    return;
  }
  trackPeers(core);
  if (core.transfer && !core.electorate.membership.voters.includes(core.transfer.to)) cancelTransfer(core);
}
