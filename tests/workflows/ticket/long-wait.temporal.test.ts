import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { Context } from '@temporalio/activity';
import { Worker } from '@temporalio/worker';
import { execa } from 'execa';
import { exportTicket, importBundle } from '../../../app/cli/bundle.js';
import { promptsDiff } from '../../../app/cli/prompts.js';
import { runWhatIfCommand } from '../../../app/cli/whatif.js';
import { fetchHistory, fetchHistoryText, getPreviousRunId } from '../../../app/client/history.js';
import { resetTicket } from '../../../app/client/reset.js';
import { openInstance } from '../../../app/instance/process/instance.js';
import type { WhatIfResult } from '../../../app/replay/whatif/what-if.js';
import { workflowBundlePath } from '../../../app/worker/workflow-bundle.js';
import { ticketWorkflowId } from '../../../src/domain/ids.js';
import type { TimelineEvent } from '../../../src/domain/ticket/timeline.js';
import { createArchive } from '../../../src/evidence/archive.js';
import { unpackBundle } from '../../../src/evidence/bundle.js';
import { compiledFile } from '../../../src/util/package-root.js';
import type { BookkeepingActivities } from '../../../workflows/activity-contract.js';
import { MESSAGES } from '../../../workflows/contract.js';
import { createMockScreen, type MockScreen } from '../../app/cli/mock-screen.js';
import { withHome } from '../../src/evidence/home.js';
import { buildAuthority, createPersonWithKey } from '../../src/policy/people.js';
import { withTemporal } from '../../support/temporal.js';
import { until } from '../../support/until.js';
import { editBundle, FROZEN_TICKETS } from '../edited-bundle.js';
import { createLampHarness, type LampHarness } from '../lamp-harness.js';
import { decide, signedBy, tryDecision } from '../ticket-answers.js';
import {
  type AllActivities,
  buildReasonerResult,
  createActivityCalls,
  createMockActivities,
  ticketInput,
} from '../ticket-double.js';
import {
  closeManually,
  queryStatus,
  queryTimeline,
  startTicket,
  type TicketHandle,
  waitForApprovalRequest,
  waitForPhase,
} from '../ticket-run.js';

/**
 * Configure the server to suggest continue-as-new after 90 history events instead of thousands, to simulate a year of
 * reminders in a few seconds.
 */
const temporal = withTemporal({ config: { 'limit.historyCount.suggestContinueAsNew': '90' } });

const getRunId = async (ticket: TicketHandle) => (await ticket.describe()).runId;

/** Waits until the ticket's workflow has started a new run through Temporal's continue-as-new `count` times. */
async function waitForContinueAsNew(ticket: TicketHandle, count: number): Promise<void> {
  const seen = new Set([await getRunId(ticket)]);
  const more = async () => (seen.add(await getRunId(ticket)).size > count ? true : undefined);
  await until(`${count} new runs`, more, { deadlineMs: 40_000, everyMs: 50 });
}

async function withLongWaitTicket<T>(
  { activities, times }: { activities: AllActivities; times: Parameters<typeof ticketInput>[0] },
  work: (ticket: TicketHandle) => Promise<T>,
): Promise<T> {
  const input = ticketInput({ remindMs: 20, ...times });
  return temporal.withWorker(activities, async (queue) => {
    const { workflowId } = await startTicket(temporal, { input, queue });
    // This handle has no run ID, so it always refers to the ticket's latest workflow run, as an operator's commands do.
    return work(temporal.client.workflow.getHandle(workflowId) as TicketHandle);
  });
}

