import { createHmac } from 'node:crypto';
import type { Notification } from '../domain/ticket/notification.js';

/**
 * Builds the webhook's JSON body, which has the form `{apiVersion: "medic/v1", kind: "notification", value:
 * Notification}`.
 */
export const buildWebhookBody = (notification: Notification): string =>
  JSON.stringify({ apiVersion: 'medic/v1', kind: 'notification', value: notification });

/**
 * Builds the headers that authenticate the sender: HMAC-SHA256 over `TIMESTAMP.BODY`, with the timestamp in epoch
 * seconds. The receiver should reject requests older than a few minutes, to prevent replay attacks.
 */
export function buildSignatureHeaders({
  body,
  secret,
  now,
}: {
  body: string;
  secret: string;
  now: number;
}): Record<string, string> {
  const timestamp = String(Math.floor(now / 1000));
  const mac = createHmac('sha256', secret).update(`${timestamp}.${body}`).digest('hex');
  return { 'x-medic-timestamp': timestamp, 'x-medic-signature': `v1=${mac}` };
}
