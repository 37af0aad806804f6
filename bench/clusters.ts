import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { parseSubject } from '../app/config/subject.js';
import type { ChildEvent } from '../app/instance/process/supervisor.js';
import { lastLook } from '../chaos/last-look.js';
import { measuredCommit } from './commit.js';
import { type CountedCluster, startCountedCluster, type Traffic } from './counted-cluster.js';
import { costOfAll, groupOf } from './process-cost.js';
import { startWorkerFleet, type WorkerFleet } from './worker-fleet.js';

/*
 * Clusters of others under the care of one Medic: what watching costs while all is well, and what happens when each of them loses a
 * store at the same moment. The clusters are stand-ins that answer from counts.
 *
 *     node dist/bench/clusters.js                                             # 50, 100, 200 and 500 of 3 stores, one size after the other
 *     node dist/bench/clusters.js --clusters 500 --workers 2 --add            # two workers share them; added to what the file has
 *     node dist/bench/clusters.js --clusters 1 --stores 300 --regions 200000 --out bench/results/large-cluster.json
 *
 * With `--out FILE` and `--note TEXT`. Exit 1 when a bound is missed.
 */

const PROFILE = 'real';
const SAMPLE_MS = 5_000;
/** What is promised up to so many clusters: how soon each ticket is there, and what PD is asked for one of them. */
const BOUNDS = {
  ticketsWithinMs: 60_000,
  upToClusters: 200,
  falseTickets: 0,
  requestsPerSecond: 2,
  largestAnswerKb: 1_000,
};
/** Of one core, for the care of a single cluster, however large. */
const WORKER_PERCENT = 5;
const WATCHED_WITHIN_MS = 120_000;
/** The first samples learn which ports are open; afterwards all is as it stays. */
const SETTLE_MS = 25_000;
const CALM_MS = 30_000;
/** After the loss: long enough for the tickets to look around, and for a false one to show. */
const STORM_MS = 75_000;
/** Tickets that are too late by then are waited for, to tell how late. */
const STRAGGLERS = { withinMs: 180_000, everyMs: 5_000 };

interface Numbers {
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
      add: { type: 'boolean', default: false },
      out: { type: 'string', default: 'bench/results/clusters.json' },
      note: { type: 'string' },
    },
  });
  const [stores, regions, workers] = [Number(values.stores), Number(values.regions), Number(values.workers)];
  const sizes = values.add ? sizesIn(values.out) : [];
  mkdirSync(dirname(values.out), { recursive: true });
  for (const clusters of values.clusters.split(',').map(Number)) {
    const size = { clusters, stores, regions, workers };
    const measured = { ...(await measureSize(size)), note: values.note };
    sizes.splice(0, sizes.length, ...sizes.filter((one) => !isSameSize(one, size)), measured);
    sizes.sort((a, b) => a.workers - b.workers || a.clusters - b.clusters);
    const whole = {
      ...{ bench: 'clusters', at: measured.at, profile: PROFILE },
      machine: { cores: availableParallelism(), node: process.version, platform: process.platform },
      ...{
        bounds: boundsOf(size),
        holds: sizes.every(({ clusters, holds }) => holds || clusters > BOUNDS.upToClusters),
        sizes,
      },
    };
    writeFileSync(values.out, `${JSON.stringify(whole, undefined, 2)}\n`);
    process.stdout.write(`${JSON.stringify(measured)}\n`);
    if (!measured.holds) process.exitCode = 1;
  }
}

type Measured = Awaited<ReturnType<typeof measureSize>> & { readonly note: string | undefined };

const sizesIn = (file: string): Measured[] => (JSON.parse(readFileSync(file, 'utf8')) as { sizes: Measured[] }).sizes;

const isSameSize = (one: Numbers, other: Numbers): boolean =>
  one.clusters === other.clusters && one.workers === other.workers;

const boundsOf = ({ clusters }: Numbers) => ({ ...BOUNDS, ...(clusters === 1 && { workerPercent: WORKER_PERCENT }) });

