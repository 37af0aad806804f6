import type { ClusterTimes } from '../../subjects/tikv/profiles.js';
import { checkStoreStates } from './changes/store-state.js';
import type { RegionCache } from './regions.js';
import type { Command, PdState } from './state.js';
import { findPreferredLeader } from './transfer.js';

export interface LeaderChecksOptions {
  readonly self: string;
  readonly times: Pick<ClusterTimes, 'storeHeartbeatMs' | 'pdPriorityCheckMs'>;
  readonly regions: RegionCache;
  /** Returns PD's replicated state, or `null` while this member is not serving as the PD leader. */
  readonly state: () => PdState | null;
  /** Returns the other members that could currently take over leadership. */
  readonly listOtherMembers: () => readonly string[];
  /**
   * Proposes a command to the Raft group on a best-effort basis. A lost command is proposed again by the next periodic
   * check.
   */
  readonly tryPropose: (command: Command) => void;
  readonly transfer: (to: string) => void;
  readonly every: (ms: number, run: () => void) => void;
}

/** Starts the leader's periodic checks of store states and of whether another member should be the leader. */
export function startLeaderChecks(options: LeaderChecksOptions): void {
  const { times, every } = options;
  every(times.storeHeartbeatMs, () => checkStores(options));
  every(times.pdPriorityCheckMs, () => checkPriority(options));
}

function checkStores({ state, regions, tryPropose }: LeaderChecksOptions): void {
  const known = state();
  if (known === null) return;
  for (const command of checkStoreStates({ state: known, regions })) tryPropose(command);
}

function checkPriority({ state, self, listOtherMembers, transfer }: LeaderChecksOptions): void {
  const known = state();
  if (known === null) return;
  const preferred = findPreferredLeader({ priorities: known.priorities, leader: self, others: listOtherMembers() });
  if (preferred !== null) transfer(preferred);
}
