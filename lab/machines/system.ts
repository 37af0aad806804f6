import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { MedicError } from '../../src/domain/errors.js';

/** The user's PATH plus the system binary directories, such as `/usr/sbin`, which the user's PATH may lack. */
const PATH = [process.env.PATH ?? '', '/usr/local/sbin', '/usr/sbin', '/sbin', '/usr/bin', '/bin'].join(delimiter);

export const SYSTEM_ENV = { PATH, LANG: 'C.UTF-8', HOME: process.env.HOME ?? '/root' } as const;

/**
 * Runs a program on this machine and waits for it to exit.
 *
 * @returns The program's standard output.
 * @throws MedicError `MEDIC_LAB_FAILED` with the last lines of output if it fails.
 */
export async function runSystemCommand(program: string, args: readonly string[], cwd = '/'): Promise<string> {
  const ended = await execa(program, args, { cwd, env: SYSTEM_ENV, extendEnv: false, reject: false, stdin: 'ignore' });
  if (ended.exitCode === 0) return ended.stdout;
  const outputTail = (ended.stderr || ended.stdout || ended.message || '').trim().split('\n').slice(-3).join(' ');
  throw new MedicError('MEDIC_LAB_FAILED', `\`${[program, ...args].join(' ').slice(0, 200)}\` failed: ${outputTail}`);
}

/** Programs needed to create machines, and the Debian packages that provide them. */
const PACKAGES = {
  'systemd-nspawn': 'systemd-container',
  debootstrap: 'debootstrap',
  ip: 'iproute2',
  iptables: 'iptables',
  ssh: 'openssh-client',
  'ssh-keygen': 'openssh-client',
} as const;

/** Returns the reason why lab machines cannot run on this system and how to fix it, or `null` if they can. */
export function findMachinesBlocker(): { readonly why: string; readonly next: string } | null {
  if (process.platform !== 'linux')
    return {
      why: 'lab machines require Linux',
      next: 'Omit `--machines`: the process-based lab runs on any platform.',
    };
  const missing = Object.entries(PACKAGES).filter(([program]) => !isOnPath(program));
  if (missing.length > 0) {
    const packages = [...new Set(missing.map(([, name]) => name))].join(' ');
    const why = `lab machines require ${missing.map(([program]) => program).join(', ')}`;
    return { why, next: `Install the missing programs: run \`apt-get install ${packages}\` as root.` };
  }
  if (process.getuid?.() === 0) return null;
  return {
    why: 'lab machines require root',
    next: 'Run the command as root, or omit `--machines`: the process-based lab does not need root.',
  };
}

/**
 * Checks that lab machines can run on this system.
 *
 * @throws MedicError `MEDIC_LAB_NO_MACHINES` if they cannot.
 */
export function requireMachines(): void {
  const unsupportedReason = findMachinesBlocker();
  if (unsupportedReason) throw new MedicError('MEDIC_LAB_NO_MACHINES', unsupportedReason.why, unsupportedReason.next);
}

const isOnPath = (program: string): boolean =>
  PATH.split(delimiter).some((folder) => {
    try {
      accessSync(join(folder, program), constants.X_OK);
      return folder !== '';
    } catch {
      return false;
    }
  });
