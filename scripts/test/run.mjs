/**
 * Runs Jest on the groups of tests that the arguments select (see `lanes.mjs`). The last line of output is `N passed, N
 * failed, N skipped`. A run in which no test passed is a failure.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { getBinaryPath } from '../check/tool.mjs';
import { addPackages } from '../setup/main.mjs';
import { countTests, formatCounts, isGreen, listFailures } from './counts.mjs';
import { formatLeftOut, planRun } from './lanes.mjs';
import { keepTimes } from './times.mjs';

/**
 * Tunes V8 for tests, which saves about 9% of the unit tests' CPU time. Inlining is off because test code seldom runs
 * long enough to benefit. Parallel garbage collection is off because all cores are already busy.
 */
const V8_FLAGS = [
  '--no-turbo-inlining',
  '--no-parallel-scavenge',
  '--min-semi-space-size=32',
  '--max-semi-space-size=64',
];

/** Trades memory for CPU time in Temporal, Docker, Kubernetes and other Go programs: less frequent GC, no stack shrinking. */
const GO_ENV = { GOGC: '300', GODEBUG: 'gcshrinkstackoff=1' };

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const { jestArgs, jestEnv, leftOut } = planRun(process.argv.slice(2));
await addPackages('development');

const folder = mkdtempSync(join(tmpdir(), 'medic-test-'));
const reportFile = join(folder, 'report.json');
const timesLog = join(folder, 'times.jsonl');
const exitCode = await runJest(['--json', '--outputFile', reportFile, ...jestArgs]);
const report = existsSync(reportFile) ? JSON.parse(readFileSync(reportFile, 'utf8')) : undefined;
const counts = countTests(report);
for (const line of keepTimes(timesLog)) console.log(line);
rmSync(folder, { recursive: true });

for (const line of listFailures(report, root)) console.log(line);
if (leftOut.length > 0) console.log(formatLeftOut(leftOut));
console.log(formatCounts(counts));
process.exitCode = exitCode || (isGreen(counts) ? 0 : 1);

/** Resolves to Jest's exit code. SIGINT and SIGTERM are forwarded to Jest and to the processes that it started. */
function runJest(args) {
  // Jest needs this flag to run ES modules in a VM context.
  const flags = '--experimental-vm-modules --disable-warning=ExperimentalWarning';
  const env = {
    ...moveCertificatesToNpm(process.env),
    ...GO_ENV,
    ...jestEnv,
    MEDIC_TEST_TIMES: timesLog,
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} ${flags}`.trim(),
  };
  // On a terminal, keep Jest in the foreground process group, so that it can read key presses and Ctrl-C reaches all of
  // its children.
  const detached = !process.stdin.isTTY;
  const child = spawn(process.execPath, [...V8_FLAGS, getBinaryPath(root, 'jest', 'jest'), ...args], {
    cwd: root,
    env,
    detached,
    stdio: 'inherit',
  });
  // Use `on`, not `once`, because the signal can arrive twice. npm forwards a Ctrl-C that the terminal has already
  // delivered.
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.on(signal, () => {
      try {
        process.kill(detached ? -child.pid : child.pid, signal);
      } catch {
        // Jest has already exited.
      }
    });
  return new Promise((resolve) => child.on('close', (code) => resolve(code ?? 1)));
}

/**
 * Replaces NODE_EXTRA_CA_CERTS with npm's `cafile` setting in the environment. When the variable is set, Node parses
 * the certificates at every start, which can triple its start-up time, and tests start Node thousands of times. Only
 * downloads from npm and conda-forge need the certificates, and both read npm's setting.
 */
function moveCertificatesToNpm({ NODE_EXTRA_CA_CERTS: extra, ...env }) {
  if (!extra || !existsSync(extra)) return env;
  const file = join(folder, 'certificates.pem');
  writeFileSync(file, [...rootCertificates, readFileSync(extra, 'utf8')].join('\n'));
  return { npm_config_cafile: file, ...env };
}
