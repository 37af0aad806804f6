import type { Client } from '@temporalio/client';
import pLimit from 'p-limit';
import { formatNames, type SelfProblem } from '../../src/domain/monitor/self-monitor.js';
import { allSettled } from './all-settled.js';

export interface StuckOptions {
  readonly client: Client;
  /** Only workflows on this queue belong to this Medic instance. */
  readonly taskQueue: string;
}

/** Number of attempts at one workflow task after which the failure is no longer considered transient. */
const STUCK_ATTEMPT_THRESHOLD = 3;
const MAX_CONCURRENCY = 8;
/** Maximum number of workflows to inspect. Checking more would take longer than it is worth. */
const MAX_WORKFLOWS = 2_000;

/**
 * Finds open workflows whose workflow task keeps failing. Temporal retries such tasks forever without reporting them.
 * Returns `null` if there are none. This function makes one request per workflow, so call it only after a failure.
 */
export async function findStuckWorkflows({ client, taskQueue }: StuckOptions): Promise<SelfProblem | null> {
  const turns = pLimit(MAX_CONCURRENCY);
  const pendingChecks: Promise<string | null>[] = [];
  const query = `ExecutionStatus = 'Running' AND TaskQueue = '${taskQueue}'`;
  for await (const { workflowId, runId } of client.workflow.list({ query })) {
    pendingChecks.push(
      turns(async () =>
        (await getTaskAttempts(client, workflowId, runId)) >= STUCK_ATTEMPT_THRESHOLD ? workflowId : null,
      ),
    );
    if (pendingChecks.length >= MAX_WORKFLOWS) break;
  }
  const stuck = (await allSettled(pendingChecks)).filter((id) => id !== null).sort();
  if (stuck.length === 0) return null;
  const title = `${stuck.length} ${stuck.length === 1 ? 'workflow' : 'workflows'} stuck: ${formatNames(stuck)}`;
  const means =
    'These workflows cannot progress. Check the worker log and Temporal for the cause. The workflows resume automatically once the cause is fixed.';
  return { about: 'workflows', of: stuck, text: `${title}\n\n${means}` };
}

/** Returns the attempt count of a workflow's pending task, or 0 if it has none or has since ended. */
async function getTaskAttempts(client: Client, workflowId: string, runId: string): Promise<number> {
  try {
    const { raw } = await client.workflow.getHandle(workflowId, runId).describe();
    return raw.pendingWorkflowTask?.attempt ?? 0;
  } catch {
    return 0;
  }
}
