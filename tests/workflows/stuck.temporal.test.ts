import { expect, it } from '@jest/globals';
import { findStuckWorkflows } from '../../app/client/stuck-workflows.js';
import { createTicketRepository } from '../../app/client/ticket-repository.js';
import { guardWorker, readHistoriesFrom } from '../../app/worker/guarded-worker.js';
import { findDivergedHistories } from '../../app/worker/open-histories.js';
import { workflowBundlePath } from '../../app/worker/workflow-bundle.js';
import { createArchive } from '../../src/evidence/archive.js';
import { MESSAGES } from '../../workflows/contract.js';
import { createTemporaryFolder } from '../app/instance/process/temporary.js';
import { withTemporal } from '../support/temporal.js';
import { until } from '../support/until.js';
import { editBundle } from './edited-bundle.js';
import { createLampPlan } from './relayed-ticket.js';
import { ticketInput } from './ticket-double.js';
import { type TicketHandle, waitForApprovalRequest, waitForPhase } from './ticket-run.js';

const temporal = withTemporal();

it.concurrent(
  'finds a workflow whose task keeps failing within a minute, and reports no others',
  () =>
    temporal.withWorker({ watch: () => new Promise(() => {}) }, async (taskQueue) => {
      const { client } = temporal;
      const start = (type: string, workflowId: string, args: unknown[]) =>
        client.workflow.start(type, { workflowId, taskQueue, args });
      const good = await start('patrol', 'patrol/good', [{ subject: 'good', watchQueue: 'nobody' }]);
      expect(await findStuckWorkflows({ client, taskQueue })).toBeNull();
      // This workflow fails because it is started without its input.
      const bad = await start('desk', 'desk/bad', []);
      const found = await until(
        'the one that cannot go on',
        async () => (await findStuckWorkflows({ client, taskQueue })) ?? undefined,
        { deadlineMs: 45_000 },
      );
      expect(found).toMatchObject({
        about: 'workflows',
        of: ['desk/bad'],
        text: expect.stringMatching(/^1 workflow stuck: desk\/bad\n/),
      });
      await Promise.all([good.terminate(), bad.terminate()]);
    }),
  60_000,
);

/** Writes a workflow bundle that cannot replay the start of a rollback. */
const buildIncompatibleBundle = (): string => editBundle([/^ {4}if \(!ran \|\| !permit\)$/m, 'if (true)']);

/** The value of `TIMEOUT_TYPE_START_TO_CLOSE` in Temporal's API. */
const START_TO_CLOSE = 1;

/**
 * Temporal records how only the first attempt at a task ends. If a busy machine makes that one time out, the later
 * failures stay hidden until a signal starts the count again.
 */
async function restartTimedOutTask(ticket: TicketHandle): Promise<void> {
  const { events } = await ticket.fetchHistory();
  const last = events?.findLast(
    (e) => !e.workflowTaskScheduledEventAttributes && !e.workflowTaskStartedEventAttributes,
  );
  if (last?.workflowTaskTimedOutEventAttributes?.timeoutType === START_TO_CLOSE)
    await ticket.signal(MESSAGES.hint, { by: 'ana', text: 'again' });
}

