import { spawn } from 'node:child_process';
import { MedicError } from '../../src/domain/errors.js';
import type { LabHosts } from '../labd/client.js';
import { lookAtProcess, type ProcessIdentity } from '../labd/process-look.js';
import { markedEnv } from './leftovers.js';
import { initOf } from './processes.js';
import { SYSTEM_ENV, system } from './system.js';

/** Runs a program as root inside a machine. */
export const inside = (dir: string, name: string, command: readonly string[]): Promise<string> =>
  run([...enter(dir, name), ...command]);

/** Returns shell access to a lab's machines and the underlying machine. */
export function hostsOf(dir: string): LabHosts {
  const shell = (name: string | null, script: string) => [
    ...(name === null ? [] : enter(dir, name)),
    ...['bash', '-c', script],
  ];
  return {
    run: async (name, script) => run(shell(name, script)),
    runLater: (name, script, seconds) => runLater(dir, shell(name, script), seconds),
  };
}

const run = ([program = '', ...args]: readonly string[]): Promise<string> => system(program, args);

function enter(dir: string, name: string): readonly string[] {
  const init = initOf(dir, name);
  if (init === undefined)
    throw new MedicError('MEDIC_LAB_FAILED', `the machine ${name} is off`, 'Start the lab again.');
  return ['nsenter', '-t', String(init), '-m', '-u', '-i', '-n', '-p', '--'];
}

/**
 * Runs a command after a delay. The waiting shell has no child process, and it carries the lab's marker so that
 * teardown kills it.
 */
function runLater(dir: string, command: readonly string[], seconds: number): ProcessIdentity {
  const wait = `exec 3<> <(:); read -r -t ${seconds} -u 3; exec "$@"`;
  const child = spawn('bash', ['-c', wait, 'bash', ...command], {
    detached: true,
    stdio: 'ignore',
    env: { ...SYSTEM_ENV, ...markedEnv(dir) },
  });
  child.unref();
  const pid = child.pid ?? 0;
  return { pid, start: lookAtProcess(pid)?.start ?? '' };
}
