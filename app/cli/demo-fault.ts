import { join } from 'node:path';
import { openChaosJournal } from '../../chaos/journal.js';
import { findFault } from '../../chaos/labs.js';
import type { ExpectedOutcome } from '../../chaos/protocol.js';
import { checkPresence, injectFault } from '../../chaos/run.js';
import { parseTicketId, type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import { needsComparison, waitForFirstTicket, waitForHealthyBaseline, waitForSnapshots } from '../eval/gates.js';
import { getTicketWaitMs } from '../eval/operator.js';
import { isExpectedPlan, type LabTickets, openLabTickets } from '../eval/tickets.js';
import { toTargetSelector } from './chaos.js';
import type { DemoView } from './demo-lines.js';
import type { DemoOptions, RunningDemo } from './demo-start.js';
import { summariseDemo } from './demo-summary.js';
import type { Screen } from './screen.js';
import { followTimeline } from './timeline.js';

/** Maximum wait for a healthy lab, in samples: one minute in the `fast` profile and five in `real`. */
const MAX_WAIT_SAMPLES = 60;

/** Waits for a healthy lab, injects the demo's fault, and follows the tickets that it opens. */
export async function runFault(options: DemoOptions, running: RunningDemo, view: DemoView, { isTty }: Screen) {
  const { fault, type } = await findFault(options.fault, options.subject);
  const { profile, machines } = options;
  const { rightEnd } = fault;
  const times = type.watch[profile];
  const tickets = openLabTickets(running, type.name);
  const began = performance.now();
  // A local lab was already healthy when the worker started. Real programs on machines need longer to settle.
  const baseline = { withinMs: MAX_WAIT_SAMPLES * times.sampleMs, onMachines: machines, isOneSampleEnough: !machines };
  const checks = await waitForHealthyBaseline(tickets, type, baseline);
  const tookMs = performance.now() - began;
  if (needsComparison(rightEnd)) await waitForSnapshots(type, running);
  view.healthy({ checks, lab: running.lab, tookMs });
  const journal = openChaosJournal(join(running.home, 'chaos'));
  const target = toTargetSelector(options);
  const { injection, confirmation } = await injectFault({ fault, labDir: running.labDir, target, journal });
  const confirmedAt = new Date().toISOString();
  view.broken({ fault, target: injection.target, seen: confirmation.seen });

  // One fault can open several tickets, of which one makes the repair and the rest close without acting. Two faults at
  // once need two tickets. So tickets are followed until everything is repaired, or one waits for a person.
  let ticket = await waitForFirstTicket(tickets, { withinMs: getTicketWaitMs(rightEnd, times) });
  let main: TicketId | null = null;
  while (ticket) {
    const id = ticket;
    const printer = view.follow({ id, start: confirmedAt, readTicket: () => tickets.repository.ticket(id) });
    const until = approveOrStop(tickets, id, rightEnd, () => {
      view.awaitApproval(id);
      return !isTty;
    });
    const phase = await followTimeline(tickets.repository, ticket, printer, { until });
    const hasActed = (await tickets.repository.status(ticket)).spent.acts > 0;
    if (!main || hasActed || !isClosed(phase)) main = ticket;
    if (!isClosed(phase) || (hasActed && (await checkPresence(injection)) !== 'present')) break;
    ticket = (await tickets.listIds((parseTicketId(ticket)?.number ?? 0) + 1))[0] ?? null;
  }
  const status = main && (await tickets.repository.status(main));
  // The demo's last lines refer to the archive. A closed ticket archives itself in the last step of its workflow.
  if (main && isClosed(status?.phase as Phase))
    await running.client.workflow.getHandle(ticketWorkflowId(main)).result();
  else await tickets.archiveOpen();
  const events = main ? await tickets.repository.timeline(main) : [];
  const faultTruth = await checkPresence(injection);
  const summary = summariseDemo({ fault: fault.name, rightEnd, confirmedAt, status, events, profile, faultTruth });
  return { summary, expected: rightEnd.kind, brief: status?.phase === 'escalated' ? status.brief : null };
}

/**
 * Returns a function that approves a plan found by comparison, and says whether to stop following the ticket. For any
 * other plan, `leaveToPerson` says whether to stop. Without a terminal no one can respond, so the demo ends there.
 */
const approveOrStop =
  (tickets: LabTickets, ticket: TicketId, rightEnd: ExpectedOutcome, leaveToPerson: () => boolean) =>
  async (phase: Phase): Promise<boolean> => {
    if (phase !== 'awaiting-approval') return phase === 'escalated';
    const status = await tickets.repository.status(ticket);
    if (status.phase !== phase) return false;
    if (!needsComparison(rightEnd) || !isExpectedPlan(status, rightEnd)) return leaveToPerson();
    await tickets.approve(status, 'demo', 'in production, a person approves this plan');
    return false;
  };
