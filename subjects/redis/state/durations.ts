import type { HistoryEvent, RedisState, Server } from '../state.js';
import { findServer, getAgeMs, getLastInfo } from './lookup.js';

/** Returns for how long a condition has been true without interruption, or 0 if it is not true. */
export function getDurationMs(state: RedisState, key: string): number {
  const since = state.history?.since[key];
  return since === undefined ? 0 : getAgeMs(state, since);
}

/** Checks whether a condition was already true in Medic's first sample, so that its real duration is not known. */
export const predatesMedic = ({ history }: RedisState, key: string): boolean =>
  history !== undefined && history.since[key] === history.startedAt;

export const listEvents = <Kind extends HistoryEvent['kind']>(state: RedisState, kind: Kind, windowMs = Infinity) =>
  (state.history?.events ?? []).filter(
    (event): event is Extract<HistoryEvent, { kind: Kind }> =>
      event.kind === kind && getAgeMs(state, event.at) < windowMs,
  );

const getLinkDownKey = ({ name }: Server): string => `link down ${name}`;

/** Returns a key that changes whenever a full sync makes progress in writing, sending or loading the snapshot. */
function getSyncProgressKey(state: RedisState, replica: Server): string {
  const upstream = findServer(state, replica.upstream ?? '');
  const { receivedBytes, loadedPercent } = getLastInfo(replica)?.details ?? {};
  return `sync ${replica.name} ${upstream && getLastInfo(upstream)?.details?.savedKeys} ${receivedBytes} ${loadedPercent}`;
}

/**
 * Returns two keys for each replica whose link to its primary is down. Medic records when each key first appears: one
 * key measures how long the link has been down, and the other how long the full sync has made no progress.
 */
export const listLinkConditions = (state: RedisState): readonly string[] =>
  state.servers.flatMap((server) => {
    const link = server.info.known ? server.info.value.primary : null;
    return !link || link.isUp ? [] : [getLinkDownKey(server), getSyncProgressKey(state, server)];
  });

/** Returns how long a replica's link to its primary has been down, measured from when Medic first saw it down. */
export const getLinkDownMs = (state: RedisState, replica: Server): number =>
  getDurationMs(state, getLinkDownKey(replica));

export const getSyncStallMs = (state: RedisState, replica: Server): number =>
  getDurationMs(state, getSyncProgressKey(state, replica));
