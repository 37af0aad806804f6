import { chmodSync, copyFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { type Found, usableCli } from './usable.js';

/** Makes a downloaded binary the `temporal` of `folder`. Whole, whoever else fetches one at the same time. */
export async function keepCli(file: string, folder: string): Promise<Found> {
  const target = join(folder, 'temporal');
  const fresh = `${target}.${process.pid}`;
  copyFileSync(file, fresh);
  chmodSync(fresh, 0o755);
  renameSync(fresh, target);
  return usableCli(target);
}
