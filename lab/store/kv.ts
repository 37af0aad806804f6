/** A write as stored in the Raft log. */
export interface PutCommand {
  readonly key: string;
  readonly value: string;
}

/** Key-value pairs. */
export type Rows = readonly (readonly [key: string, value: string])[];

/** The key-value data of one region. Only applied log entries change it. */
export interface RegionState {
  readonly keys: number;
  /** Total length of all keys and values. It is an estimate, like `approximate_size` in a region heartbeat. */
  readonly approximateBytes: number;
  get(key: string): string | null;
  apply(data: string): void;
  rows(): Rows;
  /** Replaces all data. */
  restore(rows: Rows): void;
}

/** Encodes a write as the text of a log entry. */
export function encodePut({ key, value }: PutCommand): string {
  return JSON.stringify([key, value]);
}

/** Creates the state of an empty region. */
export function createRegionState(): RegionState {
  let map = new Map<string, string>();
  let bytes = 0;
  const put = (key: string, value: string) => {
    const old = map.get(key);
    bytes += value.length - (old === undefined ? -key.length : old.length);
    map.set(key, value);
  };
  return {
    get keys() {
      return map.size;
    },
    get approximateBytes() {
      return bytes;
    },
    get: (key) => map.get(key) ?? null,
    apply(data) {
      const [key, value] = JSON.parse(data) as [string, string];
      put(key, value);
    },
    rows: () => [...map],
    restore(rows) {
      map = new Map();
      bytes = 0;
      for (const [key, value] of rows) put(key, value);
    },
  };
}
