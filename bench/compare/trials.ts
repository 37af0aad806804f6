import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { connectClient } from '../../app/client/connection.js';
import { openSite, removeSite, type TrialSite } from '../../app/eval/site.js';
import { type LabTickets, openLabTickets } from '../../app/eval/tickets.js';
import { readInstance } from '../../app/instance/process/instance.js';
import { openChaosJournal } from '../../chaos/journal.js';
import { getLabType } from '../../chaos/labs.js';
import { pollUntil } from '../../chaos/poll-until.js';
import { injectFault } from '../../chaos/run.js';
import type { TicketId } from '../../src/domain/ids.js';
import { DEFAULT_WATCH } from '../../src/domain/profile.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import { listNodesWithSnapshots } from '../../src/drift/snapshot/store.js';
import { openHomeStore } from '../../src/evidence/home.js';

const SHAPE = { pds: 1, stores: 3 };
const POLLING = { withinMs: 240_000, everyMs: 1_000 };
/** Lets the work that follows the first snapshots end before the fault. */
const SETTLE_MS = 15_000;

/** The paths of `pd-server` and `tikv-server`, by those names. Without them, the nodes are simulated. */
export type Programs = Readonly<Record<string, string>>;

export interface Trial {
  readonly name: string;
  readonly fault: string;
  readonly store: string;
  /** Starts a condition that holds during the trial, and returns the function that ends it. */
  readonly impair?: (labDir: string) => Promise<() => Promise<void>>;
}

interface Setup {
  readonly checkout: string;
  readonly programs: Programs;
  /** If omitted, the rules diagnose. */
  readonly modelUrl?: string;
}

interface Cluster {
  readonly site: TrialSite;
  readonly folder: string;
  readonly tickets: LabTickets;
}

export type TrialResult = Awaited<ReturnType<typeof runTrial>>;

/**
 * Runs each trial once, with one SSH host for each node. Each gets a new cluster and Medic, because client errors that
 * return count as a recurrence, which is verified for longer. Each timeline goes to standard error.
 */
export async function runTrials(setup: Setup, trials: readonly Trial[]): Promise<TrialResult[]> {
  const results: TrialResult[] = [];
  for (const trial of trials)
    await withCluster(setup, async (cluster) => {
      const restore = await trial.impair?.(cluster.site.lab.dir);
      results.push(await runTrial(cluster, trial).finally(restore));
    });
  return results;
}

async function withCluster({ checkout, programs, modelUrl }: Setup, use: (cluster: Cluster) => Promise<void>) {
  const folder = mkdtempSync(join(tmpdir(), 'medic-compare-'));
  const campaign = { lab: 'machines', profile: 'real', demand: 'light', programs } as const;
  const options = { type: getLabType('tikv'), campaign, folder, shape: SHAPE };
  const site = await openSite(options);
  const home = join(folder, 'home');
  const args = ['up', '--home', home, '--config', site.configFile ?? '', '--reasoner', modelUrl ? 'claude' : 'rules'];
  const medic = execa(join(checkout, 'medic'), args, {
    env: modelUrl ? { ANTHROPIC_BASE_URL: modelUrl, ANTHROPIC_API_KEY: 'scripted-model-key' } : {},
    stdio: ['ignore', 2, 2],
    reject: false,
    forceKillAfterDelay: false,
  });
  try {
    const hasSnapshots = async () =>
      (await listNodesWithSnapshots(openHomeStore(home), site.type.name)).length >= SHAPE.pds + SHAPE.stores;
    if (!(await pollUntil(hasSnapshots, Boolean, POLLING))) throw new Error(`${checkout} did not snapshot every node`);
    const { client, connection } = await connectClient({ ...readInstance({ home }), withinMs: 30_000 });
    const tickets = openLabTickets({ client, home }, site.type.name);
    await use({ site, folder, tickets }).finally(() => connection.close());
  } finally {
    medic.kill();
    await medic;
    await removeSite(options);
    rmSync(folder, { recursive: true, force: true });
  }
}

