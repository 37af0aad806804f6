import { setTimeout } from 'node:timers/promises';

export const pause = (ms: number, signal: AbortSignal): Promise<void> =>
  setTimeout(ms, undefined, { signal }).catch(() => {});

/** Runs `work` now, and again `everyMs` after each run, until `signal` aborts. */
export async function repeat(everyMs: number, signal: AbortSignal, work: () => Promise<unknown>): Promise<void> {
  while (!signal.aborted) {
    await work();
    await pause(everyMs, signal);
  }
}

/** Like `repeat`, for work that can fail for a long time. Only the first of several failures in a row is reported. */
export function keepTrying(
  everyMs: number,
  signal: AbortSignal,
  work: () => Promise<void>,
  report: (error: Error) => void,
) {
  let isFailing = false;
  return repeat(everyMs, signal, async () => {
    const failure = await work().catch((error: Error) => error);
    if (failure && !isFailing && !signal.aborted) report(failure);
    isFailing = failure !== undefined;
  });
}
