import { instant } from '../../domain/ids.js';
import type { SeenChange } from '../../evidence/seen-changes.js';
import type { NodeDescription } from '../../subject/members.js';
import type { Collection } from '../snapshot/collect.js';
import type { Snapshot } from '../snapshot/snapshot.js';

/** A reading of a node, with the one before it. */
export interface Sighting extends Pick<Collection, 'snapshot' | 'clock' | 'records' | 'secrets' | 'hash'> {
  readonly node: NodeDescription;
  readonly before: Snapshot;
  /** Checks whether the host's index logs a path's edits. */
  readonly isIndexed?: (path: string) => boolean;
}

/** A snapshot has the time at which its reading ended. What changed during the reading may not be in it. */
const READING_MS = 10_000;

/** Checks whether a time by the host's clock can be that of a change since the earlier reading. */
export const isSinceBefore = ({ before, clock }: Sighting, hostMs: number): boolean =>
  hostMs - clock.offsetMs >= Date.parse(before.at) - READING_MS;

/** Takes the first of some times by the host's clock that fits. Otherwise only the interval is known. */
export function findTime(sighting: Sighting, ...hostMs: (number | undefined)[]): Pick<SeenChange, 'at' | 'notBefore'> {
  const { before, snapshot, clock } = sighting;
  const found = hostMs.find((ms) => ms !== undefined && isSinceBefore(sighting, ms) && ms <= clock.nowMs + READING_MS);
  return found === undefined
    ? { at: snapshot.at, notBefore: before.at }
    : { at: instant(Math.min(Math.round(found - clock.offsetMs), Date.parse(snapshot.at))) };
}

/** Follows links. */
export const getRealPath = ({ records }: Sighting, path: string): string => records.all('real').get(path) ?? path;
