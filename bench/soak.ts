import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { getMeasuredCommit } from '../app/eval/commit.js';
import { connectLab } from '../lab/labd/client.js';
import { createStoreClient } from '../lab/store/client.js';
import { startLoad } from '../lab/store/load.js';
import type { ProfileName } from '../src/domain/profile.js';
import { median } from '../src/util/statistics.js';
import { TIKV } from '../subjects/tikv/lab.js';
import { type LabMedic, withLabMedic } from './harness.js';
import { watchApprovalFacts } from './soak/approval-facts.js';
import { watchEvidenceChecks } from './soak/evidence-checks.js';

const EVERY_MS = 1_000;
/** Weight of the newest sample in the moving average of other processes' load. The average covers about ten seconds. */
const SMOOTHING_FACTOR = 0.1;

/** Returns the number of runnable tasks from `/proc/loadavg`. For example, the field `3/412` gives 3. */
const countRunnableTasks = (): number =>
  Number.parseInt(readFileSync('/proc/loadavg', 'utf8').split(' ')[3] ?? '0', 10);

/*
 * Runs a complete Medic instance against a healthy test cluster under load and checks for false tickets.
 *
 * A health check is allowed to open tickets only once it has run for 30 minutes without a false violation. Other checks
 * only provide evidence. A separate observer evaluates these evidence-only checks with the monitor's grace period.
 * Those that meet the 30-minute requirement are reported as `promotable`.
 *
 * One proposal is also evaluated repeatedly. Load alone must not change the facts on which its approval is based, or
 * approvers would be asked again needlessly.
 *
 *     node dist/bench/soak.js [--minutes 30] [--ops 50] [--load N] [--profile fast|real] [--out FILE] [--note TEXT]
 *
 * `--load` holds the machine at that load average once the cluster is healthy. Exits with 1 if a ticket opens, a check
 * that can open tickets has an active violation, or the approval facts change.
 */

const REGIONS = 24;
const POLL_MS = 500;

/** Statistics collected from the monitor and the workflow that opens tickets. */
interface SoakStats {
  polls: number;
  /** Number of polls in which a check was failing but still within its grace period. */
  suspectPolls: number;
  readonly activeViolations: Set<string>;
  maxObservationAgeSeconds: number;
  readonly load1: number[];
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      minutes: { type: 'string', default: '30' },
      ops: { type: 'string', default: '50' },
      load: { type: 'string', default: '0' },
      profile: { type: 'string', default: 'fast' },
      out: { type: 'string', default: 'bench/results/soak.json' },
      note: { type: 'string' },
    },
  });
  const profile: ProfileName = values.profile === 'real' ? 'real' : 'fast';
  await withLabMedic({ profile }, async (running) => {
    const { children } = running;
    const busy = startCpuLoad(Number(values.load));
    const watched = { shown: watchEvidenceChecks(running, profile), basis: await watchApprovalFacts(running, profile) };
    const result = await soak(running, { minutes: Number(values.minutes), ops: Number(values.ops) });
    const [found, basis] = await Promise.all([watched.shown.end(), watched.basis.stop(), busy.stop()]);
    const isQuiet = result.ticketsFiled === 0 && result.activeViolations.length === 0 && children.length === 0;
    const clean = isQuiet && basis.hashes === 1;
    const whole = {
      ...describeConditions(profile, values.note),
      ...result,
      ...found,
      basis,
      processesThatDied: children.map((c) => c.name),
      clean,
    };
    mkdirSync(dirname(values.out), { recursive: true });
    writeFileSync(values.out, `${JSON.stringify(whole, undefined, 2)}\n`);
    process.stdout.write(
      `${JSON.stringify({ clean, tickets: result.ticketsFiled, samples: result.samples, bases: basis.hashes })}\n`,
    );
    process.exitCode = clean ? 0 : 1;
  });
}

const describeConditions = (profile: ProfileName, note: string | undefined) => ({
  bench: 'soak',
  at: new Date().toISOString(),
  commit: getMeasuredCommit(),
  profile,
  lab: 'simulated, 3 PDs, 4 stores, 24 regions',
  machine: { cores: availableParallelism(), node: process.version, platform: process.platform },
  note,
  invariants: TIKV.checks.filter((i) => i.use === 'files').map((i) => i.name),
});

async function soak(running: LabMedic, { minutes, ops }: { minutes: number; ops: number }) {
  const client = createStoreClient({
    pd: connectLab(running.labDir)
      .topology()
      .pd.map((p) => p.clientUrl),
    attemptMs: 500,
    giveUpMs: 5_000,
  });
  const load = startLoad({ client, opsPerSecond: ops, regions: REGIONS });
  const seen: SoakStats = {
    polls: 0,
    suspectPolls: 0,
    activeViolations: new Set(),
    maxObservationAgeSeconds: 0,
    load1: [],
  };
  const began = Date.now();
  const first = await fetchMetric(running, 'medic_observations_total');
  while (Date.now() - began < minutes * 60_000) {
    await pollStats(running, seen);
    await sleep(POLL_MS);
  }
  const counters = await load.stop();
  client.close();
  const dispatcherState = await running.tickets.readDispatcher();
  return {
    minutes,
    opsPerSecond: ops,
    samples: (await fetchMetric(running, 'medic_observations_total')) - first,
    ticketsFiled: dispatcherState.nextNumber - 1,
    activeViolations: [...seen.activeViolations],
    polls: seen.polls,
    suspectPolls: seen.suspectPolls,
    maxObservationAgeSeconds: seen.maxObservationAgeSeconds,
    machineLoad1: { median: median(seen.load1), max: Math.max(...seen.load1) },
    load: counters,
  };
}

async function pollStats(running: LabMedic, seen: SoakStats): Promise<void> {
  const dispatcherState = await running.tickets.readDispatcher();
  seen.polls += 1;
  if (dispatcherState.lastReport?.quiet === false) seen.suspectPolls += 1;
  for (const violation of dispatcherState.tickets.flatMap((ticket) => ticket.active))
    seen.activeViolations.add(violation.fingerprint);
  const age = await fetchMetric(running, 'medic_last_observation_age_seconds');
  seen.maxObservationAgeSeconds = Math.max(seen.maxObservationAgeSeconds, age);
  seen.load1.push(loadavg()[0] ?? 0);
}

async function fetchMetric({ metricsUrl }: LabMedic, name: string): Promise<number> {
  // Retry once. On a busy machine the worker can close a connection just as it is reused.
  const text = await (await fetch(metricsUrl).catch(() => fetch(metricsUrl))).text();
  return Number(new RegExp(`^${name}\\{[^}]*\\} (\\S+)`, 'm').exec(text)?.[1] ?? Number.NaN);
}

await main();

/** Runs enough CPU-bound threads to hold the machine's load average at `load`, until `stop` is called. */
function startCpuLoad(load: number): { stop(): Promise<void> } {
  const threads: Worker[] = [];
  let others = 0;
  const timer = setInterval(() => {
    others += SMOOTHING_FACTOR * (countRunnableTasks() - threads.length - others);
    const wanted = Math.max(0, Math.round(load - others));
    while (threads.length < wanted) threads.push(new Worker('for (;;);', { eval: true }));
    for (const tooMany of threads.splice(wanted)) void tooMany.terminate();
  }, EVERY_MS);
  return {
    async stop() {
      clearInterval(timer);
      await Promise.all(threads.map((thread) => thread.terminate()));
    },
  };
}
