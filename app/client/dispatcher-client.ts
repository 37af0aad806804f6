import type { Client } from '@temporalio/client';
import pLimit from 'p-limit';
import type { OtherTicket } from '../../src/domain/diagnosis/reasoner-input.js';
import { type DispatcherState, listOpenTickets } from '../../src/domain/dispatch/dispatcher.js';
import type { LeaseRequest, LeaseResponse } from '../../src/domain/dispatch/lease.js';
import { countActionRuns } from '../../src/domain/dispatch/lease.js';
import type { DispatcherReport } from '../../src/domain/dispatch/silence.js';
import { getActionSubject, instant, parseTicketId, type TicketId } from '../../src/domain/ids.js';
import type { Report } from '../../src/domain/monitor/violation.js';
import {
  type DispatcherHolds,
  type DispatcherInput,
  type DispatcherPort,
  getDispatcherId,
  MEMO_KEYS,
  MESSAGES,
  QUERIES,
  TASK_PRIORITIES,
  WORKFLOWS,
} from '../../workflows/contract.js';
import { callInTime, listRunningIds, nullIfNotFound, readPublishedRow } from './open-run.js';
import { toTicketId } from './stuck-workflows.js';

/** With more open tickets, reading every summary in every turn would overload the Temporal server. */
const MAX_SUMMARISED_TICKETS = 10;

async function readSummary(client: Client, ticket: TicketId): Promise<Pick<OtherTicket, 'summary'>> {
  const row = await readPublishedRow(client, ticket, QUERY_TIMEOUT_MS).catch(() => null);
  return row ? { summary: { symptom: row.symptom, phase: row.phase, cause: row.belief?.cause ?? null } } : {};
}

/** A dispatcher that was terminated leaves its tickets running, and they may not be in the archive yet. */
async function findLastOpenNumber(client: Client, subject: string): Promise<number> {
  if (!(await client.workflow.getHandle(getDispatcherId(subject)).describe().catch(nullIfNotFound))) return 0;
  const open = (await listRunningIds(client, WORKFLOWS.ticket)).map((id) => parseTicketId(toTicketId(id) ?? ''));
  return Math.max(0, ...open.map((id) => (id?.subject === subject ? id.number : 0)));
}

export interface DispatcherClientOptions {
  readonly client: Client;
  readonly taskQueue: string;
  /** A problem that returns within this time after its ticket was resolved is treated as a recurrence. */
  readonly recurrenceMs: (subject: string) => number;
  /** Returns the first ticket number for a new dispatcher. */
  readonly firstNumber: (subject: string) => Promise<number>;
  /** The workflow task timeout of a new dispatcher, which its tickets inherit. */
  readonly taskTimeoutMs?: number;
  /** Returns the task queue of a service's owner, if there may be several workers. */
  readonly getOwnerQueue?: (subject: string) => string | undefined;
  readonly now: () => number;
}

/** Temporal allows ten in-flight updates per workflow, across all clients. */
const MAX_UPDATES_IN_FLIGHT = 4;
/** The other open tickets are only optional context, so the investigation continues without them. */
const QUERY_TIMEOUT_MS = 3_000;

/** Sending a health report starts the service's dispatcher if it is not running. */
export function createDispatcherClient({
  client,
  taskQueue,
  recurrenceMs,
  firstNumber,
  taskTimeoutMs,
  getOwnerQueue,
  now,
}: DispatcherClientOptions): DispatcherPort {
  const handle = (subject: string) => client.workflow.getHandle(getDispatcherId(subject));
  const turns = pLimit(MAX_UPDATES_IN_FLIGHT);
  const read = (subject: string) => handle(subject).query<DispatcherState>(QUERIES.desk);

  return {
    read,
    async report(given: Report) {
      const report: DispatcherReport = { ...given, ownerQueue: getOwnerQueue?.(given.subject) };
      const isSent = await handle(report.subject)
        .signal(MESSAGES.report, report)
        .then(() => true, nullIfNotFound);
      if (isSent) return;
      const input: DispatcherInput = {
        subject: report.subject,
        firstNumber: Math.max(
          await firstNumber(report.subject),
          1 + (await findLastOpenNumber(client, report.subject)),
        ),
        recurrenceMs: recurrenceMs(report.subject),
      };
      await client.workflow.signalWithStart(WORKFLOWS.desk, {
        workflowId: getDispatcherId(report.subject),
        taskQueue,
        args: [input],
        signal: MESSAGES.report,
        signalArgs: [report],
        workflowTaskTimeout: taskTimeoutMs,
        priority: TASK_PRIORITIES.dispatcher,
        staticSummary: `dispatcher for ${report.subject}`,
        memo: { [MEMO_KEYS.desk]: { back: false } satisfies DispatcherHolds },
      });
    },
    lease: (request: LeaseRequest) =>
      turns(() =>
        handle(getActionSubject(request)).executeUpdate<LeaseResponse, [LeaseRequest]>(MESSAGES.lease, {
          args: [request],
        }),
      ),
    async release({ subject, ...release }) {
      await handle(subject).signal(MESSAGES.release, release);
    },
    async countRecentRuns(runFilter) {
      return countActionRuns((await read(runFilter.subject)).acts, runFilter, instant(now()));
    },
    async listOpenTickets(subject) {
      try {
        const dispatcherState = await callInTime(client, () => read(subject), QUERY_TIMEOUT_MS);
        const open = listOpenTickets(dispatcherState);
        return await Promise.all(
          open.map(async ({ id, target }) => ({
            ticket: id,
            target,
            ...(open.length > 1 && open.length <= MAX_SUMMARISED_TICKETS && (await readSummary(client, id))),
          })),
        );
      } catch {
        return [];
      }
    },
  };
}
