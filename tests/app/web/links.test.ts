import { expect, it } from '@jest/globals';
import type { Client } from '@temporalio/client';
import { createOutbox } from '../../../app/client/outbox.js';
import type { NotifyTarget } from '../../../src/config/notify.js';
import { ticketId } from '../../../src/domain/ids.js';
import { NOTIFICATION_KINDS, type Notification } from '../../../src/domain/ticket/notification.js';
import { buildPagerDutyBody } from '../../../src/notify/pagerduty.js';
import { buildWebhookBody } from '../../../src/notify/request.js';
import type { NoticeInput } from '../../../workflows/activity-contract.js';

const ORIGIN = 'https://medic.example.com';
const TARGET: NotifyTarget = { name: 'a', type: 'webhook', url: ORIGIN, secret: { env: 'S' }, on: NOTIFICATION_KINDS };

it.each(NOTIFICATION_KINDS)('links a `%s` notification to its ticket, or else to the overview', async (kind) => {
  const queued: Notification[] = [];
  const start = async (_: string, { args }: { args: [NoticeInput] }) => queued.push(args[0].notification);
  const client = { workflow: { start } } as unknown as Client;
  const outbox = createOutbox({ client, taskQueue: 'q', targets: async () => [TARGET], webUrl: ORIGIN });
  const ticket = kind === 'budget' || kind === 'trouble' ? null : ticketId('prod', 7);
  await outbox.enqueue({ event: 'e', kind, at: '2026-01-02T03:04:05.000Z', ticket, severity: 'high', text: 'x' });
  const url = ticket ? `${ORIGIN}/tickets/prod/7` : `${ORIGIN}/`;
  expect(JSON.parse(buildWebhookBody(queued[0]!)).value.url).toBe(url);
  // PagerDuty accepts links only on events that open an alert.
  const { event_action: action, links } = JSON.parse(buildPagerDutyBody(queued[0]!, 'key'));
  expect(links?.[0].href).toBe(action === 'trigger' ? url : undefined);
});
