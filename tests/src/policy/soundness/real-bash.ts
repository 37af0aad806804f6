import { spawn } from 'node:child_process';
import { symlink } from 'node:fs/promises';
import { join } from 'node:path';

/** Real programs that run other commands. Anything else that a script may start is a stub that records its argv. */
const REAL_PROGRAMS = ['sh', 'bash', 'env', 'timeout', 'nohup', 'nice', 'xargs', 'find'];

export async function linkRealPrograms(bin: string): Promise<void> {
  for (const name of REAL_PROGRAMS) await symlink((await which(name)).trim(), join(bin, name));
}

function which(name: string): Promise<string> {
  return new Promise((resolve) => {
    const child = spawn('/bin/sh', ['-c', `command -v ${name}`], { stdio: ['ignore', 'pipe', 'ignore'] });
    child.stdout.once('data', (chunk: Buffer) => resolve(String(chunk)));
  });
}

/** Runs a script as Medic runs local commands. Waits for stdout to close, so background processes finish too. */
export function runInBash(script: string, { bin, log, cwd }: { bin: string; log: string; cwd: string }): Promise<void> {
  return new Promise((resolve) => {
    const child = spawn('/bin/bash', ['--noprofile', '--norc', '-c', script], {
      cwd,
      env: { PATH: bin, HOME: '/nonexistent', STUB_LOG: log },
      detached: true,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    child.stdout.resume();
    const timer = setTimeout(() => process.kill(-(child.pid ?? 0), 'SIGKILL'), 10_000);
    child.once('close', () => {
      clearTimeout(timer);
      resolve();
    });
  });
}
