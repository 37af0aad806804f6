import type { Client } from '@temporalio/client';
import proto from '@temporalio/proto';
import pLimit from 'p-limit';
import { type Instant, instant } from '../../src/domain/ids.js';
import { getMonitorId, WORKFLOWS } from '../../workflows/contract.js';
import { allSettled } from './all-settled.js';
import { listRunningIds, nullIfNotFound } from './open-run.js';

/** The worker that monitors a service, according to Temporal. */
export interface Watcher {
  readonly subject: string;
  /** The worker's PID and host, such as `4711@east-1`. `null` if no worker is monitoring the service. */
  readonly by: string | null;
  /** Time since which this worker has monitored the service, or since which no worker has. `null` if unknown. */
  readonly since: Instant | null;
}

const { PENDING_ACTIVITY_STATE_STARTED: STARTED } = proto.temporal.api.enums.v1.PendingActivityState;
const MAX_CONCURRENCY = 32;

/** Lists the services that have a monitor workflow, sorted by name. */
export const listMonitoredSubjects = async (client: Client, taskQueue: string): Promise<readonly string[]> =>
  (await listRunningIds(client, WORKFLOWS.patrol, taskQueue)).map((id) => id.slice(getMonitorId('').length)).sort();

/** Covers each service that has a monitor workflow. Propagates Temporal client errors. */
export const readWatchers = async (client: Client, taskQueue: string): Promise<readonly Watcher[]> =>
  findWatchers(client, await listMonitoredSubjects(client, taskQueue));

/** Returns the monitoring worker of each of these services, in the same order. */
export function findWatchers(client: Client, subjects: readonly string[]): Promise<readonly Watcher[]> {
  const turns = pLimit(MAX_CONCURRENCY);
  return allSettled(subjects.map((subject) => turns(() => findWatcher(client, subject))));
}

const findPendingWatch = async (client: Client, subject: string) =>
  (await client.workflow.getHandle(getMonitorId(subject)).describe().catch(nullIfNotFound))?.raw.pendingActivities?.[0];

/** The watcher is the worker that runs `watch`, the monitor workflow's only long-running activity. */
async function findWatcher(client: Client, subject: string): Promise<Watcher> {
  const watch = await findPendingWatch(client, subject);
  if (watch?.state === STARTED)
    return { subject, by: watch.lastWorkerIdentity || 'a worker', since: toInstant(watch.lastStartedTime) };
  return { subject, by: null, since: toInstant(watch?.lastAttemptCompleteTime ?? watch?.scheduledTime) };
}

type Timestamp = proto.google.protobuf.ITimestamp | null | undefined;

const toInstant = (time: Timestamp): Instant | null => (time ? instant(Number(time.seconds ?? 0) * 1_000) : null);
