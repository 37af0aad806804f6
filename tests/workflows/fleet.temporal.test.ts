import { describe, expect, it } from '@jest/globals';
import { NativeConnection } from '@temporalio/worker';
import { createNotifyActivities } from '../../activities/notify.js';
import type { SubjectContext } from '../../activities/subject-context.js';
import type { GateView } from '../../src/domain/fleet/gate.js';
import type { FleetLimits } from '../../src/domain/fleet/state.js';
import { getTicketSubject, type TicketId, ticketId } from '../../src/domain/ids.js';
import { isPage } from '../../src/domain/ticket/notification.js';
import type { TicketNotice } from '../../workflows/activity-contract.js';
import { getDispatcherId, WORKFLOWS } from '../../workflows/contract.js';
import { withTemporal } from '../support/temporal.js';
import { until } from '../support/until.js';
import { openGate } from './real-gate.js';
import {
  createActivityCalls,
  createMockActivities,
  FAST_VERIFICATION,
  ticketInput,
  violation,
} from './ticket-double.js';
import { startTicket, type TicketHandle, waitForPhase } from './ticket-run.js';

const temporal = withTemporal();
let fleets = 0;

/** Creates services whose gate, dispatchers and notices are real. Their diagnoses and commands are doubles. */
function createFleet(size: number, limits: Partial<FleetLimits>) {
  fleets += 1;
  const names = Array.from({ length: size }, (_, at) => `f${fleets}-${at}`);
  const contexts = new Map(names.map((name) => [name, { hosts: new Map() } as unknown as SubjectContext]));
  const gate = openGate(temporal, contexts, limits);
  const doubles = createMockActivities(createActivityCalls());
  const world = {
    notices: [] as TicketNotice[],
    /** The tickets whose command has run, and whose verification has not passed yet. */
    repairing: new Set<TicketId>(),
    mostAtOnce: 0,
    acted: [] as TicketId[],
    /** Commands do not take effect until this is set. */
    isFixable: true,
    isHarmful: false,
  };
  const activities = {
    ...doubles,
    ...gate.activities,
    ...createNotifyActivities({
      subjectContexts: contexts,
      gate: gate.client,
      now: Date.now,
      sendNotice: async (notice) => void world.notices.push(notice),
    }),
    async judge(input) {
      const judged = await doubles.judge(input);
      return input.askFirst ? { ...judged, ruling: { kind: 'needs-approval', reason: input.askFirst } } : judged;
    },
    async act(input) {
      world.acted.push(input.ticket);
      world.mostAtOnce = Math.max(world.mostAtOnce, world.repairing.add(input.ticket).size);
      return doubles.act(input);
    },
    async sample(input) {
      const good = await doubles.sample(input);
      if (world.isHarmful) return { ...good, healthy: 'no', causeGone: 'no', broken: ['tikv:pd-up:pd-1'] };
      if (!world.isFixable) return { ...good, healthy: 'unknown' };
      world.repairing.delete(input.ticket);
      return good;
    },
  } satisfies typeof doubles & Record<string, unknown>;

  async function open(queue: string, at: number, { check = 'store-reachable', times = {} } = {}) {
    const subject = names[at] ?? '';
    const args = [{ subject, firstNumber: 2, recurrenceMs: 1_000 }];
    await temporal.client.workflow.start(WORKFLOWS.desk, {
      workflowId: getDispatcherId(subject),
      taskQueue: queue,
      args,
    });
    const input = ticketInput({ proof: { samples: 2, windowMs: 1, sampleMs: 200, deadlineMs: 120_000 }, ...times });
    const violations = [{ ...violation(check), since: new Date().toISOString() }];
    const filing = { ...input.filing, id: ticketId(subject, 1), subject, violations };
    return startTicket(temporal, {
      input: { ...input, filing },
      queue,
    });
  }
  const waitForGate = (what: string, isReached: (view: GateView) => boolean) =>
    until(what, async () => [await gate.client.read()].find(isReached), { everyMs: 200, deadlineMs: 90_000 });
  const listPages = () => world.notices.filter(({ kind }) => isPage(kind));
  return { names, gate, world, activities, open, waitForGate, listPages };
}

