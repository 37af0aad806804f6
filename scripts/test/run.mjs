/**
 * Runs jest and prints `N passed, N failed, N skipped` as the last line, computed from jest's JSON report. Arguments
 * are passed to jest. Running no tests counts as a failure.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { setPriority, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { binaryOf } from '../check/tool.mjs';
import { countsLine, countTests, isGreen, sumOf } from './counts.mjs';
import { passesFor } from './passes.mjs';

/** Timeout multiplier for waits in low-priority tests (`tests/support/until.ts`). */
const PATIENCE = '5';

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const folder = mkdtempSync(join(tmpdir(), 'medic-test-'));

let isStopped = false;
const running = new Set();
// Use `on` rather than `once`, because npm forwards a Ctrl-C that the terminal has already sent.
for (const signal of ['SIGINT', 'SIGTERM'])
  process.on(signal, () => {
    isStopped = true;
    for (const end of running) end(signal);
  });

const { runs, besides } = passesFor(process.argv.slice(2));
const beside = besides.map(jestBeside);
const ended = [];
for (const args of runs) if (!isStopped) ended.push(await jest(args));
ended.push(...(await Promise.all(beside)));
rmSync(folder, { recursive: true });
const green = ended.every(({ exitCode, counts }) => exitCode === 0 && isGreen(counts));
console.log(countsLine(sumOf(ended.map(({ counts }) => counts))));
process.exitCode = green ? 0 : (ended.find(({ exitCode }) => exitCode !== 0)?.exitCode ?? 1);

/**
 * Runs jest. On a terminal it stays in the foreground, so that it can prompt and Ctrl-C reaches all of its child
 * processes.
 */
function jest(args) {
  return start(args, { stdio: 'inherit', detached: !process.stdin.isTTY }).result;
}

/** Runs jest at low priority. Its output is buffered until it ends, so that it does not interleave with other runs. */
async function jestBeside({ args, nice }) {
  const env = { MEDIC_TEST_PATIENCE: PATIENCE };
  const { child, result } = start(args, { stdio: ['ignore', 'pipe', 'pipe'], detached: true, env });
  yieldToOthers(child.pid, nice);
  const [out, errors] = await Promise.all([text(child.stdout), text(child.stderr)]);
  process.stdout.write(out);
  process.stderr.write(errors);
  return result;
}

/**
 * Lowers a process's CPU priority. Under contention, a nice value of 10 gets about 10% of the normal share. Where Linux
 * groups processes by session (autogroup), process priority applies only within the session, so the session's priority
 * is set too.
 */
function yieldToOthers(pid, nice) {
  setPriority(pid, nice);
  const session = `/proc/${pid}/autogroup`;
  if (existsSync(session)) writeFileSync(session, String(nice));
}

function start(extra, options) {
  const file = join(mkdtempSync(join(folder, 'run-')), 'report.json');
  const args = [binaryOf(root, 'jest', 'jest'), '--json', '--outputFile', file, ...extra];
  // jest needs this flag to run ES modules in a VM context. The warning is disabled because it would appear in every
  // run.
  const NODE_OPTIONS =
    `${process.env.NODE_OPTIONS ?? ''} --experimental-vm-modules --disable-warning=ExperimentalWarning`.trim();
  const env = { ...process.env, ...options.env, NODE_OPTIONS };
  const child = spawn(process.execPath, args, { ...options, cwd: root, env });
  // A Temporal server does not exit with the jest process that started it, so signal the whole process group.
  const end = (signal) => {
    try {
      process.kill(options.detached ? -child.pid : child.pid, signal);
    } catch {
      // The process has already exited.
    }
  };
  running.add(end);
  const closed = new Promise((resolve) => child.on('close', (code) => resolve(code ?? 1)));
  const result = closed.then((exitCode) => {
    running.delete(end);
    return { exitCode, counts: countTests(existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined) };
  });
  return { child, result };
}
