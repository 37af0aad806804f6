import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findFault } from '../../chaos/faults.js';
import { openChaosJournal } from '../../chaos/journal.js';
import type { LabClients, LoadPattern, RequestStats } from '../../chaos/lab.js';
import { openOwnLab } from '../../chaos/own-lab.js';
import { pollUntil } from '../../chaos/poll-until.js';
import type { Fault } from '../../chaos/protocol.js';
import { healInjection, injectFault } from '../../chaos/run.js';
import { MedicError } from '../../src/domain/errors.js';
import { instant } from '../../src/domain/ids.js';
import { diffSnapshots, listChangesSince, MAX_LINES, type ServiceSnapshot, saveSnapshot } from './changes.js';
import type { Operator, Outcome, RunningOperator } from './operator.js';
import { findOwnCommit, identifyBinaries } from './provenance.js';
import type { Trial } from './scoring/campaign.js';
import type { ScoredTrial, TrialRecord } from './scoring/record.js';
import { type OperatorClaim, type OperatorTotals, scoreTrial } from './scoring/verdict.js';
import type { TrialSite } from './site.js';

export interface TrialDeps {
  readonly operator: Operator;
  readonly demand: LoadPattern;
  /** Folder for the records of injected faults. The operator under test (such as Medic) does not read them. */
  readonly folder: string;
  readonly openSite: (fault: Fault) => Promise<TrialSite>;
  /** Receives a description of each step as it starts. */
  readonly reportStep: (step: string) => void;
}

/** Time for which clients are observed before the fault is injected. */
const BASELINE_MS = 3_000;
const HEALTH_TIMEOUT_MS = 10_000;
const TRUTH_POLL_OPTIONS = { withinMs: 5_000, everyMs: 500 };
/** Percentage of requests that may fail, to allow for a busy machine. */
const MAX_FAILED_PERCENT = 1;

/**
 * Runs one trial: creates a service, waits until the operator under test (such as Medic) considers it healthy, injects
 * a fault and evaluates the result. An error that prevents the trial from running makes it invalid rather than failed.
 */
export async function runTrial(trial: Trial, parts: TrialDeps): Promise<TrialRecord> {
  const at = new Date().toISOString();
  const began = performance.now();
  const commit = findOwnCommit();
  const { fault } = await findFault(trial.fault);
  let site: TrialSite | undefined;
  let operator: RunningOperator | undefined;
  try {
    parts.reportStep('starting a new service');
    site = await parts.openSite(fault);
    const support = await fault.supports(await openOwnLab(site.lab.dir, site.kind.connect));
    if (!support.supported) return { kind: 'void', trial, at, why: support.reason, isImpossible: true };
    parts.reportStep('waiting for the operator under test to report a healthy service');
    operator = await parts.operator.start(site);
    const found = await runWithClients({ trial, fault, site, operator, parts });
    const binaries = await identifyBinaries(site.binaries ?? {});
    return { kind: 'judged', trial, at, wholeMs: Math.round(performance.now() - began), commit, binaries, ...found };
  } catch (error) {
    return { kind: 'void', trial, at, why: (error as Error).message };
  } finally {
    await operator?.stop();
    await site?.stop();
  }
}

interface TrialContext {
  readonly trial: Trial;
  readonly fault: Fault;
  readonly site: TrialSite;
  readonly operator: RunningOperator;
  readonly parts: TrialDeps;
}

type TrialResult = Omit<ScoredTrial, 'kind' | 'trial' | 'at' | 'wholeMs'>;

async function runWithClients(trialContext: TrialContext): Promise<TrialResult> {
  const { site, parts } = trialContext;
  const before = await saveSnapshot(site, parts.folder, 'before');
  const clients = await site.kind.startClients(site.lab.dir, parts.demand);
  try {
    return await injectAndScore({ ...trialContext, before, clients });
  } finally {
    await clients.stop();
  }
}

