import { expect, it } from '@jest/globals';
import { createAlertCheck } from '../../../app/worker/alert-hold.js';
import type { OpenTicket } from '../../../src/domain/dispatch/correlation.js';
import { instant } from '../../../src/domain/ids.js';
import { ALERT_PREFIX } from '../../../src/domain/monitor/violation.js';

const HOUR_MS = 3_600_000;
const ALERT = { invariant: `${ALERT_PREFIX}HighErrorRate`, severity: 'high' };

it.each([
  ['a firing alert', {}, true],
  ['only a failing check', { active: [{ ...ALERT, invariant: 'pod-ready' }] }, false],
  ['an alert that a person has closed', { quiet: true }, false],
  ['an alert that has stood for an hour', { openedAt: instant(0) }, false],
])('answers for a ticket with %s', async (_, parts, isOpen) => {
  const ticket = { openedAt: instant(HOUR_MS), active: [ALERT], ...parts } as OpenTicket;
  expect(
    await createAlertCheck(
      async () => [ticket],
      () => HOUR_MS,
    )(),
  ).toBe(isOpen);
});

it('counts tickets that cannot be listed as open for an hour', async () => {
  let nowMs = 0;
  const isAlertOpen = createAlertCheck(
    () => Promise.reject(new Error('no connection')),
    () => nowMs,
  );
  expect(await isAlertOpen()).toBe(true);
  nowMs = HOUR_MS;
  expect(await isAlertOpen()).toBe(false);
});
