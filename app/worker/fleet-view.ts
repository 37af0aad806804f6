import type { Client } from '@temporalio/client';
import { UNMONITORED_AFTER_MS } from '../../src/domain/monitor/self-monitor.js';
import { findWatchers } from '../client/watchers.js';

export interface FleetViewOptions {
  readonly client: Client;
  readonly subjects: readonly string[];
  /** Checks whether any worker is known to have sampled a service lately. */
  readonly isSampled: (subject: string) => boolean;
  /** Called after each poll with the services that no worker is monitoring. */
  readonly onUnwatched: (subjects: readonly string[]) => void;
  readonly now: () => number;
}

/**
 * Creates a function that lists the services that no worker has monitored for too long. Another worker's samples may
 * only have failed to arrive, so Temporal is asked about those that have none.
 */
export function createFleetView({ client, subjects, isSampled, onUnwatched, now }: FleetViewOptions) {
  /** When each service was first seen unmonitored. A monitor's start time is no use, as restarts reset it. */
  let unwatchedMs: ReadonlyMap<string, number> = new Map();
  return async (): Promise<readonly string[]> => {
    const doubtful = subjects.filter((subject) => !isSampled(subject));
    const alone = (await findWatchers(client, doubtful)).filter(({ by }) => by === null);
    unwatchedMs = new Map(alone.map(({ subject }) => [subject, unwatchedMs.get(subject) ?? now()]));
    const late = [...unwatchedMs].filter(([, ms]) => now() - ms > UNMONITORED_AFTER_MS).map(([subject]) => subject);
    onUnwatched(late);
    return late;
  };
}
