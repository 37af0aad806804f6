import { setTimeout as sleep } from 'node:timers/promises';

export interface WaitOptions<Seen> {
  readonly withinMs: number;
  /** Polling interval. Defaults to 20 ms. */
  readonly everyMs?: number;
  /** Description of the awaited condition, for the error message. */
  readonly what: string;
  readonly poll: () => Seen | Promise<Seen>;
  readonly until: (seen: Seen) => boolean;
}

/** Polls until the condition is met and returns the last result. Throws with the last result on timeout. */
export async function waitFor<Seen>({ withinMs, everyMs = 20, what, poll, until }: WaitOptions<Seen>): Promise<Seen> {
  const deadline = performance.now() + withinMs;
  for (;;) {
    const seen = await poll();
    if (until(seen)) return seen;
    if (performance.now() > deadline)
      throw new Error(`no ${what} within ${withinMs} ms; last seen: ${JSON.stringify(seen)}`);
    await sleep(everyMs);
  }
}
