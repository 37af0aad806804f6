import type { Server } from '../state.js';
import { formatBytes } from './format.js';
import { getLastInfo } from './lookup.js';

/** The `replica` class of `client-output-buffer-limit`. A limit of 0 is disabled. */
export interface ReplicaBufferLimit {
  readonly hardBytes: number;
  readonly softBytes: number;
  readonly softSeconds: number;
}

export function getReplicaBufferLimit({ settings }: Server): ReplicaBufferLimit | null {
  return parseReplicaBufferLimit((settings.known && settings.value['client-output-buffer-limit']) || '');
}

/** Parses a value such as `normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60`. */
export function parseReplicaBufferLimit(value: string): ReplicaBufferLimit | null {
  const [, hard, soft, seconds] = /\b(?:slave|replica) (\d+) (\d+) (\d+)/.exec(value) ?? [];
  return hard === undefined ? null : { hardBytes: Number(hard), softBytes: Number(soft), softSeconds: Number(seconds) };
}

export const getLowestLimitBytes = ({ hardBytes, softBytes }: ReplicaBufferLimit): number =>
  Math.min(hardBytes || Infinity, softBytes || Infinity);

export const formatBufferLimit = ({ hardBytes, softBytes, softSeconds }: ReplicaBufferLimit): string =>
  `replica ${hardBytes} ${softBytes} ${softSeconds}`;

export const describeBufferLimit = ({ hardBytes, softBytes, softSeconds }: ReplicaBufferLimit): string =>
  [
    ...(hardBytes > 0 ? [formatBytes(hardBytes)] : []),
    ...(softBytes > 0 ? [`${formatBytes(softBytes)} for ${softSeconds} s`] : []),
  ].join(', or ') || 'unlimited';

/** Divides the bytes recently written to the replication stream by the full syncs in the same period. */
export const getBytesPerSync = ({ recent }: Server): number =>
  Math.round((recent?.streamBytes ?? 0) / Math.max(1, recent?.fullSyncs ?? 0));

const DEFAULT_HARD_BYTES = 256 * 1024 ** 2;
/** Maximum share of the host's memory that the server's current usage and a full replica buffer may take together. */
const MAX_HOST_SHARE = 0.75;

/**
 * Returns a higher output buffer limit for replicas: four times the current one, and at least Redis's default. Returns
 * `null` if there is no limit to raise or the host has too little memory for the new limit.
 */
export function getRaisedBufferLimit(server: Server): ReplicaBufferLimit | null {
  const [limit, info] = [getReplicaBufferLimit(server), getLastInfo(server)];
  if (!limit || !info || getLowestLimitBytes(limit) === Infinity) return null;
  const hardBytes = Math.max(DEFAULT_HARD_BYTES, 4 * Math.max(limit.hardBytes, limit.softBytes));
  if (info.memory.usedBytes + hardBytes > MAX_HOST_SHARE * (info.details?.systemBytes ?? 0)) return null;
  // A limit of 0 means unlimited. Keep it at 0, because any other value would tighten the limit.
  return {
    hardBytes: limit.hardBytes > 0 ? hardBytes : 0,
    softBytes: limit.softBytes > 0 ? hardBytes / 2 : 0,
    softSeconds: limit.softSeconds,
  };
}

export function wasBufferLimitRaised({ changes }: Server): boolean {
  const change = changes.find(({ name }) => name === 'client-output-buffer-limit');
  const [was, now] = [change?.was, change?.now].map((value = '') => parseReplicaBufferLimit(value));
  return was != null && now != null && getLowestLimitBytes(now) > getLowestLimitBytes(was);
}
