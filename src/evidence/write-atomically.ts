import { randomUUID } from 'node:crypto';
import { mkdir, open, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { MedicError } from '../domain/errors.js';

/**
 * Writes a file atomically. A reader sees either the old or the new content, even after a crash. The file is on disk
 * when this returns. Missing folders are created and are readable only by the owner, since evidence can be
 * confidential.
 *
 * @throws MedicError `MEDIC_DISK_FULL`. None of the new content is left behind.
 */
export const writeAtomically = (path: string, content: string | Uint8Array): Promise<void> =>
  withDiskFullError(path, () => replaceFile(path, content));

export async function withDiskFullError<T>(path: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (failure) {
    const { code = '' } = failure as NodeJS.ErrnoException;
    if (!NO_SPACE_CODES.includes(code)) throw failure;
    throw new MedicError('MEDIC_DISK_FULL', `${path} could not be written: no space left (${code})`);
  }
}

const NO_SPACE_CODES = ['ENOSPC', 'EDQUOT'];

async function replaceFile(path: string, content: string | Uint8Array): Promise<void> {
  const folder = dirname(path);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const draft = join(folder, `.${randomUUID()}.tmp`);
  try {
    await writeAndSync(draft, content);
    await rename(draft, path);
  } catch (failure) {
    await rm(draft, { force: true });
    throw failure;
  }
  await syncFolder(folder);
}

async function writeAndSync(path: string, content: string | Uint8Array): Promise<void> {
  const file = await open(path, 'wx', 0o600);
  try {
    await file.writeFile(content);
    await file.sync();
  } finally {
    await file.close();
  }
}

/** Syncs a folder to disk. A rename is durable only after its folder has been synced. */
export async function syncFolder(folder: string): Promise<void> {
  const handle = await open(folder, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
