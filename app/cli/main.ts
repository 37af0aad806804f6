import { runCommandLine } from './command-line.js';
import { unsetEmptyVariables } from './empty-variables.js';
import { createScreen } from './screen.js';

// `medic timeline 1 | head` closes the pipe early, which is not a failure.
process.stdout.on('error', (error: NodeJS.ErrnoException) => process.exit(error.code === 'EPIPE' ? 0 : 1));

// Keep the process alive. Node 20's `fetch` can miss that a server closed a new connection, and then waits for its
// timeout. The timer behind `AbortSignal.timeout()` does not keep a process alive, so without this interval Node would
// exit with code 13 and no output.
setInterval(() => {}, 60_000);

unsetEmptyVariables(process.env);
const screen = createScreen({ stdout: process.stdout, stderr: process.stderr, env: process.env });
const exitCode = await runCommandLine(process.argv.slice(2), screen);
// Flush the output first, because `process.exit()` discards whatever a pipe has not accepted yet.
await Promise.all(
  [process.stdout, process.stderr].map((stream) => new Promise((resolve) => stream.write('', resolve))),
);
process.exit(exitCode);
