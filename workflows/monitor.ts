import { continueAsNew, setCurrentDetails } from '@temporalio/workflow';
import { createWatchActivities } from './activity-options.js';
import type { MonitorInput } from './contract.js';

/**
 * Watches one subject for ever: one long heartbeating activity after the other. Heartbeats leave no events behind, so
 * a round costs nine of them whatever its length.
 */
export async function patrol(input: MonitorInput): Promise<void> {
  setCurrentDetails(`Watching **${input.subject}**. Violations go to its dispatcher.`);
  const { watch } = createWatchActivities(input.watchQueue, input.heartbeatMs);
  await watch.executeWithOptions({ summary: `watching ${input.subject}` }, [{ subject: input.subject }]);
  await continueAsNew<typeof patrol>(input);
}
