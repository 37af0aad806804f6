import { performance } from 'node:perf_hooks';
import type { ProcessView } from './view.js';

/** Wall clock, unix ms. */
export const wallMs = (): number => Date.now();

/** A wall clock that is off by more was set, or the machine slept: the monotonic one stands still then. */
const MAX_DRIFT_MS = 10;
let originMs = performance.timeOrigin;

/** Wall clock in ns, as exact as the platform gives it; PD's timestamps have nine decimals. */
export function wallNs(): bigint {
  const sinceMs = performance.now();
  if (Math.abs(wallMs() - originMs - sinceMs) > MAX_DRIFT_MS) originMs = wallMs() - sinceMs;
  return BigInt(Math.round((originMs + sinceMs) * 1000)) * 1000n;
}

/** What this process costs and since when it runs. Every request has a view, and only metrics read its costs. */
export function processView(dataDir: string): ProcessView {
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
