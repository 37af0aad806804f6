import { randomBytes, randomUUID } from 'node:crypto';
import { closeSync, openSync, unlinkSync, writeFile } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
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
  // Opening and unlinking are one synchronous step, so that a command that exits meanwhile leaves no file behind.
  const file = openSync(path, 'wx', 0o600);
  try {
    unlinkSync(path);
    // Random bytes take up space even on a file system that compresses.
    await promisify(writeFile)(file, randomBytes(PROBE_BYTES));
  } finally {
    closeSync(file);
  }
}
