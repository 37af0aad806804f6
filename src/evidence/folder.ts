import { randomUUID } from 'node:crypto';
import { access, link, mkdir, readdir, readFile, rm, rmdir, stat, utimes } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { NameRange, ObjectStore } from './object-store.js';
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
    listRange: (name, range) => listFiles(getLocation(name), '', range),
    async remove(name) {
      await rm(getLocation(name), { force: true });
      // Folders that become empty go too, as they do in a bucket. `rmdir` refuses any other.
      for (let parent = dirname(name); parent !== '.'; parent = dirname(parent))
        if (await rmdir(getLocation(parent)).catch(() => true)) return;
    },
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

/** Skips the temporary files of unfinished writes, whose names start with a dot. */
async function listFiles(root: string, below: string, { after, before, limit }: NameRange): Promise<string[]> {
  const entries = (await readdir(join(root, below), { withFileTypes: true }).catch(nullIfMissing)) ?? [];
  const names = entries.map((entry) => (entry.isDirectory() ? `${entry.name}/` : entry.name));
  const found: string[] = [];
  for (const name of names.sort()) {
    const path = below + name;
    if (found.length >= limit || path >= before) break;
    if (name.startsWith('.') || (path <= after && !after.startsWith(path))) continue;
    if (name.endsWith('/'))
      found.push(...(await listFiles(root, path, { after, before, limit: limit - found.length })));
    else if (path > after) found.push(path);
  }
  return found;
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
