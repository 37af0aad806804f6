import type { NoticeInput } from './activity-contract.js';
import { deliveryActivities } from './activity-options.js';

/**
 * Delivers one notification to one notification target, with retries. It is a separate workflow so that a ticket
 * continues even if delivery fails.
 */
export async function notice(input: NoticeInput): Promise<string> {
  const { notification, target } = input;
  return deliveryActivities.deliver.executeWithOptions({ summary: `notify ${target}: ${notification.kind}` }, [input]);
}
