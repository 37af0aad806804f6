import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { getMeasuredCommit } from '../app/eval/commit.js';
import { compiledFile } from '../src/util/package-root.js';
import { median } from '../src/util/statistics.js';
import { HISTORY_FILE, withManyTickets } from './many-tickets.js';

/*
 * Measures how long `medic tickets` and `medic status` take as separate processes, with many archived and open tickets.
 *
 *     node dist/bench/reading.js --archived 10000 --open 500 [--history FILE] [--out FILE] [--note TEXT]
 *
 * Exits with 1 if either command's median wall-clock or CPU time exceeds one second.
 */

const BOUND_MS = 1_000;
const RUNS_PER_COMMAND = 9;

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
  await withManyTickets({ archived, open, history: values.history }, async ({ home }, shown) => {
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
  });
}

/** Returns the median times of a command, run as a separate process as a user would run it. */
async function measureMedianTimes(home: string, commandName: string) {
  const took: CommandTiming[] = [];
  for (let time = 0; time < RUNS_PER_COMMAND; time += 1) took.push(await timeCommand(home, commandName));
  return { medianMs: median(took.map(({ wallMs }) => wallMs)), medianCpuMs: median(took.map(({ cpuMs }) => cpuMs)) };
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
