import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MedicError } from '../../src/domain/errors.js';
import { compiledFile } from '../../src/util/package-root.js';
import type { Lab } from '../labd/client.js';
import { isAlive, signalProcess } from '../labd/process-status.js';
import { connectMachines } from './client.js';
import type { MachineClusterSpec } from './cluster.js';
import { removeLeftovers } from './leftovers.js';
import { removeTree } from './mounts.js';
import { readMachinesRecord } from './record.js';
import { ensureRootFs } from './root-fs.js';
import { requireMachines } from './system.js';

export interface LaunchMachinesOptions {
  readonly dir: string;
  readonly spec: MachineClusterSpec;
  /**
   * Lifetime of the machines. With `pipe`, they stop when this process exits. With `none`, they run until
   * `stopMachines` is called.
   */
  readonly parentLink: 'pipe' | 'none';
  /** Receives progress messages for slow steps. */
  readonly onProgress: (what: string) => void;
}

const READY_TIMEOUT_MS = 120_000;

/**
 * Starts a test cluster whose hosts are systemd-nspawn containers ("machines"). Deletes the data of any earlier cluster
 * in `dir`.
 *
 * @returns The lab, once the machines respond. The cluster may not be healthy yet.
 * @throws MedicError `MEDIC_LAB_NO_MACHINES`, `MEDIC_LAB_RUNNING` or `MEDIC_LAB_FAILED`.
 */
export async function launchMachines({
  dir: folder,
  spec,
  parentLink,
  onProgress,
}: LaunchMachinesOptions): Promise<Lab> {
  const dir = resolve(folder);
  requireMachines();
  const before = readMachinesRecord(dir);
  if (before && isAlive(before.keeper))
    throw new MedicError('MEDIC_LAB_RUNNING', `lab machines are already running in ${dir}`, ALREADY_RUNNING_HINT);
  await removeLeftovers(dir);
  await removeTree(dir);
  await ensureRootFs(onProgress);
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  const log = join(dir, 'keeper.log');
  const output = openSync(log, 'w', 0o600);
  const args = [compiledFile('lab/machines/main.ts'), '--dir', dir, '--wish', JSON.stringify(spec)];
  const child = spawn(process.execPath, [...args, ...(parentLink === 'none' ? ['--detach'] : [])], {
    stdio: [parentLink === 'pipe' ? 'pipe' : 'ignore', output, output],
    // Detach the child so that Ctrl-C in the terminal reaches only the parent, which then shuts the machines down
    // cleanly.
    detached: true,
  });
  closeSync(output);
  child.stdin?.on('error', () => undefined);
  child.unref();
  for (const until = performance.now() + READY_TIMEOUT_MS; performance.now() < until; ) {
    if (readMachinesRecord(dir)?.keeper.pid === child.pid) return connectMachines(dir);
    if (child.exitCode !== null || child.signalCode !== null) break;
    await sleep(100);
  }
  child.kill('SIGTERM');
  const lastLogLine = readFileSync(log, 'utf8').trim().split('\n').at(-1) || 'the lab machines did not respond in time';
  throw new MedicError('MEDIC_LAB_FAILED', lastLogLine, `Read ${log}.`);
}

const ALREADY_RUNNING_HINT = 'Use the running machines, or stop them with `./medic lab down --machines`.';
const STOP_TIMEOUT_MS = 40_000;

/**
 * Stops the machines of the lab in a directory, whichever process started them. Also cleans up anything left behind if
 * that process was killed. `atOnce` skips the clean shutdown, and is for machines whose data is no longer needed.
 */
export async function stopMachines(folder: string, { atOnce = false } = {}): Promise<'ended' | 'not-running'> {
  const dir = resolve(folder);
  if (atOnce) await removeLeftovers(dir);
  const keeper = readMachinesRecord(dir)?.keeper;
  const wasSignalled = keeper !== undefined && signalProcess(keeper, 'SIGTERM') === 'sent';
  for (const until = performance.now() + STOP_TIMEOUT_MS; keeper && isAlive(keeper) && performance.now() < until; )
    await sleep(50);
  if (keeper) signalProcess(keeper, 'SIGKILL');
  return (await removeLeftovers(dir)) || wasSignalled ? 'ended' : 'not-running';
}

/** Checks whether the machines of the lab in a directory are running, whichever process started them. */
export function areMachinesRunning(folder: string): boolean {
  const keeper = readMachinesRecord(resolve(folder))?.keeper;
  return keeper !== undefined && isAlive(keeper);
}
