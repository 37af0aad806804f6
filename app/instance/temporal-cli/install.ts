import { chmodSync, copyFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { type CliLookupResult, checkCli } from './usable.js';

/** Installs a downloaded binary as `temporal` in `folder`. This is atomic, even with concurrent downloads. */
export async function installCli(file: string, folder: string): Promise<CliLookupResult> {
  const target = join(folder, 'temporal');
  const fresh = `${target}.${process.pid}`;
  copyFileSync(file, fresh);
  chmodSync(fresh, 0o755);
  renameSync(fresh, target);
  return checkCli(target);
}
