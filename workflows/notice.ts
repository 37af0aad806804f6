import type { NoticeInput } from './activity-contract.js';
import { deliveryActivities } from './activity-options.js';

/** Delivery is a separate workflow, so that a ticket continues even if it fails. */
export async function notice(input: NoticeInput): Promise<string> {
  const { notification, target } = input;
  return deliveryActivities.deliver.executeWithOptions({ summary: `notify ${target}: ${notification.kind}` }, [input]);
}
