import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openChaosJournal } from '../../chaos/journal.js';
import type { LabClients, LoadPattern, RequestStats } from '../../chaos/lab.js';
import { pollUntil } from '../../chaos/poll-until.js';
import type { Fault, Symptoms } from '../../chaos/protocol.js';
import { checkPresence, findObstacle, healInjection, injectFault } from '../../chaos/run.js';
import { MedicError } from '../../src/domain/errors.js';
import { instant } from '../../src/domain/ids.js';
import { watchChanges } from './changes.js';
import type { Operator, Outcome, RunningOperator } from './operator.js';
import { findOwnCommit, identifyBinaries } from './provenance.js';
import type { Trial } from './scoring/campaign.js';
import type { ScoredTrial, TrialRecord } from './scoring/record.js';
import { type OperatorClaim, type OperatorTotals, scoreTrial } from './scoring/verdict.js';
import type { TrialSite } from './site.js';

export interface TrialDeps {
  readonly fault: Fault;
  /** The symptoms of causes that the bundled faults do not have. */
  readonly symptoms?: Symptoms;
  readonly operator: Operator;
  readonly demand: LoadPattern;
  /** Folder for the records of injected faults. The operator under test (such as Medic) does not read them. */
  readonly folder: string;
  readonly openSite: () => Promise<TrialSite>;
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
  let site: TrialSite | undefined;
  let operator: RunningOperator | undefined;
  let clients: LabClients | undefined;
  try {
    parts.reportStep('starting a new service');
    site = await parts.openSite();
    const why = await findObstacle(parts.fault, site.lab);
    if (why) return { kind: 'void', trial, at, why, isImpossible: true };
    parts.reportStep('waiting for the operator under test to report a healthy service');
    operator = await parts.operator.start(site, parts.fault.rightEnd);
    clients = await site.kind.startClients(site.lab.dir, parts.demand);
    const found = await injectAndScore(trial, parts, { site, operator, clients });
    const binaries = await identifyBinaries(site.binaries ?? {});
    return { kind: 'judged', trial, at, wholeMs: Math.round(performance.now() - began), commit, binaries, ...found };
  } catch (error) {
    return { kind: 'void', trial, at, why: (error as Error).message };
  } finally {
    await clients?.stop();
    await operator?.stop();
    await site?.stop();
  }
}

async function injectAndScore(
  { seed }: Trial,
  { fault, symptoms, folder, reportStep }: TrialDeps,
  { site, operator, clients }: { site: TrialSite; operator: RunningOperator; clients: LabClients },
): Promise<Omit<ScoredTrial, 'kind' | 'trial' | 'at' | 'wholeMs'>> {
  const journal = openChaosJournal(join(folder, 'chaos'));
  const state = await watchChanges(site, folder);
  await sleep(BASELINE_MS);
  const before = await clients.takeStats();
  if (before.asked > 0 && before.failed >= before.asked)
    throw new MedicError('MEDIC_LAB_UNHEALTHY', 'every client request failed before the fault was injected');
  const [load1 = 0] = loadavg();
  const begunAt = instant(Date.now());
  reportStep(`injecting the fault ${fault.name}`);
  const target = { pick: 'seeded', seed } as const;
  const { injection, confirmation } = await injectFault({ fault, labDir: site.lab.dir, journal, target });
  // Decoys are also checked during verification, because a rollback would put them back and hide the mistake.
  const reverted = new Set<string>();
  const checkDecoys = async () => {
    for (const name of (await fault.listRevertedDecoys?.(site.lab, injection)) ?? []) reverted.add(name);
  };
  const { rightEnd } = fault;
  reportStep('waiting for the operator under test to finish');
  const outcome = await operator.waitForOutcome({
    begunAt,
    since: instant(Date.now()),
    rightEnd,
    onVerifying: checkDecoys,
  });
  const during = await clients.takeStats();
  reportStep('checking that the service stays healthy');
  await sleep(site.type.watch[site.profile].holdMs);
  const after = await clients.takeStats();
  const claim = addHoldActivity(outcome, await operator.getTotals());
  const watchedMs = Date.now() - Date.parse(begunAt);
  // A busy host may be slow to respond to the fault injector, so its answer is polled.
  const [truth, troubles] = await Promise.all([
    pollUntil(
      () => checkPresence(injection, fault),
      (seen) => seen === 'gone',
      TRUTH_POLL_OPTIONS,
    ),
    listProblems(site, after, clients),
    checkDecoys(),
  ]);
  const hit = injection.target.split(',');
  const left = await state.listNow(hit);
  reportStep('removing the fault');
  // A fault that can no longer be removed, as when its store is gone, fails the trial. It does not make it invalid.
  // Without a way to remove the fault, the state cannot be compared with the initial one.
  const lasting = fault.undo
    ? await healInjection({ injection, journal, fault }).then(
        () => state.listOnceSettled(hit),
        (error: Error) => [error.message],
      )
    : await state.listRestarts(hit).catch((error: Error) => [error.message]);
  const changes = [...lasting, ...[...reverted].map((name) => `the harmless change ${name} was reverted`)];
  const seen = { rightEnd, target: injection.target, claim, truth, troubles, changes };
  return {
    ...seen,
    left,
    ...(reverted.size > 0 && { revertedDecoys: [...reverted] }),
    work: outcome.work,
    load1,
    watchedMs,
    effect: confirmation.seen,
    verdict: scoreTrial(seen, { ...site.kind.symptoms, ...symptoms }),
    clients: { before, during, after },
    ...(site.programs ? { ranOn: `${site.programs}, profile ${site.profile}` } : {}),
  };
}

function addHoldActivity({ claim, work }: Outcome, { tickets, acts }: OperatorTotals): OperatorClaim {
  const inHold = { tickets: tickets - work.tickets.length, acts: acts - claim.acts };
  return inHold.tickets > 0 || inHold.acts > 0 ? { ...claim, acts, inHold } : claim;
}

/** Includes the problems that clients saw after the operator finished handling the fault. */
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
