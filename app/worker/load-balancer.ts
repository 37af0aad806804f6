import type { WatchShare } from '../../activities/watch.js';
import { repeat } from '../../src/util/pause.js';

export interface LoadBalancerOptions {
  /** Number of managed services across all workers. */
  readonly subjects: number;
  readonly countWorkers: () => Promise<number>;
  /** Called when this worker starts or stops monitoring a service. */
  readonly onChange: (subject: string, isWatched: boolean) => void;
  readonly now: () => number;
  /** Interval between checks of this worker's load. Defaults to 15 s. */
  readonly everyMs?: number;
}

/** Tracks the services that this worker monitors and whether they exceed its fair share. */
export interface WatchLoadBalancer extends WatchShare {
  has(subject: string): boolean;
  /** Periodically compares this worker's number of services with its fair share, until the signal is aborted. */
  run(signal: AbortSignal): Promise<void>;
}

const POLL_INTERVAL_MS = 15_000;
/**
 * How long a worker waits after taking on a service before it hands any services to other workers. A dead worker can
 * remain in the worker count for this long, which makes each worker's fair share look too small. Without the wait, the
 * workers that took over the dead worker's services would appear overloaded and give them up again.
 */
const REBALANCE_DELAY_MS = 90_000;

/**
 * Balances monitoring across workers. The first worker to start takes every service, and a worker with more than its
 * share releases some. Temporal chooses which worker gets them, so balancing may take a few rounds.
 */
export function createWatchLoadBalancer({
  subjects,
  countWorkers,
  onChange,
  now,
  everyMs = POLL_INTERVAL_MS,
}: LoadBalancerOptions): WatchLoadBalancer {
  // The number of monitoring attempts running here for each service. There can be several, because Temporal may assign
  // a retry to this worker while the attempt that timed out is still running.
  const watched = new Map<string, number>();
  const countAttempts = (subject: string, change: 1 | -1) => {
    const attempts = (watched.get(subject) ?? 0) + change;
    if (attempts > 0) watched.set(subject, attempts);
    else watched.delete(subject);
    onChange(subject, attempts > 0);
  };
  let tooMany = 0;
  let lastBegunMs = 0;
  return {
    begin(subject) {
      countAttempts(subject, 1);
      lastBegunMs = now();
      return () => countAttempts(subject, -1);
    },
    has: (subject) => watched.has(subject),
    isOverloaded() {
      if (tooMany <= 0) return false;
      tooMany -= 1;
      return true;
    },
    run: (signal) =>
      repeat(everyMs, signal, async () => {
        const count = await countWorkers().catch(() => 1);
        tooMany =
          now() - lastBegunMs < REBALANCE_DELAY_MS ? 0 : watched.size - Math.ceil(subjects / Math.max(1, count));
      }),
  };
}
