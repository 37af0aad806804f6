import { type ChildProcess, spawn } from 'node:child_process';
import { chmodSync, closeSync, mkdirSync, openSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MedicError } from '../../src/domain/errors.js';
import { ownGroup } from './control-groups.js';
import { markedEnv, markOf, NAME_MARK } from './leftovers.js';
import { type LabNetwork, tagOf } from './network.js';
import { SYSTEM_ENV, system } from './system.js';

/** Specification of one Debian machine with systemd, sshd, journald, sudo and its own network stack. */
export interface MachinePlan {
  /** The machine's host name. */
  readonly name: string;
  readonly address: string;
  /** Files and directories of the underlying machine to bind-mount read-only. */
  readonly sees?: readonly { readonly here: string; readonly there: string }[];
  /** A small in-memory file system mounted at the given directory. */
  readonly volume?: { readonly there: string; readonly mib: number };
  /** Files to write to the machine before it starts. */
  readonly files?: readonly MachineFile[];
}

export type MachineFile =
  | { readonly path: string; readonly text: string; readonly mode?: number }
  | { readonly path: string; readonly linkTo: string };

/** Resources shared by all machines in a lab. */
export interface Grounds {
  readonly dir: string;
  /** See `provideRootFs`. */
  readonly rootFs: string;
  readonly network: LabNetwork;
}

/** Returns the path of a running machine's file system on the underlying machine. */
export const rootOf = (dir: string, name: string): string => join(dir, 'machines', name, 'root');

/**
 * Mounts a machine's overlay file system and writes its files. The layer paths are relative to `cwd`, because overlayfs
 * treats commas and colons in its options as separators.
 */
export async function furnish({ name, address, files = [] }: MachinePlan, { dir, rootFs }: Grounds): Promise<void> {
  const folder = join(dir, 'machines', name);
  for (const part of ['root', 'changes', 'work']) mkdirSync(join(folder, part), { recursive: true });
  rmSync(join(folder, 'base'), { force: true });
  symlinkSync(rootFs, join(folder, 'base'));
  const layers = 'lowerdir=base,upperdir=changes,workdir=work';
  await system('mount', ['-t', 'overlay', '-o', layers, 'medic', rootOf(dir, name)], folder);
  for (const file of [...ownFiles(name, address), ...files]) put(rootOf(dir, name), file);
}

/** Units to mask, because they slow down every boot and have no effect here. */
const NOT_NEEDED = [
  'dev-hugepages.mount',
  ...['tmpfiles-setup-dev', 'sysusers', 'update-utmp', 'update-utmp-runlevel', 'network-generator', 'remount-fs'].map(
    (name) => `systemd-${name}.service`,
  ),
];

const ownFiles = (name: string, address: string): readonly MachineFile[] => [
  ...NOT_NEEDED.map((unit) => ({ path: `/etc/systemd/system/${unit}`, linkTo: '/dev/null' })),
  { path: '/etc/hostname', text: `${name}\n` },
  { path: '/etc/hosts', text: `127.0.0.1 localhost\n${address} ${name}\n` },
  {
    path: '/etc/systemd/network/10-lab.network',
    text: `[Match]\nName=host0\n[Network]\nAddress=${address}/24\nLinkLocalAddressing=no\nIPv6AcceptRA=no\n`,
  },
];

function put(root: string, file: MachineFile): void {
  const place = join(root, file.path);
  mkdirSync(dirname(place), { recursive: true });
  rmSync(place, { force: true });
  if ('linkTo' in file) return symlinkSync(file.linkTo, place);
  writeFileSync(place, file.text);
  chmodSync(place, file.mode ?? 0o644);
}

/** A machine that has been powered on. */
export interface Machine {
  readonly name: string;
  /** Resolves when the machine's sshd responds. */
  readonly ready: Promise<void>;
  /** Shuts the machine down cleanly. If that takes too long, the rest is left to `removeLeftovers`. */
  end(): Promise<void>;
}

const READY_MS = 60_000;
const END_MS = 25_000;

/** Powers on a machine whose file system has been prepared. */
export function switchOn({ name, address, sees = [], volume }: MachinePlan, { dir, network }: Grounds): Machine {
  const console = join(dir, 'logs', `${name}.console`);
  const log = openSync(console, 'w', 0o600);
  const args = [
    ...['--quiet', '--boot', '--settings=no', '--register=no', '--console=pipe', '--link-journal=no'],
    ...['--resolv-conf=off', '--timezone=off', '--capability=CAP_NET_ADMIN', `--network-bridge=${network.bridge}`],
    ...[`--directory=${rootOf(dir, name)}`, `--machine=${name}-${tagOf(dir)}`, `--hostname=${name}`],
    ...[`--setenv=${markOf(dir)}`, `--setenv=${NAME_MARK}=${name}`],
    ...(volume ? [`--tmpfs=${escaped(volume.there)}:size=${volume.mib}M,mode=0755`] : []),
    ...sees.map(({ here, there }) => `--bind-ro=${escaped(here)}:${escaped(there)}`),
  ];
  const [program, ...rest] = ownGroup(`${tagOf(dir)}-${name}`, ['systemd-nspawn', ...args]);
  const child = spawn(program, rest, {
    detached: true,
    stdio: ['ignore', log, log],
    env: { ...SYSTEM_ENV, ...markedEnv(dir) },
  });
  closeSync(log);
  const exited = new Promise<void>((resolve) => child.once('exit', () => resolve()).once('error', () => resolve()));
  const ready = answers({ name, address, child, console });
  ready.catch(() => undefined);
  return {
    name,
    ready,
    async end() {
      child.kill('SIGTERM');
      await Promise.race([exited, sleep(END_MS, undefined, { ref: false })]);
    },
  };
}

const escaped = (path: string): string => path.replaceAll(/[\\:]/g, (sign) => `\\${sign}`);

interface Awaited {
  readonly name: string;
  readonly address: string;
  readonly child: ChildProcess;
  readonly console: string;
}

async function answers({ name, address, child, console }: Awaited): Promise<void> {
  const until = performance.now() + READY_MS;
  while (!(await greets(address))) {
    const ended = child.exitCode ?? child.signalCode;
    if (ended !== null) throw new MedicError('MEDIC_LAB_FAILED', `${name} ended (${ended})`, `Read ${console}.`);
    if (performance.now() > until)
      throw new MedicError('MEDIC_LAB_FAILED', `${name} does not answer by ssh`, `Read ${console}.`);
    await sleep(100);
  }
}

/** Checks whether sshd sends its banner. */
const greets = (host: string): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host, port: 22, timeout: 1_000 });
    const end = (is: boolean) => {
      socket.destroy();
      resolve(is);
    };
    socket.once('data', (words) => end(words.toString('latin1').startsWith('SSH-')));
    socket
      .once('error', () => end(false))
      .once('timeout', () => end(false))
      .once('close', () => end(false));
  });
