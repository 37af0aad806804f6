import { expect, it } from '@jest/globals';
import { type DispatcherState, getMaintenanceState, listOpenTickets } from '../../src/domain/dispatch/dispatcher.js';
import type { MaintenanceRequest, MaintenanceWindow } from '../../src/domain/dispatch/maintenance.js';
import { MESSAGES } from '../../workflows/contract.js';
import { withVirtualTemporal } from '../support/temporal-virtual-time.js';
import { until } from '../support/until.js';
import { type DispatcherRun, withDispatcher as runDesk } from './dispatcher-run.js';
import { violation } from './ticket-double.js';

const temporal = withVirtualTemporal({ maxHistoryEvents: 40 });
let subjectCount = 0;

type TestDispatcher = DispatcherRun & { maintain(part?: Partial<MaintenanceRequest>): Promise<MaintenanceWindow> };

/** Runs the workflow that opens tickets, for a mock cluster with the nodes tikv-2 and tikv-3. */
function withTestDispatcher<T>(work: (dispatcher: TestDispatcher) => Promise<T>): Promise<T> {
  subjectCount += 1;
  return runDesk(temporal, { subject: `kept-${subjectCount}`, firstNumber: 1 }, (dispatcher) =>
    work({
      ...dispatcher,
      maintain: (part = {}) => {
        const request = { target: 'tikv-2', forMs: 60_000, by: 'ana', reason: 'kernel upgrade', ...part };
        return dispatcher.handle.executeUpdate<MaintenanceWindow, [MaintenanceRequest]>(MESSAGES.maintain, {
          args: [request],
        });
      },
    }),
  );
}

const DOWN = violation('store-up');
const listRecordedViolations = (state: DispatcherState) =>
  getMaintenanceState(state).open.flatMap(({ recorded }) => recorded);

it('records violations during a maintenance window, and opens tickets for those still active when it expires', async () => {
  await withTestDispatcher(async (dispatcher) => {
    await dispatcher.report([]);
    expect(await dispatcher.maintain({ forMs: 2_000 })).toMatchObject({ id: 'm1', target: 'tikv-2', by: 'ana' });
    await dispatcher.report([DOWN, violation('store-up', 'tikv-3')]);
    const during = await dispatcher.waitForState(
      'the ticket of the other store',
      (state) => state.tickets.length === 1,
    );
    expect(during.tickets.map(({ target }) => target)).toEqual(['tikv-3']);
    expect(listRecordedViolations(during)).toMatchObject([{ violation: DOWN, isActive: true }]);
    const after = await dispatcher.waitForState('the rest to be filed', (state) => state.tickets.length === 2);
    expect(after.tickets[1]).toMatchObject({ target: 'tikv-2', active: [DOWN] });
    expect(getMaintenanceState(after)).toMatchObject({ open: [], past: [{ id: 'm1' }] });
  });
});

it.each(['is deleted', 'runs out'])('holds back a check until its silence %s', async (end) => {
  await withTestDispatcher(async (dispatcher) => {
    const until = new Date(end === 'runs out' ? Date.now() + 5_000 : '9999-01-01').toISOString();
    await dispatcher.report([], { silences: [{ id: 'a', until, by: 'ana', reason: 'disk', targets: ['tikv-2'] }] });
    await dispatcher.report([DOWN]);
    const during = await dispatcher.waitForState('the record', (state) => listRecordedViolations(state).length === 1);
    expect(during.tickets).toEqual([]);
    if (end === 'is deleted') await dispatcher.report([], { silences: [] });
    const after = await dispatcher.waitForState('the ticket', (state) => state.tickets.length === 1);
    expect(getMaintenanceState(after)).toMatchObject({ open: [], past: [{ by: 'ana (silence)', reason: 'disk' }] });
  });
});

it('opens no ticket for a violation that cleared before an operator ended the window', async () => {
  await withTestDispatcher(async (dispatcher) => {
    await dispatcher.report([]);
    await dispatcher.maintain();
    await dispatcher.report([DOWN]);
    await dispatcher.waitForState('the record', (state) => listRecordedViolations(state).length === 1);
    await dispatcher.report([], { judged: ['store-up'] });
    await dispatcher.waitForState('its end', (state) => listRecordedViolations(state)[0]?.isActive === false);
    await dispatcher.handle.executeUpdate(MESSAGES.endMaintenance, { args: [{ id: 'm1', by: 'bob' }] });
    const after = await dispatcher.waitForState(
      'the window to be over',
      (state) => getMaintenanceState(state).past.length === 1,
    );
    expect(getMaintenanceState(after).past).toMatchObject([
      { id: 'm1', endedBy: 'bob', recorded: [{ isActive: false }] },
    ]);
    await dispatcher.report([DOWN]);
    expect((await dispatcher.waitForState('a ticket', (state) => state.tickets.length === 1)).nextNumber).toBe(2);
  });
});

it('keeps maintenance windows across continue-as-new', async () => {
  await withTestDispatcher(async (dispatcher) => {
    await dispatcher.report([]);
    const { runId } = await dispatcher.handle.describe();
    await dispatcher.maintain();
    const isNew = async () => (await dispatcher.handle.describe()).runId !== runId;
    await until('a new history', async () => {
      await dispatcher.report([DOWN]);
      return (await isNew()) || undefined;
    });
    const state = await dispatcher.waitForState('the record', (now) => listRecordedViolations(now).length === 1);
    expect(listOpenTickets(state)).toEqual([]);
    await dispatcher.handle.executeUpdate(MESSAGES.endMaintenance, { args: [{ id: 'm1', by: 'ana' }] });
    await dispatcher.waitForState(
      'what is left to be filed',
      ({ tickets }) => tickets[0]?.active[0]?.invariant === 'store-up',
    );
  });
});

it('refuses a window with an unknown target or invalid duration, and refuses to end one that is not open', async () => {
  await withTestDispatcher(async (dispatcher) => {
    await dispatcher.report([]);
    await expect(dispatcher.maintain({ target: 'tikv-9' })).rejects.toMatchObject({
      cause: { type: 'MEDIC_MAINTENANCE_TARGET', message: expect.stringContaining('valid targets: tikv-2, tikv-3') },
    });
    await expect(dispatcher.maintain({ forMs: -1 })).rejects.toMatchObject({
      cause: { type: 'MEDIC_MAINTENANCE_SHAPE' },
    });
    await expect(
      dispatcher.handle.executeUpdate(MESSAGES.endMaintenance, { args: [{ id: 'm7', by: 'ana' }] }),
    ).rejects.toMatchObject({ cause: { type: 'MEDIC_MAINTENANCE_UNKNOWN' } });
    expect((await dispatcher.maintain({ target: null })).id).toBe('m1');
  });
});
