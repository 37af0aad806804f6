import { setTimeout as sleep } from 'node:timers/promises';

/** Timeout and polling interval for `until`. */
export interface UntilOptions {
  readonly deadlineMs?: number;
  readonly everyMs?: number;
}

/**
 * Polls `poll` until it returns a value other than `undefined`, and returns that value. At the deadline, throws an
 * error that includes `what` and the result of `seen`.
 *
 * @example
 * const node = await until('tikv-2 exited', async () => exitedOnly(await lab.inspect('tikv-2')));
 */
export async function until<T>(
  what: string,
  poll: () => T | undefined | Promise<T | undefined>,
  options: UntilOptions & { seen?: () => unknown } = {},
): Promise<T> {
  const { deadlineMs = 30_000, everyMs = 50, seen } = options;
  const end = performance.now() + deadlineMs;
  for (;;) {
    const found = await poll();
    if (found !== undefined) return found;
    if (performance.now() >= end)
      throw new Error(`not within ${deadlineMs} ms: ${what}${seen ? `; seen: ${JSON.stringify(seen())}` : ''}`);
    await sleep(everyMs);
  }
}
