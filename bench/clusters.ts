import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { getMeasuredCommit } from '../app/eval/commit.js';
import type { ChildEvent } from '../app/instance/process/supervisor.js';
import { pollUntil } from '../chaos/poll-until.js';
import { packageRoot } from '../src/util/package-root.js';
import { listProcessGroupPids, readTotalProcessCost } from './process-cost.js';
import { type SyntheticCluster, startSyntheticCluster, type Traffic } from './synthetic-cluster.js';
import type { WorkerFleet } from './worker-fleet.js';

/*
 * Measures one Medic instance monitoring many external clusters: the cost while they are healthy, and the behaviour
 * when all of them lose a store at once. The clusters are simulators that generate responses from the numbers of stores
 * and regions.
 *
 *     node dist/bench/clusters.js  # 50, 100, 200 and 500 clusters of 3 stores, in turn
 *     node dist/bench/clusters.js --clusters 500 --workers 2 --add  # two workers; adds to the results file
 *     node dist/bench/clusters.js --clusters 1 --stores 300 --regions 200000 --out bench/results/large-cluster.json
 *     node dist/bench/clusters.js --clusters 500 --against DIR  # measures another built checkout first, and adds ratios
 *
 * Also accepts `--calm-seconds N`, `--out FILE` and `--note TEXT`. Exits with 1 if a limit is exceeded.
 */

const PROFILE = 'real';
const SAMPLE_MS = 5_000;
const MONTH_MS = 30 * 86_400_000;
/**
 * Limits on the time to open each ticket and on the PD load per cluster. The limits apply to fleets of up to
 * `upToClusters` clusters.
 */
const BOUNDS = {
  ticketsWithinMs: 60_000,
  upToClusters: 200,
  falseTickets: 0,
  requestsPerSecond: 2,
  largestAnswerKb: 1_000,
};
/** Maximum worker CPU, as a percentage of one core, for monitoring a single cluster of any size. */
const MAX_WORKER_CPU_PERCENT = 5;
const FIRST_POLL_TIMEOUT_MS = 600_000;
/** Time to wait before measuring the steady state. The first samples do extra work to discover which ports are open. */
const WARM_UP_MS = 25_000;
/**
 * Measurement time after every cluster loses a store. Long enough for tickets to be investigated and for any false
 * ticket to appear.
 */
const FAILURE_PHASE_MS = 75_000;
/** Extra wait for tickets that missed the deadline, to measure how late they are. */
const LATE_TICKET_POLLING = { withinMs: 900_000, everyMs: 5_000 };
const TICKETS_QUERY = 'WorkflowType = "ticket"';

interface FleetSize {
  readonly clusters: number;
  readonly stores: number;
  readonly regions: number;
  readonly workers: number;
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      clusters: { type: 'string', default: '50,100,200,500' },
      stores: { type: 'string', default: '3' },
      regions: { type: 'string', default: '100' },
      workers: { type: 'string', default: '1' },
      'calm-seconds': { type: 'string', default: '30' },
      add: { type: 'boolean', default: false },
      out: { type: 'string', default: 'bench/results/clusters.json' },
      against: { type: 'string' },
      note: { type: 'string' },
    },
  });
  const [stores, regions, workers] = [Number(values.stores), Number(values.regions), Number(values.workers)];
  const sizes = values.add ? readSizeResults(values.out) : [];
  mkdirSync(dirname(values.out), { recursive: true });
  for (const clusters of values.clusters.split(',').map(Number)) {
    const size = { clusters, stores, regions, workers };
    const calmMs = 1_000 * Number(values['calm-seconds']);
    const baseline = values.against ? await measureSize(values.against, size, calmMs) : undefined;
    const current = await measureSize(packageRoot(), size, calmMs);
    const ratios = baseline && {
      calm: compareWorkers(current.calm, baseline.calm),
      storm: compareWorkers(current.storm, baseline.storm),
    };
    const measured = { ...current, note: values.note, baseline, ratios };
    sizes.splice(0, sizes.length, ...sizes.filter((one) => !isSameSize(one, size)), measured);
    sizes.sort((a, b) => a.workers - b.workers || a.clusters - b.clusters);
    const whole = {
      bench: 'clusters',
      at: measured.at,
      profile: PROFILE,
      machine: { cores: availableParallelism(), node: process.version, platform: process.platform },
      bounds: getBounds(size),
      holds: sizes.every(({ clusters, holds }) => holds || clusters > BOUNDS.upToClusters),
      sizes,
    };
    writeFileSync(values.out, `${JSON.stringify(whole, undefined, 2)}\n`);
    process.stdout.write(`${JSON.stringify(measured)}\n`);
    if (!measured.holds) process.exitCode = 1;
  }
}

type SizeResult = Awaited<ReturnType<typeof measureSize>> & { readonly note: string | undefined };

