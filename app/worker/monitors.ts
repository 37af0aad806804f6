import type { Client } from '@temporalio/client';
import { getTicketSubject, isImplicitSubject } from '../../src/domain/ids.js';
import { buildProblem } from '../../src/domain/monitor/self-monitor.js';
import { getMonitorId, getTaskQueues, WORKFLOWS } from '../../workflows/contract.js';
import { listSubjects } from '../client/dispatcher-states.js';
import { listRunningIds, nullIfNotFound } from '../client/open-run.js';
import { toTicketId } from '../client/stuck-workflows.js';
import { listMonitoredSubjects } from '../client/watchers.js';
import type { SelfCheck } from './self-monitor.js';

export interface MonitorsOptions {
  readonly client: Client;
  /** The prefix of the instance's task queues. */
  readonly taskQueue: string;
  readonly subjects: readonly string[];
  /** False if other workers may have services that this one does not. */
  readonly isOnlyWorker: boolean;
  /** Checks whether any live worker has a service in its medic.yaml. */
  readonly hasOwner: (subject: string) => boolean;
  readonly onStopped: (subject: string) => void;
  readonly now: () => number;
}

/** Allows for a restart of the only worker that has a service. */
const UNCLAIMED_MS = 5 * 60_000;

/**
 * Creates a function that stops the monitors of services that no worker has. A service's dispatcher stays, with its
 * freezes and ticket numbers.
 */
export function createMonitorReconciler(options: MonitorsOptions): () => Promise<void> {
  const { client, taskQueue, isOnlyWorker, hasOwner, onStopped, now } = options;
  let unclaimedMs: ReadonlyMap<string, number> = new Map();
  return async () => {
    const unclaimed = (await listMonitoredSubjects(client, taskQueue)).filter((subject) => !hasOwner(subject));
    unclaimedMs = new Map(unclaimed.map((subject) => [subject, unclaimedMs.get(subject) ?? now()]));
    for (const [subject, sinceMs] of unclaimedMs) {
      if (!isOnlyWorker && now() - sinceMs < UNCLAIMED_MS) continue;
      const monitor = client.workflow.getHandle(getMonitorId(subject));
      if (await monitor.terminate('no worker has this service in its medic.yaml').catch(nullIfNotFound))
        onStopped(subject);
    }
  };
}

const CHECK_INTERVAL_MS = 60_000;

/** Names the open tickets of removed services. They are not closed, because the removal may be a mistake. */
export function checkRemovedServices({ client, taskQueue, subjects, isOnlyWorker, now }: MonitorsOptions): SelfCheck {
  let checkedMs = 0;
  return {
    about: 'removed',
    scope: 'fleet',
    async find(known) {
      // A single worker's services change only when it starts.
      if (!known && checkedMs > 0 && (isOnlyWorker || now() - checkedMs < CHECK_INTERVAL_MS)) return null;
      const { main } = getTaskQueues(taskQueue);
      const kept = new Set([...subjects, ...(isOnlyWorker ? [] : await listMonitoredSubjects(client, taskQueue))]);
      const removed = (await listSubjects(client)).filter(
        (subject) => !kept.has(subject) && !isImplicitSubject(subject),
      );
      const running = removed.length > 0 ? await listRunningIds(client, WORKFLOWS.ticket, main) : [];
      const tickets = running
        .flatMap((id) => toTicketId(id) ?? [])
        .filter((id) => removed.includes(getTicketSubject(id)));
      checkedMs = now();
      return buildProblem('removed', tickets.sort(), {
        title: 'these tickets are open, but their service is no longer in medic.yaml',
        means:
          'Medic cannot investigate or repair them. Close them with `medic ticket close`, or put the service back.',
      });
    },
  };
}
