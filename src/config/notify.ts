import * as z from 'zod';
import { NOTIFICATION_KINDS, type NotificationKind } from '../domain/ticket/notification.js';
import { shortNameSchema } from './name.js';
import { SecretSource } from './secret-source.js';

const Name = shortNameSchema('team-hook');
const Kinds = z.array(z.enum(NOTIFICATION_KINDS)).min(1);
const Url = z.string().refine(isHttp, { error: 'must be a URL like `https://hooks.example.com/medic`' });

/** A generic webhook with Medic's own signed payload, for any system that the team uses. */
const Webhook = z
  .strictObject({ name: Name, type: z.literal('webhook'), url: Url, secret: SecretSource, on: Kinds.optional() })
  .describe('a webhook');

/** A Slack incoming webhook. Its URL is the secret. */
const Slack = z
  .strictObject({ name: Name, type: z.literal('slack'), address: SecretSource, on: Kinds.optional() })
  .describe('a Slack webhook');

/** A channel in which the Slack app keeps one thread per ticket. */
const SlackChannel = z
  .strictObject({
    name: Name,
    type: z.literal('slack-app'),
    channel: z.string().regex(/^[CG][A-Z0-9]{2,20}$/, { error: 'must be a Slack channel ID like `C012AB3CD`' }),
    on: Kinds.optional(),
  })
  .describe('a Slack channel');

const PAGERDUTY_EVENTS_URL = 'https://events.pagerduty.com/v2/enqueue';
/** Default notification kinds for PagerDuty. Automatic repairs do not page anyone. */
export const DEFAULT_PAGED_KINDS: readonly NotificationKind[] = [
  'needs-you',
  'escalated',
  'taken',
  'closed',
  'budget',
  'trouble',
];

const PagerDuty = z
  .strictObject({
    name: Name,
    type: z.literal('pagerduty'),
    routingKey: SecretSource,
    url: Url.default(PAGERDUTY_EVENTS_URL),
    on: Kinds.optional(),
  })
  .describe('a PagerDuty service');

export const Target = z.discriminatedUnion('type', [Webhook, Slack, PagerDuty, SlackChannel]);

export type NotifyTarget = WithNotificationKinds<z.infer<typeof Target>>;
/** A destination that receives each notification as one HTTP request. */
export type HttpTarget = Exclude<NotifyTarget, { type: 'slack-app' }>;
type WithNotificationKinds<T> = T extends unknown
  ? Omit<T, 'on'> & { readonly on: readonly NotificationKind[] }
  : never;

function isHttp(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, username } = new URL(text);
  return /^https?:$/.test(protocol) && username === '';
}