/** One size, from an empty Medic to the tickets of all. */
async function measureSize(size: Numbers) {
  const clusters = await Promise.all(
    Array.from({ length: size.clusters }, (_, id) => startCountedCluster({ id, ...size })),
  );
  const folder = mkdtempSync(join(tmpdir(), 'medic-clusters-'));
  const children: ChildEvent[] = [];
  const subjects = clusters.map(({ endpoint }, id) => subjectAt(endpoint, id));
  const fleet = await startWorkerFleet({ ...{ folder, subjects }, ...size, report: (event) => children.push(event) });
  try {
    const watched = await watchedOf(fleet, size);
    await pause(SETTLE_MS);
    const calm = await measure({ fleet, clusters, forMs: CALM_MS });
    const lostAt = Date.now();
    for (const cluster of clusters) cluster.loseStore();
    const storm = await measure({ fleet, clusters, forMs: STORM_MS });
    const tickets = await lastLook(
      () => ticketsOf(fleet, lostAt),
      ({ filed }) => filed === size.clusters,
      STRAGGLERS,
    );
    const bounds = boundsOf(size);
    const isModest = [calm, storm].every(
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
      ...{ ...size, at: new Date().toISOString(), commit: measuredCommit(), watched, calm, storm, tickets },
      processesThatDied: children.map(({ name }) => name),
      holds: isRight && isModest && children.length === 0,
    };
  } finally {
    await fleet.stop();
    for (const cluster of clusters) cluster.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

function subjectAt(endpoint: string, id: number) {
  const name = `c${String(id).padStart(3, '0')}`;
  const subject = parseSubject({ name, type: 'tikv', environment: 'production', pd: { endpoints: [endpoint] } });
  if (typeof subject === 'string') throw new Error(subject);
  return subject;
}

interface Span {
  readonly fleet: WorkerFleet;
  readonly clusters: readonly CountedCluster[];
  readonly forMs: number;
}

/** What a span of time cost, and whether the samples came when they were due. Memory: at its end. */
async function measure({ fleet, clusters, forMs }: Span) {
  const pids = Object.entries(fleet.processes).map(([name, leader]) => [name, groupOf(leader)] as const);
  const costs = () => pids.map(([name, group]) => ({ name, ...costOfAll(group) }));
  for (const cluster of clusters) cluster.traffic();
  const [began, before, samples] = [performance.now(), costs(), await samplesOf(fleet)];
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
    samplesOfThoseDue: Number((((await samplesOf(fleet)) - samples) / due).toFixed(2)),
    ...busiest(clusters, tookMs),
    machineLoad1: loadavg()[0],
  };
}

/** Of the cluster that was asked most. */
function busiest(clusters: readonly CountedCluster[], tookMs: number) {
  const all: readonly Traffic[] = clusters.map((cluster) => cluster.traffic());
  const most = Math.max(...all.map(({ requests }) => requests));
  return {
    requestsPerSecond: Number(((1_000 * most) / tookMs).toFixed(2)),
    largestAnswerKb: Math.ceil(Math.max(...all.map(({ largestBytes }) => largestBytes)) / 1_000),
  };
}

/** How many clusters have been looked at, and how long after the workers were up that was so; all of them, if it can be had. */
async function watchedOf(fleet: WorkerFleet, size: Numbers) {
  for (const began = performance.now(); ; await pause(500)) {
    const clusters = new Set((await countsOf(fleet)).map(({ subject }) => subject)).size;
    const afterMs = Math.round(performance.now() - began);
    if (clusters === size.clusters || afterMs > WATCHED_WITHIN_MS) return { clusters, afterMs };
  }
}

const samplesOf = async (fleet: WorkerFleet): Promise<number> =>
  (await countsOf(fleet)).reduce((sum, { samples }) => sum + samples, 0);

/** Of all workers. */
async function countsOf({ metricsUrls }: WorkerFleet) {
  const texts = await Promise.all(metricsUrls.map(async (url) => (await fetch(url)).text()));
  const counts = texts.join('\n').matchAll(/^medic_observations_total\{[^}]*subject="([^"]+)"[^}]*\} (\S+)/gm);
  return [...counts].map(([, subject, samples]) => ({ subject, samples: Number(samples) }));
}

/** One ticket for each cluster is right, and nothing else. */
async function ticketsOf({ client }: WorkerFleet, lostAt: number) {
  const afterMs: number[] = [];
  const subjects = new Set<string>();
  for await (const { workflowId, startTime } of client.workflow.list({ query: 'WorkflowType = "ticket"' })) {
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
