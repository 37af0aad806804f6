import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { findFault } from '../../chaos/faults.js';
import { openChaosJournal } from '../../chaos/journal.js';
import { getLabType, LAB_TYPES } from '../../chaos/labs.js';
import { type ExpectedOutcome, TYPED_CHANGES } from '../../chaos/protocol.js';
import { injectFault } from '../../chaos/run.js';
import { DEFAULT_WEB_CONFIG } from '../../src/config/web.js';
import { ticketWorkflowId } from '../../src/domain/ids.js';
import type { ProfileName } from '../../src/domain/profile.js';
import { formatMsAsSeconds } from '../../src/domain/render/format-values.js';
import { isClosed } from '../../src/domain/ticket/phases.js';
import { createArchive } from '../../src/evidence/archive.js';
import { readDispatchers } from '../client/dispatcher-states.js';
import { snapshotOpenRun } from '../client/run-snapshot.js';
import { createTicketRepository } from '../client/ticket-repository.js';
import { adaptTypeForMachines, waitForFirstTicket, waitForHealthyBaseline, waitForSnapshots } from '../eval/gates.js';
import { getTicketWaitMs } from '../eval/operator.js';
import { isExpectedPlan } from '../eval/outcome.js';
import type { RunningMedic } from '../instance/bring-up.js';
import { bringUp } from '../instance/bring-up.js';
import type { WorkerSettings } from '../worker/settings.js';
import { chooseTimingProfile, warnWhenBusy, withOverloadHint } from './busy.js';
import { toTargetSelector } from './chaos.js';
import { describeChildEvent } from './child-events.js';
import { checkDemo } from './demo-checks.js';
import { createLinePrinter, type DemoResult, type LinePrinter, printDemoResult, printHeading } from './demo-lines.js';
import { type RunningDemo, startMachineDemo } from './demo-machines.js';
import { hasDemoPassed, summariseDemo, summariseNoTicketDemo } from './demo-summary.js';
import { followTickets } from './demo-tickets.js';
import { EXIT } from './exit-codes.js';
import { describeReasoner, type ReasonerFlags, selectReasoner } from './reasoner.js';
import type { Screen } from './screen.js';
import { stopOnSignals } from './stop-on-signals.js';

export interface DemoOptions {
  readonly home: string;
  /** Type of service to break. Defaults to the type that the fault belongs to. */
  readonly subject?: string;
  readonly fault: string;
  readonly target?: string;
  readonly reasoner: WorkerSettings['reasoner'];
  readonly claude?: WorkerSettings['claude'];
  readonly summary?: string;
  /** Knowledge folder to start with. If omitted, the knowledge base is empty, as in every new lab. */
  readonly knowledge?: string;
  readonly profile: ProfileName;
  /**
   * True if the user did not choose a timing profile. On a busy machine, the demo may then switch from `fast` to `real`
   * timers.
   */
  readonly isUsualProfile?: boolean;
  readonly stores: number;
  /** Runs the nodes on separate lab machines, which Medic manages like a user's hosts. */
  readonly machines?: boolean;
  /** Folder with the team's playbooks. Requires `machines`. */
  readonly playbooks?: string;
  readonly pdServer?: string;
  readonly tikvServer?: string;
  readonly temporalPort?: number;
  readonly uiPort?: number;
  readonly metricsPort?: number;
}

/**
 * Implements `medic demo`. Starts a fresh lab, injects one fault and shows live how Medic handles it. On a terminal,
 * the demo keeps running so that the user can explore. Without a terminal it exits, with 0 only if the outcome is the
 * expected one and the fault injector confirms it.
 */
export async function demo(
  requested: Omit<DemoOptions, 'fault' | 'reasoner'> &
    ReasonerFlags & { readonly fault?: string; readonly unlisted?: boolean },
  screen: Screen,
): Promise<number> {
  const fault = requested.fault ?? (await getDefaultFault(requested.subject, requested.unlisted));
  const demoOptions = { ...requested, fault, ...(await selectReasoner(requested)) };
  await checkDemo(demoOptions);
  const { profile, why } = chooseTimingProfile(demoOptions);
  const options = { ...demoOptions, profile };
  printHeading({ ...options, reasoner: describeReasoner(options, process.env) }, screen);
  if (why) createLinePrinter(screen)('busy', why);
  let running: RunningDemo | null = null;
  const signals = stopOnSignals(screen, () => running && stopDemo(running, screen));
  try {
    running = await withOverloadHint(startDemo(options, createLinePrinter(screen)));
    if (running.webUrl) createLinePrinter(screen)('web', running.webUrl);
    warnWhenBusy(running, createLinePrinter(screen));
    const ended = await withOverloadHint(runFault(options, running, screen));
    printDemoResult({ ...ended, running, home: options.home }, screen);
    if (options.summary) writeFileSync(options.summary, `${JSON.stringify(ended.summary, null, 2)}\n`);
    if (screen.isTty) await new Promise<never>(() => {});
    return hasDemoPassed(ended.summary) ? EXIT.ok : EXIT.notRemediated;
  } finally {
    signals.ignore();
    if (running) await stopDemo(running, screen);
  }
}

async function getDefaultFault(subject: string = LAB_TYPES[0].name, unlisted = false): Promise<string> {
  const { faults } = await getLabType(subject).lab();
  const preferred = unlisted ? faults.find(({ rightEnd }) => needsTypedChanges(rightEnd)) : undefined;
  return (preferred ?? faults[0])?.name ?? 'none';
}

const needsTypedChanges = (rightEnd: ExpectedOutcome): boolean =>
  rightEnd.kind === 'repaired' && rightEnd.afterApprovalOf === TYPED_CHANGES;