const readSizeResults = (file: string): SizeResult[] =>
  (JSON.parse(readFileSync(file, 'utf8')) as { sizes: SizeResult[] }).sizes;

const isSameSize = (one: FleetSize, other: FleetSize): boolean =>
  one.clusters === other.clusters && one.workers === other.workers;

const getBounds = ({ clusters }: FleetSize) => ({
  ...BOUNDS,
  ...(clusters === 1 && { workerPercent: MAX_WORKER_CPU_PERCENT }),
});

type Phase = Awaited<ReturnType<typeof measure>>;

/** An overloaded worker skips samples, so its CPU is also compared for each sample that it took. */
function compareWorkers(current: Phase, baseline: Phase) {
  const sumWorkers = (byProcess: Record<string, number>) =>
    Object.entries(byProcess).reduce((sum, [name, value]) => sum + (name.startsWith('worker') ? value : 0), 0);
  const ratio = (read: (phase: Phase) => number) => Number((read(current) / read(baseline)).toFixed(2));
  return {
    workerCpu: ratio((phase) => sumWorkers(phase.percentOfOneCore)),
    workerCpuPerSample: ratio((phase) => sumWorkers(phase.percentOfOneCore) / phase.samplesOfThoseDue),
    workerMemory: ratio((phase) => sumWorkers(phase.memoryMiB)),
  };
}

