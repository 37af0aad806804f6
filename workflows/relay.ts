import type { RelayedWebhook } from './activity-contract.js';
import { webhookActivities } from './activity-options.js';
import { followOwner } from './on-owner.js';

/** Passes a webhook to the one worker that keeps the firing alerts, and returns the answer for its sender. */
export function relay(webhook: RelayedWebhook, ownerQueue: string): Promise<object> {
  followOwner(webhook.subject, ownerQueue);
  return webhookActivities.receiveWebhook(webhook);
}
