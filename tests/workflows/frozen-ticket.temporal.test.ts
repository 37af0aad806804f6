import { expect, it } from '@jest/globals';
import { Context } from '@temporalio/activity';
import { ticketId } from '../../src/domain/ids.js';
import { MESSAGES } from '../../workflows/contract.js';
import { withTemporal } from '../support/temporal.js';
import { editBundle, FROZEN_TICKETS } from './edited-bundle.js';
import { createLampPlan } from './relayed-ticket.js';
import { decide, unsigned } from './ticket-answers.js';
import { type AllActivities, buildReasonerResult, ticketInput } from './ticket-double.js';
import { startTicket, type TicketHandle, waitForApprovalRequest, waitForPhase } from './ticket-run.js';

const temporal = withTemporal();

/** For each phase, the activity that fails until the upgrade, and so keeps a ticket there. */
const HELD_BY: Record<string, (name: string, input: { try?: unknown }) => boolean> = {
  filed: (name) => name === 'notify',
  investigating: (name) => name === 'openTurn',
  proposing: (name) => name === 'judge',
  'awaiting-approval': () => false,
  remediating: (name) => name === 'gate',
  verifying: (name) => name === 'sample',
  undoing: (name, input) => name === 'gate' && input.try === 'undo',
  escalated: () => false,
};
const PHASES = Object.keys(HELD_BY);
const AFTER_APPROVAL = ['remediating', 'verifying', 'undoing'];

/** Each ticket's service is named after its phase, and has a plan of three steps. The third fails for `undoing`. */
function createScenario() {
  const plans = Object.fromEntries(PHASES.map((phase) => [phase, createLampPlan(phase === 'undoing' ? 3 : 0)]));
  const state = { isUpgraded: false };
  const route = (name: string) => async (input) => {
    const [, phase] = Context.current().info.workflowExecution.workflowId.split('/');
    if (!state.isUpgraded && HELD_BY[phase](name, input)) throw new Error('not before the upgrade');
    const givesUp = phase === (state.isUpgraded ? 'undoing' : 'escalated');
    if (name === 'think' && input.digest.turn > 1 && givesUp)
      return buildReasonerResult({ kind: 'escalate', why: 'a double' }, false);
    return plans[phase].activities[name](input);
  };
  const activities = Object.fromEntries(Object.keys(plans.filed.activities).map((name) => [name, route(name)]));
  return { plans, state, activities: activities as AllActivities };
}

const approve = async (ticket: TicketHandle) => decide(ticket, unsigned(await waitForApprovalRequest(ticket)));

async function listPatches(ticket: TicketHandle): Promise<string[]> {
  const { events } = await ticket.fetchHistory();
  return (events ?? []).flatMap(({ markerRecordedEventAttributes: marker }) =>
    marker ? JSON.parse(Buffer.from(marker.details['patch-data'].payloads[0].data).toString()).id : [],
  );
}

function buildInput(service: string) {
  const input = ticketInput({ expireMs: 600_000, remindMs: 600_000 });
  return { ...input, filing: { ...input.filing, id: ticketId(service, 1) } };
}

it('finishes a ticket that version 0.6.0 left in each phase, and runs each step once', async () => {
  const { plans, state, activities } = createScenario();
  const queue = 'frozen';
  async function reach(phase: string): Promise<TicketHandle> {
    const ticket = await startTicket(temporal, { input: buildInput(phase), queue });
    if (AFTER_APPROVAL.includes(phase)) await approve(ticket);
    await waitForPhase(ticket, phase);
    return ticket;
  }
  async function finish(ticket: TicketHandle, phase: string) {
    if (phase === 'escalated') await ticket.signal(MESSAGES.hint, { by: 'ana', text: 'look again' });
    if (!AFTER_APPROVAL.includes(phase)) await approve(ticket);
    if (phase === 'undoing') {
      await waitForPhase(ticket, 'escalated');
      await ticket.signal(MESSAGES.close, { by: 'ana', reason: 'by hand' });
    }
    const { phase: outcome } = await ticket.result();
    const { on, ran } = plans[phase].lamps;
    return { phase, outcome, on: [...on], steps: ran.length, patches: await listPatches(ticket) };
  }

  const bundlePath = editBundle(FROZEN_TICKETS);
  const tickets = await temporal.withWorker(activities, () => Promise.all(PHASES.map(reach)), { queue, bundlePath });
  state.isUpgraded = true;
  const finishAll = () => Promise.all(tickets.map((ticket, at) => finish(ticket, PHASES[at])));
  const ended = await temporal.withWorker(activities, finishAll, { queue });

  const repaired = { outcome: 'resolved', on: [1, 2, 3], steps: 3 };
  const rolledBack = { outcome: 'closed-by-person', on: [], steps: 5 };
  expect(ended).toEqual(
    PHASES.map((phase) => ({
      phase,
      ...(phase === 'undoing' ? rolledBack : repaired),
      patches: ['ticket-baseline-3'],
    })),
  );
}, 120_000);

it('never evaluates the frozen code for a new ticket, which records one patch', async () => {
  const bundlePath = editBundle([/^function loadFrozenTicket\(\) \{$/m, '$& throw new Error("evaluated");']);
  const { activities } = createLampPlan(0);
  await temporal.withWorker(
    activities,
    async (queue) => {
      const ticket = await startTicket(temporal, { input: buildInput('new'), queue });
      await ticket.signal(MESSAGES.hint, 'malformed');
      await approve(ticket);
      expect(await ticket.result()).toMatchObject({ phase: 'resolved' });
      expect(await listPatches(ticket)).toEqual(['ticket-baseline-4']);
    },
    { bundlePath },
  );
}, 60_000);
