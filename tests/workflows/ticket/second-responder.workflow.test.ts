import { expect, it } from '@jest/globals';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import { createNotifyActivities } from '../../../activities/notify.js';
import { findAlertCover } from '../../../src/domain/ticket/second-responder.js';
import { MESSAGES } from '../../../workflows/contract.js';
import {
  buildReasonerResult,
  createActivityCalls,
  createMockActivities,
  ticketInput,
  violation,
} from '../ticket-double.js';
import { withVirtualTicket } from '../virtual-ticket.js';

const MINUTE_MS = 60_000;
const CHECK = { ...violation(), severity: 'critical' };
const WARNING = { ...violation('alert:Lag'), severity: 'medium', alert: { labels: { alertname: 'Lag' } } };
const CRITICAL = { ...WARNING, severity: 'critical' };
const QUIET = ['filed', 'filed with findings'];

/** Returns the notices of a ticket's first 19 minutes. The notify activity is real. */
async function listNotices({ violations, ruling = undefined, pagesForAlerts = false, cleared = [] }) {
  const sent: string[] = [];
  const { notify } = createNotifyActivities({
    subjectContexts: new Map(),
    gate: {},
    now: () => 0,
    pagesForAlerts: async () => pagesForAlerts,
    sendNotice: async ({ kind, to, findings }) =>
      void sent.push(to ? 'chain' : `${kind}${findings ? ' with findings' : ''}`),
  });
  const activities = {
    ...createMockActivities(createActivityCalls(), { ruling }),
    ...(!ruling && { think: async () => buildReasonerResult({ kind: 'escalate', why: 'no repair' }, false) }),
    notify: (notice) => new MockActivityEnvironment({}, { logger: new DefaultLogger('ERROR') }).run(notify, notice),
  };
  const escalation = [{ afterMs: 15 * MINUTE_MS, tell: ['boss'] }];
  const base = ticketInput({ remindMs: 10 * MINUTE_MS, expireMs: 30 * MINUTE_MS, escalation });
  await withVirtualTicket(
    { activities, input: { ...base, filing: { ...base.filing, violations } } },
    async (ticket) => {
      await ticket.advance(MINUTE_MS);
      await ticket.signal(MESSAGES.sighting, { at: base.filing.at, added: [], cleared });
      await ticket.advance(18 * MINUTE_MS);
    },
  );
  return sent;
}

const paged = (kind = 'escalated') => [`${kind} with findings`, 'reminder', 'chain'];

it.each([
  ['an alert', { violations: [WARNING] }, QUIET],
  ['a check and its critical alert', { violations: [CHECK, CRITICAL] }, QUIET],
  ['a check and a warning', { violations: [CHECK, WARNING] }, ['filed', ...paged()]],
  ['a check that outlasts its alert', { violations: [CHECK, CRITICAL], cleared: [CRITICAL] }, [...QUIET, ...paged()]],
  ['`pageForAlerts`', { violations: [CRITICAL], pagesForAlerts: true }, ['filed', ...paged()]],
  ['a plan to approve', { violations: [CRITICAL], ruling: 'needs-approval' }, ['filed', ...paged('needs-you')]],
])('pages only as needed for %s', async (_, scenario, notices) => {
  expect(await listNotices(scenario)).toEqual(notices);
});

const withEffect = (part = {}) => ({ incident: { effects: [{ state: 'waiting', severity: 'critical', ...part }] } });

it.each([
  ["Medic's own repair", { violations: [CRITICAL], firstActAt: CHECK.since }, undefined],
  ['a check long after the alert', { violations: [CRITICAL, { ...CHECK, since: '2099-01-01T00:00:00Z' }] }, undefined],
  ['a check that waits behind a warning', { violations: [WARNING], ...withEffect() }, undefined],
  ['a check whose effect has paged', { violations: [CHECK], ...withEffect({ isAlert: true }) }, 'paged'],
  [
    "a check whose effect's alert is days old",
    { violations: [CHECK], ...withEffect({ isAlert: true, pagedAt: '2025-12-29T00:00:00Z' }) },
    undefined,
  ],
  [
    "a check whose effect's critical alert has ended",
    { violations: [CHECK], ...withEffect({ isAlert: true, pagedAt: null }) },
    undefined,
  ],
  [
    "a check that began a second after its effect's alert",
    {
      episodes: {},
      hypotheses: [],
      violations: [{ ...CHECK, since: '2026-01-01T00:00:01Z' }],
      ...withEffect({ isAlert: true, pagedAt: '2026-01-01T00:00:00Z' }),
    },
    undefined,
  ],
  [
    'an urgent PagerDuty incident',
    { violations: [CHECK, { ...violation('alert:pagerduty-P1'), severity: 'high' }] },
    'paged',
  ],
])('decides whether an alert covers %s', (_, part, cover) => {
  expect(findAlertCover({ openedAt: CHECK.since, ...part })).toBe(cover);
});
