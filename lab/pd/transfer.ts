import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterTimes } from '../../subjects/tikv/profiles.js';
import type { Group } from './group.js';
import type { TransferOutcome } from './node.js';
import type { PdState } from './state.js';

export interface TransferOptions {
  readonly group: Group;
  readonly times: Pick<ClusterTimes, 'pdTickMs' | 'pdElectionMs'>;
  /** Target member, or `null` for any other active member. */
  readonly to: string | null;
}

/**
 * Transfers Raft leadership. PD leadership then moves to the same member. Like etcd, this function checks for
 * completion once per Raft tick (0.5 s in a real PD), so even a fast transfer takes one tick to be confirmed.
 */
export async function transferLeadership({ group, times, to }: TransferOptions): Promise<TransferOutcome> {
  const { raft } = group;
  if (to === raft.id && raft.role === 'leader') return 'moved';
  const target = selectTransferTarget(group, to);
  if (target === null || !raft.transferLeader(target).ok) return 'no-target';
  group.tick();
  for (let leftMs = 2 * times.pdElectionMs; leftMs > 0; leftMs -= times.pdTickMs) {
    await sleep(times.pdTickMs);
    if (raft.leader === target) return 'moved';
  }
  return 'too-slow';
}

/** Returns the other members that Raft has heard from recently, which are the possible transfer targets. */
export function listActiveMembers({ raft }: Pick<Group, 'raft'>): string[] {
  return [...raft.progress()].filter(([, { recentActive }]) => recentActive).map(([name]) => name);
}

export interface LeaderPriorityInput {
  readonly priorities: PdState['priorities'];
  readonly leader: string;
  /** Members that could take over leadership. */
  readonly others: readonly string[];
}

/**
 * Returns the active member with the highest priority if it outranks the leader, or `null` otherwise (PD:
 * `member.CheckPriority`).
 */
export function findPreferredLeader({ priorities, leader, others }: LeaderPriorityInput): string | null {
  const getPriority = (name: string) => priorities[name] ?? 0;
  const [best] = others.filter((name) => name !== leader).toSorted((a, b) => getPriority(b) - getPriority(a));
  return best !== undefined && getPriority(best) > getPriority(leader) ? best : null;
}

function selectTransferTarget(group: Group, to: string | null): string | null {
  const active = listActiveMembers(group);
  if (to !== null) return active.includes(to) ? to : null;
  return active[Math.floor(Math.random() * active.length)] ?? null;
}
