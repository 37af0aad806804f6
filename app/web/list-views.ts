import { type DispatcherState, getMaintenanceState } from '../../src/domain/dispatch/dispatcher.js';
import { MedicError } from '../../src/domain/errors.js';
import { getTicketSubject, instant, type TicketId } from '../../src/domain/ids.js';
import { listBlamingTickets } from '../../src/domain/summary/diagnosis.js';
import { sanitizeForDisplay } from '../../src/domain/text/clean.js';
import { skipUnreadable, type UnreadableRecord } from '../../src/evidence/unreadable-record.js';
import type { TicketRow } from '../../workflows/contract.js';
import { getSubjectControls } from '../client/subject-controls.js';
import { archivedStatus } from '../client/ticket-repository.js';
import type { ArchivePage, OpenTickets, Subject, TicketSummary } from './api/schemas.js';
import type { WebDeps } from './deps.js';
import type { OverviewSnapshot } from './overview-cache.js';
import { type SummarySource, toTicketSummary } from './ticket-list-item.js';

/* The lists of tickets and clusters, as both the API and the pages show them. */

export const PAGE_SIZE = 25;
const QUERY_TIMEOUT_MS = 8_000;
const SEVERITY_ORDER = ['critical', 'high', 'medium', 'info'];

/** Only two fields have untrusted text, and sanitising the others would slow down a list of hundreds. */
export const sanitiseListed = <T extends TicketSummary>(listed: T, { secrets }: WebDeps): T => ({
  ...listed,
  ...sanitizeForDisplay({ summary: listed.summary, headline: listed.headline }, { known: secrets }),
});

const toListedTicket = (row: SummarySource, deps: WebDeps) => sanitiseListed(toTicketSummary(row), deps);

export const describeUnreadable = (
  records: readonly UnreadableRecord[],
  { secrets }: WebDeps,
): ArchivePage['unreadable'] =>
  records.map(({ ticket, error: { code, message } }) =>
    sanitizeForDisplay({ ticket, code, message }, { known: secrets }),
  );

export const needsPerson = ({ status }: TicketSummary): boolean =>
  ['needs approval', 'needs you', 'stuck'].includes(status);

const byUrgency = (a: TicketSummary, b: TicketSummary): number =>
  Number(needsPerson(b)) - Number(needsPerson(a)) ||
  SEVERITY_ORDER.indexOf(a.severity ?? 'info') - SEVERITY_ORDER.indexOf(b.severity ?? 'info');

export const toOpenTickets = (deps: WebDeps, { at, tickets, unreadable = [] }: OverviewSnapshot): OpenTickets => ({
  asOf: instant(at),
  tickets: tickets.map((row) => toListedTicket(row, deps)).sort(byUrgency),
  unreadable: describeUnreadable(unreadable, deps),
});

export async function readArchivePage(
  deps: WebDeps,
  { subject, page }: { readonly subject?: string; readonly page: number },
): Promise<ArchivePage> {
  const ids = (await deps.archive.ids()).filter((id) => !subject || getTicketSubject(id) === subject).reverse();
  const shown = ids.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE);
  const unreadable: UnreadableRecord[] = [];
  const read = (id: TicketId) =>
    deps.archive.loadSummary(id).catch(skipUnreadable(id, (record) => unreadable.push(record)));
  const records = await Promise.all(shown.map(read));
  return {
    total: ids.length,
    page,
    pages: Math.ceil(ids.length / PAGE_SIZE),
    tickets: records.flatMap((record) => (record ? [toListedTicket(archivedStatus(record), deps)] : [])),
    unreadable: describeUnreadable(unreadable, deps),
  };
}

export const toSubjects = (deps: WebDeps, overview: OverviewSnapshot): Subject[] =>
  deps.health.latest.names.map((name) => toListedSubject(deps, name, overview));

export const toListedSubject = (deps: WebDeps, name: string, { tickets, dispatchers }: OverviewSnapshot): Subject =>
  toSubject(deps, name, tickets, dispatchers.find(({ subject }) => subject === name)?.desk);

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
  { health, secrets, now }: WebDeps,
  name: string,
  tickets: readonly TicketRow[],
  dispatcher: DispatcherState | undefined,
): Subject {
  const windows = dispatcher ? getMaintenanceState(dispatcher).open : [];
  const subject = {
    name,
    ...health.latest.describe(name, now()),
    openTickets: tickets.filter(({ ticket }) => getTicketSubject(ticket) === name).length,
    blamedBy: listBlamingTickets(tickets, name),
    frozen: dispatcher?.frozen ?? null,
    maintenance: windows.map(({ id, target, until, by, reason }) => ({ id, target, until, by, reason })),
  };
  return sanitizeForDisplay(subject, { known: secrets });
}
