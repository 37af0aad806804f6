import * as z from 'zod';
import { NOTIFICATION_KINDS, type NotificationKind } from '../domain/ticket/notification.js';
import { name } from './name.js';
import { SecretSource } from './secret-source.js';

const Name = name('team-hook');
const Kinds = z.array(z.enum(NOTIFICATION_KINDS)).min(1);
const Url = z.string().refine(isHttp, { error: 'must be an address like `https://hooks.example.com/medic`' });

/** Medic's own form, signed: for whatever the team has. */
const Webhook = z
  .strictObject({ name: Name, type: z.literal('webhook'), url: Url, secret: SecretSource, on: Kinds.optional() })
  .describe('a webhook');

/** Slack's address of an incoming webhook is itself the secret. */
const Slack = z
  .strictObject({ name: Name, type: z.literal('slack'), address: SecretSource, on: Kinds.optional() })
  .describe('a Slack webhook');

const PAGERDUTY = 'https://events.pagerduty.com/v2/enqueue';
/** What Medic repairs by itself wakes nobody. */
export const PAGED: readonly NotificationKind[] = ['needs-you', 'escalated', 'taken', 'closed', 'budget', 'trouble'];

const PagerDuty = z
  .strictObject({
    name: Name,
    type: z.literal('pagerduty'),
    routingKey: SecretSource,
    url: Url.default(PAGERDUTY),
    on: Kinds.optional(),
  })
  .describe('a PagerDuty service');

export const Target = z.discriminatedUnion('type', [Webhook, Slack, PagerDuty]);

/** Somebody to tell, and of what. */
export type NotifyTarget = Told<z.infer<typeof Target>>;
type Told<T> = T extends unknown ? Omit<T, 'on'> & { readonly on: readonly NotificationKind[] } : never;

function isHttp(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, username } = new URL(text);
  return /^https?:$/.test(protocol) && username === '';
}
