import type { Instant } from '../../../src/domain/ids.js';
import { getValueOrNull, mapReading, type Reading } from '../../../src/domain/monitor/reading.js';
import type { PdLeadership, PdMember } from '../state.js';
import type { PdMembers } from './pd-schemas.js';

/** The process that last led PD, and when Medic first saw it lead. */
export interface LeaderMemory {
  readonly leader: string;
  /** Start time of the PD leader's process, or `null` if it was never reported. */
  readonly startedAt: Instant | null;
  readonly seenSince: Instant;
  readonly seenBy: PdLeadership['seenBy'];
  /**
   * True if PD was seen without a quorum. The next leader then starts with empty in-memory state, even if it is the
   * same member.
   */
  readonly lost: boolean;
}

/**
 * Tracks when the current PD leader took over. A leader that is new, restarted or re-elected has empty in-memory state.
 * Until heartbeats arrive, it shows every store as Disconnected and, after a cold start, every region as leaderless.
 * Medic needs the takeover time to avoid mistaking this for a failure.
 */
function rememberLeader(
  memory: LeaderMemory | null,
  at: Instant,
  leader: string,
  startedAt: Instant | null,
): LeaderMemory {
  if (memory === null) return { leader, startedAt, seenSince: at, seenBy: 'first-look', lost: false };
  const restarted = memory.startedAt !== null && startedAt !== null && memory.startedAt !== startedAt;
  if (memory.leader !== leader || restarted || memory.lost)
    return { leader, startedAt, seenSince: at, seenBy: 'change', lost: false };
  return { ...memory, startedAt: startedAt ?? memory.startedAt };
}

/**
 * Creates a function that finds the current PD leader in PD's member list and remembers when that leader took over.
 * Create one per cluster and reuse it between polls.
 */
export function createLeaderWatch(): (
  answer: Reading<PdMembers>,
  members: readonly Pick<PdMember, 'name' | 'startedAt' | 'quorum'>[],
) => Reading<PdLeadership> {
  let memory: LeaderMemory | null = null;
  return (answer, members) => {
    const reportsNoQuorum = members.some(({ quorum }) => quorum.known && !quorum.value.healthy);
    if (!answer.known && reportsNoQuorum && memory) memory = { ...memory, lost: true };
    return mapReading(answer, ({ members: listed, leader, etcd_leader }) => {
      const name = leader?.name ?? null;
      const process = members.find((member) => member.name === name);
      const startedAt = process ? getValueOrNull(process.startedAt) : null;
      const at = answer.observedAt;
      if (name !== null) memory = rememberLeader(memory, at, name, startedAt);
      return {
        leader: name,
        etcdLeader: etcd_leader?.name ?? null,
        ...(leader?.binary_version ? { version: leader.binary_version } : {}),
        members: listed.flatMap((member) => member.name ?? []),
        seenSince: memory?.seenSince ?? at,
        seenBy: memory?.seenBy ?? 'first-look',
      };
    });
  };
}
