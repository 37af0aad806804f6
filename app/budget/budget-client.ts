import { setTimeout as pause } from 'node:timers/promises';
import {
  type Client,
  isGrpcServiceError,
  WithStartWorkflowOperation,
  WorkflowNotFoundError,
  WorkflowUpdateFailedError,
} from '@temporalio/client';
import { ApplicationFailure, type Workflow } from '@temporalio/common';
import pLimit from 'p-limit';
import type { Ceilings } from '../../src/domain/budget/ceilings.js';
import type { Ledger } from '../../src/domain/budget/ledger-state.js';
import type { BudgetPort, Settlement } from '../../src/domain/budget/reservation.js';
import { getErrorMessage, MedicError } from '../../src/domain/errors.js';
import { getBackoffMs } from '../../src/util/backoff.js';
import {
  BUDGET_ID,
  type BudgetInput,
  MESSAGES,
  QUERIES,
  type ReserveRequest,
  WORKFLOWS,
} from '../../workflows/contract.js';
import { callInTime, nullIfNotFound } from '../client/open-run.js';

export interface BudgetClientOptions {
  readonly client: Client;
  readonly taskQueue: string;
  /** Reads the current spending limits, once for each reservation. `reserve` propagates any error. */
  readonly ceilings: () => Promise<Ceilings>;
  readonly now: () => number;
  /** Returns the initial state for a new ledger. Defaults to an empty ledger. */
  readonly getInitialState?: () => Promise<BudgetInput>;
  /** Timeout for one attempt, in ms. Defaults to 10 s. */
  readonly tryMs?: number;
  /** Timeout for all attempts of a call together, in ms. Defaults to 45 s. */
  readonly giveUpMs?: number;
}

/** Temporal allows ten in-flight updates per workflow, across all clients. */
const MAX_UPDATES_IN_FLIGHT = 4;
const ATTEMPT_TIMEOUT_MS = 10_000;
const TOTAL_TIMEOUT_MS = 45_000;
const BACKOFF = { firstMs: 200, maxMs: 5_000 };

/**
 * Creates a client for the budget workflow, and starts that workflow if necessary. An unanswered call is retried with
 * the same update ID, so it takes effect once. Temporal deduplicates the ID within one workflow run, and the spending
 * ledger deduplicates the reservation across runs.
 *
 * Both methods throw MedicError `MEDIC_BUDGET_UNREACHABLE` on timeout. The outcome is then unknown, and nothing may be
 * spent. `MEDIC_BUDGET_SHAPE` means that the request was malformed, which is a bug in the caller.
 */
export function createBudgetClient(options: BudgetClientOptions): BudgetPort {
  const turns = pLimit(MAX_UPDATES_IN_FLIGHT);
  const sendUpdate = <Answer>(name: string, id: string, body: ReserveRequest | Settlement) =>
    turns(() => sendWithRetry<Answer>(options, { name, id, body }));

  return {
    reserve: async (reservation) =>
      sendUpdate(MESSAGES.reserve, `${reservation.id}.reserve`, { reservation, ceilings: await options.ceilings() }),
    async settle(settlement) {
      await sendUpdate(MESSAGES.settle, `${settlement.id}.settle.${settlement.outcome.kind}`, settlement);
    },
  };
}

/** One workflow update. `id` stays the same across retries. */
interface Message {
  readonly name: string;
  readonly id: string;
  readonly body: unknown;
}

async function sendWithRetry<Answer>(options: BudgetClientOptions, message: Message): Promise<Answer> {
  const { now, giveUpMs = TOTAL_TIMEOUT_MS } = options;
  const end = now() + giveUpMs;
  for (let tries = 1; ; tries += 1) {
    try {
      return await send(options, message, end);
    } catch (error) {
      if (error instanceof WorkflowUpdateFailedError) throw toRefusalError(error);
      const pauseMs = getBackoffMs(tries, BACKOFF) * (0.5 + Math.random() / 2);
      if (isNonRetryable(error) || now() + pauseMs >= end) throw unreachableError(message, error);
      await pause(pauseMs);
    }
  }
}

async function send<Answer>(options: BudgetClientOptions, { name, id, body }: Message, end: number): Promise<Answer> {
  const { client, taskQueue, getInitialState, now, tryMs = ATTEMPT_TIMEOUT_MS } = options;
  const leftMs = Math.max(1, Math.min(tryMs, end - now()));
  const update = { updateId: id, args: [body] as [unknown] };
  try {
    return await client.withDeadline(Date.now() + leftMs, () =>
      client.workflow.getHandle(BUDGET_ID).executeUpdate<Answer, [unknown]>(name, update),
    );
  } catch (error) {
    if (!(error instanceof WorkflowNotFoundError)) throw error;
  }
  const input: BudgetInput = (await getInitialState?.()) ?? {};
  // Create a new start operation for each attempt, because Temporal's client does not allow one to be reused.
  const startWorkflowOperation = new WithStartWorkflowOperation(WORKFLOWS.budget, {
    workflowId: BUDGET_ID,
    workflowIdConflictPolicy: 'USE_EXISTING',
    taskQueue,
    args: [input],
    staticSummary: 'spending and limits for paid model calls',
  });
  return client.withDeadline(Date.now() + leftMs, () =>
    client.workflow.executeUpdateWithStart<Workflow, Answer, [unknown]>(name, { ...update, startWorkflowOperation }),
  );
}

/** gRPC codes that a retry would not fix: INVALID_ARGUMENT, PERMISSION_DENIED, UNIMPLEMENTED and UNAUTHENTICATED. */
const NON_RETRYABLE_CODES = [3, 7, 12, 16];

function isNonRetryable(error: unknown): boolean {
  const cause = error instanceof Error ? (error.cause ?? error) : error;
  return isGrpcServiceError(cause) && NON_RETRYABLE_CODES.includes(cause.code);
}

function toRefusalError(error: WorkflowUpdateFailedError): Error {
  const isShape = error.cause instanceof ApplicationFailure && error.cause.type === 'MEDIC_BUDGET_SHAPE';
  return isShape ? new MedicError('MEDIC_BUDGET_SHAPE', error.cause.message) : error;
}

function unreachableError({ name, id }: Message, error: unknown): MedicError {
  const cause = error instanceof Error ? (error.cause ?? error) : error;
  return new MedicError(
    'MEDIC_BUDGET_UNREACHABLE',
    `the budget workflow did not respond to \`${name}\` (${id}): ${getErrorMessage(cause)}`,
  );
}

/** Returns `null` if no paid model call was ever requested. Propagates Temporal client errors. */
export const readLedger = (client: Client): Promise<Ledger | null> =>
  callInTime(client, () => client.workflow.getHandle(BUDGET_ID).query<Ledger>(QUERIES.ledger)).catch(nullIfNotFound);
