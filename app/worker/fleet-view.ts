import type { Client } from '@temporalio/client';
import { UNWATCHED_MS } from '../../src/domain/monitor/oversight.js';
import { watchersOf } from '../client/watchers.js';
import type { FleetView } from './oversight.js';

export interface FleetViewOptions {
  readonly client: Client;
  /** Under care, at least one. */
  readonly subjects: readonly string[];
  /** Does this worker watch it now? */
  readonly isWatchedHere: (subject: string) => boolean;
  /** Hears after each look whom nobody watches. */
  readonly onUnwatched: (subjects: readonly string[]) => void;
  readonly now: () => number;
}

/**
 * What Temporal says of the watches of all workers. Whoever watches the first subject looks after all of them, which is one; while
 * nobody does, each of them, as nobody else would tell.
 */
export function createFleetView({ client, subjects, isWatchedHere, onUnwatched, now }: FleetViewOptions): FleetView {
  const [first = ''] = subjects;
  /** By this worker's own clock, as a watch that fails again and again begins again and again. */
  let unwatchedMs: ReadonlyMap<string, number> = new Map();
  return {
    async isMine() {
      if (isWatchedHere(first)) return true;
      const [watcher] = await watchersOf(client, [first]).catch(() => []);
      if (watcher && watcher.by === null) return true;
      onUnwatched([]);
      return false;
    },
    async unwatched() {
      const alone = (await watchersOf(client, subjects)).filter(({ by }) => by === null);
      unwatchedMs = new Map(alone.map(({ subject }) => [subject, unwatchedMs.get(subject) ?? now()]));
      const late = [...unwatchedMs].filter(([, ms]) => now() - ms > UNWATCHED_MS).map(([subject]) => subject);
      onUnwatched(late);
      return late;
    },
  };
}
