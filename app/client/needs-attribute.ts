import { type Connection, isGrpcServiceError } from '@temporalio/client';
import { NEEDS_ATTRIBUTE } from '../../workflows/contract.js';

interface Namespace {
  readonly connection: Pick<Connection, 'workflowService'>;
  readonly namespace: string;
}

/**
 * Checks whether tickets may set the optional search attribute. A workflow that sets an unknown attribute hangs, so any
 * error from the server counts as no. The query is one that any login may run.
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

/** Creates a cached `hasNeedsAttribute`, because hundreds of tickets may open at once and servers limit such queries. */
export function createNeedsAttributeCheck(target: Namespace, now: () => number): () => Promise<boolean> {
  let known: { readonly atMs: number; readonly answer: Promise<boolean> } | null = null;
  return () => {
    if (!known || now() - known.atMs >= RECHECK_MS) known = { atMs: now(), answer: hasNeedsAttribute(target) };
    return known.answer;
  };
}
