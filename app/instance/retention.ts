import type { Connection } from '@temporalio/client';
import { msNumberToTs } from '@temporalio/common/lib/time.js';

const DAY_MS = 86_400_000;

/** Retention period for the history of a namespace's closed workflows. */
export interface Retention {
  readonly connection: Connection;
  readonly namespace: string;
  readonly days: number;
}

/**
 * Sets a namespace's retention period. The dev server creates namespaces with one day and has no option to change that,
 * but resetting a closed ticket needs its history.
 */
export async function setRetention({ connection, namespace, days }: Retention): Promise<void> {
  const config = { workflowExecutionRetentionTtl: msNumberToTs(days * DAY_MS) };
  await connection.workflowService.updateNamespace({ namespace, config });
}