async function runTrial({ site, folder, tickets }: Cluster, { name, fault, store }: Trial) {
  await sleep(SETTLE_MS);
  await waitForMidInterval(tickets);
  const journal = openChaosJournal(join(folder, 'chaos'));
  const target = { pick: 'named', name: store } as const;
  const { injection } = await injectFault({ fault, labDir: site.lab.dir, journal, target });
  const faultMs = Date.parse(injection.at);
  const { ticket, timeline } = await followTicket(tickets, store);
  for (const { at, seq, ...event } of timeline)
    process.stderr.write(`${name} +${Date.parse(at) - faultMs} ms ${JSON.stringify(event).slice(0, 300)}\n`);
  const others = ((await tickets.list()) ?? []).filter((one) => one.ticket !== ticket && isOpen(one.phase));
  const figures = { ...splitPhases(timeline, faultMs), otherOpenTickets: others.length };
  return { name, ticket, openedMs: toMs(timeline[0]), endedMs: Date.now(), figures };
}

/** Puts every fault halfway between two samples, so that chance does not favour one checkout. */
async function waitForMidInterval(tickets: LabTickets): Promise<void> {
  const { sampleMs } = DEFAULT_WATCH.real;
  const { lastReport } = await tickets.readDispatcher();
  if (lastReport) await sleep(sampleMs - ((Date.now() - Date.parse(lastReport.at) + sampleMs / 2) % sampleMs));
}

const isOpen = (phase: string): boolean => !isClosed(phase as Phase);

/** Approves the plans of the store's ticket until it is closed, is handed to a person or runs out of time. */
async function followTicket(tickets: LabTickets, store: string) {
  const approved = new Set<string>();
  let ticket: TicketId | undefined;
  const hasEnded = async () => {
    // A ticket may open for the clients' errors, before any check names the store.
    const status = (await tickets.list())?.find(
      ({ symptom, belief, phase }) => `${symptom} ${belief?.cause}`.includes(store) && phase !== 'duplicate',
    );
    if (!status) return false;
    ticket = status.ticket;
    const plan = `${status.pending?.proposal.id} ${status.pending?.basisHash}`;
    if (status.phase === 'awaiting-approval' && !approved.has(plan)) {
      approved.add(plan);
      await tickets.approve(status, 'trial', 'approved by the benchmark');
    }
    return status.phase === 'escalated' || !isOpen(status.phase);
  };
  await pollUntil(hasEnded, Boolean, POLLING);
  return { ticket, timeline: ticket ? await tickets.repository.timeline(ticket) : [] };
}

const toMs = (event: TimelineEvent | undefined): number => Date.parse(event?.at ?? '');

/** A phase that was not reached is `NaN`, which the result file shows as `null`. Waits for approval are left out. */
function splitPhases(timeline: readonly TimelineEvent[], faultMs: number) {
  const list = (type: TimelineEvent['type']) => timeline.filter((one) => one.type === type).map(toMs);
  const [[openedMs = Number.NaN], [plannedMs = Number.NaN]] = [list('filed'), list('proposed')];
  const appliedMs = list('acted').at(-1) ?? Number.NaN;
  const resolvedMs = toMs(timeline.find((one) => one.type === 'moved' && one.to === 'resolved'));
  const waitedMs = list('decided').reduce((sum, ms) => sum + ms - (list('asked').findLast((at) => at <= ms) ?? ms), 0);
  return {
    resolved: Number(resolvedMs > 0),
    faultToTicketSeconds: (openedMs - faultMs) / 1_000,
    ticketToPlanSeconds: (plannedMs - openedMs) / 1_000,
    planToAppliedSeconds: (appliedMs - plannedMs - waitedMs) / 1_000,
    appliedToResolvedSeconds: (resolvedMs - appliedMs) / 1_000,
    faultToResolvedSeconds: (resolvedMs - faultMs - waitedMs) / 1_000,
  };
}

/** Names each figure after its trial, such as `killed.faultToTicketSeconds`. */
export const flattenResults = (
  results: readonly TrialResult[],
  addFigures: (result: TrialResult) => Record<string, number>,
): Record<string, number> =>
  Object.fromEntries(
    results.flatMap((one) =>
      Object.entries({ ...one.figures, ...addFigures(one) }).map(([figure, value]) => [`${one.name}.${figure}`, value]),
    ),
  );

export const roundToHundredths = (value: number): number => Math.round(100 * value) / 100;