describe('a ticket that waits a very long time for an operator', () => {
  it('continues as new, archives each run first, pages no one twice, and still responds to commands', async () => {
    const counts = createActivityCalls();
    const activities = createMockActivities(counts);
    activities.think = async () => buildReasonerResult({ kind: 'escalate', why: 'a double' }, false);
    const times = { escalation: [{ afterMs: 1, tell: ['boss'] }] };
    await withLongWaitTicket({ activities, times }, async (ticket) => {
      await waitForContinueAsNew(ticket, 2);
      expect(counts.archived.length).toBeGreaterThanOrEqual(2);
      const waiting = await waitForPhase(ticket, 'escalated');
      const events = await queryTimeline(ticket);
      expect(events.filter(({ type }) => type === 'told')).toHaveLength(1);
      expect(events.filter(({ type }) => type === 'reminded').length).toBeLessThanOrEqual(3);
      const { typedSearchAttributes } = await ticket.describe();
      const shown = typedSearchAttributes.getAll().map(({ key, value }) => [key.name, value]);
      expect(Object.fromEntries(shown)).toMatchObject({ MedicPhase: 'escalated', MedicTarget: 'tikv-2' });

      // Temporal's continue-as-new has started several new workflow runs since turn 1, so resetting to that turn goes
      // back to an earlier run.
      const hint = { by: 'ana', text: 'look again' };
      await resetTicket({ client: temporal.client, status: waiting, turn: 1, hint });
      await until('the turn, done again', async () =>
        (await queryTimeline(ticket)).find(({ type }) => type === 'reset'),
      );
      expect(await closeManually(ticket)).toMatchObject({ phase: 'closed-by-person' });
    });
  });

  it('finishes archiving a run although signals keep arriving', async () => {
    const activities = createMockActivities(createActivityCalls(), { ruling: 'needs-approval' });
    activities.archive = async ({ ticket: { id } }) => {
      const ticket = temporal.client.workflow.getHandle(ticketWorkflowId(id)) as TicketHandle;
      await ticket.signal(MESSAGES.sighting, { at: new Date().toISOString(), added: [], cleared: [] });
      await queryStatus(ticket);
      return { path: '-' };
    };
    await withLongWaitTicket({ activities, times: { expireMs: 600_000 } }, async (ticket) => {
      const run = await getRunId(ticket);
      await waitForContinueAsNew(ticket, 1);
      const { events } = await fetchHistory(temporal.client, ticket.workflowId, run);
      expect(events?.filter((event) => event.activityTaskCancelRequestedEventAttributes)).toEqual([]);
      await closeManually(ticket);
    });
  });

  it(
    'can be exported as a whole, so that every turn supports replay, rerun and what-if elsewhere',
    () =>
      withHome(async (home) =>
        withHome(async (there) => {
          const activities = createMockActivities(createActivityCalls());
          activities.think = async () => buildReasonerResult({ kind: 'escalate', why: 'a double' }, false);
          activities.archive = createArchiveActivity(home);
          const file = join(there, 'ticket.medic.gz');
          const id = await withLongWaitTicket({ activities, times: {} }, async (ticket) => {
            await waitForContinueAsNew(ticket, 1);
            await ticket.signal(MESSAGES.hint, { by: 'ana', text: 'look again' });
            await until('the second turn', async () => (await queryStatus(ticket)).spent.turns === 2 || undefined);
            await waitForContinueAsNew(ticket, 1);
            const { ticket: told } = await queryStatus(ticket);
            // Export the ticket while it is open, and again after it has closed.
            await withInstance(home, () => exportTicket(told, file, { home }, createMockScreen().screen));
            expect(await importBundle(file, { home: there }, createMockScreen().screen)).toBe(0);
            await waitForContinueAsNew(ticket, 1);
            await closeManually(ticket);
            return told;
          });
          await exportTicket(id, file, { home }, createMockScreen().screen);
          const { earlier = [] } = await unpackBundle(await readFile(file), file);
          expect(earlier.length).toBeGreaterThanOrEqual(2);
          expect(await importBundle(file, { home: there }, createMockScreen().screen)).toBe(0);

          const cli = [compiledFile('app/cli/main.ts'), 'replay', id, '--home', there, '--json'];
          const { stdout } = await execa(process.execPath, cli);
          expect(listTurns(JSON.parse(stdout).value)).toEqual([1, 2]);

          const again = createMockScreen();
          await promptsDiff([id], { home: there, reasoner: { kind: 'rules' }, json: true }, again.screen);
          expect(parseScreenValue(again).map(({ turn }) => turn)).toEqual([1, 2]);

          for (const at of [1, 2]) {
            const what = createMockScreen();
            const options = { home: there, at, set: [], answer: null, json: true };
            const code = await runWhatIfCommand(id, options, what.screen);
            const { common, divergence, stopped } = parseScreenValue<WhatIfResult>(what);
            expect({ divergence, stopped, code }).toEqual({ divergence: null, stopped: null, code: 0 });
            expect(listTurns(common)).toEqual(at === 1 ? [1, 2] : [2]);
          }
        }),
      ),
    120_000,
  );
});

