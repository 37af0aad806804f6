import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { explainFileError } from './failure.mjs';

/**
 * Throws a `SetupFailure` unless files can be created in the checkout. Writes a test file, because permission
 * bits do not reveal read-only mounts or full disks.
 */
export function requireWritable(root) {
  for (const folder of [root, join(root, '.cache')]) {
    const probe = join(folder, `.write-probe-${process.pid}`);
    try {
      mkdirSync(folder, { recursive: true });
      writeFileSync(probe, '');
      rmSync(probe);
    } catch (error) {
      throw explainFileError(error, folder);
    }
  }
}
