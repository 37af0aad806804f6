import { randomUUID } from 'node:crypto';
import { access, link, mkdir, readdir, readFile, rm, stat, utimes } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { ObjectStore } from './object-store.js';
import { syncFolder, withDiskFullError, writeAtomically } from './write-atomically.js';

/** Several machines may share the folder. The files are readable only by their owner. */
export function openFolder(folder: string): ObjectStore {
  const getLocation = (name: string) => join(folder, name);
  const list = async (name: string) => (await readdir(getLocation(name)).catch(nullIfMissing)) ?? [];
  return {
    getLocation,
    read: (name) => readFile(getLocation(name)).catch(nullIfMissing),
    has: (name) =>
      access(getLocation(name)).then(
        () => true,
        () => false,
      ),
    write: (name, content) => writeAtomically(getLocation(name), content),
    create: (name, content) => createFile(getLocation(name), content),
    link: (name, second) =>
      withDiskFullError(getLocation(second), async () => {
        await mkdir(dirname(getLocation(second)), { recursive: true, mode: 0o700 });
        await link(getLocation(name), getLocation(second)).catch(ignoreMissingOrExists);
      }),
    list,
    touch: (name) => utimes(getLocation(name), new Date(), new Date()),
    async removeOlder(name, beforeMs, isKept) {
      let removed = 0;
      for (const entry of await list(name)) {
        const path = join(getLocation(name), entry);
        const found = isKept?.(entry) ? null : await stat(path).catch(nullIfMissing);
        if (!found?.isFile() || found.mtimeMs >= beforeMs) continue;
        await rm(path, { force: true });
        removed += 1;
      }
      return removed;
    },
  };
}

/** Creates a file atomically by hard-linking a complete temporary file. Returns false if it already exists. */
async function createFile(path: string, content: string | Uint8Array): Promise<boolean> {
  const draft = join(dirname(path), `.${randomUUID()}.new`);
  try {
    await writeAtomically(draft, content);
    const isFirst = await link(draft, path).then(() => true, falseIfExists);
    // Without this sync, a power failure could lose the file and let it be created a second time.
    await syncFolder(dirname(path));
    return isFirst;
  } finally {
    await rm(draft, { force: true }).catch(() => undefined);
  }
}

function nullIfMissing(failure: NodeJS.ErrnoException): null {
  if (failure.code === 'ENOENT') return null;
  throw failure;
}

function falseIfExists(failure: NodeJS.ErrnoException): false {
  if (failure.code === 'EEXIST') return false;
  throw failure;
}

function ignoreMissingOrExists(failure: NodeJS.ErrnoException): void {
  if (failure.code !== 'ENOENT' && failure.code !== 'EEXIST') throw failure;
}
