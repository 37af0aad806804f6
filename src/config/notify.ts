import * as z from 'zod';
import { NOTIFICATION_KINDS, type NotificationKind } from '../domain/ticket/notification.js';
import { shortNameSchema } from './name.js';
import { SecretSource } from './secret-source.js';

const Name = shortNameSchema('team-hook').describe('The name by which `waits.escalation` refers to the target.');
const Kinds = z
  .array(z.enum(NOTIFICATION_KINDS))
  .min(1)
  .describe('The kinds to send. The default is all, but fewer for PagerDuty.');
const Url = z.string().refine(isHttp, { error: 'must be a URL like `https://hooks.example.com/medic`' });

/** A generic webhook with Medic's own signed payload, for any system that the team uses. */
const Webhook = z
  .strictObject({
    name: Name,
    type: z.literal('webhook'),
    url: Url.describe('Where the notification is posted.'),
    secret: SecretSource.meta({ markdownDescription: 'The key with which each request is signed.' }),
    on: Kinds.optional(),
  })
  .describe('a webhook');

/** A Slack incoming webhook. Its URL is the secret. */
const Slack = z
  .strictObject({
    name: Name,
    type: z.literal('slack'),
    address: SecretSource.meta({ markdownDescription: 'The URL of the incoming webhook.' }),
    on: Kinds.optional(),
  })
  .describe('a Slack webhook');

/** A channel in which the Slack app keeps one thread per ticket. */
const SlackChannel = z
  .strictObject({
    name: Name,
    type: z.literal('slack-app'),
    channel: z
      .string()
      .regex(/^[CG][A-Z0-9]{2,20}$/, { error: 'must be a Slack channel ID like `C012AB3CD`' })
      .describe('The ID of the channel.'),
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
    routingKey: SecretSource.meta({ markdownDescription: 'The integration key for the Events API v2.' }),
    url: Url.default(PAGERDUTY_EVENTS_URL).describe('The endpoint of the Events API.'),
    on: Kinds.optional(),
  })
  .describe('a PagerDuty service');

const PagerDutyNotes = z
  .strictObject({
    name: Name,
    type: z.literal('pagerduty-notes'),
    token: SecretSource.meta({ markdownDescription: 'A REST API key that may write.' }),
    from: z.email().describe('The email address of the PagerDuty user who adds the notes.'),
    url: Url.default('https://api.pagerduty.com').describe('The address of the REST API.'),
    on: Kinds.optional(),
  })
  .describe('notes on existing PagerDuty incidents');

export const Target = z.discriminatedUnion('type', [Webhook, Slack, PagerDuty, SlackChannel, PagerDutyNotes]);

export type NotifyTarget = WithNotificationKinds<z.infer<typeof Target>>;
/** A destination that receives each notification as one HTTP request. */
export type HttpTarget = Exclude<NotifyTarget, { type: 'slack-app' } | NotesTarget>;
export type NotesTarget = Extract<NotifyTarget, { type: 'pagerduty-notes' }>;
type WithNotificationKinds<T> = T extends unknown
  ? Omit<T, 'on'> & { readonly on: readonly NotificationKind[] }
  : never;

function isHttp(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, username } = new URL(text);
  return /^https?:$/.test(protocol) && username === '';
}
