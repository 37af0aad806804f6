import { continueAsNew, setCurrentDetails } from '@temporalio/workflow';
import { createWatchActivities } from './activity-options.js';
import type { MonitorInput } from './contract.js';

/**
 * Monitors one service indefinitely, by running one long `watch` activity after another. The activity's heartbeats are
 * not recorded in the workflow history, so each activity adds only nine history events, however long it runs.
 */
export async function patrol(input: MonitorInput): Promise<void> {
  setCurrentDetails(
    `Monitoring **${input.subject}**. Failed health checks are sent to the workflow that opens tickets.`,
  );
  const { watch } = createWatchActivities(input.watchQueue, input.heartbeatMs);
  const changes = await watch.executeWithOptions({ summary: `monitoring ${input.subject}` }, [
    { subject: input.subject },
  ]);
  await continueAsNew<typeof patrol>({ ...input, ...changes });
}
