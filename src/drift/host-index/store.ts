import { gunzipSync, gzipSync } from 'node:zlib';
import type { ObjectStore } from '../../evidence/object-store.js';
import type { HostFiles } from './files.js';

/** Stands in for a service's name under `snapshots/`, so that the retention of snapshots applies. */
export const INDEX_FOLDER = '_hosts';

const FORMAT = 1;
const MAX_STORED_BYTES = 256 * 1024 ** 2;

export interface IndexStore {
  /** Returns `null` if there is no index, or if it is damaged. */
  read(): Promise<HostFiles | null>;
  write(files: HostFiles): Promise<void>;
  /** Marks the index as still in use. Returns `false` if it has been deleted. */
  renew(): Promise<boolean>;
}

export function openIndexStore(objects: ObjectStore, id: string): IndexStore {
  const name = `snapshots/${INDEX_FOLDER}/${encodeURIComponent(id)}.json.gz`;
  return {
    async read() {
      const content = await objects.read(name);
      try {
        const stored = content && JSON.parse(String(gunzipSync(content, { maxOutputLength: MAX_STORED_BYTES })));
        return stored?.format === FORMAT ? stored.files : null;
      } catch {
        return null;
      }
    },
    write: (files) => objects.write(name, gzipSync(JSON.stringify({ format: FORMAT, files }), { level: 1 })),
    async renew() {
      const isStored = await objects.has(name);
      if (isStored) await objects.touch(name);
      return isStored;
    },
  };
}
