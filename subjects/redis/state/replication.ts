import type { Target } from '../../../src/domain/ids.js';
import type { RedisState, ReplicaLink, Server, Settings } from '../state.js';
import { getLinkDownMs, getSyncStallMs, listEvents } from './durations.js';
import { findServer, getLastInfo, getLimits, getSampleMs, listPrimaries } from './lookup.js';

/** Lists the servers that replicate directly from a server, whether or not their links are up. */
export const listFollowers = ({ servers }: RedisState, { name }: Server): readonly Server[] =>
  servers.filter(({ upstream }) => upstream === name);

export const findUpstream = (state: RedisState, { upstream }: Server): Server | null =>
  upstream === undefined ? null : findServer(state, upstream);

export const isLinkDown = ({ info }: Server): boolean => info.known && info.value.primary?.isUp === false;

/** A replica normally acknowledges every second, so a longer silence means that it may be frozen. */
const MAX_ONLINE_LAG_S = 3;

export const isOnline = ({ state, lagS }: ReplicaLink): boolean => state === 'online' && lagS <= MAX_ONLINE_LAG_S;

export const getNumericSetting = ({ settings }: Server, name: keyof Settings, fallback: number): number =>
  Number((settings.known ? settings.value[name] : undefined) ?? fallback);

/** Valkey also reports a sync while the handshake keeps failing, so the primary has to confirm the sync. */
export function isInFullSync(state: RedisState, replica: Server): boolean {
  const info = getLastInfo(replica);
  if (!info?.primary || info.primary.isUp) return false;
  if (info.isLoading) return true;
  const upstream = findUpstream(state, replica);
  if (!upstream?.info.known || (info.details?.receivedBytes ?? 0) > 0) return info.primary.isSyncing;
  return upstream.info.value.replicas.some(({ state: phase }) => phase !== 'online');
}

const DEFAULT_REPL_TIMEOUT_S = 60;
/** Limits a full sync that is making progress to this multiple of `repl-timeout`: 30 minutes by default. */
const MAX_SYNC_TIMEOUTS = 30;

export function explainStuckSync(state: RedisState, replica: Server): string | null {
  if (!isInFullSync(state, replica)) return null;
  const timeoutS = Math.max(DEFAULT_REPL_TIMEOUT_S, getNumericSetting(replica, 'repl-timeout', DEFAULT_REPL_TIMEOUT_S));
  const [stalledS, runningS] = [getSyncStallMs(state, replica) / 1_000, getLinkDownMs(state, replica) / 1_000];
  if (stalledS > timeoutS) return `has made no progress for ${Math.round(stalledS)} s`;
  return runningS > MAX_SYNC_TIMEOUTS * timeoutS ? `has not finished in ${Math.round(runningS / 60)} minutes` : null;
}

/** A resync loop has ended after this many samples without a new full sync, if every replica is connected. */
const STABLE_SAMPLES = 12;
export const SYNC_WINDOW_SAMPLES = 60;

/** In a resync loop, a server keeps serving more full syncs than its replicas need for their initial sync. */
export function isInResyncLoop(state: RedisState, server: Server): boolean {
  const followers = listFollowers(state, server);
  const replicas = Math.max(1, followers.length, getLastInfo(server)?.replicas.length ?? 0);
  if ((server.recent?.fullSyncs ?? 0) <= getLimits(state).fullSyncs * replicas) return false;
  const stableMs = STABLE_SAMPLES * getSampleMs(state);
  const hasNewSync = listEvents(state, 'full-sync', stableMs).some((event) => event.server === server.name);
  return hasNewSync || followers.some(isLinkDown);
}

/**
 * Lists the replicas that may be causing a server's repeated full syncs. If the server has only one replica, returns
 * that one. Otherwise, returns those whose links are down or went down in the last `SYNC_WINDOW_SAMPLES` samples.
 */
export function listUnstableFollowers(state: RedisState, server: Server): readonly Server[] {
  const drops = listEvents(state, 'link-down', SYNC_WINDOW_SAMPLES * getSampleMs(state));
  const followers = listFollowers(state, server);
  if (followers.length === 1) return followers;
  return followers.filter((one) => isLinkDown(one) || drops.some(({ server: name }) => name === one.name));
}

export function getLoopTarget(state: RedisState, source: Server): Target {
  const [replica, another] = listUnstableFollowers(state, source);
  return replica && !another ? replica.name : source.name;
}

export const isRepeatingSyncs = (source: Server | null): boolean => (source?.recent?.fullSyncs ?? 0) > 1;

/** The target of a broken link is the replica, or its upstream server if all of that server's replicas are affected. */
export function findLinkEnds(target: Target, state: RedisState): { readonly replica: Target; readonly source: Target } {
  const server = findServer(state, target);
  if (!server) return { replica: target, source: target };
  const followers = listFollowers(state, server);
  const follower = followers.find(isLinkDown) ?? (server.upstream === undefined ? followers[0] : undefined);
  if (follower && !isLinkDown(server)) return { replica: follower.name, source: target };
  return {
    replica: target,
    source: (findUpstream(state, server) ?? listPrimaries(state, server.set)[0])?.name ?? target,
  };
}
