import { type ChildProcess, spawn } from 'node:child_process';
import { chmodSync, closeSync, mkdirSync, openSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MedicError } from '../../src/domain/errors.js';
import { wrapInOwnCgroup } from './control-groups.js';
import { getLabMarker, getLabMarkerEnv, MACHINE_NAME_VARIABLE } from './leftovers.js';
import { getLabTag, type LabNetwork } from './network.js';
import { runSystemCommand, SYSTEM_ENV } from './system.js';

/** Specification of one Debian machine with systemd, sshd, journald, sudo and its own network stack. */
export interface MachinePlan {
  /** The machine's host name. */
  readonly name: string;
  readonly address: string;
  /** A root file system of its own, in place of the lab's. See `ensureRootFsWith`. */
  readonly rootFs?: string;
  /** Files and directories to bind-mount read-only from the computer that hosts the lab. */
  readonly mounts?: readonly { readonly source: string; readonly target: string }[];
  /** A small in-memory file system mounted at the given directory. */
  readonly volume?: { readonly target: string; readonly mib: number };
  /** Files to write to the machine before it starts. */
  readonly files?: readonly MachineFile[];
}

export type MachineFile =
  | { readonly path: string; readonly text: string; readonly mode?: number }
  | { readonly path: string; readonly linkTo: string };

/** Resources shared by all machines in a lab. */
export interface SharedResources {
  readonly dir: string;
  /** Path of the shared read-only root file system. See `ensureRootFs`. */
  readonly rootFs: string;
  readonly network: LabNetwork;
}

/** Returns the path at which a running machine's file system is visible from outside that machine. */
export const getMachineRoot = (dir: string, name: string): string => join(dir, 'machines', name, 'root');

/**
 * Mounts a machine's overlay file system and writes its files. The layer paths are relative to the machine's folder,
 * because overlayfs would treat commas and colons in an absolute path as separators.
 */
export async function prepareFileSystem(
  { name, address, files = [] }: MachinePlan,
  { dir, rootFs }: SharedResources,
): Promise<void> {
  const folder = join(dir, 'machines', name);
  for (const part of ['root', 'changes', 'work']) mkdirSync(join(folder, part), { recursive: true });
  rmSync(join(folder, 'base'), { force: true });
  symlinkSync(rootFs, join(folder, 'base'));
  const layers = 'lowerdir=base,upperdir=changes,workdir=work';
  await runSystemCommand('mount', ['-t', 'overlay', '-o', layers, 'medic', getMachineRoot(dir, name)], folder);
  for (const file of [...listBaseFiles(name, address), ...files]) writeMachineFile(getMachineRoot(dir, name), file);
}

/** systemd units to mask, because they slow down every boot and the lab's containers do not need them. */
const MASKED_UNITS = [
  'dev-hugepages.mount',
  ...['tmpfiles-setup-dev', 'sysusers', 'update-utmp', 'update-utmp-runlevel', 'network-generator', 'remount-fs'].map(
    (name) => `systemd-${name}.service`,
  ),
];

const listBaseFiles = (name: string, address: string): readonly MachineFile[] => [
  ...MASKED_UNITS.map((unit) => ({ path: `/etc/systemd/system/${unit}`, linkTo: '/dev/null' })),
  { path: '/etc/hostname', text: `${name}\n` },
  { path: '/etc/hosts', text: `127.0.0.1 localhost\n${address} ${name}\n` },
  {
    path: '/etc/systemd/network/10-lab.network',
    text: `[Match]\nName=host0\n[Network]\nAddress=${address}/24\nLinkLocalAddressing=no\nIPv6AcceptRA=no\n`,
  },
];

function writeMachineFile(root: string, file: MachineFile): void {
  const destination = join(root, file.path);
  mkdirSync(dirname(destination), { recursive: true });
  rmSync(destination, { force: true });
  if ('linkTo' in file) return symlinkSync(file.linkTo, destination);
  writeFileSync(destination, file.text);
  chmodSync(destination, file.mode ?? 0o644);
}

/** A machine that has been powered on. */
export interface Machine {
  readonly name: string;
  /** Resolves when the machine's sshd responds. */
  readonly ready: Promise<void>;
  /** Shuts the machine down cleanly. If that takes too long, `removeLeftovers` kills the remaining processes later. */
  stop(): Promise<void>;
}

const READY_TIMEOUT_MS = 60_000;
const STOP_TIMEOUT_MS = 25_000;

/** Powers on a machine whose file system has been prepared. */
export function powerOnMachine(
  { name, address, mounts = [], volume }: MachinePlan,
  { dir, network }: SharedResources,
): Machine {
  const console = join(dir, 'logs', `${name}.console`);
  const log = openSync(console, 'w', 0o600);
  const args = [
    ...['--quiet', '--boot', '--settings=no', '--register=no', '--console=pipe', '--link-journal=no'],
    ...['--resolv-conf=off', '--timezone=off', '--capability=CAP_NET_ADMIN', `--network-bridge=${network.bridge}`],
    ...[`--directory=${getMachineRoot(dir, name)}`, `--machine=${name}-${getLabTag(dir)}`, `--hostname=${name}`],
    ...[`--setenv=${getLabMarker(dir)}`, `--setenv=${MACHINE_NAME_VARIABLE}=${name}`],
    ...(volume ? [`--tmpfs=${escapeMountPath(volume.target)}:size=${volume.mib}M,mode=0755`] : []),
    ...mounts.map(({ source, target }) => `--bind-ro=${escapeMountPath(source)}:${escapeMountPath(target)}`),
  ];
  const [program, ...rest] = wrapInOwnCgroup(`${getLabTag(dir)}-${name}`, ['systemd-nspawn', ...args]);
  const child = spawn(program, rest, {
    detached: true,
    stdio: ['ignore', log, log],
    env: { ...SYSTEM_ENV, ...getLabMarkerEnv(dir) },
  });
  closeSync(log);
  const exited = new Promise<void>((resolve) => child.once('exit', () => resolve()).once('error', () => resolve()));
  const ready = waitForSsh({ name, address, child, console });
  ready.catch(() => undefined);
  return {
    name,
    ready,
    async stop() {
      child.kill('SIGTERM');
      await Promise.race([exited, sleep(STOP_TIMEOUT_MS, undefined, { ref: false })]);
    },
  };
}

const escapeMountPath = (path: string): string => path.replaceAll(/[\\:]/g, (character) => `\\${character}`);

interface BootingMachine {
  readonly name: string;
  readonly address: string;
  readonly child: ChildProcess;
  readonly console: string;
}

async function waitForSsh({ name, address, child, console }: BootingMachine): Promise<void> {
  const until = performance.now() + READY_TIMEOUT_MS;
  while (!(await hasSshBanner(address))) {
    const ended = child.exitCode ?? child.signalCode;
    if (ended !== null) throw new MedicError('MEDIC_LAB_FAILED', `${name} exited (${ended})`, `Read ${console}.`);
    if (performance.now() > until)
      throw new MedicError('MEDIC_LAB_FAILED', `${name} is not responding over SSH`, `Read ${console}.`);
    await sleep(100);
  }
}

/** Checks whether sshd sends its banner. */
const hasSshBanner = (host: string): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host, port: 22, timeout: 1_000 });
    const end = (is: boolean) => {
      socket.destroy();
      resolve(is);
    };
    socket.once('data', (chunk) => end(chunk.toString('latin1').startsWith('SSH-')));
    socket
      .once('error', () => end(false))
      .once('timeout', () => end(false))
      .once('close', () => end(false));
  });