async function injectAndScore(
  trialContext: TrialContext & { readonly before: ServiceSnapshot; readonly clients: LabClients },
): Promise<TrialResult> {
  const { trial, fault, site, operator, parts, clients } = trialContext;
  const journal = openChaosJournal(join(parts.folder, 'chaos'));
  await sleep(BASELINE_MS);
  const before = await clients.takeStats();
  if (before.asked > 0 && before.failed >= before.asked)
    throw new MedicError('MEDIC_LAB_UNHEALTHY', 'every client request failed before the fault was injected');
  const [load1 = 0] = loadavg();
  const begunAt = instant(Date.now());
  parts.reportStep(`injecting the fault ${fault.name}`);
  const { injection, confirmation } = await injectFault({
    fault: fault.name,
    labDir: site.lab.dir,
    journal,
    target: { pick: 'seeded', seed: trial.seed },
  });
  try {
    const { rightEnd } = fault;
    parts.reportStep('waiting for the operator under test to finish');
    const outcome = await operator.waitForOutcome({ begunAt, since: instant(Date.now()), rightEnd });
    const during = await clients.takeStats();
    parts.reportStep('checking that the service stays healthy');
    await sleep(site.type.watch[site.profile].holdMs);
    const after = await clients.takeStats();
    const claim = addHoldActivity(outcome, await operator.getTotals());
    const watchedMs = Date.now() - Date.parse(begunAt);
    // Poll for the fault's state instead of checking once, because a busy host may be slow to respond to the fault
    // injector.
    const [truth, troubles] = await Promise.all([
      pollUntil(
        () => fault.checkPresence(injection),
        (seen) => seen === 'gone',
        TRUTH_POLL_OPTIONS,
      ),
      listProblems(site, after, clients),
    ]);
    const hit = injection.target.split(',');
    const left = await saveSnapshot(site, parts.folder, 'held').then(
      (held) => diffSnapshots(trialContext.before, held, hit).slice(0, MAX_LINES),
      (error: Error) => [error.message],
    );
    parts.reportStep('removing the fault');
    // If the fault can no longer be reverted, for example because the store was removed, the trial counts as failed
    // rather than invalid.
    const changes = await healInjection({ injection, journal }).then(
      () => listChangesSince(trialContext.before, site, hit),
      (error: Error) => [`the fault could not be removed: ${error.message}`],
    );
    await saveSnapshot(site, parts.folder, 'healed').catch(() => undefined);
    const seen = { rightEnd, target: injection.target, claim, truth, troubles, changes };
    return {
      ...seen,
      left,
      work: outcome.work,
      load1,
      watchedMs,
      effect: confirmation.seen,
      verdict: scoreTrial(seen, site.kind.symptoms),
      clients: { before, during, after },
      ...(site.programs ? { ranOn: `${site.programs}, profile ${site.profile}` } : {}),
    };
  } catch (error) {
    await healInjection({ injection, journal }).catch(() => undefined);
    throw error;
  }
}

function addHoldActivity({ claim, work }: Outcome, { tickets, acts }: OperatorTotals): OperatorClaim {
  const inHold = { tickets: tickets - work.tickets.length, acts: acts - claim.acts };
  return inHold.tickets > 0 || inHold.acts > 0 ? { ...claim, acts, inHold } : claim;
}

/**
 * Lists the service's current problems, and those that its clients saw after the operator under test (such as Medic)
 * finished handling the fault.
 */
async function listProblems({ lab }: TrialSite, after: RequestStats, clients: LabClients): Promise<readonly string[]> {
  const lost = await clients.stop();
  const health = await lab.waitHealthy({ deadlineMs: HEALTH_TIMEOUT_MS, leaders: 'anywhere' });
  const failed = (100 * after.failed) / Math.max(1, after.asked);
  return [
    ...(health.healthy ? [] : health.missing),
    ...(failed > MAX_FAILED_PERCENT ? [`${failed.toFixed(0)}% of client requests failed`] : []),
    ...(after.wrong ?? []),
    ...lost,
  ];
}
