import { setFlagsFromString } from 'node:v8';
import { formatErrorLine } from '../../src/domain/errors.js';
import { runCommandLine } from './command-line.js';
import { unsetEmptyVariables } from './empty-variables.js';
import { EXIT } from './exit-codes.js';
import { toInstallError } from './install-errors.js';
import { createScreen } from './screen.js';

// Node 20 spends up to a quarter of a command's CPU time on optimising code that runs only while modules load. This makes
// it wait 15 times as long, so hot loops are still optimised. Later versions do not have this flag.
if (process.versions.node.startsWith('20.')) setFlagsFromString('--interrupt-budget=1000000');

let hasLostOutput = false;
process.stdout.on('error', ({ code }: NodeJS.ErrnoException) => {
  // `medic ticket timeline 1 | head` closes the pipe early, which is not a failure.
  if (code !== 'ENOSPC' && code !== 'EDQUOT') process.exit(code === 'EPIPE' ? 0 : 1);
  // `medic up > log` must keep running while the log's disk is full.
  hasLostOutput = true;
});

// Keep the process alive. Node 20's `fetch` can miss that a server closed a new connection, and then waits for its
// timeout. The timer behind `AbortSignal.timeout()` does not keep a process alive, so without this interval Node would
// exit with code 13 and no output.
setInterval(() => {}, 60_000);

unsetEmptyVariables(process.env);
const screen = createScreen({ stdout: process.stdout, stderr: process.stderr, env: process.env });
// If a CommonJS package fails to load, Node crashes with the error even though the importer catches it.
process.on('uncaughtExceptionMonitor', (error) => {
  const known = toInstallError(error);
  if (!known) return;
  screen.err(formatErrorLine(known));
  process.exit(EXIT.failure);
});
const exitCode = await runCommandLine(process.argv.slice(2), screen);
// Flush the output first, because `process.exit()` discards whatever a pipe has not accepted yet.
await Promise.all(
  [process.stdout, process.stderr].map((stream) => new Promise((resolve) => stream.write('', resolve))),
);
process.exit(hasLostOutput ? 1 : exitCode);
