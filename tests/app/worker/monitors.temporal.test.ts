import { expect, it } from '@jest/globals';
import { listMonitoredSubjects } from '../../../app/client/watchers.js';
import { checkRemovedServices, createMonitorReconciler } from '../../../app/worker/monitors.js';
import { checkStalledTickets } from '../../../app/worker/stalled-tickets.js';
import { buildTicketStartOptions } from '../../../workflows/ticket-start.js';
import { withTemporal } from '../../support/temporal.js';
import { until } from '../../support/until.js';
import { ticketInput } from '../../workflows/ticket-double.js';

const temporal = withTemporal();

function createWorker(taskQueue: string, subjects: string[], isOnlyWorker: boolean, others: string[] = []) {
  const [clock, stopped] = [{ nowMs: 1 }, [] as string[]];
  const { client } = temporal;
  const now = () => clock.nowMs;
  const options = {
    client,
    taskQueue,
    subjects,
    isOnlyWorker,
    hasOwner: (subject: string) => [...subjects, ...others].includes(subject),
    onStopped: stopped.push.bind(stopped),
    now,
  };
  return { clock, stopped, options, reconcile: createMonitorReconciler(options) };
}

async function startMonitors(taskQueue: string, subjects: string[]): Promise<void> {
  for (const subject of subjects)
    await temporal.client.workflow.start('patrol', { workflowId: `patrol/${subject}`, taskQueue, args: [{ subject }] });
}

const waitForMonitors = (queue: string, expected: string[]) =>
  until(
    `the monitors ${expected}`,
    async () => `${await listMonitoredSubjects(temporal.client, queue)}` === `${expected}` || undefined,
  );

it('stops the monitor of a removed service, and names its open ticket', async () => {
  const { client } = temporal;
  const input = ticketInput();
  const { id, subject } = input.filing;
  await startMonitors('alone', ['kept', subject]);
  await client.workflow.start('desk', { workflowId: `desk/${subject}`, taskQueue: 'alone' });
  await client.workflow.start('ticket', {
    workflowId: `ticket/${id}`,
    taskQueue: 'alone',
    ...buildTicketStartOptions(input),
  });
  await waitForMonitors('alone', ['kept', subject]);

  const restarted = createWorker('alone', ['kept'], true);
  await restarted.reconcile();
  expect(restarted.stopped).toEqual([subject]);
  await waitForMonitors('alone', ['kept']);
  const named = await until(
    'the ticket',
    async () => (await checkRemovedServices(restarted.options).find(null)) ?? undefined,
  );
  expect(named).toMatchObject({ about: 'removed', of: [id] });

  // No worker has run the ticket's first task, so it is stalled too once enough time has passed.
  const findStalled = (afterMs: number) =>
    checkStalledTickets({ client, taskQueue: 'alone', countTasks: () => 0, now: () => Date.now() + afterMs }).find(
      null,
    );
  expect(await findStalled(-3_600_000)).toBeNull();
  expect(await findStalled(120_000)).toMatchObject({ about: 'stalled', of: [id] });
});

it("leaves another worker's service alone until that worker has been gone for minutes", async () => {
  const others = ['west'];
  const east = createWorker('shared', ['east'], false, others);
  await startMonitors('shared', ['east', 'west']);
  await waitForMonitors('shared', ['east', 'west']);
  const reconcileAfter = (ms: number) => {
    east.clock.nowMs += ms;
    return east.reconcile();
  };
  await reconcileAfter(0);
  await reconcileAfter(300_000);
  others.pop();
  await reconcileAfter(0);
  expect(east.stopped).toEqual([]);
  await reconcileAfter(300_000);
  expect(east.stopped).toEqual(['west']);
  await waitForMonitors('shared', ['east']);
});
