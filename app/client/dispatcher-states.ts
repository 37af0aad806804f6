import type { Client } from '@temporalio/client';
import type { DispatcherState } from '../../src/domain/dispatch/dispatcher.js';
import { type DispatcherHolds, getDispatcherId, MEMO_KEYS, QUERIES } from '../../workflows/contract.js';
import { allSettled } from './all-settled.js';

/** A dispatcher's subject and state. */
export interface NamedDispatcher {
  readonly subject: string;
  readonly desk: DispatcherState;
}

const QUERY_TIMEOUT_MS = 8_000;

/** Returns all running dispatchers, sorted by subject. Propagates client errors if there is no response. */
export const readDispatchers = (client: Client): Promise<readonly NamedDispatcher[]> =>
  readMatchingDispatchers(client, () => true);

/**
 * Returns the dispatchers whose Temporal memo shows a freeze or a maintenance window. Dispatchers started by an older
 * version have no memo, so they are included too.
 */
export const readDispatchersWithHolds = (client: Client): Promise<readonly NamedDispatcher[]> =>
  readMatchingDispatchers(client, (memo) => (memo?.[MEMO_KEYS.desk] as DispatcherHolds | undefined)?.back !== false);

async function readMatchingDispatchers(
  client: Client,
  isWanted: (memo: Readonly<Record<string, unknown>> | undefined) => boolean,
): Promise<readonly NamedDispatcher[]> {
  const subjects: string[] = [];
  const query = 'WorkflowType = "desk" AND ExecutionStatus = "Running"';
  for await (const { workflowId, memo } of client.workflow.list({ query, pageSize: 1_000 }))
    if (isWanted(memo)) subjects.push(workflowId.replace(/^desk\//, ''));
  return allSettled(subjects.sort().map(async (subject) => ({ subject, desk: await readDispatcher(client, subject) })));
}

const readDispatcher = (client: Client, subject: string): Promise<DispatcherState> =>
  client.withDeadline(Date.now() + QUERY_TIMEOUT_MS, () =>
    client.workflow.getHandle(getDispatcherId(subject)).query<DispatcherState>(QUERIES.desk),
  );
