import type { Hono } from 'hono';
import { ArchiveQuery } from '../api/read-routes.js';
import { getSubjectParam, getTicketParam, parseInput, TICKET_PATH } from '../api/route.js';
import { listPasskeyHolders } from '../api/signing.js';
import { requireScope } from '../auth/callers.js';
import type { WebContext, WebDeps, WebEnv } from '../deps.js';
import { readArchivePage, readOpenTickets, readSubject, readSubjects } from '../list-views.js';
import { readEvidence, readTicket, readTurn } from '../ticket-views.js';
import { renderEnrolmentPage, renderLoginPage } from './access.js';
import { renderEvidencePage, renderTurnPage } from './investigation.js';
import type { Html, Viewer } from './layout.js';
import { renderArchivePage, renderAuditPage, renderOverviewPage } from './lists.js';
import { renderSubjectPage } from './subject.js';
import { getEvidenceLinks, renderTicketPage } from './ticket.js';

export function addPages(app: Hono<WebEnv>, deps: WebDeps): void {
  const addPage = (path: string, render: (c: WebContext, viewer: Viewer) => Html | Promise<Html>) =>
    app.get(path, async (c) => c.html(await render(c, await getViewer(c, deps))));

  addPage('/', async (_, viewer) =>
    renderOverviewPage(...(await Promise.all([readOpenTickets(deps), readSubjects(deps)])), viewer),
  );
  addPage('/archive', async (c, viewer) => {
    const query = parseInput(ArchiveQuery, c.req.query());
    return renderArchivePage(await readArchivePage(deps, query), query.subject, viewer);
  });
  addPage('/audit', (_, viewer) => renderAuditPage(viewer));
  addPage('/subjects/:subject', async (c, viewer) => {
    const name = getSubjectParam(c, deps);
    const [subject, { tickets }] = await Promise.all([readSubject(deps, name), readOpenTickets(deps)]);
    const own = tickets.filter(({ ticket }) => ticket.startsWith(`${name}/`));
    return renderSubjectPage(subject, own, viewer);
  });
  addPage(TICKET_PATH, async (c, viewer) => renderTicketPage(await readTicket(deps, getTicketParam(c)), viewer));
  addPage(`${TICKET_PATH}/evidence/:evidence`, async (c, viewer) => {
    const id = getTicketParam(c);
    return renderEvidencePage(id, await readEvidence(deps, id, c.req.param('evidence') ?? ''), viewer);
  });
  addPage(`${TICKET_PATH}/turns/:turn`, async (c, viewer) => {
    const id = getTicketParam(c);
    const [turn, detail] = await Promise.all([readTurn(deps, id, Number(c.req.param('turn'))), readTicket(deps, id)]);
    return renderTurnPage(turn, getEvidenceLinks(detail), viewer);
  });
  app.get('/enrol', (c) => c.html(renderEnrolmentPage()));
  if (deps.settings.auth === 'passkey') app.get('/login', (c) => c.html(renderLoginPage({ isAutomatic: false })));
}

async function getViewer(c: WebContext, deps: WebDeps): Promise<Viewer> {
  const caller = requireScope(c, 'read');
  // Ignore an invalid medic.yaml here, so that tickets stay readable. Approvals and denials fail until it is fixed.
  const access = await deps.readAccess().catch(() => ({ people: [], tokens: [] }));
  const holders = listPasskeyHolders(access, deps.settings).map(({ name }) => name);
  const isHolder = caller.kind !== 'local' && holders.includes(caller.name);
  return { caller, signers: isHolder ? [caller.name] : holders, hasPeople: access.people.length > 0, now: deps.now() };
}
