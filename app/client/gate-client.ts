import type { Client } from '@temporalio/client';
import pLimit from 'p-limit';
import type { Freeze } from '../../src/domain/dispatch/dispatcher.js';
import { type GateView, viewGate } from '../../src/domain/fleet/gate.js';
import { EMPTY_GATE, type FleetLimits, type GateDecision } from '../../src/domain/fleet/state.js';
import { ticketWorkflowId } from '../../src/domain/ids.js';
import {
  GATE_ID,
  type GateInput,
  type GatePort,
  type LiftRequest,
  MESSAGES,
  QUERIES,
  TASK_PRIORITIES,
  WORKFLOWS,
} from '../../workflows/contract.js';
import { callInTime, findOpenRunId, isNotFound, listRunningIds, nullIfNotFound } from './open-run.js';
import { throwRefusal } from './refusal.js';

export interface GateOptions {
  readonly client: Client;
  readonly taskQueue: string;
}

/** What people can do with the fleet's gate. */
export interface GateControls {
  read(): Promise<GateView>;
  listDecisions(): Promise<readonly GateDecision[]>;
  /** Takes effect even while no worker is running. */
  freeze(request: Omit<Freeze, 'at'>): Promise<void>;
  /** Throws the error with which the gate refused the request. */
  lift(request: LiftRequest): Promise<void>;
}

/** Temporal allows ten in-flight updates per workflow, across all clients. */
const MAX_UPDATES_IN_FLIGHT = 4;
const UPDATE_TIMEOUT_MS = 15_000;

/** The gate starts with its first message. */
async function withGate<T>({ client, taskQueue }: GateOptions, send: () => Promise<T>): Promise<T> {
  try {
    return await send();
  } catch (error) {
    if (!(await isNotFound(error))) throw error;
  }
  await client.workflow.start(WORKFLOWS.fleetGate, {
    workflowId: GATE_ID,
    workflowIdConflictPolicy: 'USE_EXISTING',
    taskQueue,
    args: [{} satisfies GateInput],
    priority: TASK_PRIORITIES.dispatcher,
    staticSummary: 'repair slots, host locks and pages for all services',
  });
  return send();
}

export function getGateControls(options: GateOptions): GateControls {
  const { client } = options;
  const handle = () => client.workflow.getHandle(GATE_ID);
  // A gate that was terminated would still answer, with a state that no longer applies.
  const query = <T>(name: string) =>
    callInTime(client, async () =>
      (await handle().describe()).status.name === 'RUNNING' ? handle().query<T>(name) : null,
    ).catch(nullIfNotFound);
  return {
    read: async () => (await query<GateView>(QUERIES.gate)) ?? viewGate(EMPTY_GATE, ''),
    listDecisions: async () => (await query<readonly GateDecision[]>(QUERIES.decisions)) ?? [],
    freeze: (request) => withGate(options, () => handle().signal(MESSAGES.freeze, request)),
    lift: (request) =>
      handle()
        .executeUpdate<void, [LiftRequest]>(MESSAGES.unfreeze, { args: [request] })
        .catch(throwRefusal),
  };
}

/** Creates a worker's client. Each message carries the limits in medic.yaml, so that a change applies at once. */
export function createGateClient(
  options: GateOptions & { readonly limits: () => Promise<FleetLimits> },
): GatePort & GateControls {
  const { client, limits } = options;
  const controls = getGateControls(options);
  const handle = () => client.workflow.getHandle(GATE_ID);
  const turns = pLimit(MAX_UPDATES_IN_FLIGHT);
  const update = <T>(name: string, ...args: [object, ...object[]]) =>
    turns(() =>
      withGate(options, () =>
        callInTime(client, () => handle().executeUpdate<T, typeof args>(name, { args }), UPDATE_TIMEOUT_MS),
      ),
    );
  return {
    ...controls,
    async read() {
      const [view, { maxConcurrent: limit }] = await Promise.all([controls.read(), limits()]);
      return { ...view, slots: { ...view.slots, limit } };
    },
    requestSlot: async (request) => update(MESSAGES.lease, request, await limits()),
    claimPage: (claim) => update(MESSAGES.page, claim),
    join: (applicant) => update(MESSAGES.join, applicant),
    tell: (message) => withGate(options, async () => handle().signal(MESSAGES.report, message, await limits())),
    async listEnded(tickets) {
      // Temporal's lists lag behind, so a ticket that is missing from one is looked up by itself.
      const running = new Set(await listRunningIds(client, WORKFLOWS.ticket));
      const missing = tickets.filter((ticket) => !running.has(ticketWorkflowId(ticket)));
      const runs = await pLimit(8).map(missing, (ticket) => findOpenRunId(client, ticket));
      return missing.filter((_, at) => runs[at] === null);
    },
  };
}
