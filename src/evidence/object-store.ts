/**
 * Storage for all data that outlives a worker. Objects are written atomically and named by paths such as
 * `tickets/tikv-42.json`. Every operation may throw `MEDIC_STORE_UNREACHABLE`.
 */
export interface ObjectStore {
  /** Returns `null` if the object does not exist. */
  read(name: string): Promise<Buffer | null>;
  has(name: string): Promise<boolean>;
  /**
   * Replaces any existing content. The write is durable once this returns. Throws `MEDIC_DISK_FULL`, leaving the old
   * content in place.
   */
  write(name: string, content: string | Uint8Array): Promise<void>;
  /**
   * Writes the object only if it does not exist. Exactly one of several concurrent callers gets `true`, even across
   * machines.
   */
  create(name: string, content: string | Uint8Array): Promise<boolean>;
  /**
   * Makes the same content available under a second name, without copying it where possible. Does nothing if the source
   * is missing or the second name exists.
   */
  link(name: string, second: string): Promise<void>;
  /**
   * Lists the base names of the entries directly under `folder`. Returns an empty list if the folder does not exist.
   */
  list(folder: string): Promise<string[]>;
  /** Sets an existing object's last-written time to now. */
  touch(name: string): Promise<void>;
  /**
   * Deletes the objects directly under `folder` that were last written before `beforeMs`, except those for whose base
   * name `isKept` returns true. Returns the number deleted.
   */
  removeOlder(folder: string, beforeMs: number, isKept?: (name: string) => boolean): Promise<number>;
  /** Returns the object's location, for display. */
  getLocation(name: string): string;
}

export async function readJson<T>(objects: ObjectStore, name: string): Promise<T | null> {
  const content = await objects.read(name);
  return content && JSON.parse(String(content));
}
