import type { Client } from '@temporalio/client';
import { getTicketSubject, msBetween } from '../../src/domain/ids.js';
import type { Phase } from '../../src/domain/ticket/phases.js';
import type { Metrics, TicketCounts } from '../../src/telemetry/metrics.js';
import type { NarrativeSinks } from '../../workflows/contract.js';
import { ATTRIBUTES } from '../../workflows/ticket-start.js';

/** Converts ticket timeline events into metrics. Called only for live events, so a replay counts nothing twice. */
export function createEventCounter(metrics: Metrics): NarrativeSinks['story']['event'] {
  return (ticket, event, began) => {
    const subject = getTicketSubject(ticket);
    const took = (what: 'detect' | 'repair' | 'prove') =>
      metrics.recordDuration({ subject, what, ms: msBetween(began, event.at) });
    if (event.type === 'filed') took('detect');
    if (event.type === 'moved')
      metrics.recordTransition({ subject, to: event.why === 'fixedByHand' ? 'fixed-by-hand' : event.to });
    if (event.type === 'acted') metrics.recordAction(event.outcome);
    if (event.type === 'acted' && event.outcome === 'ok') took('repair');
    if (event.type === 'proof' && event.result === 'healthy' && !event.withoutRepair) took('prove');
  };
}

/** Time for which the ticket counts from Temporal are cached, however many metrics scrapers there are. */
const CACHE_TTL_MS = 10_000;
/** The Temporal server's maximum page size for listing workflows. */
const PAGE_SIZE = 1_000;

/** Results are cached, because Temporal may allow as few as 10 list requests per second across all users. */
export function createTicketCounter(client: Client, now: () => number): () => Promise<TicketCounts> {
  let known: { readonly at: number; readonly counts: Promise<TicketCounts> } | null = null;
  return () => {
    if (known && now() - known.at < CACHE_TTL_MS) return known.counts;
    const counts = countOpen(client);
    known = { at: now(), counts };
    counts.catch(() => {
      known = null;
    });
    return counts;
  };
}

async function countOpen(client: Client): Promise<TicketCounts> {
  const counts: Partial<Record<Phase, number>> = {};
  const open = client.workflow.list({
    query: 'WorkflowType = "ticket" AND ExecutionStatus = "Running"',
    pageSize: PAGE_SIZE,
  });
  for await (const { typedSearchAttributes } of open) {
    const phase = typedSearchAttributes.get(ATTRIBUTES.phase) as Phase | undefined;
    if (phase) counts[phase] = (counts[phase] ?? 0) + 1;
  }
  return counts;
}
