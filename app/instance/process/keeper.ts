/**
 * Wrapper that runs a program and stops it when the parent exits or sends SIGTERM. It is used for the Temporal server,
 * which cannot detect its parent's exit. The program stays in the wrapper's process group, so killing that group ends
 * both.
 *
 * Usage: keeper.js TERM_TO_KILL_MS COMMAND ARGUMENT...
 */
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { dieWithParent } from './die-with-parent.js';

const [termToKillMs, command = '', ...args] = process.argv.slice(2);
// Temporal creates its database, which holds every open ticket, with the default mode.
process.umask(0o077);
const childProcess = spawn(command, args, { stdio: ['ignore', 'inherit', 'inherit'] });

const childExited = new Promise<number>((resolve) => {
  childProcess.once('exit', (code, signal) => resolve(code ?? 128 + (signal ? constants.signals[signal] : 0)));
  childProcess.once('error', (error) => {
    process.stderr.write(`keeper: ${error.message}\n`);
    resolve(127);
  });
});

async function stopChild(): Promise<void> {
  childProcess.kill('SIGTERM');
  setTimeout(() => childProcess.kill('SIGKILL'), Number(termToKillMs));
  await childExited;
}

dieWithParent({ cleanup: stopChild });
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, () => void stopChild());
process.exit(await childExited);
