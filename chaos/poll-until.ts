import { setTimeout as sleep } from 'node:timers/promises';

export interface PollOptions {
  readonly withinMs: number;
  readonly everyMs: number;
}

/** Polls at least once, until `is` returns true or the timeout expires. Returns the last result. */
export async function pollUntil<T>(
  poll: () => Promise<T>,
  is: (seen: T) => boolean,
  { withinMs, everyMs }: PollOptions,
): Promise<T> {
  const end = performance.now() + withinMs;
  for (;;) {
    const seen = await poll();
    if (is(seen) || performance.now() >= end) return seen;
    await sleep(everyMs);
  }
}
