import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from '@jest/globals';

/** A dedicated file system that is small enough to fill, so that the kernel returns a real ENOSPC. */
export interface SmallDisk {
  /** Root directory of the file system. */
  readonly home: string;
  /** Fills all remaining space. */
  fill(): void;
  /** Frees the space that `fill` used. */
  freeSpace(): void;
}

const SIZE = '256k';
const CHUNK = Buffer.alloc(4096);

/**
 * In a container, even root may not be allowed to mount a file system. Fall back to a new user namespace, where
 * mounting is allowed, unless the kernel forbids user namespaces.
 */
const UNSHARE_FLAGS = ['-m', '-Urm'].find(
  (flags) => spawnSync('unshare', [flags, 'mount', '-t', 'tmpfs', 'tmpfs', tmpdir()]).status === 0,
);

if (!UNSHARE_FLAGS)
  console.warn(
    'SKIPPED: the tests on a full disk. Nothing else is really full, and no small disk can be mounted here: that needs Linux, ' +
      'and the right to mount or a kernel that lets users make namespaces (`unshare -Urm true`).',
  );

/**
 * Defines a test that uses a small disk. If none can be mounted, the test is reported as skipped and the reason is
 * printed.
 */
export function itOnSmallDisk(title: string, use: (disk: SmallDisk) => Promise<void>): void {
  (UNSHARE_FLAGS ? it : it.skip)(title, () => withSmallDisk(use));
}

/**
 * Mounts a tmpfs in its own mount namespace, accessed through /proc. It disappears with the process that holds it,
 * however the test ends.
 */
async function withSmallDisk(use: (disk: SmallDisk) => Promise<void>): Promise<void> {
  const point = mkdtempSync(join(tmpdir(), 'medic-small-disk-'));
  const holder = await mount(point);
  try {
    await use(createSmallDisk(`/proc/${holder.pid}/root${point}`));
  } finally {
    holder.stdin?.end();
    if (holder.exitCode === null) await once(holder, 'exit');
    rmSync(point, { recursive: true, force: true });
  }
}

function createSmallDisk(home: string): SmallDisk {
  const ballast = join(home, 'ballast');
  return {
    home,
    fill() {
      const file = openSync(ballast, 'a');
      try {
        for (;;) writeSync(file, CHUNK);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
      } finally {
        closeSync(file);
      }
    },
    freeSpace: () => rmSync(ballast, { force: true }),
  };
}

async function mount(point: string): Promise<ChildProcess> {
  const script = `mount -t tmpfs -o size=${SIZE},mode=0777 tmpfs "$1" && touch "$1/ready" && echo ready && exec cat >/dev/null`;
  const holder = spawn('unshare', [UNSHARE_FLAGS ?? '', 'sh', '-c', script, 'sh', point], {
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  const outputChunks: string[] = [];
  holder.stderr.on('data', (chunk: Buffer) => outputChunks.push(chunk.toString()));
  await Promise.race([once(holder.stdout, 'data'), once(holder, 'exit'), once(holder, 'error')]);
  if (holder.pid !== undefined && existsSync(`/proc/${holder.pid}/root${point}/ready`)) return holder;
  throw new Error(`no small disk could be mounted: ${outputChunks.join('').trim() || 'nothing was said'}`);
}
