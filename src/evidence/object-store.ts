/**
 * Storage for all data that outlives a worker. Objects are written atomically and named by paths such as
 * `tickets/tikv-42.json`. Every operation may throw `MEDIC_STORE_UNREACHABLE`.
 */
export interface ObjectStore {
  read(name: string): Promise<Buffer | null>;
  has(name: string): Promise<boolean>;
  /** The write is durable once this returns. Throws `MEDIC_DISK_FULL`, leaving the old content in place. */
  write(name: string, content: string | Uint8Array): Promise<void>;
  /** Never overwrites. Exactly one of several concurrent callers gets `true`, even across machines. */
  create(name: string, content: string | Uint8Array): Promise<boolean>;
  /** Avoids copying where possible. Does nothing if the source is missing or the second name exists. */
  link(name: string, second: string): Promise<void>;
  /** Lists the base names of the entries directly under `folder`, or none if the folder does not exist. */
  list(folder: string): Promise<string[]>;
  /**
   * Lists the first objects in a range, at any depth under `folder`, as sorted paths relative to it. It reads no further
   * than it must. The entries of each folder must have names of one length, or they sort differently in each store.
   */
  listRange(folder: string, range: NameRange): Promise<string[]>;
  /** Does nothing if the object is missing. */
  remove(name: string): Promise<void>;
  /** Sets an existing object's last-written time to now. */
  touch(name: string): Promise<void>;
  /** Covers only the objects directly under `folder`, and passes base names to `isKept`. Returns the count. */
  removeOlder(folder: string, beforeMs: number, isKept?: (name: string) => boolean): Promise<number>;
  getLocation(name: string): string;
}

/** Both bounds are exclusive. */
export interface NameRange {
  readonly after: string;
  readonly before: string;
  readonly limit: number;
}

export async function readJson<T>(objects: ObjectStore, name: string): Promise<T | null> {
  const content = await objects.read(name);
  return content && JSON.parse(String(content));
}
