import { expect, it } from '@jest/globals';
import { createDispatcherState, type DispatcherState } from '../../../../src/domain/dispatch/dispatcher.js';
import { deferDisturbances, endDisturbance, grantLease } from '../../../../src/domain/dispatch/lease.js';
import { releaseLocks, requestSlot, settleSlots } from '../../../../src/domain/fleet/slots.js';
import { EMPTY_GATE } from '../../../../src/domain/fleet/state.js';
import { instant, ticketId } from '../../../../src/domain/ids.js';
import type { Report } from '../../../../src/domain/monitor/violation.js';

const at = (seconds: number) => instant(seconds * 1_000);
const acting = (subject: string) => ({
  ticket: ticketId(subject, 1),
  run: subject,
  subject,
  target: 'a',
  forMs: 200_000,
});

it("holds back the failures of a node that another service's ticket restarts, for a limited time", () => {
  const request = { ...acting('shop'), action: 'x', key: 'k', rate: null, disturbs: ['a'] };
  const { dispatcher } = grantLease(createDispatcherState(1), request, at(0));
  const released = endDisturbance(dispatcher, { run: 'shop' }, at(5));
  const report = { active: ['a', 'b'].map((target) => ({ target, fingerprint: target })) } as unknown as Report;
  const reported = (state: DispatcherState, seconds: number) =>
    deferDisturbances(state, report, at(seconds))
      .active.map(({ target }) => target)
      .join();
  expect([reported(released, 64), reported(released, 66)]).toEqual(['b', 'a,b']);
  expect([reported(dispatcher, 199), reported(dispatcher, 201)]).toEqual(['b', 'a,b']);
});

it("locks all of a plan's services at once, until its ticket releases them or its time is up", () => {
  const terms = { hosts: [], unattended: [], verifyMs: 1, isCritical: false, since: at(0) };
  const { state } = requestSlot(EMPTY_GATE, { ...acting('shop'), ...terms, services: ['links'] }, at(0));
  for (const other of [acting('links'), { ...acting('db'), services: ['links'] }]) {
    const states = [state, releaseLocks(state, 'shop', at(1)), settleSlots(state, at(201)).state];
    const answers = states.map((one) => requestSlot(one, { ...other, ...terms }, at(1)).refusal?.why);
    expect(answers).toEqual(['held', undefined, undefined]);
  }
});
