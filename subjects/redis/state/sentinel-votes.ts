import type { MonitoredSet, RedisState, Sentinel } from '../state.js';

/** One Sentinel's view of one replica set. */
export interface SentinelView extends MonitoredSet {
  readonly sentinel: Sentinel;
}

export const listAllSentinelViews = ({ sentinels }: RedisState): readonly SentinelView[] =>
  sentinels.flatMap((sentinel) =>
    (sentinel.watched.known ? sentinel.watched.value : []).map((view) => ({ ...view, sentinel })),
  );

/** Groups the Sentinels' views by the name under which they monitor a primary. */
export function groupViewsByName(state: RedisState): readonly (readonly [SentinelView, ...SentinelView[]])[] {
  const groups = new Map<string, [SentinelView, ...SentinelView[]]>();
  for (const view of listAllSentinelViews(state)) {
    const group = groups.get(view.name);
    if (group) group.push(view);
    else groups.set(view.name, [view]);
  }
  return [...groups.values()];
}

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
