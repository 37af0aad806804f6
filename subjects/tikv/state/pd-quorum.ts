import type { Target } from '../../../src/domain/ids.js';
import { getProcessCondition } from '../../shared/processes/condition.js';
import type { PdMember, TikvState } from '../state.js';
import { describeReachability } from './format.js';

export function getPdMajority({ health }: TikvState): { readonly voters: readonly string[]; readonly need: number } {
  const { leadership, pd } = health;
  const voters = leadership.known ? leadership.value.members : pd.map(({ name }) => name);
  return { voters, need: Math.floor(voters.length / 2) + 1 };
}

export const listMembersInQuorum = ({ health }: TikvState): readonly PdMember[] =>
  health.pd.filter(({ quorum }) => quorum.known && quorum.value.healthy);

/** Describes a member's state, for example `pd-0 connection refused` or `pd-2 RAFT NO LEADER`. */
export function describePdMember({ name, reach, quorum }: PdMember): string {
  if (quorum.known) return quorum.value.healthy ? `${name} in quorum` : `${name} ${quorum.value.reason || 'unhealthy'}`;
  return `${name} ${reach.known && reach.value.kind !== 'answers' ? describeReachability(reach.value) : quorum.reason}`;
}

/** Returns true if Medic has no check result for a PD member. A refused connection or a timeout counts as a result. */
export const isUnchecked = ({ reach, quorum }: PdMember): boolean => !reach.known && !quorum.known;

/** Lists the PD members that a start or a resume may bring back. Members that were stopped on purpose are excluded. */
export const listRecoverableMembers = ({ health }: TikvState): readonly Target[] =>
  health.pd.flatMap(({ name, witness }) =>
    witness.known && ['frozen', 'dead', 'restarting'].includes(getProcessCondition(witness.value).kind) ? name : [],
  );

/** PD generates a new ID when it starts on empty data directories, and the stores then refuse to join it. */
export function describeClusterIdChange({ health: { clusterIdChange } }: TikvState): string | null {
  if (!clusterIdChange) return null;
  const { expected, found } = clusterIdChange;
  return `PD reports cluster ID ${found} instead of ${expected}: PD has lost its data, or belongs to another cluster`;
}
