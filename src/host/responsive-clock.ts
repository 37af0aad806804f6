/*
 * A clock that excludes time in which Medic's own process is stalled. When the event loop is blocked or the process is
 * starved of CPU, replies wait unread while timers expire. An ordinary clock would blame the server for that delay, so
 * measure latencies and timeouts with this module.
 */

const TICK_MS = 20;
/** Longest normal time between two ticks. Any time beyond this counts as a stall. */
const MAX_STEP_MS = 30;
/**
 * Time without a clock read or pending work after which the clock's background timer stops. Running that timer
 * constantly would cost an idle worker more CPU than its polling does.
 */
const IDLE_MS = 40;

let ticker: NodeJS.Timeout | null = null;
let lastTickAt = 0;
let lastReadAt = 0;
let stalledMs = 0;
let pendingWork = 0;

const stallSinceTickMs = (now: number): number => Math.max(0, now - lastTickAt - MAX_STEP_MS);

function tick(): void {
  const now = performance.now();
  stalledMs += stallSinceTickMs(now);
  lastTickAt = now;
  if (ticker === null || pendingWork > 0 || now - lastReadAt < IDLE_MS) return;
  clearInterval(ticker);
  ticker = null;
}

/** Returns the total time for which this process has stalled. Only the difference between two calls has a meaning. */
export function totalStallMs(): number {
  lastReadAt = performance.now();
  if (ticker === null) {
    lastTickAt = lastReadAt;
    ticker = setInterval(tick, TICK_MS).unref();
  }
  return stalledMs + stallSinceTickMs(lastReadAt);
}

/** Like `performance.now()`, but it does not advance while this process is stalled. */
export const responsiveNow = (): number => performance.now() - totalStallMs();

/** Keeps the clock counting stalls until `work` settles. Work that runs under `startTimeout` does not need this. */
export function countStallsDuring<T>(work: Promise<T>): Promise<T> {
  totalStallMs();
  pendingWork += 1;
  return work.finally(() => {
    pendingWork -= 1;
  });
}

/**
 * Like `setTimeout`, but stalls of this process do not count. Returns a function that cancels the timeout.
 *
 * @param getExtraMs - Returns the time gained so far. It is asked whenever the timeout is about to expire.
 */
export function startTimeout(onTimeout: () => void, timeoutMs: number, getExtraMs?: () => number): () => void {
  const dueAt = responsiveNow() + timeoutMs;
  let timer: NodeJS.Timeout | null = setTimeout(expire, timeoutMs);
  pendingWork += 1;
  function cancel(): void {
    if (timer === null) return;
    clearTimeout(timer);
    timer = null;
    pendingWork -= 1;
  }
  function expire(): void {
    const leftMs = dueAt + (getExtraMs?.() ?? 0) - responsiveNow();
    if (leftMs >= 1) timer = setTimeout(expire, leftMs);
    else {
      cancel();
      onTimeout();
    }
  }
  return cancel;
}

/** Runs `request` with a signal that aborts after `timeoutMs`, not counting stalls of this process. */
export async function withTimeout<T>(timeoutMs: number, request: (timeout: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const cancel = startTimeout(() => controller.abort(new Error(`no response within ${timeoutMs} ms`)), timeoutMs);
  try {
    return await request(controller.signal);
  } finally {
    cancel();
  }
}
