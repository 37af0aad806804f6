import type { Client } from '@temporalio/client';

/** Each poll lasts one minute, but Temporal keeps listing a stopped worker as a poller for five minutes. */
const MAX_POLLER_AGE_MS = 75_000;

/** Values of `temporal.api.enums.v1.TaskQueueType`. */
const TASK_QUEUE_TYPES = { workflows: 1, activities: 2 } as const;

/** Counts the workers that poll a task queue. The Temporal server answers this without involving the workers. */
export async function countPollers(
  client: Client,
  queue: string,
  type: keyof typeof TASK_QUEUE_TYPES,
): Promise<number> {
  const { pollers } = await client.workflowService.describeTaskQueue({
    namespace: client.options.namespace,
    taskQueue: { name: queue },
    taskQueueType: TASK_QUEUE_TYPES[type],
  });
  const there = (pollers ?? []).filter(
    ({ lastAccessTime }) => Date.now() - Number(lastAccessTime?.seconds ?? 0) * 1_000 < MAX_POLLER_AGE_MS,
  );
  return new Set(there.map(({ identity }) => identity)).size;
}
