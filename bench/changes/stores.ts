import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { NewChange } from '../../src/domain/change-log/logged-change.js';
import { openChangeLog } from '../../src/evidence/change-log.js';
import { openFolder } from '../../src/evidence/folder.js';
import type { ObjectStore } from '../../src/evidence/object-store.js';

/** Logs changes as a worker does, but without waiting for the disk after each file. Their keys must differ. */
export async function fillChangeLog(folder: string, changes: Iterable<NewChange>): Promise<void> {
  const made = new Set<string>();
  async function write(name: string, content: string | Uint8Array): Promise<void> {
    if (!made.has(dirname(name))) mkdirSync(join(folder, dirname(name)), { recursive: true });
    made.add(dirname(name));
    writeFileSync(join(folder, name), content);
  }
  const create: ObjectStore['create'] = (name, content) => write(name, content).then(() => true);
  const log = openChangeLog({ ...openFolder(folder), write, create, has: async () => false }, { known: [] });
  for (const change of changes) await log.record(change);
}

/** Opens a folder's change log as a new process would. On S3, each listing and each read would be one request. */
export function openCountedLog(folder: string) {
  const objects = openFolder(folder);
  const counts = { listings: 0, names: 0, reads: 0 };
  async function countListing(listing: Promise<string[]>): Promise<string[]> {
    const names = await listing;
    counts.listings += 1;
    counts.names += names.length;
    return names;
  }
  const counted: ObjectStore = {
    ...objects,
    list: (name) => countListing(objects.list(name)),
    listRange: (name, range) => countListing(objects.listRange(name, range)),
    read(name) {
      counts.reads += 1;
      return objects.read(name);
    },
  };
  return { changeLog: openChangeLog(counted, { known: [] }), counts };
}
