import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { runSystemCommand } from './system.js';

/** Unmounts everything at or below a directory, innermost first. */
export async function unmountBelow(folder: string): Promise<void> {
  for (const mountPoint of listMountsBelow(folder).reverse()) await runSystemCommand('umount', ['--lazy', mountPoint]);
}

/** Lists the mount points at or below a directory, outermost first. */
export function listMountsBelow(folder: string): string[] {
  const top = resolve(folder);
  return readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .map((line) => decodeOctalEscapes(line.split(' ')[4] ?? ''))
    .filter((mountPoint) => mountPoint === top || mountPoint.startsWith(`${top}/`));
}

/** Deletes a directory without deleting the contents of anything mounted inside it. */
export async function removeTree(folder: string): Promise<void> {
  if (!existsSync(folder)) return;
  await unmountBelow(folder);
  await runSystemCommand('rm', ['-rf', '--one-file-system', '--', resolve(folder)]);
}

/** Decodes the kernel's octal escapes, such as `\040` for a space. */
const decodeOctalEscapes = (mountPoint: string): string =>
  mountPoint.replaceAll(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8)));
