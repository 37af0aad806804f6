import {
  ApplicationFailure,
  allHandlersFinished,
  condition,
  continueAsNew,
  defineQuery,
  setCurrentDetails,
  setHandler,
  sleep,
  workflowInfo,
} from '@temporalio/workflow';
import { getSignatureKind } from '../src/domain/approval/approval.js';
import {
  applyMessage,
  type GateMessage,
  type GateView,
  listKnownTickets,
  needsSweep,
  settleGate,
  viewGate,
} from '../src/domain/fleet/gate.js';
import { joinIncident } from '../src/domain/fleet/grouping.js';
import type { Applicant, Linkable } from '../src/domain/fleet/members.js';
import { claimPage, type PageClaim } from '../src/domain/fleet/pages.js';
import { listRegrouped } from '../src/domain/fleet/places.js';
import { requestSlot } from '../src/domain/fleet/slots.js';
import {
  EMPTY_GATE,
  type FleetLimits,
  type GateDecision,
  type GateNews,
  type GateState,
  type SlotRequest,
} from '../src/domain/fleet/state.js';
import {
  addStop,
  describeStop,
  findStop,
  getStopSigningId,
  liftStop,
  recordDecision,
} from '../src/domain/fleet/stops.js';
import { type Instant, instant, ticketWorkflowId } from '../src/domain/ids.js';
import { formatNames } from '../src/domain/monitor/self-monitor.js';
import * as old from '../src/domain/old/grouping.js';
import { claimPageBySigns } from '../src/domain/old/pages.js';
import { escapeMarkdown } from '../src/domain/text/markdown.js';
import { bookkeepingActivities } from './activity-options.js';
import { ALL_SERVICES, type GateInput, type LiftRequest, MESSAGES, QUERIES } from './contract.js';
import { authoriseReopening, requireSameStop } from './freeze.js';
import type { Rejection } from './messages/handlers.js';
import { Handlers } from './messages/handlers.js';
import { dropLeftovers, GATE_LISTS } from './messages/leftovers.js';
import * as payloads from './messages/payloads.js';
import { signalWorkflow } from './signal-workflow.js';

const viewQuery = defineQuery<GateView>(QUERIES.gate);
const decisionsQuery = defineQuery<readonly GateDecision[]>(QUERIES.decisions);

const SWEEP_MS = 15_000;
/** A worker that takes over must replay the whole history before any repair can start. */
const MAX_HISTORY_EVENTS = 500;

const now = (): Instant => instant(Date.now());

/** Holds the gate's state, and the news that has not been sent yet. */
class Gate {
  private lastRejection = '';

  constructor(
    public state: GateState,
    readonly news: GateNews[],
  ) {}

  /** Settles before the change too, so that no answer depends on something that has expired. */
  apply<T extends { readonly state: GateState }>(change: (state: GateState) => T): T {
    const before = settleGate(dropLeftovers(this.state, GATE_LISTS), now());
    const result = change(before.state);
    const after = settleGate(result.state, now());
    this.state = after.state;
    this.news.push(
      ...before.news,
      ...after.news,
      ...listRegrouped(before.state, after.state),
      ...old.listRegrouped(before.state, after.state),
    );
    this.show();
    return result;
  }

  update(change: (state: GateState) => GateState): void {
    this.apply((state) => ({ state: change(state) }));
  }

  reject({ message, reason }: Rejection): void {
    this.lastRejection = `\n\n${escapeMarkdown(`${now()} the signal ${message} was rejected: ${reason}`)}`;
    this.show();
  }

  private show(): void {
    setCurrentDetails(describeGate(viewGate(this.state, now())) + this.lastRejection);
  }
}

/**
 * The one workflow that every repair and every page of a Medic installation passes through. It locks services and
 * hosts, limits simultaneous repairs, stops repairs, groups tickets into incidents, and lets one page for others.
 */
export async function fleetGate(input: GateInput): Promise<void> {
  const gate = new Gate(input.carried?.state ?? EMPTY_GATE, [...(input.carried?.news ?? [])]);
  registerHandlers(gate);
  await Promise.race([sendNews(gate), sweep(gate, input.sweepMs ?? SWEEP_MS)]);
  await condition(allHandlersFinished);
  await continueAsNew<typeof fleetGate>({ ...input, carried: { v: 1, state: gate.state, news: gate.news } });
}

