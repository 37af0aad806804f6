import type { Client } from '@temporalio/client';
import pLimit from 'p-limit';
import { getTicketSubject, isImplicitSubject } from '../../src/domain/ids.js';
import { buildProblem } from '../../src/domain/monitor/self-monitor.js';
import { getMonitorId, getTaskQueues, WORKFLOWS } from '../../workflows/contract.js';
import { listSubjects } from '../client/dispatcher-states.js';
import { listRunningIds, nullIfNotFound } from '../client/open-run.js';
import { toTicketId } from '../client/stuck-workflows.js';
import { findWatchers, listMonitoredSubjects } from '../client/watchers.js';
import type { SelfCheck } from './self-monitor.js';

export interface MonitorsOptions {
  readonly client: Client;
  /** The prefix of the instance's task queues. */
  readonly taskQueue: string;
  readonly subjects: readonly string[];
  readonly heartbeatMs: number;
  /** False if other workers may have services that this one does not. */
  readonly isOnlyWorker: boolean;
  readonly onStopped: (subject: string) => void;
  readonly now: () => number;
}

/** Starting hundreds of monitors one at a time is slow on a busy server. */
const MAX_CONCURRENT_STARTS = 16;
/** A worker that has a service takes its monitor within seconds, so this allows for a restart of that worker. */
const UNCLAIMED_MS = 5 * 60_000;

export async function startMonitors({ client, taskQueue, subjects, heartbeatMs }: MonitorsOptions): Promise<void> {
  const { main, watch } = getTaskQueues(taskQueue);
  await pLimit(MAX_CONCURRENT_STARTS).map(subjects, (subject) =>
    client.workflow.start(WORKFLOWS.patrol, {
      workflowId: getMonitorId(subject),
      taskQueue: main,
      args: [{ subject, watchQueue: watch, heartbeatMs }],
      workflowIdConflictPolicy: 'USE_EXISTING',
      staticSummary: `monitor for ${subject}`,
    }),
  );
}

/**
 * Creates a function that stops the monitors of services that no worker has, and starts those of this worker's services
 * if another worker has stopped them. A service's dispatcher stays, with its freezes and ticket numbers.
 */
export function createMonitorReconciler(options: MonitorsOptions): () => Promise<void> {
  const { client, taskQueue, subjects, isOnlyWorker, onStopped, now } = options;
  let unclaimedMs: ReadonlyMap<string, number> = new Map();
  return async () => {
    const monitored = await listMonitoredSubjects(client, taskQueue);
    const missing = isOnlyWorker ? [] : subjects.filter((subject) => !monitored.includes(subject));
    await startMonitors({ ...options, subjects: missing });
    const others = monitored.filter((subject) => !subjects.includes(subject));
    const unclaimed = isOnlyWorker
      ? others
      : (await findWatchers(client, others)).flatMap(({ subject, by }) => (by === null ? subject : []));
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
