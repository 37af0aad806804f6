import type { Client } from '@temporalio/client';
import pLimit from 'p-limit';
import { MedicError } from '../../src/domain/errors.js';
import { getTicketSubject, parseTicketId, type TicketId, ticketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { describeWaitReason } from '../../src/domain/render/wait-reason.js';
import { fromStoredTicket, toStoredTicket } from '../../src/domain/stored-keys.js';
import { FIRST_INQUIRY_NUMBER, isInquiry } from '../../src/domain/ticket/inquiry.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import { buildCommonStatus } from '../../src/domain/ticket/status.js';
import { StuckTicketError } from '../../src/domain/ticket/stuck.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import type { Archive, ArchivedSummary, ArchivedTicket } from '../../src/evidence/archive.js';
import { isUnreadableRecord, type OnUnreadable, type UnreadableRecord } from '../../src/evidence/unreadable-record.js';
import { MEMO_KEYS, QUERIES, type TicketRow, type TicketStatus } from '../../workflows/contract.js';
import { allSettled } from './all-settled.js';
import { callInTime, findOpenRunId, getTicketHandle, isNotFound } from './open-run.js';
import { findStuckTicket, isStuck, toTicketId } from './stuck-workflows.js';

export interface TicketRepositoryOptions {
  /** If `null`, only the archive is read, because Temporal is unreachable or no instance is running. */
  readonly client: Client | null;
  readonly archive: Archive;
}

/**
 * Reads tickets. Open tickets are read with a workflow query. Closed tickets are read from the archive, so they are
 * available without a worker. Reading a stuck ticket throws `StuckTicketError`, and a list has only its row.
 */
export interface TicketRepository {
  /** Accepts `tikv/42`, or just `42` if all tickets belong to one service. Throws `MEDIC_TICKET_UNKNOWN`. */
  resolve(text: string): Promise<TicketId>;
  /** Lists all tickets. As in `Archive`, a damaged record is an error unless `onUnreadable` is given. */
  list(onUnreadable?: OnUnreadable): Promise<(TicketStatus | TicketRow)[]>;
  /** Lists tickets with a running workflow. It avoids querying each one, because their worker may be busy. */
  listRunning(): Promise<TicketRow[]>;
  /** Does not read closed tickets. Pass `running` if the running tickets have already been listed. */
  listOpen(running?: readonly TicketRow[], onUnreadable?: OnUnreadable): Promise<TicketRow[]>;
  /** Counts the archived tickets and the running tickets by their IDs, without reading the tickets themselves. */
  count(): Promise<number>;
  status(id: TicketId): Promise<TicketStatus>;
  ticket(id: TicketId): Promise<Ticket>;
  timeline(id: TicketId, after?: number): Promise<readonly TimelineEvent[]>;
  archived(id: TicketId): Promise<ArchivedTicket | null>;
  getRunHistory(id: TicketId, run: string): Promise<string | null>;
}

const MAX_CONCURRENT_QUERIES = 64;

export function createTicketRepository({ client, archive }: TicketRepositoryOptions): TicketRepository {
  async function queryTicket<T>(
    id: TicketId,
    query: string,
    args: readonly unknown[],
    fallback: (a: ArchivedSummary) => T,
  ): Promise<T> {
    const archived = await archive.loadSummary(id).catch((error: unknown) => {
      if (!isUnreadableRecord(error)) throw error;
      return error;
    });
    if (archived instanceof MedicError) {
      // Temporal may still have the ticket whose record is damaged.
      const recovered = client && (await queryLive<T>(client, id, query, args));
      if (!recovered) throw archived;
      return recovered.value;
    }
    // An archived ticket may have been reopened by a workflow reset, so check Temporal for an open run before using the
    // archived copy.
    if (archived && !(client && (await findOpenRunId(client, id)))) return fallback(archived);
    const live = client && (await queryLive<T>(client, id, query, args));
    if (live) return live.value;
    if (archived) return fallback(archived);
    throw new MedicError('MEDIC_TICKET_UNKNOWN', `there is no ticket ${id}`);
  }

  const turns = pLimit(MAX_CONCURRENT_QUERIES);
  const repository: TicketRepository = {
    async resolve(text) {
      if (parseTicketId(text)) return text as TicketId;
      if (!/^[1-9][0-9]*$/.test(text)) throw new MedicError('MEDIC_TICKET_UNKNOWN', `\`${text}\` is not a ticket ID`);
      // With a single service, the IDs are enough. Reading the tickets would fail while the worker is slow.
      const live = client ? (await listWorkflows(client, ALL_TICKETS)).map(({ id }) => id) : [];
      const [single, ...others] = new Set([...live, ...(await archive.ids())].map(getTicketSubject));
      if (single && live.length > 0 && others.length === 0) return ticketId(single, Number(text));
      const unreadable: UnreadableRecord[] = [];
      const known = await repository.list((record) => unreadable.push(record));
      if (known.length === 0 && unreadable[0]) throw unreadable[0].error;
      // Runs of agents such as `ci-health` are tickets too (`isErrand`). A bare number refers to one of those only if
      // there are no incident tickets.
      const incidents = known.filter(
        (status) => !('isErrand' in status) && isInquiry(status.ticket) === Number(text) >= FIRST_INQUIRY_NUMBER,
      );
      const subjects = new Set(
        (incidents.length > 0 ? incidents : known).map(({ ticket }) => getTicketSubject(ticket)),
      );
      const [only] = subjects;
      if (only && subjects.size === 1) return ticketId(only, Number(text));
      throw new MedicError(
        'MEDIC_TICKET_UNKNOWN',
        only
          ? `\`${text}\` needs a service name as its prefix: ${[...subjects].join(', ')}`
          : `there is no ticket ${text}: there are no tickets yet`,
      );
    },
    async list(onUnreadable) {
      const archived = (await archive.list(onUnreadable)).map(archivedStatus);
      const known = new Map<TicketId, TicketStatus | TicketRow>(archived.map((status) => [status.ticket, status]));
      const listed = client ? await listWorkflows(client, ALL_TICKETS) : [];
      const toQuery = listed.filter(({ id, isOpen }) => isOpen || !known.has(id));
      const live = await allSettled(toQuery.map(({ id, row }) => readStatusOrRow(repository, id, row)));
      for (const status of live) if (status) known.set(status.ticket, status);
      return [...known.values()].sort(byAge);
    },
    async listRunning() {
      if (!client) return [];
      const readRow = async ({ id, row }: ListedTicket): Promise<TicketRow | null> => {
        // A ticket started by an older version has no Temporal memo until its state next changes, so query it instead.
        if (!row) return readStatusOrRow(repository, id);
        // A ticket that waits for a person is listed as needing one, whether or not it is stuck.
        const isWorking = row.phase !== 'escalated' && row.phase !== 'awaiting-approval';
        return isWorking && (await isStuck(client, ticketWorkflowId(id))) ? markStuck(row) : row;
      };
      const rows = (await listWorkflows(client, RUNNING_TICKETS)).map((listed) => turns(() => readRow(listed)));
      return (await allSettled(rows)).filter((row) => row !== null);
    },
    async listOpen(listed, onUnreadable) {
      const runningTickets = Promise.resolve(listed ?? repository.listRunning());
      const ids = runningTickets.then((running) => new Set(running.map(({ ticket }) => ticket)));
      const [running, archived] = await allSettled([runningTickets, archive.listOpen(ids, onUnreadable)]);
      const open = new Map<TicketId, TicketRow>(archived.map((a) => [a.ticket.id, archivedStatus(a)]));
      for (const row of running) open.set(row.ticket, row);
      return [...open.values()].filter(({ phase }) => !isClosed(phase as Phase)).sort(byAge);
    },
    count: async () =>
      new Set([
        ...(await archive.ids()),
        ...(client ? (await listWorkflows(client, RUNNING_TICKETS)).map(({ id }) => id) : []),
      ]).size,
    status: (id) => queryTicket(id, QUERIES.status, [], archivedStatus),
    ticket: (id) => queryTicket(id, QUERIES.ticket, [], ({ ticket }) => toStoredTicket(ticket)).then(fromStoredTicket),
    timeline: (id, after = 0) =>
      queryTicket(id, QUERIES.trail, [after], (archived) => archived.trail.filter((e) => e.seq > after)),
    archived: (id) => archive.load(id),
    getRunHistory: (id, run) => archive.getRunHistory(id, run),
  };
  return repository;
}

const byAge = (a: TicketRow, b: TicketRow): number => Number(a.openedAt > b.openedAt) - Number(a.openedAt < b.openedAt);

/**
 * Reads a ticket's status for a list. A stuck ticket gets the row that it last published, and a ticket that disappeared
 * between two requests is left out. Other errors are rethrown, so that an unresponsive ticket is not silently left out.
 */
export async function readStatusOrRow(
  repository: Pick<TicketRepository, 'status'>,
  id: TicketId,
  row?: TicketRow,
): Promise<TicketStatus | TicketRow | null> {
  try {
    return await repository.status(id);
  } catch (error) {
    if (error instanceof StuckTicketError && row) return markStuck(row);
    if (error instanceof MedicError && error.code === 'MEDIC_TICKET_UNKNOWN') return null;
    throw error;
  }
}

const markStuck = (row: TicketRow): TicketRow => ({
  ...row,
  isStuck: true,
  pending: null,
  waitsFor: 'a person, because the workflow is stuck',
});

async function queryLive<T>(
  client: Client,
  id: TicketId,
  query: string,
  args: readonly unknown[],
): Promise<{ value: T } | null> {
  try {
    const handle = getTicketHandle(client, id);
    return { value: await callInTime(client, () => handle.query<T, unknown[]>(query, ...args)) };
  } catch (error) {
    const stuck = await findStuckTicket(client, id, error);
    if (stuck) throw new StuckTicketError(stuck);
    if (!(await isNotFound(error))) throw error;
    // A query can fail with "not found" although the workflow exists.
    if (await findOpenRunId(client, id)) throw new MedicError('MEDIC_WORKER_SILENT', `no worker answered for ${id}`);
    return null;
  }
}

interface ListedTicket {
  readonly id: TicketId;
  readonly isOpen: boolean;
  readonly row: TicketRow | undefined;
}

const ALL_TICKETS = 'WorkflowType = "ticket"';
const RUNNING_TICKETS = `${ALL_TICKETS} AND ExecutionStatus = "Running"`;

/** Lists the tickets that have a workflow run that matches a query. An open run takes precedence over closed ones. */
async function listWorkflows(client: Client, query: string): Promise<ListedTicket[]> {
  const listed = new Map<TicketId, ListedTicket>();
  for await (const { workflowId, status, memo } of client.workflow.list({ query, pageSize: 1_000 })) {
    const id = toTicketId(workflowId);
    const isOpen = status.name === 'RUNNING';
    if (id && (isOpen || !listed.has(id)))
      listed.set(id, { id, isOpen, row: memo?.[MEMO_KEYS.ticket] as TicketRow | undefined });
  }
  return [...listed.values()];
}

export function archivedStatus({ ticket, closedAt }: Pick<ArchivedSummary, 'ticket' | 'closedAt'>): TicketStatus {
  return {
    ...buildCommonStatus(ticket),
    waitsFor: isClosed(ticket.phase) ? '-' : `${describeWaitReason(ticket)}, as of ${closedAt}`,
    pending: null,
  };
}
