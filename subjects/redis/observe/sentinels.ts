import { addressText, reachedAt } from '../../../src/subject/address.js';
import type { Watched } from '../picture.js';
import { manyPairsIn } from './replies.js';

/** A Sentinel's view of one primary, identified by address instead of name. */
export type WatchedAt = Omit<Watched, 'set' | 'primary'> & { readonly address: string };

/** Parses the `SENTINEL MASTERS` reply from the Sentinel at `from`. */
export const watchedIn = (reply: unknown, from: string): readonly WatchedAt[] =>
  manyPairsIn(reply).map((told) => {
    const count = (name: string) => Number(told.get(name) ?? 0);
    return {
      name: told.get('name') ?? '',
      address: addressIn(told, from),
      flags: (told.get('flags') ?? '').split(','),
      quorum: count('quorum'),
      others: count('num-other-sentinels'),
      replicas: count('num-slaves'),
      downAfterMs: count('down-after-milliseconds'),
      failoverTimeoutMs: count('failover-timeout'),
    };
  });

/** A node that another node reports. */
export interface Mention {
  readonly address: string;
  /** Whether the reporting node considers it down. */
  readonly isDown: boolean;
  /** Address of the node's primary. Omitted if it has none or that is not reported. */
  readonly follows?: string;
}

/**
 * Parses a reply to `SENTINEL REPLICAS NAME` or `SENTINEL SENTINELS NAME`. For replicas, `follows` is the address of
 * their primary.
 */
export const mentionsIn = (
  reply: unknown,
  { from, follows }: { readonly from: string; readonly follows?: string },
): readonly Mention[] =>
  manyPairsIn(reply).map((told) => ({
    address: addressIn(told, from),
    isDown: isDown(told.get('flags') ?? ''),
    ...(follows === undefined ? {} : { follows }),
  }));

export const isDown = (flags: string): boolean => /\b[so]_down\b/.test(flags);

const addressIn = (told: ReadonlyMap<string, string>, from: string): string =>
  reachedAt(addressText({ host: told.get('ip') ?? '', port: told.get('port') ?? '' }), from);
