import { html } from 'hono/html';
import { instant } from '../../../src/domain/ids.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import { MAX_AUDIT_DAYS } from '../api/read-routes.js';
import { API_PREFIX } from '../api/route.js';
import type { ArchivePage, OpenTickets, Subject, TicketSummary } from '../api/schemas.js';
import { getSubjectPath, getTicketPath } from '../links.js';
import { formatTimeSince, type Html, renderBadge, renderPage, type Viewer } from './layout.js';

/** If a list was fetched longer ago than this, the page shows how old it is. */
const CURRENT_FOR_MS = 10_000;
const DEFAULT_AUDIT_MS = 30 * 86_400_000;

export function renderOverviewPage(
  { asOf, tickets, unreadable }: OpenTickets,
  subjects: readonly Subject[],
  viewer: Viewer,
): Html {
  const isOld = viewer.now - Date.parse(asOf) > CURRENT_FOR_MS;
  return renderPage(
    { title: `${formatCountWithNoun(tickets.length, 'open ticket')}`, viewer, poll: '/tickets' },
    html`<section id="tickets" data-live>
<h1>Open tickets <span class="muted">${tickets.length}${isOld && `, as of ${formatTimeSince(asOf, viewer.now)} ago`}</span></h1>
${renderUnreadable(unreadable)}
${tickets.length > 0 ? renderTicketTable(tickets, viewer) : html`<p class="empty">No open tickets.</p>`}
</section>
<section id="clusters" data-live>
<h2>Clusters</h2>
<ul class="clusters">${subjects.map(renderCluster)}</ul>
</section>`,
  );
}

const renderUnreadable = (records: ArchivePage['unreadable']): Html[] =>
  records.map(({ ticket, code, message }) => html`<p class="notice">${ticket} is not listed: ${code} ${message}</p>`);

const renderCluster = (subject: Subject): Html => html`<li>
<a class="id" href="${getSubjectPath(subject.name)}">${subject.name}</a>
<span>${renderSubjectBadges(subject)}</span>
<span class="wide">${describeCluster(subject)}</span>
</li>`;

export const renderSubjectBadges = ({ state, frozen, maintenance }: Subject): Html =>
  html`${renderBadge(state)} ${frozen && renderBadge('frozen')} ${maintenance.length > 0 && renderBadge('maintenance')}`;

function describeCluster({ summary, failing, unknownChecks, openTickets }: Subject): string {
  return [
    failing[0] ?? summary[0] ?? 'not polled recently by this worker',
    ...(failing.length > 1 ? [formatCountWithNoun(failing.length - 1, 'more failure')] : []),
    ...(unknownChecks.length > 0 ? [`${formatCountWithNoun(unknownChecks.length, 'check')} without a result`] : []),
    ...(openTickets > 0 ? [formatCountWithNoun(openTickets, 'open ticket')] : []),
  ].join(' · ');
}

export const renderTicketTable = (tickets: readonly TicketSummary[], { now }: Viewer): Html => html`
<table class="tickets">
<thead><tr><th>Ticket</th><th>Status</th><th>Severity</th><th>Age</th><th>Summary</th></tr></thead>
<tbody>${tickets.map(
  ({ ticket, status, severity, openedAt, summary }) => html`<tr>
<td><a class="id" href="${getTicketPath(ticket)}">${ticket}</a></td><td>${renderBadge(status)}</td>
<td class="severity ${severity}">${severity}</td><td class="muted">${formatTimeSince(openedAt, now)}</td>
<td class="wide">${summary}</td></tr>`,
)}</tbody>
</table>`;

export function renderArchivePage(archive: ArchivePage, subject: string | undefined, viewer: Viewer): Html {
  const { total, page, pages, tickets, unreadable } = archive;
  const link = (to: number, label: string) =>
    to >= 1 && to <= pages && html`<a href="/archive?page=${to}${subject && `&subject=${subject}`}">${label}</a>`;
  return renderPage(
    { title: 'Archive', viewer },
    html`<h1>Archived tickets${subject && ` of ${subject}`} <span class="muted">${total}</span></h1>
${renderUnreadable(unreadable)}
${tickets.length > 0 ? renderTicketTable(tickets, viewer) : html`<p class="empty">No archived tickets.</p>`}
${
  pages > 1 &&
  html`<nav class="pager" aria-label="Pages">${link(page - 1, '← Previous')}<span class="muted">Page ${page} of ${pages}</span>${link(page + 1, 'Next →')}</nav>`
}`,
  );
}

export function renderAuditPage(viewer: Viewer): Html {
  const getDate = (at: number) => instant(at).slice(0, 10);
  return renderPage(
    { title: 'Audit export', viewer },
    html`<div class="narrow">
<h1>Audit export</h1>
<p>Lists who approved or denied each plan, with which kind of signature, and every command that ran. The period can be up to ${MAX_AUDIT_DAYS} days.</p>
<form action="${API_PREFIX}/audit" method="get">
<div class="row">
<label>From (UTC)<input type="date" name="from" value="${getDate(viewer.now - DEFAULT_AUDIT_MS)}" required></label>
<label>To, inclusive<input type="date" name="to" value="${getDate(viewer.now)}" required></label>
</div>
<div class="row">
<button class="primary" name="format" value="csv">Download CSV</button>
<button name="format" value="json">Download JSON</button>
</div>
</form>
</div>`,
  );
}
