import { readSecret } from '../../src/config/secret-source.js';
import type { SlackAppConfig } from '../../src/config/slack.js';
import { formatErrorLine, MedicError } from '../../src/domain/errors.js';
import type { Notification } from '../../src/domain/ticket/notification.js';
import type { Env } from '../../src/util/env.js';
import { describeFailure, openWebClient } from './api.js';
import { LITERAL_TEXT } from './blocks.js';
import { readConnectorKey } from './identity.js';
import { buildNotificationMessage } from './messages.js';

export interface SlackCheck {
  readonly state: 'ok' | 'fix' | 'unreachable';
  readonly seen: string;
}

export interface ChannelCheckOptions {
  readonly app: SlackAppConfig;
  readonly channel: string;
  readonly env: Env;
  /** A test notification to post. If omitted, nothing is posted. */
  readonly notification?: Notification;
}

/** Checks the connector's signing key, the app and bot tokens, and the app's membership of the channel. */
export async function checkChannel({ app, channel, env, notification }: ChannelCheckOptions): Promise<SlackCheck> {
  let part = 'appToken';
  try {
    await readSecret(app.botToken, env);
    await readConnectorKey(app);
    // Test the app token by requesting a Socket Mode URL. Do not connect to the URL, because Slack would then send some
    // events here instead of to the running workers.
    await (await openWebClient(app, env, 'appToken')).apps.connections.open();
    part = `botToken in ${channel}`;
    const web = await openWebClient(app, env);
    await web.conversations.history({ channel, limit: 1 });
    if (!notification) return { state: 'ok', seen: `Slack accepts both tokens, and the app can read ${channel}` };
    const { text, blocks } = buildNotificationMessage(notification);
    await web.chat.postMessage({ ...LITERAL_TEXT, channel, text, blocks: [...blocks] });
    return { state: 'ok', seen: `posted to ${channel}` };
  } catch (error) {
    if (error instanceof MedicError) return { state: 'fix', seen: formatErrorLine(error) };
    const { why, isPermanent } = describeFailure(error);
    return { state: isPermanent ? 'fix' : 'unreachable', seen: `${part}: ${why}` };
  }
}
