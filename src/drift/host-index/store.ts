import { gunzipSync, gzipSync } from 'node:zlib';
import type { ObjectStore } from '../../evidence/object-store.js';
import { type KeyedHash, openKeyedHash } from '../snapshot/keyed-hash.js';
import type { HostFiles } from './files.js';
import { hideStoredValues } from './stored-texts.js';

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
  /** Keys the digests of masked lines. Omitted if nothing is stored. */
  getHash?(): Promise<KeyedHash>;
}

export function openIndexStore(objects: ObjectStore, id: string): IndexStore {
  const name = `snapshots/${INDEX_FOLDER}/${encodeURIComponent(id)}.json.gz`;
  const getHash = () => openKeyedHash(objects);
  return {
    getHash,
    async read() {
      const content = await objects.read(name);
      const hash = content ? await getHash() : undefined;
      try {
        const stored = content && JSON.parse(String(gunzipSync(content, { maxOutputLength: MAX_STORED_BYTES })));
        if (stored?.format !== FORMAT) return null;
        // Without its checksum, the index counts as changed, so the next pass stores it again.
        return stored.hidesValues ? stored.files : { ...hideStoredValues(stored.files, hash), digest: '' };
      } catch {
        return null;
      }
    },
    write: (files) =>
      objects.write(name, gzipSync(JSON.stringify({ format: FORMAT, hidesValues: true, files }), { level: 1 })),
    async renew() {
      const isStored = await objects.has(name);
      if (isStored) await objects.touch(name);
      return isStored;
    },
  };
}
