import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseSubject } from '../../app/config/subject.js';
import { bringUpFleet, type RunningFleet } from '../../app/instance/bring-up-fleet.js';

/** Real servers that stay healthy through a series of maintenance steps. */
export interface SoakTarget {
  /** The entries of `subjects` in medic.yaml. */
  readonly subjects: readonly Record<string, unknown>[];
  readonly steps: readonly { readonly name: string; run(): Promise<void> }[];
  start(): Promise<void>;
  /** Sends requests until the signal aborts, and returns their counts. */
  load(signal: AbortSignal): Promise<{ readonly sent: number; readonly succeeded: number }>;
  stop(): Promise<void>;
}

export interface SoakOptions {
  readonly bench: string;
  readonly minutes: number;
  /** The first of three ports for Medic itself. */
  readonly medicPort: number;
  createTarget(folder: string): SoakTarget;
}

const MAX_SAMPLE_AGE_S = 30;

const log = (text: string) => process.stdout.write(`${new Date().toISOString()} ${text}\n`);

/** Throws `EADDRINUSE` if another program listens on the port, so that no request is ever sent to that program. */
export async function assertPortIsFree(port: number, host = '127.0.0.1'): Promise<void> {
  const server = createServer().listen(port, host);
  await once(server, 'listening');
  await once(server.close(), 'close');
}

/**
 * Monitors the target through its maintenance steps. Sets the exit code to 1, and keeps Medic's data, if a ticket opens
 * or if Medic was not monitoring at the end.
 */
export async function runSoak({ bench, minutes, medicPort, createTarget }: SoakOptions): Promise<void> {
  if (!(minutes > 0 && Number.isInteger(medicPort)))
    throw new Error('--minutes and --first-port must be positive numbers.');
  const stopping = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => stopping.abort());
  const folder = mkdtempSync(join(tmpdir(), `medic-${bench}-`));
  const target = createTarget(folder);
  let running: RunningFleet | undefined;
  let hasFailed = true;
  try {
    await target.start();
    running = await startMedic(target, join(folder, 'home'), medicPort);
    log(`monitoring for ${minutes} minutes; metrics are at ${running.metricsUrl}`);
    const [requests] = await Promise.all([
      target.load(stopping.signal),
      runSteps(target, minutes * 60_000, stopping.signal).finally(() => stopping.abort()),
    ]);
    const tickets = await listTickets(running);
    const monitoredSubjects = await countMonitoredSubjects(running);
    hasFailed = tickets.length > 0 || monitoredSubjects < target.subjects.length;
    log(JSON.stringify({ bench, minutes, requests, monitoredSubjects, tickets, passed: !hasFailed }));
    process.exitCode = hasFailed ? 1 : 0;
  } finally {
    await running?.stop();
    await target.stop();
    if (hasFailed) log(`Medic's data is kept in ${join(folder, 'home')}`);
    else rmSync(folder, { recursive: true, force: true });
  }
}

function startMedic(target: SoakTarget, home: string, port: number): Promise<RunningFleet> {
  const subjects = target.subjects.map((entry) => {
    return parseSubject({ environment: 'production', ...entry });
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

/** Starts the steps at even intervals, with a quiet period before the first and after the last. */
async function runSteps({ steps }: SoakTarget, durationMs: number, signal: AbortSignal): Promise<void> {
  const startMs = performance.now();
  const waitForSlot = (slot: number) =>
    pause(Math.max(0, startMs + (slot * durationMs) / (steps.length + 1) - performance.now()), undefined, { signal });
  for (const [index, { name, run }] of steps.entries()) {
    await waitForSlot(index + 1);
    log(`${name} started`);
    await run();
    log(`${name} returned`);
  }
  await waitForSlot(steps.length + 1);
}

async function listTickets({ client }: RunningFleet): Promise<readonly string[]> {
  const tickets: string[] = [];
  for await (const { workflowId, startTime } of client.workflow.list({ query: 'WorkflowType = "ticket"' }))
    tickets.push(`${workflowId} at ${startTime.toISOString()}`);
  return tickets;
}

/**
 * Counts the services that have a recent sample. This confirms that Medic was really monitoring them while it opened no
 * tickets.
 */
async function countMonitoredSubjects({ metricsUrl }: RunningFleet): Promise<number> {
  const text = await (await fetch(metricsUrl)).text();
  const ages = [...text.matchAll(/^medic_last_observation_age_seconds\S* (\S+)$/gm)];
  return ages.filter(([, seconds]) => Number(seconds) < MAX_SAMPLE_AGE_S).length;
}