describe('a plan that waits through several runs', () => {
  const [EVA, BEN] = [createPersonWithKey('eva', 'lead'), createPersonWithKey('ben', 'lead')];

  /** The plan needs two signatures, and its service is frozen. */
  function createLamp(): LampHarness {
    const lamp = createLampHarness();
    lamp.authority = buildAuthority([EVA, BEN]);
    lamp.inverse = { kind: 'irreversible', why: 'the test says so' };
    lamp.gateIsOpen = false;
    return lamp;
  }
  const times = { remindMs: 200, expireMs: 600_000, gateGiveUpMs: 600_000 };

  function withPlan(work: (ticket: TicketHandle, lamp: LampHarness) => Promise<void>): Promise<void> {
    const lamp = createLamp();
    return withLongWaitTicket({ activities: lamp.activities, times }, (ticket) => work(ticket, lamp)).finally(
      lamp.close,
    );
  }

  it(
    'keeps its request, its approvals and a signature that was not sent yet, and runs once',
    () =>
      withPlan(async (ticket, lamp) => {
        const request = await waitForApprovalRequest(ticket);
        const [first, second] = [signedBy(EVA, request), signedBy(BEN, request)];
        await decide(ticket, first);
        await waitForContinueAsNew(ticket, 2);
        expect(await waitForApprovalRequest(ticket)).toMatchObject({ ...request, approvals: [{ by: 'eva' }] });
        expect(await tryDecision(ticket, first)).toBe('MEDIC_DECIDE_STALE');
        await decide(ticket, second);
        await waitForContinueAsNew(ticket, 1);
        lamp.gateIsOpen = true;
        expect(await ticket.result()).toMatchObject({ phase: 'resolved' });
        expect(lamp.commandCount()).toBe(1);
        const events = await queryTimeline(ticket);
        expect(events.filter(({ type }) => type === 'asked')).toHaveLength(1);
        expect(await listReplayErrors(ticket)).toEqual([]);
      }),
    120_000,
  );

  it("moves from the code of version 0.6.0 to today's with its request and its approvals, and runs once", async () => {
    const lamp = createLamp();
    const input = ticketInput(times);
    const ticket = temporal.client.workflow.getHandle(ticketWorkflowId(input.filing.id)) as TicketHandle;
    async function approveOnce(queue: string) {
      await startTicket(temporal, { input, queue });
      const request = await waitForApprovalRequest(ticket);
      await decide(ticket, signedBy(EVA, request));
      return request;
    }
    const queue = 'moved';
    try {
      const bundlePath = editBundle(FROZEN_TICKETS);
      const request = await temporal.withWorker(lamp.activities, approveOnce, { queue, bundlePath });
      const finish = async () => {
        await waitForContinueAsNew(ticket, 1);
        expect(await waitForApprovalRequest(ticket)).toMatchObject({ ...request, approvals: [{ by: 'eva' }] });
        lamp.gateIsOpen = true;
        await decide(ticket, signedBy(BEN, request));
        expect(await ticket.result()).toMatchObject({ phase: 'resolved' });
        expect((await queryTimeline(ticket)).filter(({ type }) => type === 'asked')).toHaveLength(1);
      };
      await temporal.withWorker(lamp.activities, finish, { queue });
      expect((await ticket.describe()).searchAttributes.TemporalChangeVersion).toEqual(['ticket-baseline-4']);
      expect(lamp.commandCount()).toBe(1);
      expect(await listReplayErrors(ticket)).toEqual([]);
    } finally {
      lamp.close();
    }
  }, 120_000);

  it.each([0, 1])(
    'loses its approvals when a later run is reset, and %d more runs follow',
    (runs) =>
      withPlan(async (ticket, lamp) => {
        const request = await waitForApprovalRequest(ticket);
        for (const person of [EVA, BEN]) await decide(ticket, signedBy(person, request));
        await waitForContinueAsNew(ticket, 1);
        const runId = await getRunId(ticket);
        const task = await until('the first task', async () => {
          const { events } = await fetchHistory(temporal.client, ticket.workflowId, runId);
          return events?.find((event) => event.workflowTaskCompletedEventAttributes);
        });
        await temporal.client.workflowService.resetWorkflowExecution({
          namespace: temporal.namespace,
          workflowExecution: { workflowId: ticket.workflowId, runId },
          workflowTaskFinishEventId: task.eventId,
          requestId: randomUUID(),
        });
        await waitForContinueAsNew(ticket, runs);
        lamp.gateIsOpen = true;
        expect((await waitForApprovalRequest(ticket)).approvals).toEqual([]);
        expect(await tryDecision(ticket, signedBy(EVA, request))).toBe('MEDIC_DECIDE_STALE');
        expect(lamp.commandCount()).toBe(0);
        await closeManually(ticket);
      }),
    120_000,
  );
});

/** Archives a ticket with its real history, as the worker does. */
const createArchiveActivity =
  (home: string): BookkeepingActivities['archive'] =>
  async ({ ticket, report }) => {
    const run = Context.current().info.workflowExecution?.runId;
    const history = await fetchHistoryText(temporal.client, ticketWorkflowId(ticket.id), run);
    const { phase, trail: told } = ticket;
    const closedAt = new Date().toISOString();
    const path = await createArchive({ home }).save({
      ticket,
      closedAt,
      phase,
      report,
      history,
      run,
      trail: told.events,
    });
    return { path };
  };

/** Registers a mock Medic instance in `home` while `work` runs, so that commands find this test's Temporal server. */
async function withInstance(home: string, work: () => Promise<unknown>): Promise<void> {
  const instance = openInstance({ home });
  const { address } = temporal;
  instance.publish({ address, namespace: temporal.namespace, taskQueuePrefix: 'test', ports: {}, processes: {} });
  await work().finally(instance.close);
}

const listTurns = (events: readonly TimelineEvent[]): number[] =>
  events.flatMap((event) => (event.type === 'turn' ? [event.turn] : []));

const parseScreenValue = <T = { turn: number }[]>({ out }: MockScreen): T => JSON.parse(out().join('\n')).value;

/** Replays every run of a ticket, as a worker would after a restart. */
async function listReplayErrors(ticket: TicketHandle): Promise<Error[]> {
  const { workflowId } = ticket;
  const histories = [];
  for (let run: string | null = await getRunId(ticket); run; ) {
    const history = await fetchHistory(temporal.client, workflowId, run);
    histories.push({ workflowId, history });
    run = getPreviousRunId(history);
  }
  const options = { workflowBundle: { codePath: workflowBundlePath() }, sinks: { story: { event: { fn() {} } } } };
  const errors: Error[] = [];
  for await (const { error } of Worker.runReplayHistories(options, histories)) if (error) errors.push(error);
  return errors;
}
