import { AsyncLocalStorage } from 'node:async_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import pLimit from 'p-limit';

/** Each kind of work has its own queue. The queues take turns, so a long one cannot starve the others. */
type Queue = 'sample' | 'step' | 'command' | 'other';
/** Resolves when a request may be sent. A canceled request uses no turn. */
type Throttle = (signal?: AbortSignal) => Promise<void>;

/** The client defaults of the kubelet and the scheduler. */
const REQUESTS_PER_SECOND = 50;
const BURST = 100;

const currentQueue = new AsyncLocalStorage<Queue>();
const throttles = new Map<string, Throttle>();

/** Chooses the queue for every request to Kubernetes that `work` makes, unless a caller has chosen one. */
export const inRequestQueue = <T>(queue: Queue, work: () => T): T =>
  currentQueue.run(currentQueue.getStore() ?? queue, work);

/** Returns the throttle that all of this process's clients of an API server share. */
export function getThrottle(server: string): Throttle {
  const key = server.replace(/\/$/, '');
  const throttle = throttles.get(key) ?? createThrottle({ now: () => performance.now(), sleep });
  throttles.set(key, throttle);
  return throttle;
}

export function createThrottle(clock: { now(): number; sleep(ms: number): Promise<void> }): Throttle {
  const intervalMs = 1_000 / REQUESTS_PER_SECOND;
  const queues = { sample: pLimit(1), step: pLimit(1), command: pLimit(1), other: pLimit(1) };
  const heads = pLimit(1);
  let dueMs = -Infinity;

  async function takeTurn(signal?: AbortSignal): Promise<void> {
    if (signal?.aborted) return;
    const nowMs = clock.now();
    dueMs = Math.max(dueMs, nowMs - BURST * intervalMs) + intervalMs;
    // Always yield: on a busy CPU, a run of TLS handshakes would otherwise hold up every response.
    await clock.sleep(Math.max(0, dueMs - nowMs));
  }

  return (signal) => queues[currentQueue.getStore() ?? 'other'](() => heads(takeTurn, signal));
}