const listPhases = async (tickets: readonly TicketHandle[]) =>
  (await Promise.all(tickets.map((ticket) => ticket.result()))).map(({ phase }) => phase);

describe("the fleet's gate", () => {
  it('makes one fault on many services one page, and keeps to the limit when a worker and a ticket are lost', async () => {
    const { names, gate, world, activities, open, waitForGate, listPages } = createFleet(6, {
      maxConcurrent: 2,
      massFailure: 3,
    });
    world.isFixable = false;
    const connection = await NativeConnection.connect({ address: temporal.address });
    await gate.withWorker(activities, async (queue) => {
      const withSecondWorker = <T>(work: () => Promise<T>) =>
        temporal.withWorker(activities, work, { queue, connection, identity: 'second' });
      const tickets = await withSecondWorker(async () => {
        await gate.client.freeze({ by: 'ana', reason: 'until every ticket is open' });
        const opened = await Promise.all(
          names.map((_, at) => open(queue, at, at === 5 ? { check: 'disk-has-room' } : {})),
        );
        for (const ticket of opened) await waitForPhase(ticket, 'awaiting-approval');
        await until('every ticket to have asked', () => world.notices[2 * names.length - 1]);
        const { stops, groups } = await gate.client.read();
        expect(stops.map(({ kind }) => kind)).toEqual(['freeze', 'mass-failure']);
        expect(groups.map(({ covers }) => covers.length)).toEqual([4]);
        expect(
          listPages()
            .map(({ ticket }) => ticket)
            .sort(),
        ).toEqual([groups[0]?.ticket, `${names[5]}/1`]);

        await gate.client.lift({ stop: 'mass-failure', request: { by: 'ana' } });
        await waitForGate('all to wait for the freeze', ({ waiting }) => waiting.length === 6);
        expect(world.acted).toEqual([]);
        await gate.client.lift({ stop: 'freeze', request: { by: 'ana' } });
        await waitForGate(
          'two verifications',
          ({ repairs }) => repairs.filter(({ stage }) => stage === 'verifying').length === 2,
        );
        return opened;
      });

      const { repairs, waiting } = await gate.client.read();
      expect([world.acted.length, waiting.length]).toEqual([2, 4]);
      const lost = tickets.find(({ workflowId }) => workflowId === `ticket/${repairs[0]?.ticket}`);
      world.repairing.delete(repairs[0]?.ticket as TicketId);
      await lost?.terminate();
      await until('its slot to be used again', () => world.acted[2], { deadlineMs: 90_000 });

      world.isFixable = true;
      expect(await listPhases(tickets.filter((ticket) => ticket !== lost))).toEqual(Array(5).fill('resolved'));
      expect(world.acted.map(getTicketSubject).sort()).toEqual(names);
      expect([world.mostAtOnce, listPages().length]).toEqual([2, 2]);
      expect((await gate.client.read()).slots.used).toBe(0);
      const decisions = await gate.client.listDecisions();
      expect(decisions.filter(({ event }) => event === 'resumed').map(({ by }) => by)).toEqual(['ana', 'ana']);
    });
    await connection.close();
  }, 180_000);

  it('suspends a pre-approval that did harm, for other services too, until a person lifts that', async () => {
    const { gate, world, activities, open, waitForGate } = createFleet(2, {});
    world.isHarmful = true;
    await gate.withWorker(activities, async (queue) => {
      const harmed = await open(queue, 0, { times: FAST_VERIFICATION });
      const { stops } = await waitForGate('the suspension', (view) => view.stops.length > 0);
      expect(stops).toMatchObject([{ kind: 'suspension', action: 'start-store' }]);
      await harmed.terminate();
      world.isHarmful = false;

      const next = await open(queue, 1);
      await waitForPhase(next, 'awaiting-approval');
      expect(world.acted).toHaveLength(1);
      await gate.client.lift({ stop: 'suspension:start-store', request: { by: 'ana' } });
      expect(await listPhases([next])).toEqual(['resolved']);
    });
  }, 120_000);
});
