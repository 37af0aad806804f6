import type { Client } from '@temporalio/client';
import proto from '@temporalio/proto';
import { type Instant, instant } from '../../src/domain/ids.js';
import { inTurns } from '../../src/util/in-turns.js';
import { patrolId, WORKFLOWS } from '../../workflows/contract.js';
import { allSettled } from './all-settled.js';

/** Who watches a subject, by the word of Temporal. */
export interface Watcher {
  readonly subject: string;
  /** Process and machine, `4711@east-1`; `null`: nobody watches it. */
  readonly by: string | null;
  /** Since when that is so; `null`: not known. */
  readonly since: Instant | null;
}

const { PENDING_ACTIVITY_STATE_STARTED: STARTED } = proto.temporal.api.enums.v1.PendingActivityState;
const AT_ONCE = 32;

/** Of all subjects that have a patrol, by name. Throws what the client throws. */
export async function readWatchers(client: Client, taskQueue: string): Promise<readonly Watcher[]> {
  const subjects: string[] = [];
  const query = `WorkflowType = "${WORKFLOWS.patrol}" AND ExecutionStatus = "Running" AND TaskQueue = "${taskQueue}"`;
  for await (const { workflowId } of client.workflow.list({ query, pageSize: 1_000 }))
    subjects.push(workflowId.slice(patrolId('').length));
  return watchersOf(client, subjects.sort());
}

/** Of these subjects, in their order. */
export function watchersOf(client: Client, subjects: readonly string[]): Promise<readonly Watcher[]> {
  const turns = inTurns(AT_ONCE);
  return allSettled(subjects.map((subject) => turns(() => watcherOf(client, subject))));
}

/** The one long activity of its patrol is the watch. */
async function watcherOf(client: Client, subject: string): Promise<Watcher> {
  const { raw } = await client.workflow.getHandle(patrolId(subject)).describe();
  const [watch] = raw.pendingActivities ?? [];
  if (watch?.state === STARTED)
    return { subject, by: watch.lastWorkerIdentity || 'a worker', since: timeOf(watch.lastStartedTime) };
  return { subject, by: null, since: timeOf(watch?.lastAttemptCompleteTime ?? watch?.scheduledTime) };
}

type Timestamp = proto.google.protobuf.ITimestamp | null | undefined;

const timeOf = (time: Timestamp): Instant | null => (time ? instant(Number(time.seconds ?? 0) * 1_000) : null);
