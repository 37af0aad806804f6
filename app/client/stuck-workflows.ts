import type { Client } from '@temporalio/client';
import { listed, type Trouble } from '../../src/domain/monitor/oversight.js';
import { inTurns } from '../../src/util/in-turns.js';
import { allSettled } from './all-settled.js';

export interface StuckOptions {
  readonly client: Client;
  /** Only workflows of this queue are this Medic's. */
  readonly taskQueue: string;
}

/** Tries of one workflow task that are no accident any more. */
const TRIES = 3;
const AT_ONCE = 8;
/** As many are looked at; more of them would take longer than the look is worth. */
const AT_MOST = 2_000;

/**
 * Open workflows whose next step fails again and again; the server only repeats it, for ever and in silence. `null`: there is
 * none. It asks the server about each of them: to be called only when something failed.
 */
export async function stuckWorkflows({ client, taskQueue }: StuckOptions): Promise<Trouble | null> {
  const turns = inTurns(AT_ONCE);
  const asked: Promise<string | null>[] = [];
  const query = `ExecutionStatus = 'Running' AND TaskQueue = '${taskQueue}'`;
  for await (const { workflowId, runId } of client.workflow.list({ query })) {
    asked.push(turns(async () => ((await triesOf(client, workflowId, runId)) >= TRIES ? workflowId : null)));
    if (asked.length >= AT_MOST) break;
  }
  const stuck = (await allSettled(asked)).filter((id) => id !== null).sort();
  if (stuck.length === 0) return null;
  const title = `${stuck.length} ${stuck.length === 1 ? 'workflow' : 'workflows'} cannot go on: ${listed(stuck)}`;
  const means =
    'What they care for waits. The log of the worker and Temporal say why; they go on by themselves once that is mended.';
  return { about: 'workflows', of: stuck, text: `${title}\n\n${means}` };
}

/** How often its present task was tried; 0: it has none, or has ended meanwhile. */
async function triesOf(client: Client, workflowId: string, runId: string): Promise<number> {
  try {
    const { raw } = await client.workflow.getHandle(workflowId, runId).describe();
    return raw.pendingWorkflowTask?.attempt ?? 0;
  } catch {
    return 0;
  }
}
