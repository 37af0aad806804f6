import { type ChildProcess, spawn } from 'node:child_process';
import { chmodSync, closeSync, mkdirSync, openSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { dirname, join } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { ownGroup } from './control-groups.js';
import { markedEnv, markOf, NAME_MARK } from './leftovers.js';
import { type LabNetwork, tagOf } from './network.js';
import { SYSTEM_ENV, system } from './system.js';

/** One machine as it is to be: a Debian with systemd, sshd, journald, sudo and a network stack of its own. */
export interface MachinePlan {
  /** Its host name. */
  readonly name: string;
  readonly address: string;
  /** Files and folders of this machine that it sees, and cannot change. */
  readonly sees?: readonly { readonly here: string; readonly there: string }[];
  /** A small file system of its own, in memory, for this folder. */
  readonly volume?: { readonly there: string; readonly mib: number };
  /** What is written to it before it starts. */
  readonly files?: readonly MachineFile[];
}

export type MachineFile =
  | { readonly path: string; readonly text: string; readonly mode?: number }
  | { readonly path: string; readonly linkTo: string };

/** What all machines of a lab share. */
export interface Grounds {
  readonly dir: string;
  /** See `provideRootFs`. */
  readonly rootFs: string;
  readonly network: LabNetwork;
}

/** Where a machine's file system is seen from here while it runs. */
export const rootOf = (dir: string, name: string): string => join(dir, 'machines', name, 'root');

/** Names and paths of overlayfs stand in one option, in which commas and colons part them: hence folders seen from `cwd`. */
export async function furnish({ name, address, files = [] }: MachinePlan, { dir, rootFs }: Grounds): Promise<void> {
  const folder = join(dir, 'machines', name);
  for (const part of ['root', 'changes', 'work']) mkdirSync(join(folder, part), { recursive: true });
  rmSync(join(folder, 'base'), { force: true });
  symlinkSync(rootFs, join(folder, 'base'));
  const layers = 'lowerdir=base,upperdir=changes,workdir=work';
  await system('mount', ['-t', 'overlay', '-o', layers, 'medic', rootOf(dir, name)], folder);
  for (const file of [...ownFiles(name, address), ...files]) put(rootOf(dir, name), file);
}

/** Masked: they would take time at each start, and change nothing. */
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

/** A machine that was switched on. */
export interface Machine {
  readonly name: string;
  /** Its sshd answers. */
  readonly ready: Promise<void>;
  /** An orderly shutdown; what takes too long for that is left to `removeLeftovers`. */
  end(): Promise<void>;
}

const READY_MS = 60_000;
const END_MS = 25_000;

/** Switches on a machine that was furnished. */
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
      await Promise.race([exited, new Promise((later) => setTimeout(later, END_MS).unref())]);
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
    await new Promise((later) => setTimeout(later, 100));
  }
}

/** Whether an sshd says its first words. */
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
