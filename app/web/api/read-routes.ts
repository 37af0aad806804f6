import * as z from 'zod';
import { SUBJECT_NAME } from '../../../src/config/name.js';
import { MedicError } from '../../../src/domain/errors.js';
import { instant } from '../../../src/domain/ids.js';
import { sanitizeForDisplay } from '../../../src/domain/text/clean.js';
import { exportAudit, formatAuditCsv } from '../audit.js';
import { readArchivePage, readSubject, toOpenTickets, toSubjects } from '../list-views.js';
import { SearchQuery, searchTickets } from '../search.js';
import { readEvidence, readTimeline, readTurn, toTicketDetail } from '../ticket-views.js';
import { defineRoute, getSubjectParam, getTicketParam, type Route, TICKET_PATH } from './route.js';
import * as schemas from './schemas.js';

const DAY_MS = 86_400_000;
export const MAX_AUDIT_DAYS = 366;

const NoInput = z.object({});
const read = { method: 'get', scope: 'read', input: NoInput } as const;

const ArchiveQuery = z.object({
  subject: z.string().regex(SUBJECT_NAME).optional(),
  page: z.coerce.number().int().min(1).max(1_000_000).default(1),
});

const DateOrTime = z
  .string()
  .refine((text) => z.union([z.iso.date(), z.iso.datetime({ offset: true })]).safeParse(text).success, {
    error: 'must be a date like 2026-01-31, or a time like 2026-01-31T12:00:00Z',
  });

export const AuditQuery = z.object({
  from: DateOrTime.describe('The start of the period: a UTC date, or a time.'),
  to: DateOrTime.describe(
    `The end of the period: a UTC date (inclusive), or a time (exclusive). The period can be at most ${MAX_AUDIT_DAYS} days long.`,
  ),
  format: z.enum(['json', 'csv']).default('json'),
});

export function toPeriod({ from, to }: z.infer<typeof AuditQuery>) {
  const [start, end] = [Date.parse(from), Date.parse(to) + (to.includes('T') ? 0 : DAY_MS)];
  if (end > start && end - start <= MAX_AUDIT_DAYS * DAY_MS) return { from: instant(start), to: instant(end) };
  throw new MedicError(
    'MEDIC_WEB_REQUEST',
    `the period must end after it starts and last at most ${MAX_AUDIT_DAYS} days`,
  );
}

export const READ_ROUTES: readonly Route[] = [
  defineRoute(
    { ...read, id: 'listTickets', path: '/tickets', summary: 'List the open tickets', output: schemas.OpenTickets },
    async ({ deps }) => toOpenTickets(deps, await deps.overview.read()),
  ),
  defineRoute(
    {
      ...read,
      id: 'listArchivedTickets',
      path: '/archive',
      summary: "List archived tickets by service, each service's newest first",
      input: ArchiveQuery,
      output: schemas.ArchivePage,
    },
    ({ deps, input }) => readArchivePage(deps, input),
  ),
  defineRoute(
    {
      ...read,
      id: 'searchTickets',
      path: '/search',
      summary: 'Search the open and archived tickets',
      input: SearchQuery,
      output: schemas.SearchResults,
    },
    ({ deps, input }) => searchTickets(deps, input),
  ),
  defineRoute(
    { ...read, id: 'getTicket', path: TICKET_PATH, summary: 'Read a ticket', output: schemas.TicketDetail },
    async ({ c, deps }) => toTicketDetail(deps, await deps.repository.ticket(getTicketParam(c))),
  ),
  defineRoute(
    {
      ...read,
      id: 'getTimeline',
      path: `${TICKET_PATH}/timeline`,
      summary: "Read a ticket's events after a sequence number",
      input: z.object({ after: z.coerce.number().int().min(0).default(0) }),
      output: schemas.Timeline,
    },
    async ({ c, deps, input }) => ({ events: await readTimeline(deps, getTicketParam(c), input.after) }),
  ),
  defineRoute(
    {
      ...read,
      id: 'getEvidence',
      path: `${TICKET_PATH}/evidence/:evidence`,
      summary: 'Read a piece of evidence in full',
      output: schemas.FullEvidence,
    },
    ({ c, deps }) => readEvidence(deps, getTicketParam(c), c.req.param('evidence') ?? ''),
  ),
  defineRoute(
    {
      ...read,
      id: 'getTurn',
      path: `${TICKET_PATH}/turns/:turn`,
      summary: 'Read one round (`turn`) of the investigation',
      output: schemas.Turn,
    },
    ({ c, deps }) => readTurn(deps, getTicketParam(c), Number(c.req.param('turn'))),
  ),
  defineRoute(
    { ...read, id: 'listSubjects', path: '/subjects', summary: 'List the clusters', output: schemas.Subjects },
    async ({ deps }) => ({ subjects: toSubjects(deps, await deps.overview.read()) }),
  ),
  defineRoute(
    { ...read, id: 'getSubject', path: '/subjects/:subject', summary: 'Read a cluster', output: schemas.Subject },
    ({ c, deps }) => readSubject(deps, getSubjectParam(c, deps)),
  ),
  defineRoute(
    {
      id: 'exportAudit',
      method: 'get',
      path: '/audit',
      summary: 'Export who approved what, and what ran',
      scope: 'audit',
      input: AuditQuery,
      output: schemas.Audit,
      hasCsv: true,
    },
    async ({ c, deps, input }) => {
      const period = toPeriod(input);
      const entries = sanitizeForDisplay(await exportAudit(deps, period), { known: deps.secrets });
      const name = `medic-audit-${period.from.slice(0, 10)}-to-${period.to.slice(0, 10)}.${input.format}`;
      c.header('content-disposition', `attachment; filename="${name}"`);
      if (input.format === 'json') return { ...period, entries };
      return c.body(await formatAuditCsv(entries), 200, { 'content-type': 'text/csv; charset=utf-8' });
    },
  ),
];