function registerHandlers(gate: Gate): void {
  const handlers = new Handlers({ hasUncheckedHistories: true, onRejected: (rejection) => gate.reject(rejection) });
  handlers.update(MESSAGES.lease, {
    shapes: [payloads.slot, payloads.limits],
    handle: (request: SlotRequest, limits: FleetLimits) =>
      gate.apply((state) => requestSlot({ ...state, limits }, request, now())).refusal,
  });
  handlers.update(MESSAGES.page, {
    shapes: [payloads.page],
    handle: (claim: PageClaim) =>
      gate.apply((state) =>
        claim.facts
          ? claimPage(state, { ...claim, facts: claim.facts }, now())
          : claimPageBySigns(state, claim, old.findIncidentPage(state, claim.ticket, now())),
      ).coveredBy,
  });
  handlers.update(MESSAGES.join, {
    shapes: [payloads.applicant],
    handle: (applicant: Applicant | Linkable) =>
      gate.apply((state) =>
        'symptoms' in applicant ? joinIncident(state, applicant, now()) : old.joinIncident(state, applicant, now()),
      ).place,
  });
  handlers.signal<[GateMessage, FleetLimits]>(MESSAGES.report, {
    shapes: [payloads.gateMessage, payloads.limits],
    wasAccepted: (_message, limits) => Boolean(limits?.maxConcurrent),
    handle: (message, limits) => gate.update((state) => applyMessage({ ...state, limits }, message, now())),
  });
  handlers.signal(MESSAGES.freeze, {
    shapes: [],
    help: { description: 'Blocks all repairs on every service.', data: '{"by":"NAME","reason":"TEXT"}, or nothing' },
    handle: (data: unknown) =>
      gate.update((state) => addStop(state, { kind: 'freeze', ...payloads.readFreeze(data), at: now() })),
  });
  handlers.update(MESSAGES.unfreeze, {
    shapes: [payloads.lift],
    help: {
      description:
        'Lifts the freeze of all services, the stop for a mass failure, or the suspension of a pre-approval.',
      data: '{"stop":"freeze","request":{"by":"NAME"}}',
    },
    handle: (request: LiftRequest) => lift(gate, request),
  });
  handlers.rejectOtherSignals();
  setHandler(viewQuery, () => viewGate(gate.state, now()), { description: 'Repair slots, the queue and all stops.' });
  setHandler(decisionsQuery, () => gate.state.decisions, { description: 'Who stopped and resumed repairs.' });
}

async function lift(gate: Gate, { stop: id, request }: LiftRequest): Promise<void> {
  const stop = findStop(gate.state.stops, id);
  if (!stop) return;
  const { by } = request;
  try {
    const asked = { purpose: 'unfreeze', run: getStopSigningId(stop), request } as const;
    const isSigned = await authoriseReopening({ subject: ALL_SERVICES }, asked);
    const current = findStop(gate.state.stops, id);
    if (!current) return;
    requireSameStop(stop, current);
    const signature = isSigned ? getSignatureKind(request.signature ?? '') : 'none';
    gate.update((state) => liftStop(state, stop, { at: now(), by, signature, note: '' }));
  } catch (error) {
    if (!(error instanceof ApplicationFailure)) throw error;
    const [title, note] = [`still in force: ${describeStop(stop)}`, payloads.toNote(error.message)];
    gate.update((state) => recordDecision(state, { at: now(), event: 'rejected', title, by, signature: '', note }));
    throw error;
  }
}

/** Returns when it is time for a new history. */
async function sendNews(gate: Gate): Promise<void> {
  const isNewRunDue = () => workflowInfo().continueAsNewSuggested || workflowInfo().historyLength >= MAX_HISTORY_EVENTS;
  while (!isNewRunDue()) {
    await condition(() => gate.news.length > 0 || isNewRunDue());
    await Promise.all(
      gate.news
        .splice(0)
        .map(({ ticket, what }) => signalWorkflow(ticketWorkflowId(ticket), MESSAGES.gateNews, { what })),
    );
  }
}

/** Forgets the tickets that were terminated, and lets what has a deadline expire. An idle gate sets no timer. */
async function sweep(gate: Gate, everyMs: number): Promise<never> {
  for (;;) {
    await condition(() => needsSweep(gate.state));
    await sleep(everyMs, { summary: 'waiting to check that the tickets are still open' });
    const ended = await bookkeepingActivities.listEndedTickets(listKnownTickets(gate.state));
    gate.update((state) =>
      ended.reduce((rest, ticket) => applyMessage(rest, { kind: 'closed', ticket }, now()), state),
    );
  }
}

const describeGate = ({ slots, repairs, waiting, stops }: GateView): string =>
  [
    ...stops.map((stop) => `**Stopped:** ${escapeMarkdown(describeStop(stop))}`),
    `Repair slots in use: ${slots.used} of ${slots.limit} ${formatNames(repairs.map(({ ticket }) => ticket))}`,
    `Waiting: ${formatNames(waiting) || 'none'}`,
  ].join('\n\n');
