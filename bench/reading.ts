import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { startAgentRun } from '../app/agents/agent-run.js';
import { parseSubject } from '../app/config/subject.js';
import { bringUpFleet, type RunningFleet } from '../app/instance/bring-up-fleet.js';
import { DEFAULT_WAITS } from '../app/worker/settings.js';
import { ticketId } from '../src/domain/ids.js';
import { openTicket } from '../src/domain/ticket/ticket.js';
import { createArchive } from '../src/evidence/archive.js';
import { createFileStore } from '../src/evidence/file-store.js';
import { compiledFile } from '../src/util/package-root.js';
import { getMeasuredCommit } from './commit.js';
import { startSyntheticCluster } from './synthetic-cluster.js';

/*
 * Measures how long `medic tickets` and `medic status` take as separate processes, with many archived and open tickets.
 * The open tickets are for files that no agent accepts, so they are escalated.
 *
 *     node dist/bench/reading.js --archived 10000 --open 500 [--history FILE] [--out FILE] [--note TEXT]
 *
 * Exits with 1 if either command's median wall-clock or CPU time exceeds one second.
 */

const BOUND_MS = 1_000;
const RUNS_PER_COMMAND = 9;
/** Number of healthy clusters monitored during the benchmark. */
const CLUSTERS = 50;
const LIMITS = { turns: 30, looks: 60, acts: 4, tokens: 0, usd: 0, wallMs: 3_600_000 };
const ESCALATION_TIMEOUT_MS = 300_000;
const HISTORY_FILE = 'tests/histories/worker-killed-while-investigating.json';

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      archived: { type: 'string', default: '10000' },
      open: { type: 'string', default: '500' },
      history: { type: 'string', default: HISTORY_FILE },
      out: { type: 'string', default: 'bench/results/reading.json' },
      note: { type: 'string' },
    },
  });
  const [archived, open] = [Number(values.archived), Number(values.open)];
  const home = mkdtempSync(join(tmpdir(), 'medic-reading-'));
  await fillArchive(home, { archived, history: readFileSync(values.history, 'utf8') });
  const clusters = await Promise.all(
    Array.from({ length: CLUSTERS }, (_, id) => startSyntheticCluster({ id, stores: 3, regions: 10 })),
  );
  const running = await bringUpFleet({
    home,
    profile: 'real',
    reasoner: { kind: 'rules' },
    temporal: null,
    ports: {},
    report: () => {},
    subjects: clusters.map(({ endpoint }, id) => buildSubject(endpoint, id)),
  });
  try {
    for (let number = 1; number <= open; number += 1) await openOne(running, number);
    const shown = await waitUntilEscalated(running, open);
    const took = {
      tickets: await measureMedianTimes(home, 'tickets'),
      status: await measureMedianTimes(home, 'status'),
    };
    const passes = Object.values(took).every(
      ({ medianMs, medianCpuMs }) => Math.max(medianMs, medianCpuMs) <= BOUND_MS,
    );
    const whole = {
      bench: 'reading',
      at: new Date().toISOString(),
      commit: getMeasuredCommit(),
      archived,
      open: shown,
      machine: { cores: availableParallelism(), node: process.version, platform: process.platform },
      machineLoad1: loadavg()[0],
      note: values.note,
      took,
      boundMs: BOUND_MS,
      holds: passes,
    };
    mkdirSync(dirname(values.out), { recursive: true });
    writeFileSync(values.out, `${JSON.stringify(whole, undefined, 2)}\n`);
    process.stdout.write(`${JSON.stringify(whole)}\n`);
    process.exitCode = passes ? 0 : 1;
  } finally {
    await running.stop();
    for (const cluster of clusters) cluster.close();
    rmSync(home, { recursive: true, force: true });
  }
}

/** Fills the archive with closed tickets for one subject, each with a real ticket's history. */
async function fillArchive(home: string, { archived, history }: { archived: number; history: string }): Promise<void> {
  const at = '2026-01-02T03:04:05.000Z';
  const newTicket = { id: ticketId('old', 1), subject: 'old', at, violations: [], recurrenceOf: null, flapping: false };
  const ticket = openTicket(newTicket, { environment: 'lab', agent: 'on-call-triage', limits: LIMITS, causes: [] });
  await createArchive({ home }).save({ ticket, closedAt: at, phase: 'resolved', trail: [], report: '#\n', history });
  const record = readFileSync(join(home, 'tickets', 'old-1.json'), 'utf8');
  for (let number = 2; number <= archived; number += 1)
    writeFileSync(join(home, 'tickets', `old-${number}.json`), record.replace('"old/1"', `"old/${number}"`));
}

function buildSubject(endpoint: string, id: number) {
  const subject = parseSubject({
    name: `c${id}`,
    type: 'tikv',
    environment: 'production',
    pd: { endpoints: [endpoint] },
  });
  if (typeof subject === 'string') throw new Error(subject);
  return subject;
}

async function openOne({ client, home }: RunningFleet, number: number): Promise<void> {
  await startAgentRun(
    {
      client,
      evidence: createFileStore({ home }),
      secrets: [],
      now: Date.now,
      nextNumber: async () => number,
      getWaitTimeouts: async () => DEFAULT_WAITS,
    },
    {
      agent: { name: 'files', limits: LIMITS },
      material: [{ name: 'app.log', text: `line ${number}` }],
      title: `app.log of build ${number}`,
      askedBy: null,
      unrouted: 'no agent handles this kind of log',
    },
  );
}

/** Waits until all tickets are escalated or the timeout expires. Returns the number escalated. */
async function waitUntilEscalated({ client }: RunningFleet, open: number): Promise<number> {
  const query = 'WorkflowType = "ticket" AND ExecutionStatus = "Running" AND MedicPhase = "escalated"';
  for (const end = Date.now() + ESCALATION_TIMEOUT_MS; ; await pause(5_000)) {
    const { count } = await client.workflow.count(query);
    if (count >= open || Date.now() > end) return count;
  }
}

/** Returns the median times of a command, run as a separate process as a user would run it. */
async function measureMedianTimes(home: string, commandName: string) {
  const took: CommandTiming[] = [];
  for (let time = 0; time < RUNS_PER_COMMAND; time += 1) took.push(await timeCommand(home, commandName));
  const middle = (metric: keyof CommandTiming) =>
    took.map((each) => each[metric]).sort((a, b) => a - b)[Math.floor(RUNS_PER_COMMAND / 2)] ?? 0;
  return { medianMs: middle('wallMs'), medianCpuMs: middle('cpuMs') };
}

interface CommandTiming {
  readonly wallMs: number;
  readonly cpuMs: number;
}

async function timeCommand(home: string, commandName: string): Promise<CommandTiming> {
  const script = `TIMEFORMAT='%R %U %S'; time "$0" "$@" > /dev/null 2>&1 || true`;
  const commandArgs = ['-c', script, process.execPath, compiledFile('app/cli/main.ts'), commandName, '--home', home];
  const { stderr } = await execa('bash', commandArgs);
  const [wall = 0, user = 0, system = 0] = stderr.trim().split(' ').map(Number);
  return { wallMs: Math.round(1_000 * wall), cpuMs: Math.round(1_000 * (user + system)) };
}

await main();
