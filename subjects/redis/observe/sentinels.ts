import { addressText, reachedAt } from '../../../src/subject/address.js';
import type { Watched } from '../picture.js';
import { manyPairsIn } from './replies.js';

/** What a Sentinel says of one primary, with its address in place of a name. */
export type WatchedAt = Omit<Watched, 'set' | 'primary'> & { readonly address: string };

/** `SENTINEL MASTERS`, told by the Sentinel at `from`. */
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

/** Somebody that others name. */
export interface Mention {
  readonly address: string;
  /** By their word. */
  readonly isDown: boolean;
  /** The address of whom it follows. Absent: they do not tell, or nobody. */
  readonly follows?: string;
}

/** `SENTINEL REPLICAS NAME`, `SENTINEL SENTINELS NAME`. `follows`: of replicas, the address of their primary. */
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
