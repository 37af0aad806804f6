import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe } from '@jest/globals';
import { until } from './until.js';

/**
 * A `describe` for tests that need containers. If containers are unavailable, it skips the tests and prints the reason.
 */
export const describeContainers = warnIfUnavailable() ? describe.skip : describe;

function warnIfUnavailable(): boolean {
  const skipReason = getPodmanSkipReason();
  if (skipReason) process.stderr.write(`NOT RUN: the tests with real containers (${skipReason})\n`);
  return skipReason !== null;
}

function getPodmanSkipReason(): string | null {
  if (process.getuid?.() !== 0) return 'they need root here';
  try {
    execFileSync('sh', ['-c', 'command -v podman && command -v runc']);
    return null;
  } catch {
    return 'they need the packages podman and runc';
  }
}

export interface IsolatedPodman {
  /** A `PATH` on which the `podman` command uses this isolated Podman instance. */
  readonly path: string;
  podman(...args: string[]): string;
  /**
   * Starts a container with the host's programs mounted. `places` lists additional mounts in the format of Podman's
   * `--volume` option.
   */
  run(name: string, places: readonly string[], command: readonly string[], options?: readonly string[]): void;
  /** Stops and removes all containers of this instance. */
  close(): Promise<void>;
}

/** Sets up a Podman instance with its own storage under `folder`, leaving the machine's storage untouched. */
export function createIsolatedPodman(folder: string): IsolatedPodman {
  const programs = join(folder, 'bin');
  mkdirSync(programs, { recursive: true });
  const [storage, containers] = [join(folder, 'storage.conf'), join(folder, 'containers.conf')];
  writeFileSync(storage, `[storage]\ndriver = "vfs"\ngraphroot = "${folder}/graph"\nrunroot = "${folder}/run"\n`);
  writeFileSync(containers, CONTAINERS_CONF);
  const installed = execFileSync('sh', ['-c', 'command -v podman'], { encoding: 'utf8' }).trim();
  const script = `#!/bin/sh\nCONTAINERS_STORAGE_CONF=${storage} CONTAINERS_CONF=${containers} exec ${installed} "$@"\n`;
  writeFileSync(join(programs, 'podman'), script, { mode: 0o755 });
  const path = `${programs}:/usr/sbin:/usr/bin:/sbin:/bin`;
  const podman = (...args: string[]) =>
    execFileSync('podman', args, { encoding: 'utf8', env: { PATH: path }, stdio: ['ignore', 'pipe', 'inherit'] });
  const empty = 'tar -c --files-from /dev/null | podman import - empty';
  execFileSync('sh', ['-c', empty], { env: { PATH: path }, stdio: 'ignore' });
  return {
    path,
    podman,
    run(name, extraMounts, command, options = []) {
      const mounts = [
        ...['/usr', '/bin', '/lib', '/lib64'].map((systemPath) => `${systemPath}:${systemPath}:ro`),
        ...extraMounts,
      ];
      const volumes = mounts.flatMap((volumeSpec) => ['--volume', volumeSpec]);
      podman('run', '--detach', '--interactive', '--name', name, ...options, ...volumes, 'empty', ...command);
    },
    async close() {
      podman('rm', '--all', '--force', '--time', '0');
      // After a container exits, its Podman monitor process runs `podman container cleanup`, which writes to the
      // storage directory. Wait for that to finish.
      await until("Podman's cleanup to end", () => !isUsedByProcess(`${folder}/graph`) || undefined);
    },
  };
}

function isUsedByProcess(path: string): boolean {
  return readdirSync('/proc').some((pid) => {
    try {
      return /^\d+$/.test(pid) && readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(path);
    } catch {
      return false;
    }
  });
}

/** Podman configuration for a machine without systemd and with a low limit on open files. */
const CONTAINERS_CONF = `[containers]
netns = "host"
log_driver = "k8s-file"
default_ulimits = ["nofile=1024:1024", "nproc=4096:4096"]
[engine]
cgroup_manager = "cgroupfs"
events_logger = "none"
runtime = "runc"
`;
