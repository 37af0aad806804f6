import { createHmac } from 'node:crypto';
import type { HttpTarget } from '../config/notify.js';
import { sanitizeForDisplay } from '../domain/text/clean.js';
import type { Notification } from '../domain/ticket/notification.js';
import { withCommandName } from '../util/command-name.js';
import { buildPagerDutyBody } from './pagerduty.js';
import { buildSlackBody } from './slack.js';

export const buildWebhookBody = ({ findings: _findings, ...notification }: Notification): string =>
  JSON.stringify({ apiVersion: 'medic/v1', kind: 'notification', value: separateSummary(notification) });

/** Receivers compare the text of `closed` with a status, so the summary that follows it has a key of its own. */
function separateSummary(notification: Notification): Notification & { readonly summary?: string } {
  const [text = '', ...rest] = notification.text.split('\n\n');
  if (notification.kind !== 'closed' || rest.length === 0) return notification;
  return { ...notification, text, summary: rest.join('\n\n') };
}

/**
 * Builds the headers that authenticate the sender: HMAC-SHA256 over `TIMESTAMP.BODY`, with the timestamp in epoch
 * seconds. The receiver should reject requests older than a few minutes, to prevent replay attacks.
 */
function buildSignatureHeaders(body: string, secret: string, now: number): Record<string, string> {
  const timestamp = String(Math.floor(now / 1000));
  const mac = createHmac('sha256', secret).update(`${timestamp}.${body}`).digest('hex');
  return { 'x-medic-timestamp': timestamp, 'x-medic-signature': `v1=${mac}` };
}

/** A POST request. Never log the URL or the body, because either may contain a secret. */
export interface NotifyRequest {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface RequestOptions {
  readonly target: HttpTarget;
  readonly notification: Notification;
  readonly secret: (source: TargetSecretSource) => Promise<string>;
  /** Current time in epoch ms, for the signature. */
  readonly now: number;
}

type TargetSecretSource = Extract<HttpTarget, { type: 'webhook' }>['secret'];

/** Builds a notification request in the format that the target expects. Propagates errors from `secret`. */
export async function buildNotifyRequest({
  target,
  notification: unsanitized,
  secret,
  now,
}: RequestOptions): Promise<NotifyRequest> {
  const notification = sanitizeForDisplay(unsanitized);
  switch (target.type) {
    case 'webhook': {
      const body = withCommandName(buildWebhookBody(notification));
      const signature = buildSignatureHeaders(body, await secret(target.secret), now);
      return { url: target.url, headers: { ...JSON_HEADERS, 'x-medic-event': notification.event, ...signature }, body };
    }
    case 'slack':
      return {
        url: await secret(target.address),
        headers: JSON_HEADERS,
        body: withCommandName(buildSlackBody(notification)),
      };
    case 'pagerduty':
      return {
        url: target.url,
        headers: JSON_HEADERS,
        body: withCommandName(buildPagerDutyBody(notification, await secret(target.routingKey))),
      };
  }
}

const JSON_HEADERS = { 'content-type': 'application/json' };
