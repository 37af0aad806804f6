import type { ObjectStore } from './object-store.js';

/**
 * Archived tickets that are known to be closed. Each ID maps to the file name of the ticket's latest earlier run when
 * the entry was cached. Only a new run can reopen a ticket, so the entry is valid while that name is unchanged.
 */
export type ClosedRecords = ReadonlyMap<string, string>;

const CACHE_OBJECT_NAME = 'cache/closed-tickets.json';

/**
 * A cache stored beside the archive and shared by all readers. It avoids reading ten thousand closed tickets to find
 * the few open ones.
 */
export const openClosedRecordsCache = (objects: ObjectStore) => ({
  async read(): Promise<ClosedRecords> {
    try {
      return new Map(
        Object.entries(JSON.parse(String(await objects.read(CACHE_OBJECT_NAME))) as Record<string, string>),
      );
    } catch {
      return new Map();
    }
  },
  /**
   * Writes the cache, ignoring errors. With read-only access, or after a concurrent write, the closed tickets are
   * simply read again.
   */
  write: (closed: ClosedRecords): Promise<void> =>
    objects.write(CACHE_OBJECT_NAME, JSON.stringify(Object.fromEntries(closed))).catch(() => undefined),
});
