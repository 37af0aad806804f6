import { performance } from 'node:perf_hooks';
import type { ProcessView } from './view.js';

/** Returns the wall-clock time in Unix milliseconds. */
export const wallMs = (): number => Date.now();

/**
 * Maximum expected drift between the wall clock and the monotonic clock. A larger drift means that the wall clock was
 * adjusted or the machine was suspended. The monotonic clock stops during a suspend.
 */
const MAX_DRIFT_MS = 10;
let originMs = performance.timeOrigin;

/**
 * Returns the wall-clock time in nanoseconds, as precisely as the platform allows. PD's timestamps have nine decimals.
 */
export function wallNs(): bigint {
  const sinceMs = performance.now();
  if (Math.abs(wallMs() - originMs - sinceMs) > MAX_DRIFT_MS) originMs = wallMs() - sinceMs;
  return BigInt(Math.round((originMs + sinceMs) * 1000)) * 1000n;
}

/**
 * Returns the start time and resource usage of this process. Usage is read lazily, because this function runs for every
 * request but only metrics requests need the usage.
 */
export function getProcessView(dataDir: string): ProcessView {
  return {
    startedAt: performance.timeOrigin / 1000,
    get cpuSeconds() {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1e6;
    },
    get residentBytes() {
      return process.memoryUsage.rss();
    },
    dataDir,
  };
}
