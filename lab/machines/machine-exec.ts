import { spawn } from 'node:child_process';
import { MedicError } from '../../src/domain/errors.js';
import type { LabHosts } from '../labd/client.js';
import { type ProcessIdentity, readProcessStatus } from '../labd/process-status.js';
import { getLabMarkerEnv } from './leftovers.js';
import { findInitPid } from './processes.js';
import { runSystemCommand, SYSTEM_ENV } from './system.js';

/** Runs a program as root inside a machine. */
export const runInMachine = (dir: string, name: string, command: readonly string[]): Promise<string> =>
  run([...buildEnterCommand(dir, name), ...command]);

/** Returns shell access to a lab's machines and to the computer that hosts them. */
export function createLabHosts(dir: string): LabHosts {
  const shell = (name: string | null, script: string) => [
    ...(name === null ? [] : buildEnterCommand(dir, name)),
    ...['bash', '-c', script],
  ];
  return {
    run: async (name, script) => run(shell(name, script)),
    runLater: (name, script, seconds) => runLater(dir, shell(name, script), seconds),
  };
}

const run = ([program = '', ...args]: readonly string[]): Promise<string> => runSystemCommand(program, args);

function buildEnterCommand(dir: string, name: string): readonly string[] {
  const init = findInitPid(dir, name);
  if (init === undefined)
    throw new MedicError('MEDIC_LAB_FAILED', `machine ${name} is not running`, 'Start the lab again.');
  return ['nsenter', '-t', String(init), '-m', '-u', '-i', '-n', '-p', '--'];
}

/**
 * Runs a command after a delay. The shell waits with its built-in `read` instead of `sleep`, so killing the shell
 * leaves no child process behind. The shell has the environment variable that marks the lab's processes, so that lab
 * teardown kills it.
 */
function runLater(dir: string, command: readonly string[], seconds: number): ProcessIdentity {
  const wait = `exec 3<> <(:); read -r -t ${seconds} -u 3; exec "$@"`;
  const child = spawn('bash', ['-c', wait, 'bash', ...command], {
    detached: true,
    stdio: 'ignore',
    env: { ...SYSTEM_ENV, ...getLabMarkerEnv(dir) },
  });
  child.unref();
  const pid = child.pid ?? 0;
  return { pid, start: readProcessStatus(pid)?.start ?? '' };
}