/**
 * Archives the open tickets and stops the demo. On a terminal, the user may have kept working on the tickets after the
 * result was printed, so their latest state is archived here.
 */
async function stopDemo(running: RunningDemo, screen: Screen): Promise<void> {
  const late = new Promise<never>((_, fail) => {
    setTimeout(() => fail(new Error('timed out waiting for a response')), ARCHIVE_TIMEOUT_MS).unref();
  });
  await Promise.race([archiveOpenTickets(running), late]).catch((failure: Error) =>
    screen.err(`open tickets could not be archived: ${failure.message}`),
  );
  await running.stop();
}

const ARCHIVE_TIMEOUT_MS = 5_000;

async function startDemo(options: DemoOptions, printLine: LinePrinter): Promise<RunningDemo> {
  const began = performance.now();
  const { fault, type } = await findFault(options.fault, options.subject);
  if (options.machines)
    return startMachineDemo(type, { ...options, shape: { ...fault.wants, ...fault.wantsOnMachines } }, printLine);
  const kind = await type.lab();
  await kind.downloadPrograms?.((what) => printLine('lab', what));
  const running = await bringUp({
    home: options.home,
    stage: 'demo',
    profile: options.profile,
    type,
    shape: { stores: options.stores, ...fault.wants },
    reasoner: options.reasoner,
    claude: options.claude,
    ...(options.knowledge !== undefined && { knowledgeDir: resolve(options.knowledge) }),
    web: DEFAULT_WEB_CONFIG,
    ports: { temporal: options.temporalPort, ui: options.uiPort, metrics: options.metricsPort },
    report: (event) => printLine('process', describeChildEvent(event)),
  });
  const { parts, kind: how } = kind.describe(running.labDir);
  printLine(
    'up',
    `temporal ${running.address} · ui ${running.uiUrl} · lab ${parts.join(' ')} (${how}) · worker`,
    formatMsAsSeconds(performance.now() - began),
  );
  return running;
}

/**
 * Maximum time to wait for the lab to become healthy. It is counted in samples, because health checks run once per
 * sample. This is one minute in the `fast` profile and five in `real`.
 */
const MAX_WAIT_SAMPLES = 60;

async function runFault(
  options: DemoOptions,
  running: RunningDemo,
  screen: Screen,
): Promise<Pick<DemoResult, 'summary' | 'brief'>> {
  const printLine = createLinePrinter(screen);
  const { client } = running;
  const { fault, type } = await findFault(options.fault, options.subject);
  const { sampleMs } = type.watch[options.profile];
  const quiet = await waitForHealthyBaseline({
    client,
    type: options.machines ? adaptTypeForMachines(type) : type,
    withinMs: MAX_WAIT_SAMPLES * sampleMs,
  });
  if (needsTypedChanges(fault.rightEnd)) await waitForSnapshots(type, running);
  printLine('quiet', `${quiet.judged} health checks evaluated, none failing`, formatMsAsSeconds(quiet.tookMs));
  const { injection, confirmation } = await injectFault({
    fault: options.fault,
    labDir: running.labDir,
    target: toTargetSelector(options),
    journal: openChaosJournal(join(running.home, 'chaos')),
  });
  const confirmedAt = new Date().toISOString();
  printLine('fault', `${injection.fault} ${injection.target}: ${confirmation.seen}`, 't+0.0');
  const { profile } = options;
  const { rightEnd } = fault;
  const truth = () => fault.checkPresence(injection);
  const withinMs = getTicketWaitMs(rightEnd, type.watch[profile]);
  const first = await waitForFirstTicket({ client, type, withinMs });
  if (!first)
    return {
      summary: summariseNoTicketDemo({ fault: fault.name, rightEnd, profile, faultTruth: await truth() }),
      brief: null,
    };
  const repository = createTicketRepository({ client: client, archive: createArchive({ home: running.home }) });
  const isFaultGone = async () => (await truth()) !== 'present';
  const followed = await followTickets(first, {
    client,
    repository,
    screen,
    isFaultGone,
    approves: (status) => needsTypedChanges(rightEnd) && isExpectedPlan(status, rightEnd),
    start: confirmedAt,
    home: options.home,
  });
  const { ticket, phase } = followed;
  // Wait for the ticket's workflow to finish. Its last step archives the ticket, and the demo's final output refers the
  // user to the archive.
  if (isClosed(phase)) await client.workflow.getHandle(ticketWorkflowId(ticket)).result();
  else await archiveOpenTickets(running);
  const status = await repository.status(ticket);
  const events = await repository.timeline(ticket);
  const summary = summariseDemo({
    fault: fault.name,
    rightEnd,
    ticket,
    phase,
    confirmedAt,
    events,
    status,
    profile,
    faultTruth: await truth(),
  });
  return { summary, brief: phase === 'escalated' ? status.brief : null };
}

/**
 * Archives each open ticket in its current state, so that it can be read with `medic show` and `medic timeline`. The
 * demo's Temporal server stops with the demo, so open tickets would otherwise be lost.
 */
async function archiveOpenTickets({ client, home }: Pick<RunningMedic, 'client' | 'home'>): Promise<void> {
  const open = (await readDispatchers(client)).flatMap(({ desk: dispatcher }) =>
    dispatcher.tickets.map(({ id }) => id),
  );
  const archive = createArchive({ home });
  const snapshots = await Promise.all(open.map((id) => snapshotOpenRun(client, id)));
  await Promise.all(snapshots.map(async (snapshot) => snapshot && archive.save(snapshot)));
}
