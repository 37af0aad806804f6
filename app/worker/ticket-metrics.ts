import type { Client } from '@temporalio/client';
import { between, subjectOf } from '../../src/domain/ids.js';
import type { Phase } from '../../src/domain/ticket/phases.js';
import type { Metrics, TicketCounts } from '../../src/telemetry/metrics.js';
import type { StorySinks } from '../../workflows/contract.js';
import { ATTRIBUTES } from '../../workflows/ticket-start.js';

/** Turns the story of tickets into metrics. Told live only, so a replay counts nothing twice. */
export function countStory(metrics: Metrics): StorySinks['story']['event'] {
  return (ticket, event, began) => {
    const subject = subjectOf(ticket);
    const took = (what: 'detect' | 'repair' | 'prove') => metrics.took({ subject, what, ms: between(began, event.at) });
    if (event.type === 'filed') took('detect');
    if (event.type === 'moved') metrics.ticketMoved({ subject, to: event.to });
    if (event.type === 'acted') metrics.acted(event.outcome);
    if (event.type === 'acted' && event.outcome === 'ok') took('repair');
    if (event.type === 'proof' && event.result === 'healthy') took('prove');
  };
}

/** Answers of the server are good for so long, however many scrape. */
const FRESH_MS = 10_000;
/** The most that the server gives at once. */
const PAGE = 1_000;

/**
 * Open tickets by phase. One question for a thousand of them, at most every ten seconds: a cluster may take as few as ten such
 * questions a second, from all its users together.
 */
export function ticketCounts(client: Client, now: () => number): () => Promise<TicketCounts> {
  let known: { readonly at: number; readonly counts: Promise<TicketCounts> } | null = null;
  return () => {
    if (known && now() - known.at < FRESH_MS) return known.counts;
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
    pageSize: PAGE,
  });
  for await (const { typedSearchAttributes } of open) {
    const phase = typedSearchAttributes.get(ATTRIBUTES.phase) as Phase | undefined;
    if (phase) counts[phase] = (counts[phase] ?? 0) + 1;
  }
  return counts;
}
