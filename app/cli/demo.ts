import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import pTimeout from 'p-timeout';
import { openChaosJournal } from '../../chaos/journal.js';
import { findFault, getLabType, LAB_TYPES } from '../../chaos/labs.js';
import type { ExpectedOutcome } from '../../chaos/protocol.js';
import { checkPresence, injectFault } from '../../chaos/run.js';
import { parseTicketId, type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { formatMsAsSeconds } from '../../src/domain/render/format-values.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import { needsComparison, waitForFirstTicket, waitForHealthyBaseline, waitForSnapshots } from '../eval/gates.js';
import { getTicketWaitMs } from '../eval/operator.js';
import { isExpectedPlan, type LabTickets, openLabTickets } from '../eval/tickets.js';
import { chooseTimingProfile, warnWhenBusy, withOverloadHint } from './busy.js';
import { toTargetSelector } from './chaos.js';
import type { CliOptions } from './cli-options.js';
import { checkDemo } from './demo-checks.js';
import { createLinePrinter, printDemoResult, printHeading } from './demo-lines.js';
import { type DemoOptions, type RunningDemo, startDemo } from './demo-start.js';
import { summariseDemo } from './demo-summary.js';
import { EXIT } from './exit-codes.js';
import { createNarrativePrinter } from './narrative-printer.js';
import { describeReasoner, selectReasoner } from './reasoner.js';
import type { Screen } from './screen.js';
import { stopOnSignals } from './stop-on-signals.js';
import { followTimeline } from './timeline.js';

const ARCHIVE_TIMEOUT = { milliseconds: 5_000, message: 'timed out waiting for a response' };
/** Maximum wait for a healthy lab, in samples: one minute in the `fast` profile and five in `real`. */
const MAX_WAIT_SAMPLES = 60;

/**
 * Implements `medic demo`. Starts a fresh lab, injects one fault and shows live how Medic handles it. On a terminal,
 * the demo keeps running so that the user can explore. Without a terminal it exits, with 0 only if the outcome is the
 * expected one and the fault injector confirms it.
 */
export async function demo(
  requested: Omit<DemoOptions, 'fault' | 'reasoner'> &
    CliOptions & { readonly fault?: string; readonly unlisted?: boolean },
  screen: Screen,
): Promise<number> {
  const getDefaults = async () => (await getLabType(requested.subject ?? LAB_TYPES[0].name).lab()).demoFaults;
  const fault = requested.fault ?? (await getDefaults())[requested.unlisted ? 'unlisted' : 'usual'];
  const demoOptions = { ...requested, fault, ...(await selectReasoner(requested)) };
  await checkDemo(demoOptions);
  const { profile, why } = chooseTimingProfile(demoOptions);
  const options = { ...demoOptions, profile };
  const { type } = await findFault(fault, options.subject);
  const printLine = createLinePrinter(screen);
  printHeading({ ...options, reasoner: describeReasoner(options, process.env) }, screen);
  if (why) printLine('busy', why);
  let running: RunningDemo | null = null;
  async function stop(): Promise<void> {
    if (!running) return;
    // On a terminal, the user may have kept working on the tickets after the result was printed.
    await pTimeout(openLabTickets(running, type.name).archiveOpen(), ARCHIVE_TIMEOUT).catch((failure: Error) =>
      screen.err(`open tickets could not be archived: ${failure.message}`),
    );
    await running.stop();
  }
  const signals = stopOnSignals(screen, stop);
  try {
    running = await withOverloadHint(startDemo(options, printLine));
    if (running.webUrl) printLine('web', running.webUrl);
    warnWhenBusy(running, printLine);
    const ended = await withOverloadHint(runFault(options, running, screen));
    printDemoResult({ ...ended, running, home: options.home }, screen);
    if (options.summary) writeFileSync(options.summary, `${JSON.stringify(ended.summary, null, 2)}\n`);
    if (screen.isTty) await new Promise<never>(() => {});
    return ended.summary.right ? EXIT.ok : EXIT.notRemediated;
  } finally {
    signals.ignore();
    await stop();
  }
}

async function runFault(options: DemoOptions, running: RunningDemo, screen: Screen) {
  const printLine = createLinePrinter(screen);
  const { fault, type } = await findFault(options.fault, options.subject);
  const { profile, home, machines } = options;
  const { rightEnd } = fault;
  const times = type.watch[profile];
  const tickets = openLabTickets(running, type.name);
  const began = performance.now();
  const baseline = { withinMs: MAX_WAIT_SAMPLES * times.sampleMs, onMachines: machines };
  const judged = await waitForHealthyBaseline(tickets, type, baseline);
  const took = formatMsAsSeconds(performance.now() - began);
  if (needsComparison(rightEnd)) await waitForSnapshots(type, running);
  printLine('quiet', `${judged} health checks evaluated, none failing`, took);
  const journal = openChaosJournal(join(running.home, 'chaos'));
  const target = toTargetSelector(options);
  const { injection, confirmation } = await injectFault({ fault, labDir: running.labDir, target, journal });
  const confirmedAt = new Date().toISOString();
  printLine('fault', `${injection.fault} ${injection.target}: ${confirmation.seen}`, 't+0.0');

  // One fault can open several tickets, of which one makes the repair and the rest close without acting. Two faults at
  // once need two tickets. So tickets are followed until everything is repaired, or one waits for a person.
  let ticket = await waitForFirstTicket(tickets, { withinMs: getTicketWaitMs(rightEnd, times) });
  let main: TicketId | null = null;
  while (ticket) {
    const printer = createNarrativePrinter(screen, {
      depth: 'brief',
      start: confirmedAt,
      answerable: { id: ticket, home },
    });
    const until = approveOrStop(tickets, ticket, rightEnd, screen);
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
  return { summary, brief: status?.phase === 'escalated' ? status.brief : null };
}

/**
 * Returns a function that approves a plan found by comparison, and says whether to stop following the ticket. Without a
 * terminal no one can respond, so any other request for approval ends the demo.
 */
const approveOrStop =
  (tickets: LabTickets, ticket: TicketId, rightEnd: ExpectedOutcome, { isTty }: Screen) =>
  async (phase: Phase): Promise<boolean> => {
    if (phase !== 'awaiting-approval') return phase === 'escalated';
    const status = await tickets.repository.status(ticket);
    if (status.phase !== phase) return false;
    if (!needsComparison(rightEnd) || !isExpectedPlan(status, rightEnd)) return !isTty;
    await tickets.approve(status, 'demo', 'in production, a person approves this plan');
    return false;
  };
