import type { ObjectStore } from './object-store.js';
import { readJson } from './object-store.js';

/**
 * A cache of the archived tickets that are known to be closed. Each ticket ID maps to the name of the ticket's newest
 * file in `earlier/` (the folder for its previous workflow runs) at the time of caching. A ticket can be reopened only
 * by a new workflow run, which adds a file to `earlier/`. An entry is therefore valid for as long as that name is still
 * the newest.
 */
export type ClosedRecords = ReadonlyMap<string, string>;

const CACHE_OBJECT_NAME = 'cache/closed-tickets.json';

/** Shared by all readers. It avoids reading ten thousand closed tickets to find the few open ones. */
export const openClosedRecordsCache = (objects: ObjectStore) => ({
  async read(): Promise<ClosedRecords> {
    const stored = await readJson<Record<string, string>>(objects, CACHE_OBJECT_NAME).catch(() => null);
    return new Map(Object.entries(stored ?? {}));
  },
  /** Ignores errors. If this write fails or is overwritten, the next reader only has more tickets to load. */
  write: (closed: ClosedRecords): Promise<void> =>
    objects.write(CACHE_OBJECT_NAME, JSON.stringify(Object.fromEntries(closed))).catch(() => undefined),
});
