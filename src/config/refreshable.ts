export interface RefreshableOptions<T> {
  /** The value to use until the first successful read. */
  readonly first: T;
  readonly read: () => Promise<T>;
  readonly warn: (why: string) => void;
  readonly clock: () => number;
}

/** A value that is rotated externally, such as a certificate or password. A failed read keeps the previous value. */
export interface Refreshable<T> {
  current(): T;
  /** Reloads the value, at most once a minute. */
  refresh(): Promise<void>;
}

const REFRESH_INTERVAL_MS = 60_000;

export function createRefreshable<T>({ first, read, warn, clock }: RefreshableOptions<T>): Refreshable<T> {
  let value = first;
  let readAt = Number.NEGATIVE_INFINITY;
  return {
    current: () => value,
    async refresh() {
      if (clock() - readAt < REFRESH_INTERVAL_MS) return;
      readAt = clock();
      try {
        value = await read();
      } catch (error) {
        warn((error as Error).message);
      }
    },
  };
}
