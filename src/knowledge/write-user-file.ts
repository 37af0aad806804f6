import { randomUUID } from 'node:crypto';
import { chown, mkdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { withDiskFullError } from '../evidence/write-atomically.js';

/** Writes atomically. The folder's users can read and edit the file. Throws `MEDIC_DISK_FULL`. */
export const writeUserFile = (path: string, text: string): Promise<void> =>
  withDiskFullError(path, async () => {
    const folder = dirname(path);
    const made = await mkdir(folder, { recursive: true });
    const { uid, gid } = await stat(made === undefined ? folder : dirname(made));
    const draft = join(folder, `.${randomUUID()}.tmp`);
    try {
      await writeFile(draft, text, { flag: 'wx' });
      // When running as root, give the new files to the folder's owner, who could not otherwise edit them. Only root
      // can change ownership.
      if (process.getuid?.() === 0)
        for (const one of [draft, ...(made === undefined ? [] : [made])]) await chown(one, uid, gid);
      await rename(draft, path);
    } catch (failure) {
      await rm(draft, { force: true });
      throw failure;
    }
  });
