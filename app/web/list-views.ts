import { type DispatcherState, getMaintenanceState } from '../../src/domain/dispatch/dispatcher.js';
import { MedicError } from '../../src/domain/errors.js';
import { getTicketSubject, instant, type TicketId } from '../../src/domain/ids.js';
import { sanitizeForDisplay } from '../../src/domain/text/clean.js';
import { describeStatus } from '../../src/domain/ticket/status.js';
import { skipUnreadable, type UnreadableRecord } from '../../src/evidence/unreadable-record.js';
import type { TicketRow } from '../../workflows/contract.js';
import { getSubjectControls } from '../client/subject-controls.js';
import { archivedStatus } from '../client/ticket-repository.js';
import type { ArchivePage, OpenTickets, Subject, TicketSummary } from './api/schemas.js';
import type { WebDeps } from './deps.js';

/* The lists of tickets and clusters, as both the API and the pages show them. */

const ARCHIVE_PAGE_SIZE = 25;
const QUERY_TIMEOUT_MS = 8_000;
const SEVERITY_ORDER = ['critical', 'high', 'medium', 'info'];

type SummarySource = Pick<
  TicketRow,
  'ticket' | 'phase' | 'severity' | 'symptom' | 'current' | 'openedAt' | 'taken' | 'proof'
>;

export const toTicketSummary = (row: SummarySource): TicketSummary => ({
  ticket: row.ticket,
  phase: row.phase,
  status: describeStatus(row),
  severity: row.severity ?? null,
  summary: row.current ?? row.symptom,
  openedAt: row.openedAt,
});

/** Converts a ticket row to a list entry. Only `summary` is sanitised, because no other field has untrusted text. */
function toListedTicket(row: SummarySource, { secrets }: WebDeps): TicketSummary {
  const listed = toTicketSummary(row);
  return { ...listed, summary: sanitizeForDisplay(listed.summary, { known: secrets }) };
}

const describeUnreadable = (records: readonly UnreadableRecord[], { secrets }: WebDeps): ArchivePage['unreadable'] =>
  records.map(({ ticket, error: { code, message } }) =>
    sanitizeForDisplay({ ticket, code, message }, { known: secrets }),
  );

const needsPerson = ({ phase, taken }: TicketRow): boolean =>
  phase === 'awaiting-approval' || (phase === 'escalated' && !taken);

const byUrgency = (a: TicketRow, b: TicketRow): number =>
  Number(needsPerson(b)) - Number(needsPerson(a)) ||
  SEVERITY_ORDER.indexOf(a.severity ?? 'info') - SEVERITY_ORDER.indexOf(b.severity ?? 'info');

export async function readOpenTickets(deps: WebDeps): Promise<OpenTickets> {
  const { at, tickets, unreadable = [] } = await deps.overview.read();
  return {
    asOf: instant(at),
    tickets: tickets.toSorted(byUrgency).map((row) => toListedTicket(row, deps)),
    unreadable: describeUnreadable(unreadable, deps),
  };
}

export async function readArchivePage(
  deps: WebDeps,
  { subject, page }: { readonly subject?: string; readonly page: number },
): Promise<ArchivePage> {
  const ids = (await deps.archive.ids()).filter((id) => !subject || getTicketSubject(id) === subject).reverse();
  const shown = ids.slice((page - 1) * ARCHIVE_PAGE_SIZE, page * ARCHIVE_PAGE_SIZE);
  const unreadable: UnreadableRecord[] = [];
  const read = (id: TicketId) =>
    deps.archive.loadSummary(id).catch(skipUnreadable(id, (record) => unreadable.push(record)));
  const records = await Promise.all(shown.map(read));
  return {
    total: ids.length,
    page,
    pages: Math.ceil(ids.length / ARCHIVE_PAGE_SIZE),
    tickets: records.flatMap((record) => (record ? [toListedTicket(archivedStatus(record), deps)] : [])),
    unreadable: describeUnreadable(unreadable, deps),
  };
}

export async function readSubjects(deps: WebDeps): Promise<Subject[]> {
  const { tickets, dispatchers } = await deps.overview.read();
  const findDispatcher = (name: string) => dispatchers.find(({ subject }) => subject === name)?.desk;
  return deps.subjects.names.map((name) => toSubject(deps, name, tickets, findDispatcher(name)));
}

/** The freeze and maintenance windows come directly from their workflow, so they are always up to date. */
export async function readSubject(deps: WebDeps, name: string): Promise<Subject> {
  const { client } = deps;
  const [{ tickets }, dispatcher] = await Promise.all([
    deps.overview.read(),
    client.withDeadline(Date.now() + QUERY_TIMEOUT_MS, getSubjectControls(client, name).read).catch((error) => {
      // The service's dispatcher workflow may not exist yet. It starts only when the monitor sends its first report.
      if (error instanceof MedicError && error.code === 'MEDIC_SUBJECT_UNKNOWN') return undefined;
      throw error;
    }),
  ]);
  return toSubject(deps, name, tickets, dispatcher);
}

function toSubject(
  { subjects, secrets, now }: WebDeps,
  name: string,
  tickets: readonly TicketRow[],
  dispatcher: DispatcherState | undefined,
): Subject {
  const windows = dispatcher ? getMaintenanceState(dispatcher).open : [];
  const subject = {
    name,
    ...subjects.describe(name, now()),
    openTickets: tickets.filter(({ ticket }) => getTicketSubject(ticket) === name).length,
    frozen: dispatcher?.frozen ?? null,
    maintenance: windows.map(({ id, target, until, by, reason }) => ({ id, target, until, by, reason })),
  };
  return sanitizeForDisplay(subject, { known: secrets });
}
