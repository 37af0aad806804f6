import { type Connection, isGrpcServiceError } from '@temporalio/client';
import { NEEDS_ATTRIBUTE } from '../../workflows/contract.js';

interface Namespace {
  readonly connection: Pick<Connection, 'workflowService'>;
  readonly namespace: string;
}

/**
 * Checks whether the optional `MedicNeeds` search attribute exists, with a query that needs no admin permission.
 * Returns `false` on any server error, because a workflow that sets an unknown attribute hangs.
 */
export async function hasNeedsAttribute({ connection, namespace }: Namespace): Promise<boolean> {
  try {
    await connection.workflowService.countWorkflowExecutions({ namespace, query: `${NEEDS_ATTRIBUTE} = 'none'` });
    return true;
  } catch (error) {
    if (!isGrpcServiceError(error)) throw error;
    return false;
  }
}

const RECHECK_MS = 60_000;

/** Caches `hasNeedsAttribute`, because hundreds of tickets may open at once and Temporal rate-limits the query. */
export function createNeedsAttributeCheck(target: Namespace, now: () => number): () => Promise<boolean> {
  let known: { readonly atMs: number; readonly answer: Promise<boolean> } | null = null;
  return () => {
    if (!known || now() - known.atMs >= RECHECK_MS) known = { atMs: now(), answer: hasNeedsAttribute(target) };
    return known.answer;
  };
}
