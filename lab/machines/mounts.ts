import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { system } from './system.js';

/** Unmounts everything at or below a directory, innermost first. */
export async function unmountBelow(folder: string): Promise<void> {
  for (const place of mountsBelow(folder).reverse()) await system('umount', ['--lazy', place]);
}

/** Lists the mount points at or below a directory, outermost first. */
export function mountsBelow(folder: string): string[] {
  const top = resolve(folder);
  return readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .map((line) => plain(line.split(' ')[4] ?? ''))
    .filter((place) => place === top || place.startsWith(`${top}/`));
}

/** Deletes a directory without deleting the contents of anything mounted inside it. */
export async function removeTree(folder: string): Promise<void> {
  if (!existsSync(folder)) return;
  await unmountBelow(folder);
  await system('rm', ['-rf', '--one-file-system', '--', resolve(folder)]);
}

/** Decodes the kernel's octal escapes, such as `\040` for a space. */
const plain = (place: string): string =>
  place.replaceAll(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8)));
