import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm, symlink } from 'node:fs/promises';
import { basename, delimiter, dirname, join } from 'node:path';
import { MedicError } from '../../domain/errors.js';

/** Installed if Ansible is missing. It needs Python 3.11+ on Medic's machine and 3.8+ on the target hosts. */
const ANSIBLE_CORE = 'ansible-core==2.18.19';
const INSTALL_TIMEOUT_MS = 600_000;
const VERSION_TIMEOUT_MS = 20_000;

export interface Ansible {
  readonly bin: string;
  /** The first line of the version output, such as `ansible-playbook [core 2.18.19]`. */
  readonly version: string;
}

export interface AnsibleSearch {
  /** Folder of Medic's own installation of Ansible. */
  readonly folder: string;
  readonly path: string;
}

export async function findAnsible({ folder, path }: AnsibleSearch): Promise<Ansible | null> {
  const searchDirs = [...path.split(delimiter).filter((directory) => directory !== ''), join(folder, 'bin')];
  for (const bin of searchDirs) {
    if (!existsSync(join(bin, 'ansible-playbook'))) continue;
    const { execa } = await import('execa');
    const { stdout, exitCode, timedOut } = await execa(join(bin, 'ansible-playbook'), ['--version'], {
      reject: false,
      timeout: VERSION_TIMEOUT_MS,
      stdin: 'ignore',
      env: { PATH: path },
    });
    // A timeout only means that the machine is busy. Ansible is still installed.
    if (exitCode === 0 || timedOut) return { bin, version: stdout.split('\n')[0] ?? '' };
  }
  return null;
}

/** Like {@link findAnsible}, but installs a private copy from PyPI if none is found. Throws `MEDIC_ANSIBLE_MISSING`. */
export async function ensureAnsible(search: AnsibleSearch, onProgress: (what: string) => void): Promise<Ansible> {
  const found = await findAnsible(search);
  if (found) return found;
  const { folder } = search;
  onProgress(`installing a private copy of Ansible in ${folder}: ${ANSIBLE_CORE}`);
  await mkdir(dirname(folder), { recursive: true, mode: 0o700 });
  const fresh = await mkdtemp(`${folder}-`);
  const why = await installAnsible(fresh);
  if (why === null) await activateInstallation(fresh, folder);
  const ansible = why === null ? await findAnsible(search) : null;
  if (ansible) return ansible;
  await rm(fresh, { recursive: true, force: true });
  throw new MedicError(
    'MEDIC_ANSIBLE_MISSING',
    `Ansible is not on PATH, and installing a private copy failed: ${why ?? 'the installed copy does not start'}`,
  );
}

/** Installs into a new virtual environment. Returns the reason for a failure, or `null` on success. */
async function installAnsible(folder: string): Promise<string | null> {
  const execOptions = { reject: false, timeout: INSTALL_TIMEOUT_MS, stdin: 'ignore', all: true } as const;
  const steps = [
    ['python3', '-m', 'venv', folder],
    [join(folder, 'bin', 'pip'), 'install', '--quiet', ANSIBLE_CORE],
  ] as const;
  for (const [program, ...args] of steps) {
    const { execa } = await import('execa');
    const { exitCode, all, shortMessage } = await execa(program, args, execOptions);
    if (exitCode !== 0) return all?.trim().split('\n').at(-1) || shortMessage || `${program} failed`;
  }
  return null;
}

/**
 * Activates an Ansible installation by pointing a symlink at it. The installation cannot be moved, because its
 * executables depend on the folder they were created in. The symlink also keeps concurrent installations from breaking
 * each other.
 */
async function activateInstallation(fresh: string, folder: string): Promise<void> {
  const link = `${fresh}.link`;
  await symlink(basename(fresh), link);
  await rename(link, folder).catch(async () => {
    await rm(folder, { recursive: true, force: true });
    await rename(link, folder);
  });
}
