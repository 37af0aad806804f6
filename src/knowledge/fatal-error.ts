import type { Evidence } from '../domain/diagnosis/evidence.js';
import { serializeCall } from '../domain/diagnosis/query.js';
import { buildDiffCall, type Comparison } from '../domain/drift/comparison.js';
import { describeFatalError } from '../domain/drift/recorded.js';
import { getTicketTarget, type Ticket } from '../domain/ticket/ticket.js';

/**
 * Returns the first fatal error found for the ticket's node. Searches the results of the ticket's `diff` queries, which
 * compare the node with its healthy state.
 */
export async function findFatalError(
  ticket: Ticket,
  readBody: (evidence: Evidence) => Promise<string>,
): Promise<string | undefined> {
  const wanted = serializeCall(buildDiffCall(getTicketTarget(ticket) ?? ''));
  for (const one of ticket.evidence.filter(
    ({ call, exit }) => call && exit === 200 && serializeCall(call) === wanted,
  )) {
    const error = await readBody(one)
      .then((body) => describeFatalError(JSON.parse(body) as Comparison))
      .catch(() => null);
    if (error !== null) return error;
  }
  return undefined;
}
