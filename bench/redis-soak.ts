import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { parseSubject } from '../app/config/subject.js';
import { bringUpFleet, type RunningFleet } from '../app/instance/bring-up-fleet.js';
import { resolveRedisProgram } from '../lab/redis/program.js';
import { Deployments } from './redis-soak/deployments.js';

/*
 * Checks that healthy Redis deployments open no ticket. Medic monitors a real Sentinel deployment and a real Redis
 * Cluster under a light write load, through two Sentinel failovers and two reshardings.
 *
 *     node dist/bench/redis-soak.js [--minutes 60] [--first-port 9700]
 *
 * Uses 15 loopback ports from the first, and six cluster bus ports 10,000 higher. Exits with 1 if a ticket opens or
 * if Medic was not monitoring at the end. In that case the folder with Medic's data is kept.
 */

const WRITE_INTERVAL_MS = 50;
const MAX_SAMPLE_AGE_S = 30;

const log = (text: string) => process.stdout.write(`${new Date().toISOString()} ${text}\n`);

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: { minutes: { type: 'string', default: '60' }, 'first-port': { type: 'string', default: '9700' } },
  });
  const [minutes, firstPort] = [Number(values.minutes), Number(values['first-port'])];
  if (!(minutes > 0 && Number.isInteger(firstPort)))
    throw new Error('--minutes and --first-port must be positive numbers.');
  const stopping = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => stopping.abort());
  const folder = mkdtempSync(join(tmpdir(), 'medic-redis-soak-'));
  const deployments = new Deployments(await resolveRedisProgram(), folder, firstPort);
  let running: RunningFleet | undefined;
  let isEvidence = false;
  try {
    await deployments.start();
    running = await startMedic(deployments, join(folder, 'home'), firstPort + 12);
    log(`monitoring for ${minutes} minutes; metrics are at ${running.metricsUrl}`);
    const [writes] = await Promise.all([
      writeUntilStopped(deployments, stopping.signal),
      runMaintenance(deployments, minutes * 60_000, stopping.signal).finally(() => stopping.abort()),
    ]);
    const tickets = await listTickets(running);
    const monitoredSubjects = await countMonitoredSubjects(running);
    isEvidence = tickets.length > 0 || monitoredSubjects < 2;
    log(JSON.stringify({ bench: 'redis-soak', minutes, writes, monitoredSubjects, tickets, passed: !isEvidence }));
    process.exitCode = isEvidence ? 1 : 0;
  } finally {
    await running?.stop();
    await deployments.stop();
    if (isEvidence) log(`Medic's data is kept in ${join(folder, 'home')}`);
    else rmSync(folder, { recursive: true, force: true });
  }
}

function startMedic({ sentinel, clusterNode }: Deployments, home: string, port: number): Promise<RunningFleet> {
  const subjects = Object.entries({ sentinel, cluster: clusterNode }).map(([name, address]) => {
    const subject = parseSubject({ name, type: 'redis', environment: 'production', redis: { endpoints: [address] } });
    if (typeof subject === 'string') throw new Error(subject);
    return subject;
  });
  return bringUpFleet({
    home,
    profile: 'real',
    reasoner: { kind: 'rules' },
    temporal: null,
    ports: { temporal: port, ui: port + 1, metrics: port + 2 },
    report: () => undefined,
    subjects,
  });
}

async function writeUntilStopped(deployments: Deployments, signal: AbortSignal) {
  const writes = { sent: 0, succeeded: 0 };
  while (!signal.aborted) {
    writes.succeeded += await deployments.write();
    writes.sent += 2;
    await pause(WRITE_INTERVAL_MS);
  }
  return writes;
}

/** Spreads the maintenance steps evenly over the run, with a quiet period before each and after the last. */
async function runMaintenance(deployments: Deployments, durationMs: number, signal: AbortSignal): Promise<void> {
  const steps = [
    { name: 'Sentinel failover', run: () => deployments.failOver() },
    { name: 'resharding', run: () => deployments.reshard(0, 1) },
    { name: 'second Sentinel failover', run: () => deployments.failOver() },
    { name: 'second resharding', run: () => deployments.reshard(1, 2) },
  ];
  const wait = () => pause(durationMs / (steps.length + 1), undefined, { signal });
  for (const { name, run } of steps) {
    await wait();
    log(`${name} started`);
    await run();
    log(`${name} returned`);
  }
  await wait();
}

async function listTickets({ client }: RunningFleet): Promise<readonly string[]> {
  const tickets: string[] = [];
  for await (const { workflowId, startTime } of client.workflow.list({ query: 'WorkflowType = "ticket"' }))
    tickets.push(`${workflowId} at ${startTime.toISOString()}`);
  return tickets;
}

/** Counts the subjects with a recent sample, to show that the absence of tickets is not an absence of monitoring. */
async function countMonitoredSubjects({ metricsUrl }: RunningFleet): Promise<number> {
  const text = await (await fetch(metricsUrl)).text();
  const ages = [...text.matchAll(/^medic_last_observation_age_seconds\S* (\S+)$/gm)];
  return ages.filter(([, seconds]) => Number(seconds) < MAX_SAMPLE_AGE_S).length;
}

await main();
