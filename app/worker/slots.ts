import type { WorkerOptions } from '@temporalio/worker';

type Slots = Pick<WorkerOptions, 'maxConcurrentActivityTaskExecutions' | 'activityTaskPollerBehavior'>;

/** What may stand in the way of a subject's own: watches that end, and those of subjects that are cared for no more. */
const SPARE = 100;

/**
 * Each subject is watched by one activity that never ends, so each needs a slot of its own: beyond them an activity is
 * scheduled and never begins, and nobody hears of it. The SDK's own number is 100.
 */
export const watchSlots = (subjects: number): Slots => ({
  maxConcurrentActivityTaskExecutions: subjects + SPARE,
  // Polls of a worker that sleeps or is cut off stay open, and each would swallow a watch for one more heartbeat.
  // SDK 1.24 takes `maxConcurrentActivityTaskPolls` and ignores it.
  activityTaskPollerBehavior: { type: 'simple-maximum', maximum: 1 },
});

/** Beyond so many subjects their beats are the larger part of what a server on one machine writes. */
const FEW = 20;

/** After so long without a beat the worker of a watch counts as dead: a few are taken up again sooner than many. Two are over within 30 s. */
export const watchHeartbeatMs = (subjects: number): number => (subjects <= FEW ? 5_000 : 12_000);

/**
 * Workflows that are kept in memory: patrol, desk and a ticket of each subject, so that trouble everywhere at once does not replay
 * each of them at every step. One takes less than half a MiB.
 */
export const cachedWorkflows = (subjects: number): number => Math.min(200 + 3 * subjects, 2_000);
