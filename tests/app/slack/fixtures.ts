import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach } from '@jest/globals';
import { createIdentity } from '../../../src/config/identity.js';
import type { SlackAppConfig } from '../../../src/config/slack.js';
import type { Step } from '../../../src/domain/approval/proposal.js';
import type { TicketId } from '../../../src/domain/ids.js';
import type { Notification, NotificationKind } from '../../../src/domain/ticket/notification.js';
import type { Ticket } from '../../../src/domain/ticket/ticket.js';
import { buildArchivedTicket, KILLED_STORE } from '../../support/killed-store.js';
import { APP_TOKEN, BOT_TOKEN, MockSlack } from '../../support/slack.js';
import { CARD } from '../cli/cards.js';

export const ENV = { BOT: BOT_TOKEN, APP: APP_TOKEN };

interface SlackSetup {
  slack: MockSlack;
  home: string;
  app: SlackAppConfig;
}

/** Gives each test a mock Slack, a home directory and a `slack` section that points at the mock. */
export function withMockSlack(): SlackSetup {
  const setup = {} as SlackSetup;
  beforeEach(async () => {
    setup.slack = await MockSlack.start();
    setup.home = await mkdtemp(join(tmpdir(), 'medic-slack-'));
    const identity = join(setup.home, 'slack.json');
    const { publicKey: key } = await createIdentity({ path: identity, name: 'slack' });
    setup.app = { botToken: { env: 'BOT' }, appToken: { env: 'APP' }, identity, key, apiUrl: setup.slack.apiUrl };
  });
  afterEach(async () => {
    await setup.slack.close();
    await rm(setup.home, { recursive: true, force: true });
  });
  return setup;
}

export const RESOLVED_TICKET = buildArchivedTicket().ticket;

/** Returns a ticket that waits for approval of one command. */
export function buildWaitingTicket(command = 'labctl start tikv-0', step: Partial<Step> = {}): Ticket {
  const { pending } = CARD.status;
  const call = { kind: 'shell', host: 'lab', command } as const;
  const steps = pending.proposal.steps.map((each) => ({ ...each, call, ...step }));
  return {
    ...RESOLVED_TICKET,
    phase: 'awaiting-approval',
    evidence: CARD.evidence,
    pending: { ...pending, need: undefined, steps: undefined, proposal: { ...pending.proposal, steps } },
  };
}

export const buildNotification = (kind: NotificationKind, ticket: TicketId | null = KILLED_STORE.id): Notification => ({
  event: `run-1.${ticket}.${kind}`,
  kind,
  at: KILLED_STORE.filedAt,
  ticket,
  severity: 'high',
  title: `${ticket} ${kind}`,
  text: 'details',
  next: './medic doctor',
  url: 'https://medic.example.com/tickets/7',
});
