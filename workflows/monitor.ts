import { continueAsNew, setCurrentDetails } from '@temporalio/workflow';
import { createWatchActivities } from './activity-options.js';
import type { MonitorInput } from './contract.js';

/**
 * Monitors one subject indefinitely, by running one long heartbeating activity after another. Heartbeats add no history
 * events, so each activity run costs nine events regardless of its length.
 */
export async function patrol(input: MonitorInput): Promise<void> {
  setCurrentDetails(
    `Monitoring **${input.subject}**. Failed health checks are sent to the dispatcher workflow, which opens tickets.`,
  );
  const { watch } = createWatchActivities(input.watchQueue, input.heartbeatMs);
  const changes = await watch.executeWithOptions({ summary: `monitoring ${input.subject}` }, [
    { subject: input.subject },
  ]);
  await continueAsNew<typeof patrol>({ ...input, ...changes });
}
