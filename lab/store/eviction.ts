import { setTimeout as sleep } from 'node:timers/promises';
import type { Log } from './log.js';

export interface EvictionOptions {
  /** Returns the number of regions that this store currently leads. */
  readonly countLeaders: () => number;
  /** Notifies PD that this store is about to stop. Returns `false` if PD did not accept the notification. */
  readonly notifyPd: () => Promise<boolean>;
  /** Maximum time to wait for PD to move the leaders off this store (TiKV: `graceful-shutdown-timeout`). */
  readonly timeoutMs: number;
  readonly monotonicMs: () => number;
  readonly log: Log;
}

const POLL_INTERVAL_MS = 200;
/**
 * Time to keep waiting while PD is not responding. No leaders move without PD, but a short wait is worthwhile because
 * PD may only be electing its own leader.
 */
const PD_UNRESPONSIVE_TIMEOUT_MS = 600;

/** Waits until PD has moved all leaders off this store. Stops early on timeout or if PD is not responding. */
export async function waitForEviction({
  countLeaders,
  notifyPd,
  timeoutMs,
  monotonicMs,
  log,
}: EvictionOptions): Promise<void> {
  const startedAt = monotonicMs();
  const elapsedMs = () => monotonicMs() - startedAt;
  for (let silentMs = 0; countLeaders() > 0; await sleep(POLL_INTERVAL_MS)) {
    if (elapsedMs() >= timeoutMs || silentMs >= PD_UNRESPONSIVE_TIMEOUT_MS) {
      log.warn('server.rs', 'Graceful shutdown ends with leaders', { leaders_count: countLeaders() });
      return;
    }
    log.info('server.rs', 'Waiting for leader eviction', {
      elapsed: `${elapsedMs()}ms`,
      leaders_count: countLeaders(),
    });
    silentMs = (await notifyPd()) ? 0 : silentMs + POLL_INTERVAL_MS;
  }
  log.info('server.rs', 'All leaders evicted, completing graceful shutdown');
}
