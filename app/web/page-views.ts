import { instant, type TicketId } from '../../src/domain/ids.js';
import { formatOpenWindows, listOpenWindows } from '../../src/domain/render/open-windows.js';
import { buildCharts } from '../../src/domain/summary/graph.js';
import { sanitizeForDisplay } from '../../src/domain/text/clean.js';
import { AuditQuery, toPeriod } from './api/read-routes.js';
import { parseInput } from './api/route.js';
import type { Subject, TicketSummary } from './api/schemas.js';
import { exportAudit } from './audit.js';
import type { WebDeps } from './deps.js';
import { computeFigures } from './figures.js';
import { isUnanswered, orLastKnown } from './last-known.js';
import { readSubject, sanitiseListed, toListedSubject, toOpenTickets, toSubjects } from './list-views.js';
import type { OverviewSnapshot } from './overview-cache.js';
import { type AuditView, MAX_SHOWN_ENTRIES } from './pages/audit.js';
import { OVERVIEW_LIMITS, type OverviewView } from './pages/overview.js';
import { byHealth, type ListedService, type ServiceRow } from './pages/services.js';
import type { ServiceView } from './pages/subject.js';
import type { TicketView } from './pages/ticket.js';
import { toTicketDetail } from './ticket-views.js';

/* Reads what each page shows. Unlike the API, a page falls back to the last known state if Medic is slow. */

const SERVICE_CHART_MS = 3_600_000;
const DEFAULT_AUDIT_MS = 30 * 86_400_000;
/** An audit reads every record, so with a larger archive the page waits until it is asked. */
const MAX_UNASKED_AUDIT_TICKETS = 300;

const sanitise = <T>(value: T, { secrets }: WebDeps): T => sanitizeForDisplay(value, { known: secrets });

const listNodes = (deps: WebDeps, service: string) =>
  sanitise(deps.health.latest.inspect(service, deps.now())?.nodes ?? [], deps);

const withNodes = (deps: WebDeps, service: ListedService): ServiceRow => ({
  ...service,
  nodes: listNodes(deps, service.name),
});

/** Passing checks make a service healthy only if nothing is known against it. */
function toListedService(deps: WebDeps, service: Subject): ListedService {
  const { name, state, failing, blamedBy } = service;
  const risks = deps.health.latest.listRisks(name, deps.now());
  if (state !== 'unknown' && risks.length > 0 && failing.every((failure) => risks.includes(failure)))
    return { ...service, state: 'at risk' };
  return state === 'healthy' && blamedBy.length > 0 ? { ...service, state: 'open ticket' } : service;
}

const listServices = (deps: WebDeps, overview: OverviewSnapshot): ListedService[] =>
  toSubjects(deps, overview)
    .map((service) => toListedService(deps, service))
    .sort(byHealth);

export async function readOverviewView(deps: WebDeps): Promise<OverviewView> {
  const overview = await deps.overview.readLastKnown();
  const figures = computeFigures(await deps.index.read(overview.tickets), deps.now());
  const services = listServices(deps, overview);
  const risks = services.flatMap(({ name }) =>
    deps.health.latest.listRisks(name, deps.now()).map((text) => ({ service: name, text })),
  );
  return {
    open: toOpenTickets(deps, overview),
    gate: sanitise(overview.gate, deps),
    services,
    worst: services.slice(0, OVERVIEW_LIMITS.services).map((service) => withNodes(deps, service)),
    risks: sanitise(risks, deps),
    maintenance: sanitise(formatOpenWindows(listOpenWindows(overview.dispatchers)), deps),
    figures,
    repairs: figures.repaired.slice(0, OVERVIEW_LIMITS.repairs).map(({ listed }) => sanitiseListed(listed, deps)),
  };
}

export const readServiceRows = async (deps: WebDeps, filter: string): Promise<ServiceRow[]> =>
  listServices(deps, await deps.overview.readLastKnown())
    .filter(({ name }) => name.includes(filter.trim().toLowerCase()))
    .map((service) => withNodes(deps, service));

export async function readServiceView(deps: WebDeps, name: string): Promise<ServiceView> {
  const overview = await deps.overview.readLastKnown();
  const subject = await orLastKnown(readSubject(deps, name), toListedSubject(deps, name, overview));
  const now = deps.now();
  const { values } = await deps.health.readHistory(name);
  const charts = buildCharts(values, { from: now - SERVICE_CHART_MS, to: now });
  return {
    subject: toListedService(deps, subject),
    stops: sanitise(overview.gate?.stops ?? [], deps),
    tickets: toOpenTickets(deps, overview).tickets.filter(({ ticket }) => subject.blamedBy.includes(ticket)),
    ...sanitise({ health: deps.health.latest.inspect(name, now), charts }, deps),
  };
}

export async function readTicketView(deps: WebDeps, id: TicketId): Promise<TicketView> {
  const { ticket, at, isStale } = await deps.lastKnown.read(id);
  return {
    detail: await toTicketDetail(deps, ticket),
    staleSince: isStale ? at : null,
    nodes: listNodes(deps, ticket.subject),
  };
}

/** Falls back to the ticket's row in Temporal's list, which needs no worker. */
export async function readTicketOrRow(deps: WebDeps, id: TicketId): Promise<TicketView | TicketSummary> {
  try {
    return await readTicketView(deps, id);
  } catch (error) {
    const overview = isUnanswered(error) && (await deps.overview.readLastKnown().catch(() => null));
    const listed = overview && toOpenTickets(deps, overview).tickets.find(({ ticket }) => ticket === id);
    if (!listed) throw error;
    return listed;
  }
}

export async function readAuditView(deps: WebDeps, query: Readonly<Record<string, string>>): Promise<AuditView> {
  const getDate = (at: number) => instant(at).slice(0, 10);
  const asked = parseInput(AuditQuery, {
    from: getDate(deps.now() - DEFAULT_AUDIT_MS),
    to: getDate(deps.now()),
    ...query,
  });
  const isWanted = 'from' in query || (await deps.archive.ids()).length <= MAX_UNASKED_AUDIT_TICKETS;
  const all = isWanted ? await exportAudit(deps, toPeriod(asked)) : null;
  return { ...asked, entries: all && sanitise(all.slice(-MAX_SHOWN_ENTRIES).reverse(), deps), total: all?.length ?? 0 };
}