/** Runs the benchmark for one fleet size, from starting a fresh Medic instance until every cluster has a ticket. */
async function measureSize(checkout: string, size: FleetSize, calmMs: number) {
  const load = (path: string) => import(pathToFileURL(join(checkout, 'dist', path)).href);
  const { parseSubject }: typeof import('../app/config/subject.js') = await load('app/config/subject.js');
  const { startWorkerFleet }: typeof import('./worker-fleet.js') = await load('bench/worker-fleet.js');
  const clusters = await Promise.all(
    Array.from({ length: size.clusters }, (_, id) => startSyntheticCluster({ id, ...size })),
  );
  const folder = mkdtempSync(join(tmpdir(), 'medic-clusters-'));
  const children: ChildEvent[] = [];
  const subjects = clusters.map(({ endpoint }, id) => parseSubject(buildSubject(endpoint, id)));
  const fleet = await startWorkerFleet({ folder, subjects, ...size, report: (event) => children.push(event) });
  try {
    const watched = await waitUntilAllPolled(fleet, size);
    await pause(WARM_UP_MS);
    const baseline = await measure({ fleet, clusters, forMs: calmMs });
    const lostAt = Date.now();
    for (const cluster of clusters) cluster.killLastStore();
    const storm = await measure({ fleet, clusters, forMs: FAILURE_PHASE_MS });
    const tickets = await waitForTickets(fleet, size, lostAt);
    const bounds = getBounds(size);
    const isModest = [baseline, storm].every(
      ({ requestsPerSecond, largestAnswerKb, percentOfOneCore }) =>
        requestsPerSecond <= bounds.requestsPerSecond &&
        largestAnswerKb <= bounds.largestAnswerKb &&
        (bounds.workerPercent === undefined || (percentOfOneCore['worker-1'] ?? 0) <= bounds.workerPercent),
    );
    const isRight =
      watched.clusters === size.clusters &&
      tickets.inTime === size.clusters &&
      tickets.others + tickets.beforeTheLoss === 0;
    return {
      ...size,
      at: new Date().toISOString(),
      commit: getMeasuredCommit(checkout),
      watched,
      calm: baseline,
      storm,
      tickets,
      ownProblems: fleet.listOwnProblems(),
      processesThatDied: children.map(({ name }) => name),
      holds: isRight && isModest && children.length === 0,
    };
  } finally {
    await fleet.stop();
    for (const cluster of clusters) cluster.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

function buildSubject(endpoint: string, id: number) {
  const name = `c${String(id).padStart(3, '0')}`;
  return { name, type: 'tikv', environment: 'production', pd: { endpoints: [endpoint] } };
}

interface MeasureOptions {
  readonly fleet: WorkerFleet;
  readonly clusters: readonly SyntheticCluster[];
  readonly forMs: number;
}

/**
 * Measures resource usage over an interval, and the fraction of scheduled samples that were actually taken. Memory is
 * read at the end.
 */
async function measure({ fleet, clusters, forMs }: MeasureOptions) {
  const pids = Object.entries(fleet.processes).map(([name, leader]) => [name, listProcessGroupPids(leader)] as const);
  const costs = () => pids.map(([name, group]) => ({ name, ...readTotalProcessCost(group) }));
  for (const cluster of clusters) cluster.traffic();
  const actionsBefore = await fleet.countActions();
  const [began, before, samples] = [performance.now(), costs(), await fetchTotalSamples(fleet)];
  await pause(forMs);
  const [tookMs, after] = [performance.now() - began, costs()];
  const due = (clusters.length * tookMs) / SAMPLE_MS;
  const percent = (cpuMs: number) => Number(((100 * cpuMs) / tookMs).toFixed(1));
  return {
    seconds: Math.round(tookMs / 1_000),
    percentOfOneCore: Object.fromEntries(
      after.map(({ name, cpuMs }, at) => [name, percent(cpuMs - (before[at]?.cpuMs ?? 0))]),
    ),
    memoryMiB: Object.fromEntries(after.map(({ name, rssBytes }) => [name, Math.round(rssBytes / 2 ** 20)])),
    samplesOfThoseDue: Number((((await fetchTotalSamples(fleet)) - samples) / due).toFixed(2)),
    ...getPeakTraffic(clusters, tookMs),
    temporalActionsPerClusterMonth: Math.round(
      (((await fleet.countActions()) - actionsBefore) * MONTH_MS) / tookMs / clusters.length,
    ),
    machineLoad1: loadavg()[0],
  };
}

/** Returns the highest request rate and the largest response across the clusters. */
function getPeakTraffic(clusters: readonly SyntheticCluster[], tookMs: number) {
  const all: readonly Traffic[] = clusters.map((cluster) => cluster.traffic());
  const maxRequests = Math.max(...all.map(({ requests }) => requests));
  return {
    requestsPerSecond: Number(((1_000 * maxRequests) / tookMs).toFixed(2)),
    largestAnswerKb: Math.ceil(Math.max(...all.map(({ largestBytes }) => largestBytes)) / 1_000),
  };
}

/**
 * Waits until all clusters have been polled or the timeout expires. Returns the number polled and the time since the
 * workers came up.
 */
async function waitUntilAllPolled(fleet: WorkerFleet, size: FleetSize) {
  // The worker's metrics grow with the number of clusters, so reading them often would slow it down.
  for (const began = performance.now(); ; await pause(Math.max(500, 5 * size.clusters))) {
    const clusters = new Set((await fetchSampleCounts(fleet)).map(({ subject }) => subject)).size;
    const afterMs = Math.round(performance.now() - began);
    if (clusters === size.clusters || afterMs > FIRST_POLL_TIMEOUT_MS) return { clusters, afterMs };
  }
}

const fetchTotalSamples = async (fleet: WorkerFleet): Promise<number> =>
  (await fetchSampleCounts(fleet)).reduce((sum, { samples }) => sum + samples, 0);

/** Returns the sample counts per cluster from all workers. */
async function fetchSampleCounts({ metricsUrls }: WorkerFleet) {
  const texts = await Promise.all(metricsUrls.map(async (url) => (await fetch(url)).text()));
  const counts = texts.join('\n').matchAll(/^medic_observations_total\{[^}]*subject="([^"]+)"[^}]*\} (\S+)/gm);
  return [...counts].map(([, subject, samples]) => ({ subject, samples: Number(samples) }));
}

/**
 * Waits until every cluster has a ticket, or the timeout expires. To limit the load on Temporal, this polls the ticket
 * count, and lists the tickets only once there are as many as clusters. Failed polls are retried, because an overloaded
 * server may not respond.
 */
async function waitForTickets(fleet: WorkerFleet, { clusters }: FleetSize, lostAt: number) {
  const measureIfEnough = async () =>
    (await fleet.client.workflow.count(TICKETS_QUERY)).count < clusters ? null : measureTickets(fleet, lostAt);
  const tickets = await pollUntil(
    () => measureIfEnough().catch(() => null),
    (seen) => seen?.filed === clusters,
    LATE_TICKET_POLLING,
  );
  return tickets ?? measureTickets(fleet, lostAt);
}

/** Counts and times the opened tickets. Exactly one ticket per cluster is expected. */
async function measureTickets({ client }: WorkerFleet, lostAt: number) {
  const afterMs: number[] = [];
  const subjects = new Set<string>();
  for await (const { workflowId, startTime } of client.workflow.list({ query: TICKETS_QUERY })) {
    afterMs.push(startTime.getTime() - lostAt);
    subjects.add(workflowId.slice(0, workflowId.lastIndexOf('/')));
  }
  const sorted = afterMs.sort((a, b) => a - b);
  const after = (share: number) => sorted[Math.floor(share * (sorted.length - 1))];
  return {
    filed: subjects.size,
    inTime: Math.min(subjects.size, afterMs.filter((ms) => ms >= 0 && ms <= BOUNDS.ticketsWithinMs).length),
    others: afterMs.length - subjects.size,
    beforeTheLoss: afterMs.filter((ms) => ms < 0).length,
    afterMs: { first: after(0), half: after(0.5), last: after(1) },
  };
}

await main();
