import type { NotifyTarget } from '../config/notify.js';
import { fitToShow } from '../domain/text/clean.js';
import type { Notification } from '../domain/ticket/notification.js';
import { pagerDutyBody } from './pagerduty.js';
import { slackBody } from './slack.js';
import { signed, webhookBody } from './webhook.js';

/** A POST request. Never log the URL or the body, because either may contain a secret. */
export interface NotifyRequest {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface RequestOptions {
  readonly target: NotifyTarget;
  readonly notification: Notification;
  readonly secret: (source: TargetSecretSource) => Promise<string>;
  /** Current time in epoch ms, for the signature. */
  readonly now: number;
}

type TargetSecretSource = Extract<NotifyTarget, { type: 'webhook' }>['secret'];

/** Builds a notification request in the format that the target expects. Propagates errors from `secret`. */
export async function buildNotifyRequest({ target, notification: told, secret, now }: RequestOptions): Promise<NotifyRequest> {
  const notification = fitToShow(told);
  switch (target.type) {
    case 'webhook': {
      const body = webhookBody(notification);
      const signature = signed({ body, secret: await secret(target.secret), now });
      return { url: target.url, headers: { ...JSON_TYPE, 'x-medic-event': notification.event, ...signature }, body };
    }
    case 'slack':
      return { url: await secret(target.address), headers: JSON_TYPE, body: slackBody(notification) };
    case 'pagerduty':
      return {
        url: target.url,
        headers: JSON_TYPE,
        body: pagerDutyBody(notification, await secret(target.routingKey)),
      };
  }
}

const JSON_TYPE = { 'content-type': 'application/json' };
