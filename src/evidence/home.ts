import { readFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { MedicError } from '../domain/errors.js';
import { openFolder } from './folder.js';
import type { ObjectStore } from './object-store.js';
import { type Bucket, openBucket, parseBucketUrl } from './s3.js';

/** Opens either the home directory itself or the store that it shares with other workers. */
export function openHomeStore(home: string): ObjectStore {
  const shared = getSharedStoreLocation(home);
  return shared === null ? openFolder(home) : openStore(shared);
}

/** File in a worker's home directory that contains the location of the shared store. */
export const STORE_FILE = 'store';

export function getSharedStoreLocation(home: string): string | null {
  try {
    return readFileSync(join(home, STORE_FILE), 'utf8').trim();
  } catch {
    return null;
  }
}

/** Opens a bucket, or a folder that all workers see at the same path. Throws `MEDIC_WORKER_SETUP`. */
export function openStore(location: string): ObjectStore {
  if (isAbsolute(location)) return openFolder(location);
  const bucket = parseBucketUrl(location, process.env);
  if (bucket) return bucket.credentials ? openBucketOnce(bucket) : openBucket(bucket, process.env);
  throw new MedicError(
    'MEDIC_WORKER_SETUP',
    `\`${location}\` is neither an absolute folder path nor \`s3://bucket/prefix\``,
  );
}

const openBuckets = new Map<string, ObjectStore>();

/** Reuses a bucket's client, so that a role's credentials are not requested each time the store is opened. */
function openBucketOnce(bucket: Bucket): ObjectStore {
  const key = JSON.stringify(bucket);
  const objects = openBuckets.get(key) ?? openBucket(bucket, process.env);
  openBuckets.set(key, objects);
  return objects;
}
