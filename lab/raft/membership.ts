import type { ChangeRefusal } from './member.js';
import type { ChangeStep, Membership, NodeId } from './types.js';

/** The configuration after a change, or the reason why the change was refused. */
export type ChangeOutcome = { ok: true; membership: Membership } | { ok: false; reason: ChangeRefusal };

/**
 * A member's role, using TiKV's names. A `leaving-voter` is only among the old voters of a joint configuration and is
 * removed when that configuration is exited. `null` means that the node is not a member.
 */
export type MemberRole = 'voter' | 'learner' | 'incoming-voter' | 'demoting-voter' | 'leaving-voter' | null;

const ROLE_AFTER_STEP = { 'add-voter': 'voter', 'add-learner': 'learner', remove: null } as const;

/** Applies `steps` to a configuration (raft-rs: `Changer`). An empty list exits the joint configuration. */
export function changeMembership(membership: Membership, steps: readonly ChangeStep[]): ChangeOutcome {
  if (steps.length === 0) return leaveJoint(membership);
  if (isJoint(membership)) return { ok: false, reason: 'joint' };
  if (new Set(steps.map(({ id }) => id)).size < steps.length) return { ok: false, reason: 'repeated-member' };
  if (steps.some(({ kind, id }) => getMemberRole(membership, id) === ROLE_AFTER_STEP[kind]))
    return { ok: false, reason: 'no-effect' };
  const start = steps.length > 1 ? { ...membership, outgoing: membership.voters } : membership;
  const changed = steps.reduce(withStep, start);
  return changed.voters.length > 0 ? { ok: true, membership: changed } : { ok: false, reason: 'no-voter-left' };
}

export function isJoint({ outgoing }: Membership): boolean {
  return outgoing !== undefined;
}

/** Returns the role of `id` in this configuration. */
export function getMemberRole({ voters, outgoing, learners, learnersNext }: Membership, id: NodeId): MemberRole {
  if (voters.includes(id)) return outgoing && !outgoing.includes(id) ? 'incoming-voter' : 'voter';
  if (learnersNext?.includes(id)) return 'demoting-voter';
  if (outgoing?.includes(id)) return 'leaving-voter';
  return learners?.includes(id) ? 'learner' : null;
}

/** Returns the IDs of all voters and learners, including voters that are being removed. */
export function listMembers({ voters, outgoing = [], learners = [] }: Membership): NodeId[] {
  return [...new Set([...voters, ...outgoing, ...learners])];
}

/** Extracts only the configuration fields, for example from a snapshot. */
export function pickMembership({ voters, learners = [], outgoing = [], learnersNext = [] }: Membership): Membership {
  return {
    voters: [...voters],
    ...(learners.length > 0 && { learners: [...learners] }),
    ...(outgoing.length > 0 && { outgoing: [...outgoing] }),
    ...(learnersNext.length > 0 && { learnersNext: [...learnersNext] }),
  };
}

function leaveJoint({ voters, outgoing, learners = [], learnersNext = [] }: Membership): ChangeOutcome {
  if (!outgoing) return { ok: false, reason: 'not-joint' };
  return { ok: true, membership: pickMembership({ voters, learners: [...learners, ...learnersNext] }) };
}

/**
 * Applies one step of a membership change. In a joint configuration, a demoted voter stays among the old voters, so it
 * becomes a learner only when that configuration is exited.
 */
function withStep({ voters, outgoing, learners, learnersNext }: Membership, { kind, id }: ChangeStep): Membership {
  const next = {
    voters: without(voters, id),
    learners: without(learners, id),
    learnersNext: without(learnersNext, id),
  };
  if (kind === 'add-voter') next.voters.push(id);
  if (kind === 'add-learner') (outgoing?.includes(id) ? next.learnersNext : next.learners).push(id);
  return pickMembership({ ...next, outgoing });
}

function without(ids: readonly NodeId[] = [], id: NodeId): NodeId[] {
  return ids.filter((other) => other !== id);
}
