import { groupBy } from '../../../src/util/group-by.js';
import type { MonitoredSet, RedisState } from '../state.js';
import { listAllSentinelViews, type SentinelView } from './lookup.js';

export const groupViewsByName = (state: RedisState) =>
  [...groupBy(listAllSentinelViews(state), ({ name }) => name).values()] as [SentinelView, ...SentinelView[]][];

/** Counts votes as `SENTINEL CKQUORUM` does. A failover needs both the quorum and a majority of all listed Sentinels. */
export function countVotes({ others, quorum, downSentinels = [] }: MonitoredSet) {
  const listed = others + 1;
  return { listed, usable: listed - downSentinels.length, needed: Math.max(quorum, Math.floor(listed / 2) + 1) };
}

export const canElectLeader = (view: MonitoredSet): boolean => countVotes(view).usable >= countVotes(view).needed;

/** Returns text such as `3 of the 7 Sentinels listed for main are usable, and a failover needs 4 (...)`. */
export function describeVotes(view: MonitoredSet): string {
  const { listed, usable, needed } = countVotes(view);
  return `${usable} of the ${listed} Sentinels listed for ${view.name} are usable, and a failover needs ${needed} (a majority, and at least the quorum of ${view.quorum})`;
}
