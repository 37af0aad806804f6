import { expect, it } from '@jest/globals';
import { type DispatcherState, getMaintenanceState, listOpenTickets } from '../../src/domain/dispatch/dispatcher.js';
import type { MaintenanceRequest, MaintenanceWindow } from '../../src/domain/dispatch/maintenance.js';
import { MESSAGES } from '../../workflows/contract.js';
import { withTemporal } from '../support/temporal.js';
import { until } from '../support/until.js';
import { type DispatcherRun, withDispatcher as runDesk } from './dispatcher-run.js';
import { violation } from './ticket-double.js';

/** Suggests continue-as-new after 40 events instead of 4,000. */
const temporal = withTemporal({ config: { 'limit.historyCount.suggestContinueAsNew': '40' } });
let subjects = 0;

type Desk = DispatcherRun & { maintain(part?: Partial<MaintenanceRequest>): Promise<MaintenanceWindow> };

/** Runs a dispatcher whose subject has the targets tikv-2 and tikv-3. */
function withDesk<T>(work: (desk: Desk) => Promise<T>): Promise<T> {
  subjects += 1;
  return runDesk(temporal, { subject: `kept-${subjects}`, firstNumber: 1 }, (desk) =>
    work({
      ...desk,
      maintain: (part = {}) => {
        const request = { target: 'tikv-2', forMs: 60_000, by: 'ana', reason: 'kernel upgrade', ...part };
        return desk.handle.executeUpdate<MaintenanceWindow, [MaintenanceRequest]>(MESSAGES.maintain, {
          args: [request],
        });
      },
    }),
  );
}

const DOWN = violation('store-up');
const recordedIn = (state: DispatcherState) => getMaintenanceState(state).open.flatMap(({ recorded }) => recorded);

it('records violations during a maintenance window, and opens tickets for those still active when it expires', async () => {
  await withDesk(async (desk) => {
    await desk.report([]);
    expect(await desk.maintain({ forMs: 2_000 })).toMatchObject({ id: 'm1', target: 'tikv-2', by: 'ana' });
    await desk.report([DOWN, violation('store-up', 'tikv-3')]);
    const during = await desk.waitForState('the ticket of the other store', (state) => state.tickets.length === 1);
    expect(during.tickets.map(({ target }) => target)).toEqual(['tikv-3']);
    expect(recordedIn(during)).toMatchObject([{ violation: DOWN, isActive: true }]);
    const after = await desk.waitForState('the rest to be filed', (state) => state.tickets.length === 2);
    expect(after.tickets[1]).toMatchObject({ target: 'tikv-2', active: [DOWN] });
    expect(getMaintenanceState(after)).toMatchObject({ open: [], past: [{ id: 'm1' }] });
  });
});

it('opens no ticket for a violation that cleared before an operator ended the window', async () => {
  await withDesk(async (desk) => {
    await desk.report([]);
    await desk.maintain();
    await desk.report([DOWN]);
    await desk.waitForState('the record', (state) => recordedIn(state).length === 1);
    await desk.report([], { judged: ['store-up'] });
    await desk.waitForState('its end', (state) => recordedIn(state)[0]?.isActive === false);
    await desk.handle.executeUpdate(MESSAGES.endMaintenance, { args: [{ id: 'm1', by: 'bob' }] });
    const after = await desk.waitForState(
      'the window to be over',
      (state) => getMaintenanceState(state).past.length === 1,
    );
    expect(getMaintenanceState(after).past).toMatchObject([
      { id: 'm1', endedBy: 'bob', recorded: [{ isActive: false }] },
    ]);
    await desk.report([DOWN]);
    expect((await desk.waitForState('a ticket', (state) => state.tickets.length === 1)).nextNumber).toBe(2);
  });
});

it('keeps maintenance windows across continue-as-new', async () => {
  await withDesk(async (desk) => {
    await desk.report([]);
    const { runId } = await desk.handle.describe();
    await desk.maintain();
    const isNew = async () => (await desk.handle.describe()).runId !== runId;
    await until('a new history', async () => {
      await desk.report([DOWN]);
      return (await isNew()) || undefined;
    });
    const state = await desk.waitForState('the record', (now) => recordedIn(now).length === 1);
    expect(listOpenTickets(state)).toEqual([]);
    await desk.handle.executeUpdate(MESSAGES.endMaintenance, { args: [{ id: 'm1', by: 'ana' }] });
    await desk.waitForState(
      'what is left to be filed',
      ({ tickets }) => tickets[0]?.active[0]?.invariant === 'store-up',
    );
  });
});

it('refuses a window with an unknown target or invalid duration, and refuses to end one that is not open', async () => {
  await withDesk(async (desk) => {
    await desk.report([]);
    await expect(desk.maintain({ target: 'tikv-9' })).rejects.toMatchObject({
      cause: { type: 'MEDIC_MAINTENANCE_TARGET', message: expect.stringContaining('valid targets: tikv-2, tikv-3') },
    });
    await expect(desk.maintain({ forMs: -1 })).rejects.toMatchObject({ cause: { type: 'MEDIC_MAINTENANCE_SHAPE' } });
    await expect(
      desk.handle.executeUpdate(MESSAGES.endMaintenance, { args: [{ id: 'm7', by: 'ana' }] }),
    ).rejects.toMatchObject({ cause: { type: 'MEDIC_MAINTENANCE_UNKNOWN' } });
    expect((await desk.maintain({ target: null })).id).toBe('m1');
  });
});
