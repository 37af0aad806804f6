import { expect, it } from '@jest/globals';
import { claimPage, SIGNS } from '../../../../src/domain/fleet/pages.js';
import { EMPTY_GATE } from '../../../../src/domain/fleet/state.js';

it.each([
  ['a failing check', 'db/1'],
  [SIGNS.afterRepair, null],
])("lets an alert's page cover its incident, except for a failed repair (%s)", (sign, coveredBy) => {
  const since = '2026-01-01T00:00:00.000Z';
  const { state } = claimPage(EMPTY_GATE, { ticket: 'db/1', since, signs: [SIGNS.leftToAlert] });
  expect(claimPage(state, { ticket: 'shop/1', since, signs: [sign] }, state.pages[0]).coveredBy).toBe(coveredBy);
});
