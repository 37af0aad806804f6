import type { WorkerOptions } from '@temporalio/worker';

type Slots = Pick<WorkerOptions, 'maxConcurrentActivityTaskExecutions' | 'activityTaskPollerBehavior'>;

/** Spare slots for monitoring activities that are still finishing or whose subjects are no longer managed. */
const SPARE_SLOTS = 100;

/**
 * Allocates an activity slot per subject, because each subject is monitored by an activity that never ends. Without a
 * free slot, an activity is scheduled but silently never starts. The SDK default is 100 slots.
 */
export const watchSlots = (subjects: number): Slots => ({
  maxConcurrentActivityTaskExecutions: subjects + SPARE_SLOTS,
  // Keep only one poll open. Polls from a sleeping or disconnected worker stay open, and each could receive a
  // monitoring task that then stalls until its heartbeat timeout. SDK 1.24 accepts `maxConcurrentActivityTaskPolls` but
  // ignores it.
  activityTaskPollerBehavior: { type: 'simple-maximum', maximum: 1 },
});

/**
 * Maximum number of subjects for which the short heartbeat timeout is used. With more, heartbeats make up most of the
 * writes on a single-machine Temporal server.
 */
const SMALL_FLEET_SIZE = 20;

/**
 * Returns the heartbeat timeout after which a monitoring activity's worker is considered dead. A small fleet gets a
 * shorter timeout, and so faster failover. Another worker must take over within 30 s, and both values allow that even
 * after two consecutive timeouts.
 *
 * @param intervalMs - The interval between heartbeats that medic.yaml asks for, which overrides both values.
 */
export function watchHeartbeatMs(subjects: number, intervalMs?: number): number {
  if (intervalMs !== undefined) return Math.round(intervalMs / HEARTBEAT_SHARE);
  return subjects <= SMALL_FLEET_SIZE ? 5_000 : 12_000;
}

/** The interval between a monitor's heartbeats, as a share of its heartbeat timeout. */
export const HEARTBEAT_SHARE = 0.6;

/**
 * Returns the workflow cache size. It fits a monitor, a dispatcher and a ticket per subject, so that a fleet-wide
 * incident does not force a replay at every step. Each workflow takes less than 0.5 MiB.
 */
export const getWorkflowCacheSize = (subjects: number): number => Math.min(200 + 3 * subjects, 2_000);
