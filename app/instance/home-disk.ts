import { randomBytes, randomUUID } from 'node:crypto';
import { open, unlink } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { withDiskFullError } from '../../src/evidence/write-atomically.js';

/** About the size of one write to Temporal's database. */
const PROBE_BYTES = 64 * 1024;

/** Tries a write, because reported free space ignores quotas and the blocks reserved for root. */
export async function findFullDisk(home: string): Promise<MedicError | null> {
  try {
    await withDiskFullError(home, () => writeProbe(join(home, `.${randomUUID()}.tmp`)));
    return null;
  } catch (error) {
    if (!(error instanceof MedicError)) return null;
    return new MedicError(
      error.code,
      `the disk with Medic's home directory ${resolve(home)} is full, so tickets may stall`,
    );
  }
}

async function writeProbe(path: string): Promise<void> {
  const file = await open(path, 'wx', 0o600);
  try {
    await unlink(path);
    // Random bytes take up space even on a file system that compresses.
    await file.writeFile(randomBytes(PROBE_BYTES));
  } finally {
    await file.close();
  }
}
