import type { Client } from '@temporalio/client';
import type { DispatcherState } from '../../src/domain/dispatch/dispatcher.js';
import { SUBJECT_TYPES } from '../../subjects/registry.js';
import { type DispatcherHolds, getDispatcherId, MEMO_KEYS, QUERIES } from '../../workflows/contract.js';
import { allSettled } from './all-settled.js';
import { callInTime } from './open-run.js';

/** A service's name and the state of its dispatcher, the workflow that opens its tickets. */
export interface NamedDispatcher {
  readonly subject: string;
  readonly desk: DispatcherState;
}

/**
 * Returns the state of every running dispatcher (the workflow that opens a service's tickets), sorted by service.
 * Throws the Temporal client's error if there is no response.
 */
export const readDispatchers = (client: Client): Promise<readonly NamedDispatcher[]> =>
  readMatchingDispatchers(client, () => true);

/**
 * Returns the dispatcher (ticket-opening workflow) of each service that has a `medic freeze` or a maintenance window,
 * according to the workflow's Temporal memo. Dispatchers started by an older Medic have no memo, so they are included
 * too.
 */
export const readDispatchersWithHolds = (client: Client): Promise<readonly NamedDispatcher[]> =>
  readMatchingDispatchers(client, (memo) => (memo?.[MEMO_KEYS.desk] as DispatcherHolds | undefined)?.back !== false);

/**
 * Returns the service name to use when a command has no `--subject`. Unless exactly one service is monitored, falls
 * back to the name of the first entry in `SUBJECT_TYPES`.
 */
export async function findDefaultSubject(client: Client): Promise<string> {
  const [only, ...others] = await listSubjects(client, () => true);
  return only !== undefined && others.length === 0 ? only : SUBJECT_TYPES[0].name;
}

type MemoFilter = (memo: Readonly<Record<string, unknown>> | undefined) => boolean;

async function readMatchingDispatchers(client: Client, isWanted: MemoFilter): Promise<readonly NamedDispatcher[]> {
  const subjects = await listSubjects(client, isWanted);
  return allSettled(subjects.map(async (subject) => ({ subject, desk: await readDispatcher(client, subject) })));
}

async function listSubjects(client: Client, isWanted: MemoFilter): Promise<readonly string[]> {
  const subjects: string[] = [];
  const query = 'WorkflowType = "desk" AND ExecutionStatus = "Running"';
  for await (const { workflowId, memo } of client.workflow.list({ query, pageSize: 1_000 }))
    if (isWanted(memo)) subjects.push(workflowId.replace(/^desk\//, ''));
  return subjects.sort();
}

const readDispatcher = (client: Client, subject: string): Promise<DispatcherState> =>
  callInTime(client, () => client.workflow.getHandle(getDispatcherId(subject)).query<DispatcherState>(QUERIES.desk));