it.concurrent('shows a ticket that is stuck halfway through a rollback, with the steps that are left', async () => {
  const { client } = temporal;
  const { activities, lamps } = createLampPlan(3);
  const { gate } = activities;
  activities.gate = async (input) =>
    input.try === 'undo' && input.step === 1 ? { granted: false, why: 'held', reason: 'not now' } : gate(input);
  const input = ticketInput();
  const [id, workflowId, queue] = [input.filing.id, `ticket/${input.filing.id}`, 'half-undone'];
  const start = { workflowId, taskQueue: queue, args: [input], workflowTaskTimeout: 2_000 };
  const ticket = (await client.workflow.start('ticket', start)) as TicketHandle;
  async function rollBackHalfway(): Promise<void> {
    const { proposal, basisHash } = await waitForApprovalRequest(ticket);
    await ticket.signal(MESSAGES.decide, { proposal: proposal.id, basisHash, answer: 'approve', by: 'ana', note: '' });
    await waitForPhase(ticket, 'undoing');
    await until('the first rollback step', async () => {
      const { events } = await ticket.fetchHistory();
      return events?.find(
        (event) => event.timerStartedEventAttributes && lamps.ran.length === 4 && event === events.at(-1),
      );
    });
  }
  await temporal.withWorker(activities, rollBackHalfway, { queue });

  const bundlePath = buildIncompatibleBundle();
  const findStuck = () =>
    until(
      'the ticket to be stuck',
      async () => {
        await restartTimedOutTask(ticket);
        return (await findStuckWorkflows({ client, taskQueue: queue })) ?? undefined;
      },
      {
        deadlineMs: 60_000,
        everyMs: 250,
      },
    );
  async function findStuckAndSignal() {
    const found = await findStuck();
    // A signal makes Temporal count the attempts from 1 again.
    await ticket.signal(MESSAGES.hint, { by: 'ana', text: 'hello' });
    await until(
      'the second attempt',
      async () => (await ticket.describe()).raw.pendingWorkflowTask?.attempt === 2 || undefined,
    );
    expect(await findStuckWorkflows({ client, taskQueue: queue })).toMatchObject({ of: [workflowId] });
    return found;
  }
  const notice = await temporal.withWorker(activities, findStuckAndSignal, { queue, bundlePath });
  expect(notice.text).toContain('house$ off 1');

  const tickets = createTicketRepository({ client, archive: createArchive({ home: createTemporaryFolder() }) });
  await expect(tickets.ticket(id)).rejects.toMatchObject({
    code: 'MEDIC_TICKET_STUCK',
    stuck: {
      reason: expect.stringContaining('TMPRL1100'),
      applied: [
        { step: 'house$ on 3', inEffect: 'unknown' },
        { step: 'house$ on 1', inEffect: 'yes', undo: { kind: 'run', command: 'house$ off 1' } },
      ],
    },
  });
  for (const rows of [await tickets.listOpen(), await tickets.list()])
    expect(rows).toMatchObject([{ ticket: id, phase: 'undoing', isStuck: true }]);
  // A ticket that is already stuck must not keep a new version from starting.
  expect(await findDivergedHistories({ client, taskQueue: queue, bundlePath })).toEqual([]);
  await ticket.terminate();
}, 120_000);

it.concurrent('keeps reporting a stuck workflow while Temporal cannot describe it, until it has ended', async () => {
  const { client } = temporal;
  const options = { taskQueue: 'unused', known: ['desk/ended'] };
  const getHandle = () => ({ describe: () => Promise.reject(new Error('unavailable')) });
  const failing = { workflow: { list: () => [], getHandle } } as never;
  expect(await findStuckWorkflows({ ...options, client: failing })).toMatchObject({
    of: ['desk/ended'],
    text: expect.stringContaining('temporal workflow terminate --workflow-id desk/ended'),
  });
  expect(await findStuckWorkflows({ ...options, client })).toBeNull();
});

it.each([
  ['a task completed seconds ago', 5, 'same', true],
  ['tasks have completed for minutes', 180, 'same', false],
  ['a new version completed a task', 5, 'new', false],
])('judges a gate whose update kept failing, after %s', async (_, agoSeconds, buildId, isStuck) => {
  const completed = (ago: number, id: string) => ({
    eventTime: { seconds: Date.now() / 1_000 - ago },
    workflowTaskCompletedEventAttributes: { workerVersion: { buildId: id } },
  });
  const failed = { workflowTaskFailedEventAttributes: { failure: {} } };
  const events = [completed(agoSeconds, buildId), failed, failed, completed(900, 'same')];
  const describe = async () => ({ raw: {}, status: { name: 'RUNNING' } });
  const client = {
    options: {},
    workflow: { list: () => [{ workflowId: 'gate/fleet' }], getHandle: () => ({ describe }) },
    workflowService: { getWorkflowExecutionHistoryReverse: async () => ({ history: { events }, nextPageToken: [] }) },
  } as never;
  expect((await findStuckWorkflows({ client, taskQueue: 'q' }))?.of).toEqual(isStuck ? ['gate/fleet'] : undefined);
});

it.concurrent('freezes a service on a signal whose data is not JSON', async () => {
  const { client, connection, namespace } = temporal;
  const [taskQueue, workflowId] = ['unreadable', 'desk/unreadable'];
  const args = [{ subject: 'unreadable', firstNumber: 1, recurrenceMs: 1 }];
  const desk = await client.workflow.start('desk', { workflowId, taskQueue, args });
  const payloads = [{ metadata: { encoding: Buffer.from('json/plain') }, data: Buffer.from('{by: ana') }];
  for (const signalName of ['report', '__temporal_x', 'freeze'])
    await client.workflowService.signalWorkflowExecution({
      namespace,
      workflowExecution: { workflowId },
      signalName,
      input: { payloads },
    });
  const workflowBundle = { codePath: workflowBundlePath() };
  const worker = await guardWorker(readHistoriesFrom(client)).create({
    connection,
    namespace,
    taskQueue,
    workflowBundle,
  });
  const read = () => until('an answer', () => desk.query('desk').catch(() => undefined), { deadlineMs: 45_000 });
  expect(await worker.runUntil(read)).toMatchObject({ frozen: { by: 'not given' } });
}, 60_000);
