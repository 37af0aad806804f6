import type { Evidence } from '../domain/diagnosis/evidence.js';
import { serializeCall } from '../domain/diagnosis/query.js';
import { buildDiffCall, type Comparison } from '../domain/drift/comparison.js';
import { describeFatalError } from '../domain/drift/recorded.js';
import { getTicketTarget, type Ticket } from '../domain/ticket/ticket.js';

/**
 * Returns the fatal error of the ticket's node. It is taken from the first `diff` query result in the ticket's evidence
 * that contains one.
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
