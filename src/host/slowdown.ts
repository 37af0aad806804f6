import { readFileSync } from 'node:fs';
import type { ProfileName } from '../domain/profile.js';

/** CPU scheduling totals for this process's main thread since it started, in ns. */
export interface SchedulerStats {
  readonly ranNs: number;
  /** Time spent runnable but waiting for a CPU. */
  readonly waitedNs: number;
}

/**
 * Maximum tolerated slowdown relative to an idle machine, by timing profile. Beyond this, timeouts are more likely
 * caused by Medic's own machine than by the monitored service. The `real` profile tolerates more because its timeouts
 * are five times as long.
 */
const MAX_SLOWDOWN: Readonly<Record<ProfileName, number>> = { fast: 2, real: 10 };

/** Minimum CPU time for a meaningful measurement. */
const MIN_CPU_TIME_NS = 10e6;

/** Reads how long this process has run on a CPU and waited for one. Returns `null` on systems other than Linux. */
export function readSchedulerStats(): SchedulerStats | null {
  try {
    const [ranNs = 0, waitedNs = 0] = readFileSync('/proc/self/schedstat', 'utf8').split(' ').map(Number);
    return { ranNs, waitedNs };
  } catch {
    return null;
  }
}

/** Returns 4 if everything took four times as long, and 1 with no waiting or too little CPU time to measure. */
export function computeSlowdown(
  now: SchedulerStats | null,
  before: SchedulerStats = { ranNs: 0, waitedNs: 0 },
): number {
  if (now === null || now.ranNs - before.ranNs < MIN_CPU_TIME_NS) return 1;
  return 1 + (now.waitedNs - before.waitedNs) / (now.ranNs - before.ranNs);
}

export const isTooSlowFor = (profile: ProfileName, slowdown: number): boolean => slowdown >= MAX_SLOWDOWN[profile];

export const describeSlowdown = (slowdown: number): string =>
  `this machine is too busy: everything takes ${slowdown.toFixed(slowdown < 10 ? 1 : 0)} times as long as usual`;

export interface SlowdownWatch {
  /** Returns the worst slowdown in the last 15 seconds, because delays persist for a while after their cause. */
  worst(): number;
  close(): void;
}

const SAMPLE_INTERVAL_MS = 5_000;
const SAMPLE_COUNT = 3;

export function startSlowdownWatch(read: () => SchedulerStats | null = readSchedulerStats): SlowdownWatch {
  let last = read();
  let parts: readonly number[] = [];
  const timer = setInterval(() => {
    const now = read();
    parts = [...parts, computeSlowdown(now, last ?? undefined)].slice(-SAMPLE_COUNT);
    last = now;
  }, SAMPLE_INTERVAL_MS);
  timer.unref();
  return { worst: () => Math.max(1, ...parts), close: () => clearInterval(timer) };
}
