import type { Client } from '@temporalio/client';

/** A poll lasts a minute; a worker that is gone stays listed for five. */
const POLLED_WITHIN_MS = 75_000;

/** Of `temporal.api.enums.v1.TaskQueueType`. */
const TYPES = { workflows: 1, activities: 2 } as const;

/** How many workers take tasks of a queue. Temporal answers by itself, whatever the workers do. */
export async function countPollers(client: Client, queue: string, type: keyof typeof TYPES): Promise<number> {
  const { pollers } = await client.workflowService.describeTaskQueue({
    namespace: client.options.namespace,
    taskQueue: { name: queue },
    taskQueueType: TYPES[type],
  });
  const there = (pollers ?? []).filter(
    ({ lastAccessTime }) => Date.now() - Number(lastAccessTime?.seconds ?? 0) * 1_000 < POLLED_WITHIN_MS,
  );
  return new Set(there.map(({ identity }) => identity)).size;
}
