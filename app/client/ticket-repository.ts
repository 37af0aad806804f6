import type { Client } from '@temporalio/client';
import pLimit from 'p-limit';
import { MedicError } from '../../src/domain/errors.js';
import { parseTicketId, type TicketId, ticketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { describeWaitReason } from '../../src/domain/render/wait-reason.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import { buildCommonStatus } from '../../src/domain/ticket/status.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import type { Archive, ArchivedSummary, ArchivedTicket } from '../../src/evidence/archive.js';
import { isUnreadableRecord, type OnUnreadable, type UnreadableRecord } from '../../src/evidence/unreadable-record.js';
import { MEMO_KEYS, QUERIES, type TicketRow, type TicketStatus } from '../../workflows/contract.js';
import { allSettled } from './all-settled.js';
import { findOpenRunId, isNotFound } from './open-run.js';

export interface TicketRepositoryOptions {
  /**
   * The Temporal client. If `null`, only the archive is read, because Temporal is unreachable or no instance is
   * running.
   */
  readonly client: Client | null;
  readonly archive: Archive;
}

/**
 * Reads tickets. Open tickets are read with a workflow query. Closed tickets are read from the archive, so they are
 * available without a worker.
 */
export interface TicketRepository {
  /**
   * Resolves a ticket ID such as `tikv/42`, or just `42` if all known tickets belong to one service. Throws
   * `MEDIC_TICKET_UNKNOWN`.
   */
  resolve(text: string): Promise<TicketId>;
  /** Lists all tickets. As in `Archive`, a damaged record is an error unless `onUnreadable` is given. */
  list(onUnreadable?: OnUnreadable): Promise<TicketStatus[]>;
  /** Lists tickets with a running workflow. It avoids querying each one, because their worker may be busy. */
  listRunning(): Promise<TicketRow[]>;
  /**
   * Lists the tickets that are not closed, without reading the others. Pass `running` if the running tickets have
   * already been listed.
   */
  listOpen(running?: readonly TicketRow[], onUnreadable?: OnUnreadable): Promise<TicketRow[]>;
  /** Counts the archived tickets and the running tickets by their IDs, without reading the tickets themselves. */
  count(): Promise<number>;
  status(id: TicketId): Promise<TicketStatus>;
  /** Returns the ticket's full state. */
  ticket(id: TicketId): Promise<Ticket>;
  /** Returns the timeline events after a sequence number. */
  timeline(id: TicketId, after?: number): Promise<readonly TimelineEvent[]>;
  archived(id: TicketId): Promise<ArchivedTicket | null>;
  /** Returns the archived history of one of a ticket's runs. */
  getRunHistory(id: TicketId, run: string): Promise<string | null>;
}

/** Query timeout. Without a worker, a query would otherwise take 30 seconds to fail. */
export const QUERY_TIMEOUT_MS = 8_000;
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
      const unreadable: UnreadableRecord[] = [];
      const known = await repository.list((record) => unreadable.push(record));
      if (known.length === 0 && unreadable[0]) throw unreadable[0].error;
      // Runs of agents such as `ci-health` are tickets too (`isErrand`). A bare number refers to one of those only if
      // there are no incident tickets.
      const incidents = known.filter(({ isErrand }) => !isErrand);
      const subjects = new Set((incidents.length > 0 ? incidents : known).map((status) => status.subject));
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
      const archived = new Map((await archive.list(onUnreadable)).map((a) => [a.ticket.id, archivedStatus(a)]));
      const listed = client ? await listKnownTickets(client) : new Map<TicketId, boolean>();
      const idsToQuery = [...listed].flatMap(([id, isOpen]) => (isOpen || !archived.has(id) ? [id] : []));
      const live = await allSettled(idsToQuery.map((id) => repository.status(id).catch(nullIfUnknown)));
      for (const status of live) if (status) archived.set(status.ticket, status);
      return [...archived.values()].sort(byAge);
    },
    async listRunning() {
      const running = client ? await listRunningTickets(client) : [];
      // A ticket started by an older version has no Temporal memo until its state next changes, so query it instead.
      const rows = running.map(({ id, row }) => turns(async () => row ?? repository.status(id).catch(nullIfUnknown)));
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
      new Set([...(await archive.ids()), ...(client ? (await listRunningTickets(client)).map(({ id }) => id) : [])])
        .size,
    status: (id) => queryTicket(id, QUERIES.status, [], archivedStatus),
    ticket: (id) => queryTicket(id, QUERIES.ticket, [], ({ ticket }) => ticket),
    timeline: (id, after = 0) =>
      queryTicket(id, QUERIES.trail, [after], (archived) => archived.trail.filter((e) => e.seq > after)),
    archived: (id) => archive.load(id),
    getRunHistory: (id, run) => archive.getRunHistory(id, run),
  };
  return repository;
}

const byAge = (a: TicketRow, b: TicketRow): number => Number(a.openedAt > b.openedAt) - Number(a.openedAt < b.openedAt);

/**
 * Ignores a ticket that disappeared between two requests. Other errors are rethrown, so that an unresponsive ticket is
 * not silently left out of a list.
 */
function nullIfUnknown(error: unknown): null {
  if (error instanceof MedicError && error.code === 'MEDIC_TICKET_UNKNOWN') return null;
  throw error;
}

async function queryLive<T>(
  client: Client,
  id: TicketId,
  query: string,
  args: readonly unknown[],
): Promise<{ value: T } | null> {
  try {
    const handle = client.workflow.getHandle(ticketWorkflowId(id));
    return {
      value: await client.withDeadline(Date.now() + QUERY_TIMEOUT_MS, () => handle.query<T, unknown[]>(query, ...args)),
    };
  } catch (error) {
    if (await isNotFound(error)) return null;
    throw error;
  }
}

interface RunningTicket {
  readonly id: TicketId;
  readonly row: TicketRow | undefined;
}

async function listRunningTickets(client: Client): Promise<RunningTicket[]> {
  const running: RunningTicket[] = [];
  const query = 'WorkflowType = "ticket" AND ExecutionStatus = "Running"';
  for await (const { workflowId, memo } of client.workflow.list({ query, pageSize: 1_000 }))
    running.push({ id: workflowId.replace(/^ticket\//, '') as TicketId, row: memo?.[MEMO_KEYS.ticket] as TicketRow });
  return running.filter(({ id }) => parseTicketId(id));
}

/** Lists every ticket that the server still knows, and whether it has an open run. */
async function listKnownTickets(client: Client): Promise<Map<TicketId, boolean>> {
  const listed = new Map<TicketId, boolean>();
  for await (const { workflowId, status } of client.workflow.list({ query: 'WorkflowType = "ticket"' })) {
    const id = workflowId.replace(/^ticket\//, '') as TicketId;
    if (parseTicketId(id)) listed.set(id, listed.get(id) === true || status.name === 'RUNNING');
  }
  return listed;
}

/** Builds a ticket's status from its last archived state. */
export function archivedStatus({ ticket, closedAt }: Pick<ArchivedSummary, 'ticket' | 'closedAt'>): TicketStatus {
  return {
    ...buildCommonStatus(ticket),
    waitsFor: isClosed(ticket.phase) ? '-' : `${describeWaitReason(ticket)}, as of ${closedAt}`,
    pending: null,
  };
}
