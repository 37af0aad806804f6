import { expect, it } from '@jest/globals';
import { createDispatcherState } from '../../../../src/domain/dispatch/dispatcher.js';
import { findLeaseRefusal } from '../../../../src/domain/dispatch/lease.js';
import {
  closeWindow,
  followSilences,
  NO_MAINTENANCE,
  suppressViolations,
} from '../../../../src/domain/dispatch/maintenance.js';
import { instant } from '../../../../src/domain/ids.js';
import { violation } from '../../../workflows/ticket-double.js';

const NOW = instant(0);
const SILENCE = { id: 'a', until: instant(60_000), by: 'ana', reason: 'disk', targets: ['tikv-2'] };
const [DOWN, SLOW, ALERT] = ['up', 'fast', 'alert:Lag'].map((name) => violation(name));
const follow = (part = {}, state = NO_MAINTENANCE) => followSilences(state, [{ ...SILENCE, ...part }], NOW);
const suppress = (state) =>
  suppressViolations(state, { at: NOW, active: [DOWN, SLOW, ALERT], suspect: [], judged: [] }, new Set());

it.each([
  [{}, [ALERT]],
  [{ checks: ['fast'] }, [DOWN, ALERT]],
  [{ severities: ['info'] }, [DOWN, SLOW, ALERT]],
  [{ targets: ['tikv-3'] }, [DOWN, SLOW, ALERT]],
])('holds back only the checks within %j, also after it was wider', (scope, left) => {
  for (const before of [NO_MAINTENANCE, suppress(follow()).maintenance])
    expect(suppress(follow(scope, before)).report.active).toEqual(left);
});

it.each([
  [{}, 'other/1', 'tikv-2', 'maintenance'],
  [{}, 'other/1', 'tikv-3', undefined],
  [{ checks: ['alert:Lag'] }, 'tikv/1', 'tikv-2', 'maintenance'],
  [{ checks: ['alert:Lag'] }, 'tikv/2', 'tikv-2', undefined],
  [{ checks: ['alert:Lag'] }, 'other/1', 'tikv-2', undefined],
  [{ checks: ['up'] }, 'other/1', 'tikv-2', 'maintenance'],
  [{ checks: ['up'] }, 'other/1', 'tikv-3', undefined],
])('with the scope %j, answers a step of %s on %s with %s', (scope, ticket, target, why) => {
  const tickets = [
    { id: 'tikv/1', active: [ALERT] },
    { id: 'tikv/2', active: [ALERT, DOWN] },
  ];
  const state = { ...createDispatcherState(3), tickets, maintenance: follow(scope) };
  expect(findLeaseRefusal(state, { ticket, target }, NOW)?.why).toBe(why);
});

it("holds another service's step on a node whose failure opened no ticket, until the silence ends", () => {
  const state = { ...createDispatcherState(3), maintenance: suppress(follow({ checks: ['up'] })).maintenance };
  const request = { ticket: 'other/1', target: 'tikv-2' };
  expect(findLeaseRefusal(state, request, NOW)?.why).toBe('maintenance');
  expect(findLeaseRefusal(state, request, SILENCE.until)).toBeNull();
  expect(findLeaseRefusal(state, request, NOW, () => false)).toBeNull();
});

it('does not reopen a window that a person has ended', () => {
  expect(follow({}, closeWindow(follow(), 'm1', { now: NOW, by: 'ben' }).maintenance).open).toEqual([]);
});
