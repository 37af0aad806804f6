import type { BufferedMetricUpdate } from '@temporalio/worker';

/** Measures how long the work for tickets waits for this worker, from the Temporal SDK's own metrics. */
export interface TaskDelays {
  record(update: BufferedMetricUpdate): void;
  countTasks(): number;
  /** Returns the typical delay of a recent step, or 0 if the worker is keeping up. */
  getDelayMs(): number;
}

/** A ticket's step is a workflow task and an activity. Each is queued, and the workflow task also takes CPU time. */
const RUNNING = 'temporal_workflow_task_execution_latency';
const TASK_QUEUED = 'temporal_workflow_task_schedule_to_start_latency';
const ACTIVITY_QUEUED = 'temporal_activity_schedule_to_start_latency';
const WINDOW_MS = 45_000;
/** A few late tasks prove nothing: they may have been queued while no worker was running. */
const TASKS_PER_PART = { least: 5, most: 200 };
const LATE_STEP_MS = 1_000;

export function createTaskDelays(taskQueue: string, now: () => number): TaskDelays {
  const parts = new Map(
    [RUNNING, TASK_QUEUED, ACTIVITY_QUEUED].map((name) => [name, [] as { atMs: number; delayMs: number }[]]),
  );
  // With several workers, most of a ticket's activities use the queue of its service's owner.
  const isForTickets = (queue: string) => queue.replace(/-worker-\w+$/, '') === taskQueue;
  let tasks = 0;
  let measured = { atMs: 0, delayMs: 0 };

  function getMedianMs(name: string): number | undefined {
    const recent = parts.get(name)?.filter(({ atMs }) => now() - atMs < WINDOW_MS) ?? [];
    if (recent.length < TASKS_PER_PART.least) return undefined;
    return recent.map(({ delayMs }) => delayMs).sort((a, b) => a - b)[recent.length >> 1];
  }

  function measure(): number {
    // Starting many monitors is slow too, but only tickets and their opening run activities on these queues.
    if (getMedianMs(ACTIVITY_QUEUED) === undefined) return 0;
    const totalMs = [...parts.keys()].reduce((sum, name) => sum + (getMedianMs(name) ?? 0), 0);
    return totalMs < LATE_STEP_MS ? 0 : totalMs;
  }

  return {
    record({ metric, value, attributes }) {
      const part = parts.get(metric.name);
      if (!part || !isForTickets(String(attributes.task_queue))) return;
      tasks += 1;
      if (part.push({ atMs: now(), delayMs: 1_000 * value }) > TASKS_PER_PART.most) part.shift();
    },
    countTasks: () => tasks,
    getDelayMs() {
      // Every poll asks, but the metrics arrive only once a second.
      if (now() - measured.atMs >= 1_000) measured = { atMs: now(), delayMs: measure() };
      return measured.delayMs;
    },
  };
}
