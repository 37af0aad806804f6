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
  /** Sets an existing object's last-written time to now. */
  touch(name: string): Promise<void>;
  /** Covers only the objects directly under `folder`, and passes base names to `isKept`. Returns the count. */
  removeOlder(folder: string, beforeMs: number, isKept?: (name: string) => boolean): Promise<number>;
  getLocation(name: string): string;
}

export async function readJson<T>(objects: ObjectStore, name: string): Promise<T | null> {
  const content = await objects.read(name);
  return content && JSON.parse(String(content));
}
