import type { WorkerOptions } from '@temporalio/worker';

type Slots = Pick<WorkerOptions, 'maxConcurrentActivityTaskExecutions' | 'activityTaskPollerBehavior'>;

/** Spare slots for monitoring activities that are still finishing or whose services are no longer managed. */
const SPARE_SLOTS = 100;

/**
 * Allocates an activity slot per service, because each service is monitored by an activity that never ends. Without a
 * free slot, an activity is scheduled but silently never starts. The SDK default is 100 slots.
 */
export const watchSlots = (subjects: number): Slots => ({
  maxConcurrentActivityTaskExecutions: subjects + SPARE_SLOTS,
  // Keep only one poll open. Polls from a sleeping or disconnected worker stay open, and each could receive a
  // monitoring task that then stalls until its heartbeat timeout. SDK 1.24 accepts `maxConcurrentActivityTaskPolls` but
  // ignores it.
  activityTaskPollerBehavior: { type: 'simple-maximum', maximum: 1 },
});

/** A worker with more services is often busy, so its heartbeats may be too late for the short timeout. */
const SMALL_FLEET_SIZE = 10;

/**
 * Returns how long a worker can go without a heartbeat before it is considered lost. With few services, the timeout is
 * shorter, for faster failover. With either default, another worker takes over within 30 s.
 *
 * @param intervalMs - The heartbeat interval set in medic.yaml. If given, the timeout is derived from it instead.
 */
export function getHeartbeatTimeoutMs(subjects: number, intervalMs?: number): number {
  if (intervalMs !== undefined) return Math.round(intervalMs / HEARTBEAT_SHARE);
  return subjects <= SMALL_FLEET_SIZE ? 5_000 : 12_000;
}

/** The interval between heartbeats, as a share of their timeout. */
export const HEARTBEAT_SHARE = 0.6;

/**
 * Heartbeat timeout of each monitor. It can be long, because the worker's own heartbeat shows when it is lost, and a
 * worker that starts replaces its monitors. A monitor sends heartbeats only to find out whether it was cancelled.
 */
export const BACKSTOP_HEARTBEAT_TIMEOUT_MS = 500_000;

/**
 * Returns how long Temporal reserves a workflow task for the worker that has the workflow cached. A short timeout lets
 * another worker take over quickly. A worker with many services gets longer, because it is often busy and each timeout
 * forces a replay of the workflow's history.
 */
export const getStickyTimeoutMs = (subjects: number): number => (subjects <= SMALL_FLEET_SIZE ? 1_000 : 10_000);

/**
 * Returns how many workflow tasks a worker accepts at once. A task's timeout runs from that moment, and a task that
 * times out is done again, so a slow worker that accepts many finishes none. In Temporal's queue, tasks wait without a
 * timeout and in order of priority. A large fleet keeps the SDK's default of 40.
 */
export const getWorkflowTaskSlots = (subjects: number): number => Math.min(40, 8 + Math.floor(subjects / 10));

/**
 * Returns the workflow task timeout of a dispatcher and its tickets. It is also how long the task of a killed worker
 * waits for another, so only a worker that can have many tickets at once gets more than Temporal's default.
 */
export const getWorkflowTaskTimeoutMs = (subjects: number): number => (subjects <= SMALL_FLEET_SIZE ? 10_000 : 30_000);

/**
 * Returns the workflow cache size. It fits three workflows per service (monitor, dispatcher and ticket), so that a
 * fleet-wide incident does not force a replay at every step. Each workflow takes less than 0.5 MiB.
 */
export const getWorkflowCacheSize = (subjects: number): number => Math.min(200 + 3 * subjects, 2_000);
